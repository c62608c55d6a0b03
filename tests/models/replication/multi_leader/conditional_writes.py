#!/usr/bin/env python3
"""Writes on a global table of DynamoDB, which each region orders and tests by itself.

usage: conditional_writes.py PROGRAM [-k NAME]
"""
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "support"))
from program import Findings, ProgramCase, result_of  # noqa: E402

HOLD = {"hold": "db"}
DECREMENT = {"decrement": "db", "stock": 100}
CAUSE = "db tests a condition in the caller's region only"
SPLIT = {"at": "0s", "for": "5s", "partition": [["us-east-1"], ["rest"]]}


def shop(steps, keys, db=None, faults=(), **users):
    return {
        "duration": "5s", "faults": list(faults),
        "topology": {"regions": {name: {"zones": 3} for name in ("us-east-1", "eu-west-1")}},
        "services": {"api": {"model": "application", "endpoints": {"act": steps}},
                     "db": db or {"preset": "dynamodb"}},
        "workloads": {"clients": {"target": "api", "arrivals": {"poisson": "400/s"},
                                  "keys": {"count": keys, "uniform": True}, **users}}}


def run(*words, **options):
    result = result_of(shop(*words, **options), "--no-reruns")
    return (result["services"]["api"]["phases"]["all"],
            result["workloads"]["clients"]["phases"]["all"], Findings(result).text)


class GlobalTable(ProgramCase):
    def test_one_region_sells_exactly_its_stock_without_leaving_it(self):
        for faults in [], [{"at": "100ms", "for": "2s", "crash": "db/0"}]:
            api, clients, text = run([DECREMENT], 1, faults=faults, **{"from": "us-east-1"})
            self.assertEqual(api["oversold"], 0)
            self.assertAlmostEqual(api["sold"], 100, delta=3 if faults else 0)
            self.assertLess(clients["latency"]["p50"], 0.015)
            self.assertIn(CAUSE, text)

    def test_plain_writes_conflict_only_between_regions(self):
        def conflicts(**users):
            result = result_of(shop([{"put": "db"}], 20, **users), "--no-reruns")
            return result["services"]["db"]["phases"]["all"]["conflicts"]
        self.assertEqual(conflicts(**{"from": "us-east-1"}), 0)
        self.assertGreater(conflicts(), 0)

    def test_two_regions_that_are_cut_off_each_sell_everything(self):
        for step, keys, stock in (DECREMENT, 1, 100), (HOLD, 20, 20):
            api, _, text = run([step], keys, faults=[SPLIT])
            self.assertEqual(api["oversold"], stock)
            self.assertIn(f"because {CAUSE}", text)

    def test_two_regions_oversell_without_a_fault(self):
        api, _, text = run([DECREMENT], 1)
        self.assertGreater(api["oversold"], 0)
        self.assertIn(f"because {CAUSE}", text)

    def test_a_lock_has_a_holder_in_each_region(self):
        api, _, text = run([{**HOLD, "ttl": "10s"}, {"delay": "100ms"}, {"delete": "db"}], 1)
        self.assertGreater(api["locks_granted_twice"], 0)
        self.assertIn("because it tests a condition in the caller's region only", text)

    def test_leaders_that_form_no_regional_replica_refuse(self):
        self.refused(shop([HOLD], 1, {"model": "multi_leader"}),
                     "/services/api/endpoints/act/0/hold", "no conditional writes")


if __name__ == "__main__":
    unittest.main()
