#!/usr/bin/python3
"""Faultline: the CPU time and peak memory of chains, over those of the README's first command.

    faultline_chain.py PROGRAM        PROGRAM: the command line
"""

import json
import os
import statistics
import subprocess
import sys

BASELINE = "postgres --load 2000/s --crash leader"
CHAINS = ["lb+app+redis+postgres", "cdn+alb+app+memcached+dynamodb", "app+kafka+worker+postgres",
          "lb+app+redis+postgres --load 2x --crash redis"]
ROUNDS = 5


def cost(program: str, line: str) -> tuple[float, float]:
    """Returns the CPU seconds and the peak memory of one run."""
    child = subprocess.Popen([program, "run", *line.split()], stdout=subprocess.DEVNULL,
                             stderr=subprocess.DEVNULL)
    _, status, usage = os.wait4(child.pid, 0)
    if status != 0:
        sys.exit(f"faultline_chain.py: run {line} failed")
    return usage.ru_utime + usage.ru_stime, usage.ru_maxrss


def main(program: str) -> None:
    rounds = [{line: cost(program, line) for line in [BASELINE, *CHAINS]} for _ in range(ROUNDS)]
    for line in CHAINS:
        time, memory = (statistics.median(each[line][i] / each[BASELINE][i] for each in rounds)
                        for i in (0, 1))
        print(json.dumps({"name": f"faultline_chain/{line}", "time_ratio": round(time, 2),
                          "memory_ratio": round(memory, 2)}))


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(sys.argv[1])
