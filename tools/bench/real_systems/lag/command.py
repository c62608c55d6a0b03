"""tools/bench/real --only lag: calibrates, or compares three experiments with the simulator."""

import argparse
import json
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass, field
from itertools import product
from pathlib import Path
from statistics import median

from ..cpu import LARGE, REPEATS, SMALL
from ..cpu_servers import ROWS
from ..lab import BenchError, Json, Lab
from .experiments import AWAY, BURST, backlog, catch_up, full_copy, peak_lag
from .pairs import MariaDb, MongoDb, Pair, Postgres, Redis

RECORDED = Path(__file__).with_name("recorded.json")
SIZE = 1000  # bytes in a value
CALIBRATION_ROWS, COPY_ROWS = 150_000, 600_000
EXPERIMENTS = "peak lag", "catch-up", "full copy"
START = AWAY + 2  # the simulated second at which the burst begins, or the replica returns
TOLERANCE, MIN_AGREEING = 0.30, 6  # as many as agreed when they were predicted


@dataclass(frozen=True)
class System:
    preset: str
    pair: type[Pair]
    backlog: int  # small writes that calibrate
    share: float  # The throttled replica gets this share of a core.
    burst_rate: int
    steady_rate: int
    settings: Json = field(default_factory=dict)  # where the real set-up differs from the preset


SYSTEMS = [System("postgres", Postgres, 30_000, 0.02, 6000, 1000),
           System("mysql", MariaDb, 3000, 0.1, 1200, 150, {"apply_threads": 1}),
           System("redis", Redis, 100_000, 0.02, 25_000, 1000),
           System("mongodb", MongoDb, 10_000, 0.08, 1500, 250, {"replication": "asynchronous"})]


@asynccontextmanager
async def replicated(system: System, size: int) -> AsyncIterator[Pair]:
    async with Lab(Path()) as lab:
        pair = system.pair(lab, size)
        await full_copy(pair, ROWS)
        await backlog(pair, 1000)  # warms the replica up
        yield pair


async def copy_time(system: System, rows: int) -> float:
    """The files are in memory, since copy_rate is the rate that no disk limits."""
    async with Lab(Path(), "/dev/shm") as lab:
        return await full_copy(system.pair(lab, SIZE), rows)


async def calibrate(system: System) -> None:
    for size, count in (SMALL, system.backlog), (LARGE, 1500):
        async with replicated(system, size) as pair:
            cpu, wall = sorted([await backlog(pair, count) for _ in range(REPEATS)])[REPEATS // 2]
        print(f"{system.preset}: a write of {size} B takes {1e6 * cpu:.1f} µs of CPU time, and "
              f"{1e6 * wall:.1f} µs in all", flush=True)
    for rows in ROWS, CALIBRATION_ROWS:
        seconds = await copy_time(system, rows)
        print(f"{system.preset}: a copy of {rows * SIZE / 1e6:.0f} MB takes {seconds:.2f} s")


async def measure(system: System, experiment: str) -> float:
    if experiment == "full copy":
        return await copy_time(system, COPY_ROWS)
    async with replicated(system, SIZE) as pair:
        if experiment == "peak lag":
            return await peak_lag(pair, system.burst_rate, system.share)
        return await catch_up(pair, system.steady_rate, system.share)


def scenario(system: System, experiment: str) -> Json:
    writes: Json = {"target": "db", "mix": {"put": 1}, "value_size": f"{SIZE}B", "sessions": 20,
                    "keys": {"count": ROWS}}
    host: Json = {"uplink": "100Gbps"}
    slow = {"slow": {"target": "db/1", "factor": system.share}}
    faults: list[Json]
    if experiment == "peak lag":
        writes |= {"arrivals": {"constant": f"{system.burst_rate}/s"}, "start": f"{START}s",
                   "stop": f"{START + BURST}s"}
        faults = [{"at": f"{START}s", **slow}]
    elif experiment == "catch-up":
        writes |= {"arrivals": {"constant": f"{system.steady_rate}/s"}}
        faults = [{"at": f"{START - AWAY}s", "for": f"{AWAY}s", "crash": "db/1"},
                  {"at": f"{START}s", **slow}]
    else:
        writes |= {"arrivals": {"constant": "1/s"}, "keys": {"count": COPY_ROWS}}
        host |= {"disk": {"bandwidth": "10GBps"}}
        faults = [{"at": f"{START - 1}s", "for": "1s", "crash": {"target": "db/1", "disk": "lost"}}]
    regions = {name: {"hosts": 1, "host": {**host, "cores": cores}}
               for name, cores in (("a", 8), ("b", 1))}
    return {"duration": f"{START + 30}s", "interval": "100ms", "faults": faults,
            "topology": {"regions": regions, "links": [
                {"between": ["a", "b"], "latency": "50us", "bandwidth": "100Gbps"}]},
            "services": {"db": {"preset": system.preset, "failover": "none", **system.settings}},
            "workloads": {"writes": {**writes, "from": "a"}}}


async def simulate(system: System, experiment: str, faultline: Path) -> float:
    async with Lab(faultline) as lab:
        result = lab.result_of(scenario(system, experiment), "--no-history")
    if experiment == "peak lag":
        return float(result["services"]["db"]["phases"]["all"]["replication_lag_max"])
    for event in result["events"]:
        if event["event"] == "caught up" and event["at"] >= START:
            return float(event["at"] - START)
    raise BenchError(f"{system.preset}, {experiment}: the simulated replica never caught up")


async def run(options: argparse.Namespace) -> bool:
    """Returns whether enough values agree."""
    if options.cpu:
        for system in SYSTEMS:
            await calibrate(system)
        return True
    recorded, agreeing = json.loads(RECORDED.read_text()), 0
    print("| experiment | real (range) | predicted | faultline | difference |\n"
          "| --- | ---: | ---: | ---: | ---: |")
    for system, experiment in product(SYSTEMS, EXPERIMENTS):
        name = f"{system.preset}, {experiment}"
        row = recorded[name]
        simulated = await simulate(system, experiment, options.faultline.resolve())
        if not options.recorded:
            row["real"] = [round(await measure(system, experiment), 2)
                           for _ in range(options.runs or 1)]
        if options.record:
            lines = (f'  "{key}": {json.dumps(each)}' for key, each in recorded.items())
            RECORDED.write_text("{\n" + ",\n".join(lines) + "\n}\n")
        real = median(row["real"])
        difference = simulated / real - 1
        agreeing += abs(difference) <= TOLERANCE
        print(f"| {name} | {real:.1f} s ({min(row['real']):.1f} to {max(row['real']):.1f}) | "
              f"{row['predicted']:.1f} s | {simulated:.1f} s | {100 * difference:+.0f} % |",
              flush=True)
    print(f"\n{agreeing} of {len(recorded)} values are within {100 * TOLERANCE:.0f} %.")
    return agreeing >= MIN_AGREEING
