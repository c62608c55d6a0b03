"""Starts each real cluster, with default settings wherever it has them."""

import json
import shutil
import subprocess
import time
from itertools import product
from pathlib import Path

from ..lab import INSTALLED, BenchError, find_program, version_of
from ..postgres import PROGRAM_PATH
from . import drivers
from .cases import DEADLINE, System
from .network import SUBNET, Command, Network, execute

MONGOD, CONDA_PYTHON = INSTALLED / "conda/bin/mongod", INSTALLED / "conda/bin/python"
DEBIAN_PYTHON = Path("/usr/bin/python3")
JARS = Path("/usr/share/java")
CONNECT_SECONDS = 4  # for the clients to start


def client_program(python: Path, system: str) -> Command:
    return [python, "-m", f"{__package__}.client", system]


class Cluster:
    """Node i runs on the host "node{i}", and the client of its site on "client{i}"."""

    python = DEBIAN_PYTHON  # has the client library
    milestones: str  # matches the parts of log lines that tell the course of a failover

    def __init__(self, network: Network, nodes: int) -> None:
        self.network = network
        self.addresses = [network.addresses[f"node{node}"] for node in range(nodes)]
        self.servers: dict[int, subprocess.Popen[str]] = {}

    def server(self, node: int) -> Command:
        """Writes the node's configuration. Returns the command of the process with the data."""
        raise NotImplementedError

    def server_version(self) -> str:
        raise NotImplementedError

    def client_version(self, system: str) -> str:
        return self.ask(system, "version")

    def load_program(self, system: str) -> Command:
        return [*client_program(self.python, system), "load"]

    def start_clients(self, systems: list[System], nodes: dict[str, int]
                      ) -> tuple[float, list[subprocess.Popen[str]]]:
        """The client at each site of `nodes` replays SYSTEM-SITE.csv, and writes the outcomes to
        SYSTEM-SITE. Returns the Unix time at which the traces begin, and the processes."""
        origin, processes = time.time() + CONNECT_SECONDS, []
        for (site, node), each in product(nodes.items(), systems):
            path = self.network.folder / f"{each.name}-{site}.csv"
            addresses = ",".join(self.addresses[node:] + self.addresses[:node])
            timeout = [str(each.timeout)] if each.timeout != DEADLINE else []
            load = [*self.load_program(each.name), addresses, str(origin), path, *timeout]
            processes.append(self.network.start(f"client{node}", load, path.with_suffix("")))
        return origin, processes

    def start_server(self, node: int) -> None:
        self.servers[node] = self.network.start(f"node{node}", self.server(node))

    def start(self, system: str) -> int:
        """Returns the leader, once all nodes replicate."""
        for node in range(len(self.addresses)):
            self.start_server(node)
        self.assemble(system)
        return self.addresses.index(self.ask(system, "ready"))

    def assemble(self, system: str) -> None:
        """Does what else the servers need to form a cluster."""

    def add_shard(self) -> None:
        """Returns once the new shard has its share of the keys."""
        raise NotImplementedError

    def ask(self, system: str, question: str) -> str:
        """Runs a command of client.py."""
        command = [*client_program(self.python, system), question, ",".join(self.addresses)]
        return self.network.run("client0", command).strip()

    def folder(self, node: int) -> Path:
        path = self.network.folder / f"node{node}"
        path.mkdir(exist_ok=True)
        return path

    def write(self, node: int, name: str, *lines: str) -> Path:
        path = self.folder(node) / name
        path.write_text("".join(f"{line}\n" for line in lines))
        return path


class Etcd(Cluster):
    milestones = r"became (leader|candidate) at term \d+|stepped down to follower"

    def server(self, node: int) -> Command:
        members = ",".join(f"node{index}=http://{each}:2380"
                           for index, each in enumerate(self.addresses))
        peers, clients = (f"http://{self.addresses[node]}:{port}" for port in (2380, 2379))
        return [find_program("etcd"), f"--name=node{node}", f"--data-dir={self.folder(node)}/etcd",
                "--pre-vote",  # the default from 3.5 on
                f"--initial-cluster={members}", f"--listen-peer-urls={peers}",
                f"--initial-advertise-peer-urls={peers}", f"--listen-client-urls={clients}",
                f"--advertise-client-urls={clients}"]

    def server_version(self) -> str:
        return f"etcd {version_of(find_program('etcd'))}"

    def client_version(self, system: str) -> str:
        return f"Go clientv3 {version_of(str(self.load_program(system)[0]))}"

    def load_program(self, system: str) -> Command:
        return [find_program("etcd-client", str(INSTALLED))]


