#!/usr/bin/env python3
"""How the CPU time and the peak memory of a whole `faultline run` grow with its size.

    growth.py PROGRAM [ROW ...] [--events PROGRAM]

A row named after a family of models runs one scenario with 20,000, 200,000 and 2,000,000
operations. The other rows are listed below. Without ROW, all but `memory-50m` are measured. Short
runs are repeated, and their median counts. Exit status 0 if every measured limit holds, else 1.
"""

import argparse
import functools
import json
import os
import resource
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from table import print_table

Json = dict[str, Any]
ROOT = Path(__file__).resolve().parents[2]

FAMILY_OPERATIONS = 20_000
MAX_TENFOLD_TIME = 15
# Memory may grow until a run is large, at 1,200,000 operations: 6 times the middle size.
MAX_TENFOLD_MEMORY = 6
MAX_REPEATS = 5
REPEAT_FOR_SECONDS = 3
MAX_CPU_SECONDS = 900

STORE = {"model": "quorum", "nodes": 3}
KAFKA = {"preset": "kafka", "nodes": 3, "partitions": 4}
APP = {"model": "microservice", "nodes": 3, "work": "exponential(1ms)"}
KEYS = {"keys": {"zipfian": 0.99, "count": 10_000}}

# By folder of models/: the services, of which the first is the clients' target, and the workload.
FAMILIES: dict[str, tuple[Json, Json]] = {
    "caching": ({"cache": {"model": "cache", "nodes": 1, "entries": 1000, "upstream": "store"},
                 "store": STORE}, KEYS | {"mix": {"get": 9, "put": 1}}),
    "messaging": ({"kafka": KAFKA, "worker": {"model": "worker", "nodes": 2, "upstream": "kafka",
                                              "work": "0.1ms"}}, {"produce": {}}),
    "naming": ({"name": {"model": "dns", "ttl": "1s", "upstream": "app"}, "app": APP}, {}),
    "partitioning": ({"router": {"model": "sharded", "upstream": "shards"},
                      "shards": {"model": "raft", "nodes": 3, "copies": 4}}, KEYS),
    "replication": ({"store": {"model": "raft", "nodes": 3}}, KEYS),
    "serving": ({"balancer": {"model": "load_balancer", "nodes": 1, "upstream": "app"},
                 "app": APP}, {}),
    "stores": ({"search": {"preset": "elasticsearch", "nodes": 3}},
               KEYS | {"mix": {"get": 1, "put": 1}}),
    "streaming": ({"kafka": KAFKA,
                   "job": {"model": "stream_processor", "nodes": 2, "upstream": "kafka"}},
                  {"produce": {}}),
    "transactions": ({"store": {"model": "atomic_commit", "nodes": 3}},
                     {"mix": {"transaction": 1}, "transaction": {"keys": 2, "writes": 1},
                      "keys": {"uniform": True, "count": 10_000}}),
}


class NotMeasured(Exception):
    """Why a run gave no figure."""


@dataclass
class Cost:
    """What one command cost, with the processes that it started."""
    seconds: float
    megabytes: float
    operations: int = 0
    events: int = 0


def run_once(command: list[str]) -> tuple[Json, Cost]:
    """The JSON that the command printed, and what it took."""
    def limit_cpu() -> None:
        resource.setrlimit(resource.RLIMIT_CPU, (MAX_CPU_SECONDS, MAX_CPU_SECONDS))

    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
                          preexec_fn=limit_cpu) as process:
        assert process.stdout is not None and process.stderr is not None
        output, errors = process.stdout.read(), process.stderr.read()
        _, status, usage = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
    if process.returncode != 0:
        raise NotMeasured(f"exit status {process.returncode} {errors}".strip())
    return json.loads(output), Cost(usage.ru_utime + usage.ru_stime, usage.ru_maxrss * 1024 / 1e6)


def run_repeatedly(command: list[str]) -> tuple[Json, Cost]:
    """As run_once(), with the median time."""
    times: list[float] = []
    while True:
        output, cost = run_once(command)
        times.append(cost.seconds)
        if len(times) == MAX_REPEATS or sum(times) > REPEAT_FOR_SECONDS:
            return output, Cost(statistics.median(times), cost.megabytes)


