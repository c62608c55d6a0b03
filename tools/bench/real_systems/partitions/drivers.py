"""Each system through its usual client library, with default settings except for timeouts.

A library is imported when its driver is made, since no one Python has them all.
"""

import json
import socket
from base64 import b64decode, b64encode
from collections.abc import Iterable
from importlib import import_module
from itertools import chain
from typing import Any
from urllib.request import urlopen

Layout = list[list[tuple[int, int]]]  # the node and port of each shard's servers, master first


class NotReady(Exception):
    """The cluster is still forming."""


def require(condition: bool, what: str) -> None:
    if not condition:
        raise NotReady(f"still waiting for {what}")


class Driver:
    threads = 3  # for writes, and as many for reads. Without a bound, clients compete for the CPU

    def __init__(self, addresses: list[str], timeout: float) -> None:
        """Connects to nothing yet. The nearest node's address is the first."""
        self.addresses, self.timeout = addresses, timeout

    def assemble(self) -> None:
        """Makes running servers a cluster. It is repeated until it raises no exception."""

    def connect(self) -> None:
        """Needed by all that follow."""

    def put(self, key: str) -> None:
        raise NotImplementedError

    def has(self, key: str) -> bool:
        raise NotImplementedError

    def keys(self) -> list[str]:
        raise NotImplementedError

    def leader(self) -> str:
        raise NotImplementedError

    def require_ready(self) -> None:
        """Raises an exception unless all nodes replicate and a failover could succeed."""

    def version(self) -> str:
        raise NotImplementedError


class Etcd(Driver):
    """Only administration, through the JSON gateway. The load is in etcd_client.go."""

    def call(self, address: str, method: str, **arguments: str) -> Any:
        with urlopen(f"http://{address}:2379/v3/{method}", json.dumps(arguments).encode(),
                     self.timeout) as answer:
            return json.load(answer)

    def assemble(self) -> None:
        """Moves leadership to the first address."""
        first = self.call(self.addresses[0], "maintenance/status")["header"]["member_id"]
        self.call(self.leader(), "maintenance/transfer-leadership", targetID=first)
        require(self.leader() == self.addresses[0], "the transfer of leadership")

    def keys(self) -> list[str]:
        everything = b64encode(b"\0").decode()
        answer = self.call(self.leader(), "kv/range", key=everything, range_end=everything)
        return [b64decode(each["key"]).decode() for each in answer.get("kvs", [])]

    def leader(self) -> str:
        states = {each: self.call(each, "maintenance/status") for each in self.addresses}
        leader, = (address for address, state in states.items()
                   if state["leader"] == state["header"]["member_id"])
        return leader


class Mongo(Driver):
    write_concern: str | int = "majority"
    threads = 12  # so that writes which wait until their deadline hold up no others

    def assemble(self) -> None:
        members = [{"_id": index, "host": each} for index, each in enumerate(self.addresses)]
        with import_module("pymongo").MongoClient(self.addresses[0], directConnection=True) as node:
            node.admin.command("replSetInitiate", {"_id": "bench", "members": members})

    def connect(self) -> None:
        self.client = import_module("pymongo").MongoClient(
            self.addresses, replicaSet="bench", timeoutMS=1000 * self.timeout, w=self.write_concern)
        self.collection = self.client.bench[f"w_{self.write_concern}"]

    def put(self, key: str) -> None:
        self.collection.insert_one({"_id": key})

    def has(self, key: str) -> bool:
        return self.collection.find_one({"_id": key}) is not None

    def keys(self) -> list[str]:
        return [document["_id"] for document in self.collection.find()]

    def leader(self) -> str:
        return str(self.client.admin.command("hello")["primary"].split(":")[0])

    def require_ready(self) -> None:
        members = self.client.admin.command("replSetGetStatus")["members"]
        require(all(each["stateStr"] == "PRIMARY" or each["stateStr"] == "SECONDARY"
                    and each["syncSourceHost"] for each in members), "the secondaries")
        # A new member gets its vote only some time after it has become a secondary.
        status = self.client.admin.command("replSetGetStatus")
        require(status["votingMembersCount"] == len(self.addresses), "all votes")

    def version(self) -> str:
        return f"PyMongo {import_module('pymongo').version}"


