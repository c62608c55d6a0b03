#!/usr/bin/python3
"""Races that `faultline hunt` found in the built-in models: races.py PROGRAM"""

import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))
from program import ProgramCase, simulate, write  # noqa: E402


def run(db, duration, rate, faults, seed=1):
    """Fails unless the run is linearizable."""
    return simulate(write("case.json", {
        "duration": duration, "seed": seed, "services": {"db": db}, "faults": faults,
        "topology": {"between_zones": {"latency": "1ms"}},
        "workloads": {"users": {"target": "db", "keys": {"count": 1}, "mix": {"get": 1, "put": 1},
                                "from": [f"us-east-1/{zone}" for zone in "abc"],
                                "arrivals": {"constant": rate}}},
        "expect": [{"check": "linearizable", "of": "users"}]}), "--no-reruns")[1]


def events(result, kind):
    return [each for each in result["events"] if each["event"] == kind]


class Races(ProgramCase):
    def test_an_overtaken_heartbeat_does_not_evict_a_new_tail(self):
        """db/2 is removed once, for its pause, so it needs one state transfer."""
        faults = [{"at": "1s", "for": "2s", "pause": "db/2"},
                  {"at": "2s", "for": "3s",
                   "link": {"between": [["db/2"], ["db/0"]], "one_way": True, "duplication": 0.5,
                            "reordering": 0.5, "latency_factor": 150}}]
        for seed in range(1, 13):
            with self.subTest(seed=seed):
                result = run({"model": "chain_replication", "dead_after": "1s"}, "6s", "100/s",
                             faults, seed)
                self.assertEqual(len(events(result, "caught up")), 1)

    def test_a_standby_that_loses_power_at_its_promotion_leads_after_its_restart(self):
        """The old primary has a longer log, whether it comes back or not."""
        db = {"preset": "postgres", "acks": 1}
        for length in ("35s", "100s"):
            with self.subTest(partition=length):
                cut = {"at": "5s", "for": length, "partition": [["db/0"], ["db/1", "db/2"]]}
                promotion = events(run(db, "70s", "5/s", [cut]), "leader elected")[1]
                crash = {"at": f"{promotion['at'] + 1e-5:.6f}s", "for": "20s",
                         "crash": {"target": promotion["node"], "disk": "unsynced_lost"}}
                last = events(run(db, "70s", "5/s", [cut, crash]), "leader elected")[-1]
                self.assertEqual(last["node"], promotion["node"])
                self.assertTrue(20 < last["at"] - promotion["at"] < 30, last)


if __name__ == "__main__":
    unittest.main()