class Mongo(Cluster):
    python = CONDA_PYTHON
    milestones = (r"Starting an election|Election succeeded|(Entering|Exited) primary catch-up mode"
                  r"|Catchup timed out|Transition to primary complete|Stepping down from primary"
                  r"|Sync source candidate chosen|Choosing new sync source|Rollback complete")

    def server(self, node: int) -> Command:
        return [MONGOD, "--replSet=bench", f"--bind_ip={self.addresses[node]}", "--nounixsocket",
                f"--dbpath={self.folder(node)}", "--wiredTigerCacheSizeGB=0.25",
                "--setParameter=diagnosticDataCollectionEnabled=false"]

    def assemble(self, system: str) -> None:
        self.ask(system, "assemble")

    def server_version(self) -> str:
        return f"MongoDB {version_of(str(MONGOD))}"


class Redis(Cluster):
    python = CONDA_PYTHON if CONDA_PYTHON.exists() else DEBIAN_PYTHON

    def server(self, node: int) -> Command:
        return [find_program("redis-server"), "--bind", self.addresses[node],
                "--protected-mode", "no", "--dir", self.folder(node)]

    def server_version(self) -> str:
        return f"Redis {version_of(find_program('redis-server'))}"


class Sentinel(Redis):
    """A sentinel runs beside each server. The quorum is a majority."""

    milestones = (r"[+-](sdown master|odown|elected-leader|promoted-slave|switch-master"
                  r"|convert-to-slave|failover-abort[\w-]*)|MASTER MODE enabled")

    def server(self, node: int) -> Command:
        master = ["--replicaof", self.addresses[0], "6379"] if node else []
        return [*super().server(node), *master]

    def assemble(self, system: str) -> None:
        self.ask(system, "assemble")
        quorum = len(self.addresses) // 2 + 1
        for node, address in enumerate(self.addresses):
            config = self.write(node, "sentinel.conf", f"bind {address}",
                                f"sentinel monitor bench {self.addresses[0]} 6379 {quorum}")
            self.network.start(f"node{node}", [find_program("redis-sentinel"), config])


class RedisCluster(Redis):
    """The driver has the layout of the shards."""

    milestones = (r"Marking node|FAIL message received|Cluster state changed: \w+|Start of election"
                  r"|Failover election won|Reconfiguring myself as a replica|Clear FAIL state"
                  r"|Ready to accept|New node added|Moving \d+ slots")

    def server(self, node: int, port: int = 6379) -> Command:
        return [*super().server(node), "--port", str(port), "--dbfilename", f"{port}.rdb",
                "--cluster-enabled", "yes", "--cluster-config-file", f"{port}.conf"]

    def assemble(self, system: str) -> None:
        driver = drivers.DRIVERS[system]
        assert issubclass(driver, drivers.RedisCluster)
        for shard in driver.layout(len(self.addresses)):
            for node, port in shard:
                if port != 6379:
                    self.network.start(f"node{node}", self.server(node, port))
        self.ask(system, "assemble")

    def add_shard(self) -> None:
        old, new = (f"{self.addresses[0]}:{port}" for port in (6379, 6381))
        self.network.start("node0", self.server(0, 6381))
        # The pauses let the server start, and then let gossip announce it to all nodes.
        for pause, *step in ((1, "add-node", new, old),
                             (5, "rebalance", old, "--cluster-use-empty-masters")):
            self.network.sleep(pause)
            command = [find_program("redis-cli"), "--cluster", *step]
            if self.network.wait(self.network.start("client0", command), 30) != 0:
                raise BenchError(f"redis-cli --cluster {step[0]} failed")


