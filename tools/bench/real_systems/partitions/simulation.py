"""Runs the scenarios of scenarios.py, and reads their histories."""

import json
import math
import subprocess
from pathlib import Path

from ..lab import BenchError
from .cases import BUSY, SITES, Fault, System, fault_time, trace, write_trace
from .metrics import History, Operation, Values, measure
from .scenarios import scenario

FAILOVER_SEEDS, OTHER_SEEDS = 5, 1
# The phases of timers give the recovery of these two modes, between which a median of five jumps.
BIMODAL, BIMODAL_SEEDS = ("cassandra-one", "mongo"), 25


def read_history(out: Path, fault_at: float, system: System) -> History:
    clients: dict[str, list[Operation]] = {client: [] for client in system.clients}
    for each in json.loads(f"[{','.join((out / 'history.jsonl').read_text().splitlines())}]"):
        end = math.inf if each["completed"] is None else each["completed"] / 1e9
        clients[each["workload"]].append(
            Operation(each["kind"], each["key"], each["intended"] / 1e9 - fault_at, end - fault_at,
                      "" if each["outcome"] == "ok" else each["outcome"], any(each["observed"]),
                      each["written"] or next(iter(each["observed"]), 0) or 0))
    result = json.loads((out / "result.json").read_text())
    totals = result["services"]["db"]["phases"]["all"]
    if system.is_java:
        lost = totals["lost_records"] if system.cluster == "kafka" else 0
        return History(clients, system.fault_seconds, lost, "")
    prefix, leaders = ("db.0/", [(0, "L")]) if system.sharded else ("db/", [])
    leaders += [(event["at"], SITES[int(event["node"].removeprefix(prefix))])
                for event in result["events"]
                if event["event"] == "leader elected" and event["node"].startswith(prefix)]
    if [site for time, site in leaders if time < fault_at][-1:] != ["L"]:
        raise BenchError("the simulated leader is not at site L when the fault begins")
    return History(clients, system.fault_seconds, totals["lost_writes"], leaders[-1][1])


def simulate(system: System, fault: Fault, client: str | None, faultline: Path, out: Path
             ) -> list[Values]:
    """The values of each seed. A folder in `out` gets its scenario and its result."""
    varies = fault.survivors or fault.tests_tcp or (system.is_java and fault.group != BUSY)
    seeds, values = FAILOVER_SEEDS if varies else OTHER_SEEDS, []
    if varies and system.name in BIMODAL and not fault.tests_tcp:
        seeds = BIMODAL_SEEDS
    for seed in range(1, seeds + 1):
        folder, fault_at = out / f"{system.name}-{fault.name}-{seed}", fault_time(seed - 1, seeds)
        folder.mkdir(parents=True, exist_ok=True)
        for site in system.clients:
            write_trace(folder / f"{site}.csv",
                        trace(system, site,
                              fault_at + system.fault_seconds + system.recovery_seconds))
        path = folder / "scenario.json"
        path.write_text(json.dumps(scenario(system, fault, fault_at, seed, client), indent=1))
        done = subprocess.run([faultline, "run", path, "--out", folder / "result", "--no-report"],
                              capture_output=True, text=True, timeout=300)
        if done.returncode != 0:
            raise BenchError(f"faultline failed on {folder.name}: {done.stderr.strip()}")
        history = read_history(folder / "result", fault_at, system)
        values.append(measure(history, fault, system))
    return values
