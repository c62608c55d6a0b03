#!/usr/bin/env python3
"""How long users wait for each command: waits.py PROGRAM [WORD...]

Each row is the CPU time of a command over that of another: of the same command with a tenth of the
input, or of the README's first command. With WORDs, only the rows that contain one are measured.
PROGRAM may be the launcher of the WebAssembly module. Exit status 1 if a limit is broken.
"""

import json
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

from faultline_report import cpu_seconds
from growth import Json
from table import print_table

FIRST = "run postgres --load 2000/s --crash leader"
LONG = "run postgres --load 8000/s --crash leader --duration 500s"
CHAIN = "lb+app+redis+postgres"
# A command, the command that it is compared with, and the highest ratio.
RATIOS = [
    (f"{FIRST} --out out", FIRST, 2.6),
    (f"{LONG} --out out", LONG, 1.6),
    ("run cloudfront+postgres --keys 20 --writes 10% --load 100/s", FIRST, 0.25),
    ("hunt etcd", FIRST, 20),
    (f"resilience {CHAIN}", FIRST, 10),
    (f"capacity {CHAIN}", FIRST, 4.8),
    *((f"run {store}:data_size=1TB --change nodes=4",
       f"run {store}:data_size=10GB --change nodes=4", 1.5)
      for store in ("postgres", "mongodb", "etcd", "cockroachdb")),
]
MAX_TENFOLD_TIME = 12
# A command, and the small size that takes the place of its braces.
TENFOLD = [
    ("run cassandra --nodes {}", 300),
    ("run chain{}.json", 30),
    ("run faults{}.json", 900),
    ("run mongodb --shards {} --crash leader --load 200/s", 10),
    ("run kafka+worker --set partitions={} --load 200/s", 50),
    ("run lb+app:nodes={}+mysql --load 200/s --out out", 30),
    ("run zookeeper --load 100/s --trials {}", 4),
    ("compare mysql tidb --crash zone --load {}/s", 50),
    ("validate chain{}.json", 100),
    ("draw chain{}.json --out out.svg", 30),
    ("cap cassandra --nodes {}", 6),
    ("capacity lb+app:nodes={}", 3),
    ("explain mysql --crash leader --load {}/s", 50),
    ("resilience lb+app:nodes={}+mysql --load 100/s", 3),
    ("hunt consul --seeds {}", 10),
    ("plot riak --load 100/s --duration 5s --x /seed=1..{} --y p99 --out out.svg", 4),
    ("sweep etcd --load 100/s --duration 5s --vary /seed=1..{} --out out", 4),
    ("placement --nodes {}", 100),
    ("check result{}/history.jsonl", 10),
    ("export result{}/history.jsonl --as edn", 10),
    ("report result{}", 10),
    ("reproduce result{}", 10),
]


def chain(length: int) -> Json:
    services: Json = {f"s{i}": {"model": "microservice", "nodes": 1, "work": "0.01ms",
                                "upstream": f"s{i + 1}"} for i in range(length)}
    del services[f"s{length - 1}"]["upstream"]
    clients = {"target": "s0", "arrivals": {"poisson": "10/s"}, "timeout": "5s"}
    return {"duration": "5s", "services": services, "workloads": {"clients": clients}}


def faults(count: int) -> Json:
    return {"duration": "100s", "services": {"db": {"preset": "etcd"}},
            "workloads": {"clients": {"arrivals": {"poisson": "10/s"}}},
            "faults": [{"at": f"{5 + 90 * i / count:.4f}s", "for": "1ms", "pause": f"db/{i % 3}"}
                       for i in range(count)]}


def compare(program: Path, folder: str, *lines: str) -> tuple[float, float]:
    """The median ratio of the CPU times of two commands, and the first one's median time.

    They run in alternation, five times or until they have taken ten seconds. Raises if one fails.
    """
    commands = [[str(Path(folder, word)) if Path(folder, word).exists() else word
                 for word in line.split()] for line in lines]
    rounds: list[list[float]] = []
    while len(rounds) < 5 and sum(own + other for own, other in rounds) < 10:
        rounds.append([cpu_seconds(str(program), *words) for words in commands])
    return (statistics.median(own / other for own, other in rounds),
            statistics.median(own for own, _ in rounds))


def write_inputs(program: Path, folder: str) -> None:
    for make, sizes in (chain, (30, 100, 300, 1000)), (faults, (900, 9000)):
        for size in sizes:
            Path(folder, f"{make.__name__}{size}.json").write_text(json.dumps(make(size)), "utf-8")
    for seconds in 10, 100:
        subprocess.run([program, "run", "etcd", "--duration", f"{seconds}s", "--no-report", "--out",
                        f"result{seconds}"], cwd=folder, capture_output=True, check=True)


def check_limits(program: Path, words: list[str] | None = None) -> list[list[str]]:
    """Every limit as [what, measured, limit, verdict]."""
    rows = []
    tenfold = [(line.format(10 * size), line.format(size), MAX_TENFOLD_TIME)
               for line, size in TENFOLD]
    with tempfile.TemporaryDirectory() as folder:
        write_inputs(program, folder)
        for line, other, most in RATIOS + tenfold:
            if words and not any(word in line for word in words):
                continue
            try:
                ratio, seconds = compare(program, folder, line, other)
                rows.append([line, f"{ratio:.2f} ({seconds:.2f} s)", f"<= {most}",
                             "pass" if ratio <= most else "MISS"])
            except subprocess.CalledProcessError as error:
                rows.append([line, "", "", f"exit status {error.returncode}"])
    return rows


if __name__ == "__main__":
    if len(sys.argv) < 2 or sys.argv[1].startswith("-"):
        sys.exit(__doc__)
    verdicts = check_limits(Path(sys.argv[1]).absolute(), sys.argv[2:])
    print_table(["what", "measured", "limit", "verdict"], verdicts)
    sys.exit(any(row[3] != "pass" for row in verdicts))
