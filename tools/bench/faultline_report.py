#!/usr/bin/python3
"""Faultline: the CPU time of drawing the quickstart scenario's report, over that of its run.

    faultline_report.py PROGRAM        PROGRAM: the command line
"""

import json
import resource
import subprocess
import sys
import tempfile
from pathlib import Path

SCENARIO = Path(__file__).resolve().parents[2] / "scenarios" / "cap" / "quorum-ap.json"


def cpu_seconds(*command: str | Path) -> float:
    """User and system time of a command and its children."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    subprocess.run(command, stdout=subprocess.DEVNULL, check=True)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def main() -> None:
    with tempfile.TemporaryDirectory() as scratch:
        plain, drawn = Path(scratch, "plain"), Path(scratch, "drawn")
        without = cpu_seconds(sys.argv[1], "run", SCENARIO, "--out", plain, "--no-report")
        seconds = cpu_seconds(sys.argv[1], "run", SCENARIO, "--out", drawn)
        if not (drawn / "report.html").exists():
            sys.exit("faultline_report.py: no report was drawn")
        events = json.loads((drawn / "result.json").read_text())["engine"]["events"]
    print(json.dumps({"name": "faultline_report", "events": events, "seconds": round(seconds, 6),
                      "events_per_second": round(events / seconds, 1),
                      "drawing_ratio": round((seconds - without) / without, 3)}))


if __name__ == "__main__":
    main()
