"""etcd, three members, of which some have slow disks: strace delays each of their fsyncs.

It needs etcd 3.4.16, which treats a slow disk as 3.6 does. From 3.4.20 to 3.6.8, the retry of a
ReadIndex lets reads through early (etcd issue 20418); from 3.4.21 and in 3.5, a follower that lags
takes one more sync before it applies.
"""

import asyncio
import time
from dataclasses import dataclass
from statistics import median

from .etcd import MEMBERS, Cluster, scenario
from .lab import INSTALLED, Lab, Row, find_program, version_of
from .load import Operation, Request, latencies_ms, poisson, replay

LEADER, FOLLOWER = 0, 2
START = 2  # seconds in which strace attaches, and the simulated cluster elects its leader
DELAY = 0.001  # one way: what the proxy and strace add
DEFAULT_FSYNC = 0.0005
# A disk fault slows writes too, and strace does not.
INSTANT_WRITES = {"write": "0s", "bandwidth": "1000GBps"}
TOLERANCE = 0.15  # a median depends on how the cycles of the log and the backend fall together
ETCD = INSTALLED / "conda/bin/etcd"


@dataclass(frozen=True)
class Case:
    name: str
    fsyncs: dict[int, float]  # seconds, by slow member; 0 is the leader
    rate: float  # Each member gets this rate of puts, and of gets.
    seconds: float
    cause: str = ""

    def trace(self, kind: str, member: int) -> list[Request]:
        seed = 2 * member + (kind == "get")
        return poisson(kind, self.rate, START, START + self.seconds, seed)


def about(fsync: float) -> dict[int, float]:
    """Disks that differ a little, so that the members' loops do not stay in step."""
    return {0: fsync, 1: 0.93 * fsync, 2: 1.08 * fsync}


CASES = [
    Case("all about 50 ms", about(0.05), 10, 30),
    Case("all exactly 50 ms", dict.fromkeys(range(3), 0.05), 10, 30,
         "acknowledgements race with the end of the leader's sync, and here mostly lose"),
    Case("leader 50 ms", {LEADER: 0.05}, 10, 30),
    Case("that follower 50 ms", {FOLLOWER: 0.05}, 10, 30),
    Case("all about 0.5 s", about(0.5), 3, 60),
    Case("all about 1.5 s", about(1.5), 3, 60),
]
Histories = dict[str, list[Operation]]  # by kind and member, as in "put0"
LOADS = {f"{kind}{member}": (kind, member) for kind in ("put", "get") for member in range(3)}


async def real_histories(lab: Lab, case: Case) -> Histories:
    cluster = Cluster(lab, str(ETCD))
    await cluster.start()
    cluster.set_delay(0)
    roles = await cluster.roles()
    for role, fsync in case.fsyncs.items():
        lab.start([find_program("strace"), "-f", "-o", "/dev/null", "-e", "trace=fsync,fdatasync",
                   "-e", f"inject=fsync,fdatasync:delay_enter={round(1e6 * fsync)}",
                   "-p", str(cluster.processes[roles[role]].pid)])
    origin = time.monotonic()
    histories = await asyncio.gather(*(
        replay(case.trace(kind, member), cluster.client(roles[member]), origin)
        for kind, member in LOADS.values()))
    lab.stop_servers()
    return dict(zip(LOADS, histories))


def simulated_histories(lab: Lab, case: Case) -> Histories:
    workloads = {name: lab.workload("etcd", MEMBERS[member], case.trace(kind, member))
                 for name, (kind, member) in LOADS.items()}
    faults = [{"at": f"{START / 2}s",
               "disk": {"target": f"etcd/{member}", "factor": DEFAULT_FSYNC / fsync}}
              for member, fsync in case.fsyncs.items()]
    cluster = scenario(DELAY, START + case.seconds + 20, workloads)
    cluster["topology"]["host"] = {"disk": INSTANT_WRITES}
    return lab.simulate(cluster | {"faults": faults})[1]


def success_percent(histories: Histories, kind: str) -> float:
    operations = [each for history in histories.values() for each in history if each.kind == kind]
    return 100 * sum(each.ok for each in operations) / len(operations)


def rows_of(case: Case, real: Histories, simulated: Histories) -> list[Row]:
    """Where requests time out, their share says more than the median of the others."""
    if success_percent(real, "put") < 90:
        return [Row(f"{case.name}: {kind}s that succeed", "%", success_percent(real, kind),
                    success_percent(simulated, kind), case.cause, TOLERANCE)
                for kind in ("put", "get")]
    places = {LEADER: "the leader", FOLLOWER: "a follower"}
    if LEADER not in case.fsyncs:
        del places[LEADER]  # it waits for no slow disk
    return [Row(f"{case.name}: {kind} at {places[member]}, median", "ms",
                median(latencies_ms(real[name])), median(latencies_ms(simulated[name])),
                case.cause, TOLERANCE)
            for name, (kind, member) in LOADS.items() if member in places]


async def measure(lab: Lab) -> tuple[str, list[Row]]:
    if not ETCD.exists():
        return "etcd with slow fsyncs: skipped (run tools/setup real with micromamba)", []
    rows = []
    for case in CASES:
        rows += rows_of(case, await real_histories(lab, case), simulated_histories(lab, case))
    return f"etcd {version_of(str(ETCD))} with slow fsyncs", rows
