"""What a run shows, computed in the same way from real histories and simulated ones."""

import math
from dataclasses import dataclass
from itertools import pairwise
from typing import NamedTuple

from .cases import DEADLINE, MINORITY, Fault, System

Values = dict[str, float]  # a name ends with its unit, "%" or "s", unless it is a count
SETTLED = 3  # seconds without a failure that end the recovery
SPREAD = 0.05  # seconds after its acknowledgement from which a read must see a write


class Operation(NamedTuple):
    kind: str
    key: int
    start: float  # seconds since the fault began
    end: float
    error: str  # empty if it succeeded, however late
    found: bool = False
    value: int = 0  # written or read; every write of a shared key has its own

    @property
    def available(self) -> bool:
        return not self.error and self.end - self.start <= DEADLINE


@dataclass(frozen=True)
class History:
    clients: dict[str, list[Operation]]
    healed: float  # seconds since the fault began
    lost_writes: int
    last_leader: str  # its site


def acknowledgements(history: History, clients: str) -> list[float]:
    """When writes were acknowledged during the fault, not counting those at its edges."""
    return [each.end for client in clients for each in history.clients[client]
            if each.kind == "put" and not each.error
            and each.start > 0.05 and each.end < history.healed - 0.5]


def recovery(history: History) -> float:
    failures = sorted(each.start - history.healed for operations in history.clients.values()
                      for each in operations if each.start > history.healed and not each.available)
    last = 0.0
    for failure in failures:
        if failure < last + SETTLED:
            last = failure
    return last


def last_failed_write(history: History, clients: str) -> float:
    """Marks the failover of one shard, while the other shards acknowledge writes."""
    return max((each.start for client in clients for each in history.clients[client]
                if each.kind == "put" and not each.available
                and 0 <= each.start < history.healed - DEADLINE), default=0)


def full_outage(history: History) -> float:
    """The longest time during the fault in which no shard answered a request of O."""
    ends = sorted(each.end for each in history.clients["O"]
                  if not each.error and 0 < each.end < history.healed)
    return max(later - earlier for earlier, later in pairwise([0, *ends, history.healed]))


def delays(operations: list[Operation], healed: float, system: System) -> Values:
    """How long writes stall, how long patient clients wait, and how stale replicas are."""
    during = [each for each in operations if 0 <= each.start < healed - DEADLINE]
    if system.timeout > DEADLINE:
        waits = [each.end - each.start for each in during if not each.error]
        return {"answered %": 100 * len(waits) / len(during),
                "longest wait s": max(waits, default=0)}
    acked = {each.key: each.end for each in operations if each.kind == "put" and each.available}
    ends = sorted([0, healed, *(end for end in acked.values() if 0 < end < healed)])
    values = {"longest write gap s": max(later - earlier for earlier, later in pairwise(ends))}
    if system.reads_replicas:
        reads = {each for each in operations
                 if each.kind == "get" and acked.get(each.key, each.start) < each.start}
        fresh = [each.available and each.found for each in during if each in reads]
        stale = [each.start - healed for each in reads if not each.error and not each.found]
        values["fresh reads %"] = 100 * sum(fresh) / max(1, len(fresh))
        values["stale after repair s"] = max([0, *stale])
    return values


def percent(outcomes: list[bool]) -> float:
    return 100 * sum(outcomes) / len(outcomes)


def stale_reads(operations: list[Operation]) -> set[Operation]:
    """Reads that missed an acknowledged write which began after the one that they returned."""
    began = {each.value: each.start for each in operations if each.kind == "put"} | {0: -math.inf}
    newest: dict[int, float] = {}  # by key, when its latest acknowledged write began
    stale = set()
    for each in sorted((each for each in operations if not each.error),
                       key=lambda each: each.start if each.kind == "get" else each.end + SPREAD):
        if each.kind == "put":
            newest[each.key] = max(each.start, newest.get(each.key, -math.inf))
        elif began[each.value] < newest.get(each.key, -math.inf):
            stale.add(each)
    return stale


def cassandra_values(history: History, fault: Fault, system: System) -> Values:
    operations = [each for client in history.clients.values() for each in client]
    stale, written = stale_reads(operations), []
    values: Values = {}
    for side in ("L", "FO") if fault.has_minority else ("LFO",):
        during = [each for client in side for each in history.clients[client]
                  if 0 <= each.start < history.healed - DEADLINE]
        writes, reads = ([each for each in during if each.kind == kind] for kind in ("put", "get"))
        values[f"writes {side} %"] = percent([each.available for each in writes])
        values[f"reads {side} %"] = percent([each.available for each in reads])
        if system.name == "cassandra-one":
            values[f"fresh reads {side} %"] = percent([each.available and each not in stale
                                                       for each in reads])
        values[f"last timeout {side} s"] = max(
            (each.start for each in during if each.end - each.start > DEADLINE), default=0)
        written.append({each.key for each in writes if not each.error})
    if fault.sides == MINORITY:  # If both sides wrote a key, one side's last write loses.
        values["discarded writes"] = len(written[0] & written[1])
    values["stale after repair s"] = max([0, *(each.start - history.healed for each in stale)])
    values["recovery s"] = max([0, *(each.start - history.healed for each in operations
                                     if not each.available)])
    return values


def kafka_values(history: History, fault: Fault) -> Values:
    values: Values = {"lost writes": history.lost_writes}
    for side in ("L", "F") if fault.has_minority else ("LF",):
        sent = [each for client in side for each in history.clients[client]]
        values[f"writes {side} %"] = percent([each.available for each in sent
                                              if 0 <= each.start < history.healed - DEADLINE])
        end = max(each.start for each in sent)  # a record without an answer has waited until then
        values[f"longest wait {side} s"] = max(min(each.end, end) - each.start for each in sent)
    return values


def leader_values(history: History, fault: Fault, system: System) -> Values:
    values: Values = {}
    clients = history.clients
    if fault.tests_tcp:  # one client has too few requests
        clients = {"of all": [each for client in clients.values() for each in client]}
        values = delays(clients["of all"], history.healed, system)
    for client, operations in clients.items():
        for kind, name in ("put", "writes"), ("get", "reads"):
            during = [each.available for each in operations
                      if each.kind == kind and 0 <= each.start < history.healed - DEADLINE]
            values[f"{name} {client} %"] = 100 * sum(during) / len(during)
    if system.sharded:
        values["all shards down s"] = full_outage(history)
    if fault.survivors:
        values["failover s"] = (
            last_failed_write(history, fault.survivors) if system.sharded
            else min(acknowledgements(history, fault.survivors), default=history.healed))
        if "L" not in fault.survivors:
            values["old leader acks s"] = max(acknowledgements(history, "L"), default=0)
    values["lost writes"] = history.lost_writes
    values["leader changed"] = int(history.last_leader != "L")
    values["recovery s"] = recovery(history)
    return values


def measure(history: History, fault: Fault, system: System) -> Values:
    if system.cluster == "kafka":
        values = kafka_values(history, fault)
    elif system.cluster == "cassandra":
        values = cassandra_values(history, fault, system)
    else:
        values = leader_values(history, fault, system)
    return {name: round(value, 1) for name, value in values.items()}
