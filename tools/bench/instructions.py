#!/usr/bin/env python3
"""What one more request, message or idle second costs a whole `faultline run`.

    instructions.py PROGRAM

Valgrind counts the instructions of a short and of a long run, and their difference excludes the
start. The limits are for the program of the packages, build-tuned/tools/faultline/faultline. The
default build takes more instructions. Exit status 0 if every limit holds, else 1.
"""

import argparse
import json
import re
import subprocess
import sys
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from growth import Json, mm1_scenario, steady, stored
from table import print_table

MARGIN = 1.05


def url_shortener(requests: int) -> Json:
    """Without limits on threads and connections."""
    scenario = stored("designs/url-shortener/url-shortener", longer=requests / 50_000)
    del scenario["services"]["redis"]["threads"], scenario["services"]["db"]["max_connections"]
    return scenario | {"interval": "10ms"}


def queue(messages: int) -> Json:
    worker = {"model": "worker", "nodes": 2, "upstream": "broker", "work": "0.1ms"}
    return steady({"broker": {"model": "queue", "nodes": 3}, "worker": worker}, {"produce": {}},
                  messages)


def postgres_writes(writes: int) -> Json:
    return steady({"db": {"preset": "postgres", "nodes": 3}}, {"mix": {"put": 1}}, writes)


def idle(preset: str) -> Callable[[int], Json]:
    """Three nodes, and a request every 100 s."""
    return lambda seconds: steady({"db": {"preset": preset, "nodes": 3}}, {}, seconds // 100,
                                  rate=0.01) | {"interval": f"{seconds // 100}s"}


@dataclass
class Row:
    name: str
    scenario: Callable[[int], Json]
    size: int  # The short run has this size, and the long one three times as much.
    recorded: int  # instructions of the packaged program on x86-64


ROWS = [
    Row("a request of M/M/1", mm1_scenario, 300_000, 3_786),
    Row("a request of the URL shortener", url_shortener, 25_000, 20_660),
    Row("a message through queue", queue, 10_000, 32_700),
    Row("a second of an idle etcd", idle("etcd"), 2_000, 51_658),
    Row("a second of an idle PostgreSQL", idle("postgres"), 2_000, 19_000),
    Row("a write to PostgreSQL", postgres_writes, 10_000, 20_200),
]


def run_command(program: Path, scenario: Json, folder: str) -> list[str]:
    path = Path(folder) / "scenario.json"
    path.write_text(json.dumps(scenario), encoding="utf-8")
    return [str(program), "run", str(path), "--json"]


def count(program: Path, scenario: Json) -> tuple[int, Json]:
    """The instructions of the process that simulates, and its result."""
    with tempfile.TemporaryDirectory() as folder:
        done = subprocess.run(
            ["valgrind", "--tool=cachegrind", "--cache-sim=no", "--cachegrind-out-file=/dev/null",
             *run_command(program, scenario, folder)], capture_output=True, text=True, check=True)
    counts = re.findall(r"I +refs: +([\d,]+)", done.stderr)
    return max(int(each.replace(",", "")) for each in counts), json.loads(done.stdout)


def cost(program: Path, row: Row) -> float:
    short, long = (count(program, row.scenario(times * row.size))[0] for times in (1, 3))
    return (long - short) / (2 * row.size)


def check_limits(program: Path) -> list[list[str]]:
    """Every limit as [what, measured, limit, verdict]."""
    verdicts = []
    for row in ROWS:
        now, limit = cost(program, row), MARGIN * row.recorded
        verdicts.append([f"instructions for {row.name}", f"{now:,.0f}", f"<= {limit:,.0f}",
                         "pass" if now <= limit else "MISS"])
    return verdicts


def main() -> int:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=Path, metavar="PROGRAM", help="the faultline to measure")
    options = parser.parse_args()
    try:
        verdicts = check_limits(options.program)
    except (OSError, subprocess.CalledProcessError) as error:
        parser.error(str(error))
    print_table(["what", "measured", "limit", "verdict"], verdicts)
    return 0 if all(row[3] == "pass" for row in verdicts) else 1


if __name__ == "__main__":
    sys.exit(main())