def stored(name: str, longer: float = 1, faster: float = 1) -> Json:
    """A scenario of scenarios/ with a multiple of its duration and of its request rates."""
    scenario: Json = json.loads((ROOT / "scenarios" / f"{name}.json").read_text(encoding="utf-8"))
    scenario.pop("expect", None)
    scenario["duration"] = f"{float(scenario['duration'].removesuffix('s')) * longer}s"
    for workload in scenario["workloads"].values():
        rate = float(workload["arrivals"]["poisson"].removesuffix("/s"))
        workload["arrivals"]["poisson"] = f"{rate * faster}/s"
    return scenario


def steady(services: Json, workload: Json, operations: int, rate: float = 1000) -> Json:
    """A scenario without faults, with about that many operations."""
    clients = {"target": next(iter(services)), "arrivals": {"poisson": f"{rate}/s"}}
    return {"duration": f"{operations / rate}s", "settle": "2s",
            "topology": {"regions": {"here": 12}}, "services": services,
            "workloads": {"clients": clients | workload}}


def mm1_scenario(requests: int) -> Json:
    """One core at a utilisation of 0.9."""
    server = {"model": "microservice", "nodes": 1, "work": "exponential(1ms)"}
    scenario = steady({"server": server}, {"mix": {"get": 1}}, requests, rate=900)
    return scenario | {"topology": {"regions": {"here": {"hosts": 1, "host": {"cores": 1}}}}}


# What was measured, its value, and the most that it may be.
Limit = tuple[str, float, float]


