#!/usr/bin/env python3
"""Faultline: the CPU time of `compare A B` with its usual conditions, over that of the README's
first command. "added" is the part of each ratio that --no-reruns saves. "cells_ratio" is the CPU
time of a study over that of its cells, each run by its own command.

    faultline_study.py PROGRAM        PROGRAM: the command line
"""

import json
import shlex
import statistics
import subprocess
import sys

from faultline_report import COMMANDS, cpu_seconds

PAIRS = ["etcd:nodes=3 etcd:nodes=5", "kafka:acks=1 kafka:acks=all", "cassandra cockroachdb",
         "app+postgres app+redis+postgres"]
STUDY = ["compare", "postgres", "cockroachdb", "dynamodb", "--regions", "3", "--load", "200/s",
         "--under", "crash=zone", "--under", "crash=region", "--under", "partition=minority"]


def cells_ratio(program: str) -> float:
    printed = subprocess.run([program, *STUDY, "--json"], capture_output=True, check=True).stdout
    commands = [shlex.split(cell["command"])[1:] for cell in json.loads(printed)["cells"]]
    cells = sum(cpu_seconds(program, *words, "--no-reruns") for words in commands)
    return cpu_seconds(program, *STUDY) / cells


def main(program: str) -> None:
    first = statistics.median(cpu_seconds(program, *COMMANDS["postgres"]) for _ in range(3))
    whole = {pair: cpu_seconds(program, "compare", *pair.split()) for pair in PAIRS}
    plain = {pair: cpu_seconds(program, "compare", *pair.split(), "--no-reruns") for pair in PAIRS}
    seconds = sum(whole.values())
    print(json.dumps({"name": "faultline_study", "runs": len(PAIRS), "seconds": round(seconds, 6),
                      "runs_per_second": round(len(PAIRS) / seconds, 3),
                      "pairs": {pair: round(whole[pair] / first, 2) for pair in PAIRS},
                      "added": {pair: round((whole[pair] - plain[pair]) / first, 2)
                                for pair in PAIRS},
                      "cells_ratio": round(cells_ratio(program), 2),
                      "study_ratio": round(max(whole.values()) / first, 2)}))


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(sys.argv[1])
