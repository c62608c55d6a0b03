#!/usr/bin/python3
"""Charts of load, capacity and quorums, against values worked out by hand.

    tests/tools/faultline/commands/plot/plot.py FAULTLINE
"""
import csv
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[4] / "support"))
from program import ProgramCase, call, output, read_json  # noqa: E402

LIGHT = "--load 200/s --duration 5s"


def values(line):
    call("plot", *line.split(), "--out", "t.csv")
    return [float(row["value"]) for row in csv.DictReader(Path("t.csv").read_text().splitlines())]


class Charts(ProgramCase):
    def test_one_key_loads_one_shard(self):
        words = f"mongodb --shards 3 --keys 1 {LIGHT}"
        loads = values(f"{words} --x shard")
        self.assertEqual(sorted(round(load, -2) for load in loads), [0, 0, 200])
        call(*f"run {words} --no-report --out r".split())
        self.assertEqual(values("r --x shard"), loads)
        self.assertEqual(len(values("r --x node")), 9)

    def test_capacity_is_cores_over_cpu_time(self):
        found = values(f"raft --nodes 1 --set cores=2 {LIGHT} --x work=2ms,4ms --y capacity")
        self.assertEqual([round(each, -1) for each in found], [1000, 500])

    def test_quorums_without_stale_reads_are_visible_and_not_called_safe(self):
        call(*f"plot quorum:ap --regions 3 --keys 20 --x R=1,3 --series W=1..3 {LIGHT} "
             "--y stale_reads --out a.json".split())
        spec = read_json("a.json")
        self.assertNotIn("none", " ".join(spec["title"]["text"]))
        self.assertEqual(spec["layer"][0]["mark"]["type"], "bar")
        self.assertEqual([(row["x"], row["series"]) for row in spec["layer"][0]["data"]["values"]
                          if row["remark"]], [("1", "W = 1"), ("1", "W = 2")])
        self.assertTrue(spec["title"]["subtitle"][0].endswith(";"))

    def test_refusals(self):
        sweep = f"sweep quorum {LIGHT} --trials 1 --no-report --out s --vary R=1,2"
        call(*sweep.split())
        for line, text in (("plot etcd --x shard", "--shards"),
                           ("plot etcd --x node --y p99", "--y load"),
                           (f"{sweep},3 --resume", "was [1,2], now [1,2,3]")):
            self.assertIn(text, output(*line.split(), status=2))


if __name__ == "__main__":
    unittest.main()