class MongoW1(Mongo):
    write_concern = 1


class MongoSecondary(Mongo):
    def connect(self) -> None:
        super().connect()
        self.collection = self.client.bench.read_from_secondaries
        self.secondaries = self.collection.with_options(
            read_preference=import_module("pymongo").ReadPreference.SECONDARY)

    def has(self, key: str) -> bool:
        return self.secondaries.find_one({"_id": key}) is not None


class Redis(Driver):
    client: Any
    prefix = ""

    def node(self, address: str, port: int = 6379) -> Any:
        return import_module("redis").Redis(address, port, socket_timeout=self.timeout,
                                            decode_responses=True)

    def put(self, key: str) -> None:
        self.client.set(self.prefix + key, 1)

    def has(self, key: str) -> bool:
        return self.client.get(self.prefix + key) is not None

    def keys(self) -> list[str]:
        own = self.node(self.leader()).keys(f"{self.prefix}[0-9]*")
        return [key.removeprefix(self.prefix) for key in own]

    @staticmethod
    def require_replicas(replicas: Iterable[Any]) -> None:
        require(all(each.info().get("master_link_status") == "up" for each in replicas),
                "the replicas")

    def version(self) -> str:
        return f"redis-py {import_module('redis').__version__}"


class Sentinel(Redis):
    def assemble(self) -> None:
        # Otherwise sentinels learn of the replicas only at their next INFO, after 10 s.
        self.require_replicas(map(self.node, self.addresses[1:]))

    def connect(self) -> None:
        self.sentinel = import_module("redis.sentinel").Sentinel(
            [(each, 26379) for each in self.addresses], socket_timeout=self.timeout)
        self.client = self.sentinel.master_for("bench", socket_timeout=self.timeout)

    def leader(self) -> str:
        return str(self.sentinel.discover_master("bench")[0])

    def require_ready(self) -> None:
        views = [each.sentinel_master("bench") for each in self.sentinel.sentinels]
        require(all(view["num-other-sentinels"] == view["num-slaves"] == len(self.addresses) - 1
                    for view in views), "the sentinels")


class SentinelReplica(Sentinel):
    prefix = "replica:"

    def connect(self) -> None:
        super().connect()
        self.replicas = self.sentinel.slave_for("bench", socket_timeout=self.timeout)

    def has(self, key: str) -> bool:
        return self.replicas.get(self.prefix + key) is not None


