"""The command under Node.js against the native program. tools/test --web runs it.

    python3 tests/tools/web/commands.py LAUNCHER PROGRAM [-k PATTERN]
"""

import json
import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "project"))
from course import differences  # noqa: E402

LAUNCHER, NATIVE = (os.path.abspath(name) for name in sys.argv[1:3])
LIGHT = "--load 100/s --duration 10s"
CROWD = Path(__file__).with_name("crowd.json").read_text()
SAME_AS_NATIVE = [
    "init etcd",
    f"run etcd.json --load 100/s --seed {2**53} --set /max_events={2**40}",
    "run postgres --load 50/s --crash leader --slow follower --out r --no-report --mechanisms",
    f"run etcd {LIGHT} --trials 3 -j 2",
    f"run etcd {LIGHT} --stream",
    f"run etcd {LIGHT} --trace-window 2s..2.1s --out w",
    "compare quorum:cp quorum:ap --load 50/s --partition minority",
    "cap etcd --seeds 1",
    "plot etcd --duration 5s --x load=100/s,200/s --y p50 --out chart.svg",
    "explain postgres --load 50/s --crash leader",
    "capacity app --duration 5s",
    "resilience redis --load 20/s --duration 10s",
    "hunt quorum:ap --load 50/s --check linearizable --out h",
    "lessons quorum",
    "run cap/quorum-cp",
    "run etcd --load +0x10/s",
    "run etcd --load 1e999/s",
    "run \x1b[2J.json",
]


class Commands(unittest.TestCase):
    maxDiff = None

    def new_folder(self):
        return Path(self.enterContext(tempfile.TemporaryDirectory(suffix=" é")))

    def setUp(self):
        self.folder = self.new_folder()

    def call(self, line, program=LAUNCHER, folder=None):
        """Returns the status, the output, the messages, and the progress records."""
        scratch = self.new_folder()
        environment = {"LANG": "C.UTF-8", "FAULTLINE_PROGRESS": "json", "TMPDIR": str(scratch)}
        done = subprocess.run([program, *line.split()], cwd=folder or self.folder, text=True,
                              env=os.environ | environment, capture_output=True, check=False)
        self.assertEqual(list(scratch.iterdir()), [])
        progress = re.compile(r'^\{"type":"progress".*\n', re.MULTILINE)
        return (done.returncode, done.stdout, progress.sub("", done.stderr),
                list(map(json.loads, progress.findall(done.stderr))))

    def test_same_as_native(self):
        other = self.new_folder()
        for number, line in enumerate(SAME_AS_NATIVE):
            for program, folder in (LAUNCHER, self.folder), (NATIVE, other):
                status, output, messages, _ = self.call(line, program, folder)
                self.assertEqual(status >= 2, line in SAME_AS_NATIVE[-3:], f"{line}: {messages}")
                (folder / f"{number}.txt").write_text(f"{status}\n{output}{messages}")
        self.assertEqual(list(differences(self.folder, other)), [])

    def test_a_scenario_comes_through_a_pipe(self):
        done = subprocess.run([LAUNCHER, "validate", "/dev/stdin"], text=True, input=CROWD,
                              capture_output=True, check=False)
        self.assertEqual((done.returncode, done.stderr), (0, ""))

    def test_output_that_cannot_be_written(self):
        reader, pipe = os.pipe()
        os.close(reader)
        with open(pipe, "wb") as unread, open("/dev/full", "wb") as full:
            for output, message in (unread, r"\A\Z"), (full, "standard output: cannot be written"):
                done = subprocess.run([LAUNCHER, "models"], stdout=output, stderr=subprocess.PIPE,
                                      text=True, check=False)
                self.assertEqual(done.returncode, 2)
                self.assertRegex(done.stderr, message)

    def test_a_product_of_sizes_does_not_wrap(self):
        (self.folder / "s.json").write_text(CROWD.replace(
            '"quorum"', '"quorum", "cores": 1, "nodes": 65536, "copies": 65536'))
        self.assertIn("hosts in total", self.call("validate s.json")[2])

    def test_refusals(self):
        (self.folder / "p.json").write_text('{"topology": {"platform": "p.xml"}}')
        for line in ("run etcd --plugin a.py", "import a.json", "sweep etcd --out s", "query s x",
                     "run p.json", "init mine.py"):
            status, output, messages, _ = self.call(line)
            self.assertEqual((status, output), (2, ""))
            self.assertRegex(messages, r"\A.*: needs the native program.*\n\Z")

    def test_limit_on_events_stops_a_run_that_reports_progress(self):
        status, _, messages, progress = self.call(
            "run etcd --load 1000/s --duration 1000s --set /max_events=3000000")
        self.assertEqual(status, 2)
        self.assertRegex(messages, r"stopped at \d{1,3}(\.\d+)? s .* more than 3000000 events")
        self.assertTrue(any(0 < (each["fraction"] or 0) < 1 for each in progress))

    def test_limit_on_memory(self):
        (self.folder / "crowd.json").write_text(CROWD)
        status, _, messages, _ = self.call("run crowd.json")
        self.assertEqual(status, 2)
        self.assertIn("out of memory, with 2.15 GB available", messages)


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]])