class Growth:
    """Measures rows. `shrink` divides the load of every run."""

    def __init__(self, program: Path, events: Path | None, shrink: float = 1) -> None:
        self.program, self.events, self.shrink = program, events, shrink
        self.costs: dict[str, Cost] = {}

    def run(self, label: str, scenario: Json, writes: bool = False) -> Cost:
        """One whole run, measured once for each label. With `writes`, it has --out."""
        if label not in self.costs:
            with tempfile.TemporaryDirectory() as folder:
                path = Path(folder) / "scenario.json"
                path.write_text(json.dumps(scenario | {"name": label}), encoding="utf-8")
                out = ["--out", f"{folder}/out", "--no-history", "--no-report"] if writes else []
                result, cost = run_repeatedly(
                    [str(self.program), "run", str(path), "--json", *out])
            workloads = result["workloads"].values()
            if any(workload["ended_early"] for workload in workloads):
                raise NotMeasured("reached max_operations")
            cost.operations = sum(each["phases"]["all"]["operations"] for each in workloads)
            cost.events = result["engine"]["events"]
            self.costs[label] = cost
        return self.costs[label]

    def sized(self, operations: int) -> int:
        return round(operations / self.shrink)

    def variant(self, name: str, longer: float = 1, faster: float = 1) -> Cost:
        label = name + "".join(f", {factor:.3g} x {what}" for what, factor in
                               [("duration", longer), ("rate", faster)] if factor != 1)
        return self.run(label, stored(name, longer, faster / self.shrink))

    def family(self, name: str) -> Iterator[Limit]:
        if name not in FAMILIES:
            raise NotMeasured("no scenario in growth.py")
        small, middle, large = (
            self.run(f"{name}, {size} x",
                     steady(*FAMILIES[name], self.sized(size * FAMILY_OPERATIONS)))
            for size in (1, 10, 100))
        yield "time, 10 x / 1 x", middle.seconds / small.seconds, MAX_TENFOLD_TIME
        yield "time, 100 x / 10 x", large.seconds / middle.seconds, MAX_TENFOLD_TIME
        yield "memory, 100 x / 10 x", large.megabytes / middle.megabytes, MAX_TENFOLD_MEMORY

    def longer(self, name: str) -> Iterator[Limit]:
        ratio = self.variant(name, longer=10).seconds / self.variant(name).seconds
        yield "time, 10 x duration", ratio, MAX_TENFOLD_TIME

    def quorum_ap(self) -> Iterator[Limit]:
        name = "cap/quorum-ap"
        ratio = self.variant(name, faster=10).seconds / self.variant(name).seconds
        yield "time, 10 x rate", ratio, MAX_TENFOLD_TIME
        yield from self.longer(name)

    def long_partition(self) -> Iterator[Limit]:
        def seconds(factor: int) -> float:
            scenario = stored("cap/quorum-ap", factor, 1 / self.shrink)
            scenario["workloads"]["shoppers"]["preset"] = "ycsb-a"
            scenario["faults"][0] |= {"at": f"{20 * factor}s", "for": f"{15 * factor}s"}
            return self.run(f"cap/quorum-ap, half writes, {factor} x", scenario).seconds

        yield "time, 10 x duration and partition", seconds(10) / seconds(1), MAX_TENFOLD_TIME

    def five_million(self) -> Iterator[Limit]:
        name = "cap/quorum-ap"
        large = self.variant(name, longer=5_000_000 / 30_000 / 10, faster=10)
        yield "time, 5,000,000 / 30,000 operations", large.seconds / self.variant(name).seconds, 200

    def mm1(self) -> Iterator[Limit]:
        if self.events is None:
            raise NotMeasured("needs --events")
        requests = self.sized(1_000_000)
        scenario = mm1_scenario(requests)
        _, loop = run_repeatedly([str(self.events), "mmc", str(2 * requests), "1"])
        self.costs["M/M/1, faultline_events"] = loop
        yield "time, run / event loop", self.run("M/M/1", scenario).seconds / loop.seconds, 12

    def overload(self) -> Iterator[Limit]:
        idle, saturated = (
            self.run(f"quorum, {state} disks",
                     steady({"store": STORE}, KEYS, self.sized(1_000_000), rate))
            for state, rate in [("unsaturated", 1000), ("saturated", 100_000)])
        ratio = (saturated.seconds / saturated.events) / (idle.seconds / idle.events)
        yield "time of an event, saturated / unsaturated", ratio, 4

    def shards(self) -> Iterator[Limit]:
        def cost(label: str, services: Json, operations: int) -> Cost:
            scenario = steady(services, KEYS, operations)
            del scenario["topology"]
            return self.run(label, scenario | {"settle": "0s"})

        operations = self.sized(100_000)
        short = cost("9 shards", {"db": {"model": "raft", "shards": 9}}, operations)
        long = cost("9 copies behind routers", {
            "router": {"model": "sharded", "nodes": 9, "upstream": "db",
                       "partitioner": "directory"},
            "db": {"model": "raft", "nodes": 3, "copies": 9}}, operations)
        yield "time, short form / long form", short.seconds / long.seconds, 1.4
        start = cost("1,000 shards", {"db": {"model": "raft", "shards": 1000}}, 10)
        yield "MB to start 1,000 shards", start.megabytes, 100

    def resharding(self) -> Iterator[Limit]:
        def seconds(line: str) -> float:
            _, self.costs[line] = run_repeatedly([str(self.program), "run", *line.split(),
                                                  "--json"])
            return self.costs[line].seconds

        first = seconds("postgres --load 2000/s --crash leader")
        for line in ("mongodb --shards 4 --change shards=6", "redis-cluster --change shards=4",
                     "cockroachdb --change shards=48", "cassandra --change nodes=6"):
            store = line.split()[0]
            yield f"time, {store} / the README's first run", seconds(line) / first, 2
            small, large = (seconds(f"{line} --set data_size={size}") for size in ("10GB", "1TB"))
            yield f"time, {store} with 1 TB / 10 GB", large / small, 2

    def redis_cluster(self) -> Iterator[Limit]:
        """A minute of 100 requests/s for each shard."""
        def seconds(shards: int) -> float:
            scenario = steady({"db": {"preset": "redis-cluster", "shards": shards}}, KEYS,
                              self.sized(6000 * shards), rate=100 * shards)
            del scenario["topology"]
            return self.run(f"redis-cluster, {shards} shards", scenario).seconds

        yield "time, 200 shards / 20", seconds(200) / seconds(20), 18

    def cap(self) -> Iterator[Limit]:
        unit = self.variant("cap/quorum-ap").seconds
        for preset in "cassandra", "cockroachdb", "mongodb":
            _, cost = run_repeatedly([str(self.program), "cap", preset, "--json"])
            yield f"time, {preset} / a run of quorum-ap", cost.seconds / unit, 18

    def peak_megabytes(self, millions: int) -> float:
        scenario = steady({"store": STORE | {"durability": "memory"}}, KEYS,
                          self.sized(millions * 1_000_000), rate=10_000)
        return self.run(f"quorum, {millions} million", scenario, writes=True).megabytes

    def memory(self) -> Iterator[Limit]:
        yield "MB at 5 million operations", self.peak_megabytes(5), 400

    def memory_50m(self) -> Iterator[Limit]:
        yield "MB at 50 million operations", self.peak_megabytes(50), 400
        yield "50 million / 5 million", self.peak_megabytes(50) / self.peak_megabytes(5), 1.1

    def judge(self, rows: list[str]) -> list[list[str]]:
        """Every limit of the rows as [what, measured, limit, verdict]."""
        verdicts = []
        for row in rows:
            try:
                for what, value, most in ROWS[row](self):
                    verdicts.append([f"{row}: {what}", f"{value:.3g}", f"<= {most}",
                                     "pass" if value <= most else "MISS"])
            except NotMeasured as why:
                verdicts.append([row, "", "", str(why)])
        return verdicts

    def table(self) -> tuple[list[str], list[list[str]]]:
        """The header and the rows of all runs so far."""
        return (["run", "operations", "events", "CPU time", "memory"],
                [[label, f"{cost.operations:,}", f"{cost.events:,}", f"{cost.seconds:.2f} s",
                  f"{cost.megabytes:.0f} MB"] for label, cost in self.costs.items()])

    def default_rows(self) -> list[str]:
        """All but the slowest, and but those that lack a program to compare with."""
        left_out = {"memory-50m": True, "mm1": self.events is None}
        return [row for row in ROWS if not left_out.get(row)]