class RedisCluster(Redis):
    """The measured shard has a server on each node. Only masters vote: two more run at site O."""

    prefix = "{b}"  # slot 3300, in the first shard

    @staticmethod
    def layout(nodes: int) -> Layout:
        return [[(node, 6379) for node in range(nodes)], [(2, 6380)], [(2, 6381)]]

    def shards(self) -> list[list[Any]]:
        return [[self.node(self.addresses[node], port) for node, port in shard]
                for shard in self.layout(len(self.addresses))]

    def assemble(self) -> None:
        shards = self.shards()
        for shard, (master, *_) in enumerate(shards):
            if not any(line.split()[8:] for line in self.members(master) if "myself" in line):
                master.execute_command("CLUSTER", "SET-CONFIG-EPOCH", shard + 1)
                master.execute_command("CLUSTER", "ADDSLOTSRANGE", 16384 * shard // 3,
                                       16384 * (shard + 1) // 3 - 1)
        for server in list(chain(*shards))[1:]:
            server.execute_command("CLUSTER", "MEET", self.addresses[0], 6379)
        for master, *replicas in shards:
            for replica in replicas:
                replica.execute_command("CLUSTER", "REPLICATE",
                                        master.execute_command("CLUSTER", "MYID"))

    @staticmethod
    def members(server: Any) -> list[str]:
        return list(server.execute_command("CLUSTER", "NODES").splitlines())

    def connect(self) -> None:
        library = import_module("redis.cluster")
        self.client = library.RedisCluster(
            startup_nodes=[library.ClusterNode(each, 6379) for each in self.addresses],
            socket_timeout=self.timeout)

    def leader(self) -> str:
        return str(self.client.get_node_from_key(RedisCluster.prefix).host)

    def require_ready(self) -> None:
        shards = self.shards()
        replicas = [replica for shard in shards for replica in shard[1:]]
        self.require_replicas(replicas)
        for server in chain(*shards):
            require(sum("slave" in line for line in self.members(server)) == len(replicas)
                    and "cluster_state:ok" in server.execute_command("CLUSTER", "INFO"), "gossip")


class RedisShards(RedisCluster):
    prefix = ""
    threads = 200  # so that requests for a silent shard leave threads for the other shards

    @staticmethod
    def layout(nodes: int) -> Layout:
        return [[(shard, 6379), ((shard + 1) % nodes, 6380)] for shard in range(nodes)]

    def keys(self) -> list[str]:
        return [key.decode() for key in self.client.keys(target_nodes=self.client.PRIMARIES)]


class RedisMasters(RedisShards):
    @staticmethod
    def layout(nodes: int) -> Layout:
        return [[(shard, 6379)] for shard in range(nodes)]


class Patroni(Driver):
    """libpq tries the hosts in order. A pool keeps each connection until it fails."""

    def connect(self) -> None:
        self.idle: list[Any] = []

    def query(self, sql: str, *values: str) -> list[str]:
        try:
            connection = self.idle.pop()
        except IndexError:
            connection = import_module("psycopg2").connect(
                host=",".join(self.addresses), user="postgres", target_session_attrs="read-write",
                connect_timeout=2,  # the least that libpq accepts
                tcp_user_timeout=int(1000 * self.timeout), sslmode="disable", gssencmode="disable")
            connection.autocommit = True
        with connection.cursor() as cursor:
            cursor.execute(sql, values)
            column = [row[0] for row in cursor] if cursor.description else []
        self.idle.append(connection)
        return column

    def put(self, key: str) -> None:
        self.query("INSERT INTO bench VALUES (%s)", key)

    def has(self, key: str) -> bool:
        return bool(self.query("SELECT key FROM bench WHERE key = %s", key))

    def keys(self) -> list[str]:
        return self.query("SELECT key FROM bench")

    def leader(self) -> str:
        return self.query("SELECT host(inet_server_addr())")[0]

    def require_ready(self) -> None:
        self.query("CREATE TABLE IF NOT EXISTS bench (key text PRIMARY KEY)")
        states = self.query("SELECT state FROM pg_stat_replication")
        require(states == ["streaming"] * (len(self.addresses) - 1), "the standbys")

    def version(self) -> str:
        return f"psycopg2 {import_module('psycopg2').__version__.split()[0]}"


class ZooKeeper(Driver):
    """Reads and writes share one session, at first with the nearest server."""

    def connect(self) -> None:
        self.leader()  # a session that fails to start would go on trying in the background
        self.client = import_module("kazoo.client").KazooClient(",".join(self.addresses),
                                                                randomize_hosts=False)
        self.client.start()

    def put(self, key: str) -> None:
        self.client.create_async(f"/{key}").get(timeout=self.timeout)

    def has(self, key: str) -> bool:
        return self.client.exists_async(f"/{key}").get(timeout=self.timeout) is not None

    def keys(self) -> list[str]:
        self.client.sync("/")
        return [name for name in self.client.get_children("/") if name != "zookeeper"]

    def mode(self, address: str) -> str:
        with socket.create_connection((address, 2181), self.timeout) as connection:
            connection.sendall(b"srvr")
            return connection.makefile().read().partition("Mode: ")[2].partition("\n")[0]

    def leader(self) -> str:
        leader, = (each for each in self.addresses if self.mode(each) == "leader")
        return leader

    def require_ready(self) -> None:
        require(all(map(self.mode, self.addresses)), "the followers")

    def version(self) -> str:
        return f"kazoo {import_module('kazoo.version').__version__}"


DRIVERS: dict[str, type[Driver]] = {
    "etcd": Etcd, "mongo": Mongo, "mongo-w1": MongoW1, "sentinel": Sentinel,
    "mongo-secondary": MongoSecondary, "sentinel-replica": SentinelReplica,
    "cluster": RedisCluster, "redis-cluster": RedisShards, "redis-masters": RedisMasters,
    "patroni": Patroni, "zookeeper": ZooKeeper, "patroni-zookeeper": Patroni}
