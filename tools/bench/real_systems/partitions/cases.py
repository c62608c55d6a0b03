"""What is measured: the systems, the faults and the load, for real clusters and simulated ones.

A site has a node ("L/db") and may have a client ("L/app"). L is the site of the first leader, F
that of one follower and O that of another. With shards, "the leader" is that of the first shard.
"""

from dataclasses import dataclass, replace
from pathlib import Path
from typing import Literal

from ..load import Request

SITES = "LFOPQ"
CLIENTS = "LFO"
DEADLINE = 1  # seconds in which a request must succeed
KEYS_PER_CLIENT = 2000
# Each group of faults has its own totals. The last two were simulated before they were measured.
GROUPS = PARTITIONS, DEGRADED, PREDICTED, HELD_OUT = (
    "Partitions", "Degraded network", "Predicted faults", "Held-out faults")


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
    timeout: int = DEADLINE  # of the client library


@dataclass(frozen=True)
class Fault:
    name: str
    # "pause", "stop" and "kill" hit the leader's process.
    action: Literal["cut", "cut one way", "loss", "pause", "stop", "kill", "add shard"]
    # The hosts on each side of a cut. In a cut of one way, the first side receives but cannot send.
    sides: tuple[tuple[str, ...], ...] = ()
    # The clients that a new leader can serve; none if the first leader keeps its majority.
    survivors: str = ""
    nodes: int = 3
    group: str = PARTITIONS
    loss: float = 100  # per cent of the packets between the sides
    patient: bool = False  # the clients' timeout outlasts the fault
    only_on: str = ""  # the one system that it is made for

    @property
    def tests_tcp(self) -> bool:
        return self.group in (DEGRADED, PREDICTED)

    def adapt(self, system: System) -> System:
        """Lowers the rate, so that requests which TCP delays do not use up a client's threads."""
        if self.patient:
            return replace(system, fault_seconds=45, recovery_seconds=60, rate=1, timeout=60)
        if self.tests_tcp:
            return replace(system, fault_seconds=30, recovery_seconds=30, rate=3)
        return system

    def possible_on(self, system: System) -> bool:
        if system.reads_replicas:
            return self.tests_tcp and self.sides[0] == ("F/db",)
        if self.patient and system.name == "etcd":  # etcd_client.go has a fixed timeout
            return False
        if self.only_on:
            return system.name == self.only_on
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
)}

DEGRADED_ON = "etcd", "mongo", "sentinel", "patroni", "zookeeper"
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
)}


def fault_time(run: int, runs: int) -> float:
    """Seconds of load before the fault. Runs spread over 10 s, the period of the slowest timers."""
    return round(4 + 10 * (run + 0.5) / runs, 2)


def trace(system: System, client: str, seconds: float) -> list[Request]:
    """Each write has a new key. A read asks for the key that the next client wrote 1 s before."""
    index, rate = CLIENTS.index(client), system.rate
    written = rate + KEYS_PER_CLIENT * index
    other = KEYS_PER_CLIENT * ((index + 1) % len(CLIENTS))
    read = other, written - rate if system.reads_own else other
    return [request for tick in range(int(seconds * rate))
            for request in (Request(tick / rate, "put", written + tick),
                            Request((tick + 0.5) / rate, "get", read[tick % 2] + tick))]


def write_trace(path: Path, requests: list[Request]) -> None:
    """The CSV file that a real client and a simulated one replay."""
    path.write_text("time,kind,key\n" + "".join(
        f"{each.time:.3f},{each.kind},{each.key}\n" for each in requests))