ROWS: dict[str, Callable[[Growth], Iterator[Limit]]] = {
    **{path.parent.name: functools.partial(Growth.family, name=path.parent.name)
       for path in sorted(ROOT.glob("models/*/family.cpp"))},
    "quorum-ap": Growth.quorum_ap,
    "long-partition": Growth.long_partition,
    "quorum-ap-5m": Growth.five_million,
    "multi_leader": functools.partial(Growth.longer, name="multi_leader/partition"),
    "leader_follower": functools.partial(Growth.longer, name="cap/leader-follower-ap"),
    "percolator": functools.partial(Growth.longer, name="percolator/reports"),
    "mm1": Growth.mm1,
    "overload": Growth.overload,
    "cap": Growth.cap,
    "shards": Growth.shards,
    "resharding": Growth.resharding,
    "redis-cluster": Growth.redis_cluster,
    "memory": Growth.memory,
    "memory-50m": Growth.memory_50m,
}


def main() -> int:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=Path, metavar="PROGRAM", help="the faultline to measure")
    parser.add_argument("rows", nargs="*", metavar="ROW", help=", ".join(ROWS))
    parser.add_argument("--events", type=Path, metavar="PROGRAM",
                        help="faultline_events, for the row mm1")
    parser.add_argument("--shrink", type=float, default=1, metavar="N",
                        help="try the benchmark with 1/N of the load; its verdicts mean nothing")
    options = parser.parse_intermixed_args()
    if unknown := [row for row in options.rows if row not in ROWS]:
        parser.error(f"no row {unknown[0]} (choose from {', '.join(ROWS)})")
    if options.shrink < 1:
        parser.error("--shrink must be 1 or more")
    growth = Growth(options.program, options.events, options.shrink)
    try:
        verdicts = growth.judge(options.rows or growth.default_rows())
    except OSError as error:
        parser.error(str(error))
    print_table(*growth.table())
    print()
    print_table(["what", "measured", "limit", "verdict"], verdicts)
    return 0 if all(row[3] == "pass" for row in verdicts) else 1


if __name__ == "__main__":
    sys.exit(main())
