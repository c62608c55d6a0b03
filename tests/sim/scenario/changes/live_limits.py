#!/usr/bin/env python3
"""Limits and timeouts that change during a run, against rates worked out by hand.

usage: tests/sim/scenario/changes/live_limits.py FAULTLINE
"""
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "support"))
from program import result_of  # noqa: E402

SLOW = {"model": "microservice", "nodes": 1, "work": "0s", "wait": "100ms"}


class Live(unittest.TestCase):
    def phases(self, services, *changes, **workload):
        """200 requests a second go to the service `s`, whose settings change every 10 s."""
        scenario = {
            "duration": f"{10 * len(changes) + 10}s", "topology": {"regions": {"dc": 3}},
            "services": services,
            "workloads": {"w": {"target": "s", "arrivals": {"constant": "200/s"}, "timeout": "5s",
                                "mix": {"get": 1}, "retry": {"attempts": 1}, **workload}},
            "changes": [{"at": f"{10 * i + 10}s",
                         "set": {f"/services/s/{key}": value for key, value in change.items()}}
                        for i, change in enumerate(changes)]}
        self.result = result_of(scenario)
        self.assertEqual(len(self.result["phases"]), len(changes) + 1)
        return [self.result["workloads"]["w"]["phases"][phase["name"]]
                for phase in self.result["phases"]]

    def served(self, phases, rates, delta):
        for phase, rate in zip(phases, rates, strict=True):
            self.assertAlmostEqual(phase["ok"] / 10, rate, delta=delta)

    def test_rate_limiter(self):
        # The first bucket is full; a change lets no further burst through.
        for algorithm, first in (("token_bucket", 110), ("fixed_window", 100)):
            limiter = {"model": "rate_limiter", "nodes": 1, "each": "all", "limit": 100,
                       "algorithm": algorithm}
            self.served(self.phases({"s": limiter}, {"limit": 50}, {"limit": 150}),
                        (first, 50, 150), 0.3)

    def test_gateway(self):
        gateway = {"model": "api_gateway", "nodes": 1, "limit": 100, "upstream": "b"}
        services = {"s": gateway, "b": {**SLOW, "wait": "0s"}}
        self.served(self.phases(services, {"limit": 20}, sessions=1), (110, 20), 0.3)

    def test_threads_wait_and_queue(self):
        phases = self.phases({"s": {**SLOW, "threads": 5, "queue": 5}}, {"threads": 15},
                             {"threads": 2}, {"wait": "20ms"}, {"queue": 50})
        self.served(phases, (50.5, 150, 20, 100, 104.5), 1)
        self.assertAlmostEqual(phases[4]["latency"]["p50"], 0.52, delta=0.02)

    def test_waiters_go_on_when_a_pool_grows(self):
        # Two requests arrive before the change, and nothing else happens until the first ends.
        hold = [{"call": "b", "timeout": "20s"}]
        for server, key in (({**SLOW, "wait": "3s", "threads": 1}, "threads"),
                            ({"model": "application", "nodes": 1, "pools": {"b": 1},
                              "endpoints": {"get": hold}}, "pools/b")):
            services = {"s": server, "b": {**SLOW, "wait": "3s"}}
            first, _ = self.phases(services, {key: 2}, arrivals={"constant": "10/s"}, start="9.5s",
                                   stop="9.7s", timeout="9s")
            self.assertEqual(first["ok"], 2)
            self.assertLess(first["latency"]["max"], 3.5)

    def test_pool_size(self):
        app = {"model": "application", "nodes": 1, "pool_size": 5, "pool_timeout": "20ms",
               "endpoints": {"get": [{"get": "db", "delay": "100ms"}]}}
        self.served(self.phases({"s": app, "db": {"preset": "postgres", "nodes": 1}},
                                {"pool_size": 10}, {"pool_size": 2}), (50, 100, 20), 2)

    def test_timeout(self):
        for front in ({"model": "microservice", "upstream": "b"},
                      {"model": "proxy", "upstream": "b"},
                      {"model": "load_balancer", "upstream": "b"},
                      {"model": "application", "endpoints": {"get": [{"call": "b"}]}}):
            with self.subTest(front):
                services = {"s": {**front, "nodes": 1, "timeout": "50ms"}, "b": SLOW}
                self.served(self.phases(services, {"timeout": "1s"}, {"timeout": "50ms"}),
                            (0, 200, 0), 0.3)

    def test_attempts(self):
        for front in ({"model": "microservice", "upstream": "b"},
                      {"model": "application", "endpoints": {"get": [{"call": "b"}]}}):
            self.phases({"s": {**front, "nodes": 1, "timeout": "10ms", "retry_attempts": 3,
                               "retry_backoff": "none"}, "b": SLOW}, {"retry_attempts": 1})
            for phase, rate in zip(self.result["phases"], (600, 200)):
                found = self.result["services"]["b"]["phases"][phase["name"]]["request_rate"]
                self.assertAlmostEqual(found, rate, delta=1.5)

    def test_bulkhead(self):
        front = {"model": "microservice", "nodes": 1, "upstream": "b", "bulkhead": 5}
        # A place is free again for the 21st request after the one that took it.
        self.served(self.phases({"s": front, "b": SLOW}, {"bulkhead": 10}),
                    (5 / .105, 10 / .105), 1)
        bulkhead, = (each for each in self.result["resources"][self.result["phases"][1]["name"]]
                     if each["resource"] == "bulkhead")
        self.assertAlmostEqual(bulkhead["capacity"], 10, delta=0.01)

    def test_ttl(self):
        cache = {"model": "cache", "nodes": 1, "upstream": "b", "ttl": "100ms"}
        self.phases({"s": cache, "b": {**SLOW, "wait": "0s"}}, {"ttl": "1s"}, keys={"count": 1})
        misses = [self.result["services"]["s"]["phases"][phase["name"]]["misses"]
                  for phase in self.result["phases"]]
        self.assertEqual(misses, [96, 10])  # one in 105 ms, then one in 1.005 s


if __name__ == "__main__":
    unittest.main()