class Patroni(Cluster):
    """An etcd member runs beside each server. etcd's leader is beside the first primary."""

    milestones = (rf"{Etcd.milestones}|promoted self to leader|demot\w+ self[\w ]*"
                  r"|received \w+ shutdown request|ready to accept connections|running pg_rewind")
    store, store_port = "etcd3", 2379

    def server(self, node: int) -> Command:
        address, folder = self.addresses[node], self.folder(node)
        access = [f"host {what} all {SUBNET}.0/24 trust" for what in ("all", "replication")]
        config = self.write(node, "patroni.yml", json.dumps({
            "scope": "bench", "name": f"node{node}", "watchdog": {"mode": "off"},
            "restapi": dict.fromkeys(("listen", "connect_address"), f"{address}:8008"),
            self.store: {"hosts": [f"{each}:{self.store_port}" for each in self.addresses]},
            "bootstrap": {"dcs": {"postgresql": {"use_pg_rewind": True}}},
            "postgresql": {
                **dict.fromkeys(("listen", "connect_address"), f"{address}:5432"),
                "bin_dir": str(Path(find_program("postgres", PROGRAM_PATH)).parent),
                "data_dir": f"{folder}/postgres", "pgpass": f"{folder}/pgpass",
                "pg_hba": ["local all all trust", *access],
                "authentication": {"superuser": {"username": "postgres"},
                                   "replication": {"username": "replicator"}},
                "parameters": {"unix_socket_directories": str(folder),
                               "dynamic_shared_memory_type": "mmap"}}}))
        shutil.chown(folder, "postgres")
        # A killed PostgreSQL leaves a shared memory segment, which ends with the IPC namespace.
        return ["unshare", "--ipc", "setpriv", "--reuid=postgres", "--regid=postgres",
                "--clear-groups", "env", "--unset=PYTHONPATH", f"HOME={folder}",
                find_program("patroni"), config]

    def start(self, system: str) -> int:
        etcd = Etcd(self.network, len(self.addresses))
        etcd.start("etcd")
        primary = super().start(system)
        primary_first = ",".join(self.addresses[primary:] + self.addresses[:primary])
        self.network.run("client0", [*client_program(self.python, "etcd"), "assemble",
                                     primary_first])
        return primary

    def server_version(self) -> str:
        return (f"PostgreSQL {version_of(find_program('postgres', PROGRAM_PATH))}, "
                f"Patroni {version_of(find_program('patroni'))}, "
                f"{self.store_version()}")

    def store_version(self) -> str:
        return Etcd(self.network, 0).server_version()


class ZooKeeper(Cluster):
    """The timeouts are those of zoo_sample.cfg."""

    milestones = r"Peer state changed: (looking|\w+ - broadcast)|Expiring session"

    def server(self, node: int) -> Command:
        if not (JARS / "zookeeper.jar").exists():
            raise BenchError("ZooKeeper is not installed (run tools/setup real)")
        self.write(node, "myid", str(node + 1))
        config = self.write(
            node, "zoo.cfg", "tickTime=2000", "initLimit=10", "syncLimit=5", "clientPort=2181",
            f"dataDir={self.folder(node)}", "admin.enableServer=false",
            *(f"server.{number}={each}:2888:3888" for number, each in enumerate(self.addresses, 1)))
        return [find_program("java"), "-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData", "-cp", f"{JARS}/zookeeper.jar:{JARS}/slf4j-simple.jar",
                "org.apache.zookeeper.server.quorum.QuorumPeerMain", config]

    def server_version(self) -> str:
        package = execute("dpkg-query", "--show", "--showformat=${Version}", "zookeeper")
        return f"ZooKeeper {package.partition('-')[0]}"


class PatroniOnZooKeeper(Patroni):
    """A ZooKeeper server runs beside each server. Their leader is beside the first standby."""

    milestones = f"{Patroni.milestones}|{ZooKeeper.milestones}"
    store, store_port = "zookeeper", 2181

    def start(self, system: str) -> int:
        nodes = len(self.addresses)
        primary = (ZooKeeper(self.network, nodes).start("zookeeper") - 1) % nodes
        self.start_server(primary)
        self.ask(system, "leader")
        for offset in range(1, nodes):
            self.start_server((primary + offset) % nodes)
        return self.addresses.index(self.ask(system, "ready"))

    def store_version(self) -> str:
        return ZooKeeper(self.network, 0).server_version()


CLUSTERS: dict[str, type[Cluster]] = {
    "etcd": Etcd, "mongo": Mongo, "sentinel": Sentinel, "cluster": RedisCluster,
    "redis-cluster": RedisCluster, "redis-masters": RedisCluster, "patroni": Patroni,
    "zookeeper": ZooKeeper, "patroni-zookeeper": PatroniOnZooKeeper}
