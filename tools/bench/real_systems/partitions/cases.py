"""What is measured: the systems, the faults and the load, for real clusters and simulated ones.

A site has a node ("L/db") and may have a client ("L/app"). L is the site of the first leader, F
that of one follower and O that of another. With shards, "the leader" is that of the first shard.
In Kafka, L leads the first partition and O is the controller. Cassandra's sites are all alike.
"""

from dataclasses import dataclass, replace
from pathlib import Path
from random import Random
from typing import Literal

from ..load import Request

SITES = "LFOPQ"
CLIENTS = "LFO"
DEADLINE = 1  # seconds in which a request must succeed
KEYS_PER_CLIENT = 2000
# Each group of faults has its own totals. The last three were simulated before they were measured.
GROUPS = PARTITIONS, DEGRADED, JAVA, BUSY, PREDICTED, HELD_OUT, BLIND = (
    "Partitions", "Degraded network", "Cassandra and Kafka", "Cassandra under load",
    "Predicted faults", "Held-out faults", "Blind test of Cassandra and Kafka")
ON_REQUEST = HELD_OUT, BLIND  # these run only if --faults names them, and cannot fail
SHARED_KEYS = 40  # Cassandra's clients share this many keys.


@dataclass(frozen=True)
class System:
    name: str
    cluster: str  # systems of one cluster are measured on it at the same time
    fault_seconds: int
    recovery_seconds: int  # how long the load goes on after the fault
    failover_runs: int = 3  # more where failover has several modes
    sharded: bool = False  # the keys spread over three shards, with a leader at each site
    replicated: bool = True
    reads_own: bool = False  # every other read is of the client's own key, which shows dirty reads
    reads_replicas: bool = False
    rate: int = 10  # writes a second of each client, and as many reads
    timeout: int = DEADLINE  # This is the client library's timeout.
    clients: str = CLIENTS  # their sites
    start_seconds: int = 0  # until a restarted JVM is a replica; added to a simulated crash

    @property
    def is_java(self) -> bool:
        return self.cluster in ("cassandra", "kafka")


@dataclass(frozen=True)
class Fault:
    name: str
    # "pause", "stop" and "kill" hit the processes at the sites in `victims`.
    action: Literal["cut", "cut one way", "loss", "pause", "stop", "kill", "add shard"]
    # The hosts on each side of a partition. In a one-way partition, the first side cannot send.
    sides: tuple[tuple[str, ...], ...] = ()
    # The clients that a new leader can serve; none if the first leader keeps its majority.
    survivors: str = ""
    nodes: int = 3
    group: str = PARTITIONS
    loss: float = 100  # per cent of the packets between the sides
    patient: bool = False  # the clients' timeout outlasts the fault
    only_on: str = ""  # the one system or cluster that it is made for
    victims: str = "L"
    seconds: int = 0  # replaces the system's `fault_seconds`
    rate: int = 0  # replaces the system's `rate`

    @property
    def tests_tcp(self) -> bool:
        return self.group in (DEGRADED, PREDICTED)

    @property
    def has_minority(self) -> bool:
        """Whether it cuts off the client L, which then has its own values."""
        return bool(self.sides) and "L/app" in self.sides[0]

    def adapt(self, system: System) -> System:
        """Lowers the rate, so that requests which TCP delays do not use up a client's threads."""
        if self.patient:
            return replace(system, fault_seconds=45, recovery_seconds=60, rate=1, timeout=60)
        if self.tests_tcp:
            return replace(system, fault_seconds=30, recovery_seconds=30, rate=3)
        return replace(system, fault_seconds=self.seconds or system.fault_seconds,
                       rate=self.rate or system.rate)

    def possible_on(self, system: System) -> bool:
        if system.reads_replicas:
            return self.tests_tcp and self.sides[0] == ("F/db",)
        if self.patient and system.name == "etcd":  # etcd_client.go has a fixed timeout
            return False
        if self.only_on or system.is_java:
            return self.only_on in (system.name, system.cluster)
        return system.replicated and (self.nodes == 3 or not system.sharded)

    def applies_to(self, system: System) -> bool:
        if self.tests_tcp:
            return system.cluster in DEGRADED_ON and system.name != "mongo-w1"
        return self.group != HELD_OUT or system.name in ("etcd", "sentinel")


def hosts(sites: str) -> tuple[str, ...]:
    return (*(f"{site}/db" for site in sites),
            *(f"{site}/app" for site in sites if site in CLIENTS))


def packet_loss(site: str, percent: float, group: str = DEGRADED) -> Fault:
    others = tuple(host for host in hosts(CLIENTS) if host != f"{site}/db")
    return Fault(f"{'follower-' if site == 'F' else ''}loss-{percent:g}", "loss",
                 ((f"{site}/db",), others), group=group, loss=percent)


SYSTEMS = {system.name: system for system in (
    System("etcd", "etcd", 20, 15),
    System("mongo", "mongo", 40, 25, failover_runs=7, reads_own=True),
    System("mongo-w1", "mongo", 40, 25, failover_runs=7, reads_own=True),
    System("mongo-secondary", "mongo", 40, 25, reads_replicas=True),
    System("sentinel", "sentinel", 60, 35),
    System("sentinel-replica", "sentinel", 60, 35, reads_replicas=True),
    System("cluster", "cluster", 40, 25, failover_runs=5),
    System("redis-cluster", "redis-cluster", 40, 25, failover_runs=5, sharded=True),
    System("redis-masters", "redis-masters", 40, 25, sharded=True, replicated=False),
    System("patroni", "patroni", 60, 35, failover_runs=5),
    System("patroni-zookeeper", "patroni-zookeeper", 60, 35, failover_runs=5),
    System("zookeeper", "zookeeper", 40, 25, failover_runs=5),
    *(System(f"cassandra-{level}", "cassandra", 45, 40, rate=2, timeout=2, start_seconds=10)
      for level in ("one", "quorum", "all")),
    *(System(name, "kafka", 30, 35, rate=12, timeout=120, clients="LF", start_seconds=5)
      for name in ("kafka", "kafka-acks1")),
)}

