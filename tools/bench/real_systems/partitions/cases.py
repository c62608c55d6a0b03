"""What is measured: the systems, the faults and the load, for real clusters and simulated ones.

A site has a node ("L/db") and may have a client ("L/app"). L is the site of the first leader, F
that of one follower and O that of another. With shards, "the leader" is that of the first shard.
"""

from dataclasses import dataclass
from pathlib import Path
from typing import Literal

from ..load import Request

SITES = "LFOPQ"
CLIENTS = "LFO"
RATE = 10  # writes a second of each client, and as many reads
DEADLINE = 1  # seconds in which a request must succeed
KEYS_PER_CLIENT = 2000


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


@dataclass(frozen=True)
class Fault:
    name: str
    # "pause", "stop" and "kill" hit the leader's process.
    action: Literal["cut", "cut one way", "pause", "stop", "kill", "add shard"]
    # The hosts on each side of a cut. In a cut of one way, the first side receives but cannot send.
    sides: tuple[tuple[str, ...], ...] = ()
    # The clients that a new leader can serve; none if the first leader keeps its majority.
    survivors: str = ""
    nodes: int = 3
    # Predicted before it is measured, by default on these clusters, and left out of the totals.
    held_out_on: tuple[str, ...] = ()
    only_on: str = ""  # the one system that it is made for

    def possible_on(self, system: System) -> bool:
        if self.only_on:
            return system.name == self.only_on
        return system.replicated and (self.nodes == 3 or not system.sharded)

    def applies_to(self, system: System) -> bool:
        return not self.held_out_on or system.cluster in self.held_out_on


def hosts(sites: str) -> tuple[str, ...]:
    return (*(f"{site}/db" for site in sites),
            *(f"{site}/app" for site in sites if site in CLIENTS))


SYSTEMS = {system.name: system for system in (
    System("etcd", "etcd", 20, 15),
    System("mongo", "mongo", 40, 25, failover_runs=7, reads_own=True),
    System("mongo-w1", "mongo", 40, 25, failover_runs=7, reads_own=True),
    System("sentinel", "sentinel", 60, 35),
    System("cluster", "cluster", 40, 25, failover_runs=5),
    System("redis-cluster", "redis-cluster", 40, 25, failover_runs=5, sharded=True),
    System("redis-masters", "redis-masters", 40, 25, sharded=True, replicated=False),
    System("patroni", "patroni", 60, 35, failover_runs=5),
    System("patroni-zookeeper", "patroni-zookeeper", 60, 35, failover_runs=5),
    System("zookeeper", "zookeeper", 40, 25, failover_runs=5),
)}

HELD_OUT = "etcd", "sentinel"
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
          held_out_on=HELD_OUT),
    Fault("one-way", "cut one way", (hosts("L"), hosts("FO")), survivors="FO",
          held_out_on=HELD_OUT),
    Fault("paused-leader", "pause", survivors="LFO", held_out_on=HELD_OUT),
    Fault("clean-stop", "stop", survivors="LFO", held_out_on=HELD_OUT),
)}


def fault_time(run: int, runs: int) -> float:
    """Seconds of load before the fault. Runs spread over 10 s, the period of the slowest timers."""
    return round(4 + 10 * (run + 0.5) / runs, 2)


def trace(system: System, client: str, seconds: float) -> list[Request]:
    """Each write has a new key. A read asks for the key that the next client wrote 1 s before."""
    index = CLIENTS.index(client)
    written = RATE + KEYS_PER_CLIENT * index
    other = KEYS_PER_CLIENT * ((index + 1) % len(CLIENTS))
    read = other, written - RATE if system.reads_own else other
    return [request for tick in range(int(seconds * RATE))
            for request in (Request(tick / RATE, "put", written + tick),
                            Request((tick + 0.5) / RATE, "get", read[tick % 2] + tick))]


def write_trace(path: Path, requests: list[Request]) -> None:
    """The CSV file that a real client and a simulated one replay."""
    path.write_text("time,kind,key\n" + "".join(
        f"{each.time:.3f},{each.kind},{each.key}\n" for each in requests))
