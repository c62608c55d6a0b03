#!/usr/bin/env python3
"""Faultline: CPU time of a record through a log of three brokers to one worker, in batches of 100
and with all checks, beside that of an operation of the model quorum and of ten times the records.
The time that the program takes to start is taken off each.

    faultline_log.py PROGRAM        PROGRAM: the command line
"""

import json
import sys
import tempfile
from pathlib import Path

import faultline_report

RATE = 100_000
RECORDS = 500_000
OPERATIONS = 200_000


def cpu_seconds(program: str, services: dict[str, object], workload: dict[str, object],
                count: int) -> float:
    """Measures a run with `count` records or operations."""
    rate = min(RATE, count)
    clients: dict[str, object] = {"target": "s", "arrivals": {"poisson": f"{rate}/s"}}
    clients.update(workload)
    scenario: dict[str, object] = {
        "duration": f"{count / rate}s", "settle": "1s", "topology": {"regions": {"here": 4}},
        "services": services,
        "workloads": {"clients": clients}}
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder) / "scenario.json"
        path.write_text(json.dumps(scenario))
        return faultline_report.cpu_seconds(program, "run", path, "--json")


def main() -> None:
    def log(records: int) -> float:
        # One partition and small records, so that the 100 records stay one batch.
        return cpu_seconds(sys.argv[1],
                           {"s": {"preset": "kafka", "nodes": 3, "partitions": 1},
                            "w": {"model": "worker", "nodes": 1, "upstream": "s", "work": "0s"}},
                           {"produce": {"batch": 100, "size": "100B"}}, records)

    def quorum(operations: int) -> float:
        store = {"model": "quorum", "nodes": 3, "durability": "memory"}
        return cpu_seconds(sys.argv[1], {"s": store}, {}, operations)

    start = log(100)
    few, many = log(RECORDS) - start, log(10 * RECORDS) - start
    operation = (quorum(OPERATIONS) - quorum(100)) / OPERATIONS
    print(json.dumps({"name": "faultline_log", "events": 10 * RECORDS, "seconds": round(many, 6),
                      "events_per_second": round(10 * RECORDS / many, 1),
                      "record_per_operation": round(many / (10 * RECORDS) / operation, 4),
                      "ten_times_ratio": round(many / few, 2)}))


if __name__ == "__main__":
    main()