DEGRADED_ON = "etcd", "mongo", "sentinel", "patroni", "zookeeper"
MINORITY = hosts("L"), hosts("FO")
FAULTS = {fault.name: fault for fault in (
    Fault("isolated-leader", "cut", (hosts("L"), hosts("FO")), survivors="FO"),
    Fault("isolated-follower", "cut", (hosts("F"), hosts("LO"))),
    Fault("partial", "cut", (hosts("L"), hosts("F"))),
    Fault("client-from-leader", "cut", (("F/app",), ("L/db",))),
    Fault("lost-zone", "cut", (("L/db",), ("L/app", *hosts("FO"))), survivors="LFO",
          only_on="redis-cluster"),
    Fault("added-shard", "add shard", only_on="redis-cluster"),
    Fault("killed-master", "kill", only_on="redis-masters"),
    Fault("two-of-five", "cut", (hosts("LF"), hosts("OPQ")), survivors="O", nodes=5,
          group=HELD_OUT),
    Fault("one-way", "cut one way", (hosts("L"), hosts("FO")), survivors="FO", group=HELD_OUT),
    Fault("paused-leader", "pause", survivors="LFO", group=HELD_OUT),
    Fault("clean-stop", "stop", survivors="LFO", group=HELD_OUT),
    packet_loss("L", 5),
    packet_loss("L", 30),
    Fault("follower-cut", "cut", (("F/db",), ("L/db", "O/db")), group=DEGRADED),
    packet_loss("F", 15, PREDICTED),
    Fault("patient-client", "cut", (hosts("L"), hosts("FO")), group=PREDICTED, patient=True),
    Fault("minority-45s", "cut", MINORITY, group=JAVA, only_on="cassandra"),
    Fault("minority-5s", "cut", MINORITY, group=JAVA, only_on="cassandra", seconds=5),
    Fault("node-from-node", "cut", (("L/db",), ("F/db",)), group=JAVA, only_on="cassandra"),
    Fault("busy-minority", "cut", MINORITY, group=BUSY, only_on="cassandra-one", rate=125),
    Fault("killed-broker", "kill", group=JAVA, only_on="kafka"),
    Fault("isolated-broker", "cut", MINORITY, group=JAVA, only_on="kafka", seconds=50),
    Fault("paused-broker", "pause", group=JAVA, only_on="kafka", seconds=20),
    Fault("two-killed-brokers", "kill", group=JAVA, only_on="kafka", victims="LF"),
    Fault("killed-node", "kill", group=BLIND, only_on="cassandra", seconds=30),
    Fault("paused-node", "pause", group=BLIND, only_on="cassandra", seconds=30),
    replace(packet_loss("L", 15, BLIND), name="lossy-node", only_on="cassandra", seconds=30),
    Fault("stopped-broker", "stop", group=BLIND, only_on="kafka", seconds=20),
    Fault("broker-from-peers", "cut", (("L/db",), ("F/db", "O/db")), group=BLIND, only_on="kafka",
          seconds=40),
    Fault("producer-from-broker", "cut", (("L/app",), ("L/db",)), group=BLIND, only_on="kafka",
          seconds=40),
)}


def fault_time(run: int, runs: int) -> float:
    """Seconds of load before the fault. Runs spread over 10 s, the period of the slowest timers."""
    return round(4 + 10 * (run + 0.5) / runs, 2)


def conflicting_trace(system: System, client: str, seconds: float) -> list[Request]:
    """All clients write and read the same keys, at random. After the repair they write to other
    keys, so that a replica stays stale until the store repairs it."""
    random, offset = Random(client), CLIENTS.index(client) / len(CLIENTS)
    requests = []
    for tick in range(int(2 * system.rate * seconds) - 1):
        time, writes = (tick + offset) / (2 * system.rate), tick % 2 == 0
        first = SHARED_KEYS if writes and time >= seconds - system.recovery_seconds else 0
        requests.append(Request(time, "put" if writes else "get",
                                first + int(SHARED_KEYS * random.random())))
    return requests


def trace(system: System, client: str, seconds: float) -> list[Request]:
    """Each write has a new key. A read asks for the key that the next client wrote 1 s before."""
    if system.cluster == "cassandra":
        return conflicting_trace(system, client, seconds)
    index, rate = CLIENTS.index(client), system.rate
    written = rate + KEYS_PER_CLIENT * index
    if system.cluster == "kafka":
        return [Request(tick / rate, "put", written + tick) for tick in range(int(seconds * rate))]
    other = KEYS_PER_CLIENT * ((index + 1) % len(CLIENTS))
    read = other, written - rate if system.reads_own else other
    return [request for tick in range(int(seconds * rate))
            for request in (Request(tick / rate, "put", written + tick),
                            Request((tick + 0.5) / rate, "get", read[tick % 2] + tick))]


def write_trace(path: Path, requests: list[Request]) -> None:
    """The CSV file that a real client and a simulated one replay."""
    path.write_text("time,kind,key\n" + "".join(
        f"{each.time:.3f},{each.kind},{each.key}\n" for each in requests))
