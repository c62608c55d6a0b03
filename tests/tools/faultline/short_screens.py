#!/usr/bin/python3
"""The short screens of run and compare, against answers worked out by hand.

    tests/tools/faultline/short_screens.py PROGRAM
"""
import json
import re
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))
from program import ROOT, Findings, output, unwrapped  # noqa: E402

# 60 s after a warm-up of 2 s: a step of the timeline is one second.
PARTITION = "--regions 3 --partition minority@12s+20s --duration 62s --load 100/s".split()


def cells(screen, title):
    line, = re.findall(rf"^ +{re.escape(title)}  +(.*)", screen, re.MULTILINE)
    return re.split("  +", line)


class ShortScreens(unittest.TestCase):
    def test_the_kept_screens_are_short_and_answer_early(self):
        checked = 0
        for file in Path(__file__).with_name("screens").glob("*.txt"):
            for screen in file.read_text().split("$ faultline ")[1:]:
                command, *lines = screen.strip().splitlines()
                if not command.startswith("run ") or not lines[-1].startswith("More:"):
                    continue
                starts = [i for i, line in enumerate(lines) if line.startswith("- ")]
                self.assertLessEqual(len(lines), 40 if ".json" in command else 25, command)
                self.assertLessEqual(len(starts), 3, command)
                self.assertLess(starts[0], 5, command)
                checked += 1
        self.assertGreater(checked, 20)

    def test_the_timeline_shows_who_was_cut_off_and_when(self):
        screen = output("run", "quorum:cp", *PARTITION, env={"LC_ALL": "C"})
        self.assertTrue(screen.isascii())
        self.assertRegex(screen, r"served in us-east-1 +#{9}.{2}_{18}.{2}#{29}\n")
        self.assertRegex(screen, r"served elsewhere +#{60}\n")
        self.assertIn("█" * 60, output("run", "quorum:cp", *PARTITION, env={"LANG": "C.UTF-8"}))

    def test_cp_pays_with_its_minority_and_a_round_trip(self):
        screen = output("compare", "quorum:cp", "quorum:ap", *PARTITION)
        self.assertEqual(cells(screen, "in the worst region"), ["0 %", "100 %"])
        self.assertEqual(cells(screen, "linearizable"), ["guaranteed", "violated"])
        self.assertRegex(unwrapped(screen), "- quorum:cp .* needs 2 .* crossing regions")
        self.assertNotIn("convergence", screen)

    def test_twice_the_work_halves_the_capacity(self):
        screen = output("compare", "cassandra:work=1ms", "cassandra:work=2ms", "--writes", "0%",
                        "--duration", "4s")
        fast, slow = (int(re.sub(r"\D", "", each))
                      for each in cells(screen, "capacity (projected)"))
        self.assertAlmostEqual(fast / slow, 2, delta=0.2)

    def test_a_lost_zone_has_its_recovery_objectives(self):
        def objectives(*words):
            return unwrapped(output("run", *words, "--load", "100/s"))
        self.assertRegex(objectives("postgres", "--set", "lag=2s", "--crash", "zone"),
                         r"\(RTO\): [23]\d\.\d s.*\(RPO\): [3-7]\d writes of the last (1\.9|2\.0)")
        self.assertIn("no full recovery", objectives("raft", "--crash", "region"))
        self.assertNotIn("RTO", objectives("raft", "--crash", "leader"))

    def test_a_dead_cache_is_not_blamed_for_a_dead_primary(self):
        found = Findings(json.loads(output("run", ROOT / "docs/examples/catalog.json", "--crash",
                                           "zone", "--load", "200/s", "--json")))
        self.assertEqual(found["episode"]["causes"][0]["service"], "db")

    def test_an_idle_hot_shard_is_a_detail(self):
        found = Findings(json.loads(output("run", "mongodb", "--shards", "4", "--keys", "hot",
                                           "--duration", "4s", "--json")))
        self.assertTrue(found.all[found.ids.index("hot_shard")]["detail"])


if __name__ == "__main__":
    unittest.main()
