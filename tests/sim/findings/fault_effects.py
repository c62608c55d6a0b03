#!/usr/bin/python3
"""Findings say what a fault changed, also where nothing failed. Usage: fault_effects.py PROGRAM"""
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))
from program import faultline, unwrapped  # noqa: E402


def said(services, fault, changes=(), duration="20s", **clients):
    users = {"target": next(iter(services)), "arrivals": {"poisson": "200/s"}, **clients}
    scenario = {"duration": duration, "warmup": "2s", "services": services, "faults": [fault],
                "changes": changes, "workloads": {"users": users}}
    return unwrapped(faultline("run", scenario, "--no-report").stdout)


class WhatChanged(unittest.TestCase):
    def test_a_median_that_rose_by_less_than_half(self):
        """45 ms of work, and then 10 ms more in each direction."""
        db = {"model": "leader_follower", "nodes": 1, "work": "45ms", "cores": 64}
        fault = {"at": "10s", "link": {"between": ["db", "rest"], "extra_latency": "10ms"}}
        self.assertRegex(said({"db": db}, fault), r"median latency rose from 4[56]\S* ms to 6[56]")

    def test_a_hit_ratio_that_fell(self):
        """After the flush, each of 100 keys misses once among 400 reads."""
        services = {"front": {"model": "cache", "nodes": 1, "upstream": "db"},
                    "db": {"model": "raft"}}
        text = said(services, {"at": "18s", "flush": "front"}, mix={"get": 99, "put": 1},
                    keys={"count": 100, "uniform": True})
        self.assertRegex(text, r"hit ratio of front fell from (9\d|100)\S* % to an average of 7")

    def test_a_later_change_did_not_end_the_outage(self):
        more = {"at": "18s", "set": {"/workloads/users/arrivals": {"poisson": "30/s"}}}
        text = said({"db": {"preset": "postgres"}},
                    {"at": "10s", "for": "5s", "crash": "db/leader"}, [more], "180s")
        self.assertIn("caused an outage", text)
        self.assertNotIn("It ended", text)


if __name__ == "__main__":
    unittest.main()
