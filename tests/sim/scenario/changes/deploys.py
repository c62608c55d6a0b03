#!/usr/bin/env python3
"""Changes, deploys and rollbacks, against numbers worked out by hand.

usage: tests/sim/scenario/changes/deploys.py FAULTLINE
"""
import math
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "support"))
from program import (  # noqa: E402
    Findings, ProgramCase, output, pick, played, summary_of, unwrapped, write)


def fleet(*changes, balancer="nginx", duration="30s", rate=200, **app):
    """Ten servers. A write waits 200 ms, so each server has four of the 200 a second in flight."""
    return {"duration": duration, "settle": "1s",
            "services": {"lb": {"preset": balancer, "nodes": 1, "upstream": "app"},
                         "app": {"model": "microservice", "nodes": 10, "wait": "200ms",
                                 "startup_time": "2s", "drain": "1s", **app}},
            "workloads": {"users": {"target": "lb", "arrivals": {"constant": f"{rate}/s"},
                                    "mix": {"put": 1}, "timeout": "2s"}},
            "changes": list(changes)}


def deploy(**keys):
    return {"at": "5s", "deploy": "app", **keys}


class Case(ProgramCase):
    def call(self, *words, status=0):
        return unwrapped(output(*words, status=status))

    def write(self, scenario):
        return write("s.json", scenario, indent=1)

    def simulate(self, scenario):
        self.result = played(scenario, out="o")
        self.found = Findings(self.result)
        return self.result["workloads"]["users"]["phases"]

    def stopped(self):
        """Whether all nodes left service at once, and the setting that decided it."""
        return pick(self.found["episode"], "stopped_nodes.all", "stopped_nodes.setting")

    def spans(self):
        return [(each["label"], round(each["from"], 3), round(each["to"], 3))
                for each in self.result["faults"]]

    def failures(self, phase):
        return round(phase["operations"] * (1 - phase["availability"]))

    def assert_share(self, phase, share):
        """Within four standard deviations of a binomial count."""
        count = phase["operations"]
        self.assertAlmostEqual(self.failures(phase), share * count,
                               delta=4 * math.sqrt(count * share * (1 - share)))


class Deploys(Case):
    def test_the_result_lists_targets(self):
        self.simulate(fleet(deploy(), duration="6s") | {"faults": [
            {"at": "1s", "for": "1s", "pause": {"target": ["app/0", "app/random"]}},
            {"at": "3s", "for": "1s", "partition": ["lb/0", ["rest"]]}]})
        self.assertEqual([each["targets"] for each in self.result["faults"]],
                         [[["app/0", "app/random"]], [["lb/0"], ["rest"]], [["app"]]])

    def test_draining_loses_nothing_behind_any_balancer(self):
        for balancer in ("nginx", "haproxy", "alb"):
            with self.subTest(balancer):
                phases = self.simulate(fleet(deploy(), balancer=balancer))
                self.assertEqual(phases["all"]["availability"], 1)
                # A surge of 3 and 2 unavailable: two rounds of 2 s + 1 s.
                self.assertEqual(self.spans(), [("deploy app", 5, 11)])

    def test_without_draining_the_requests_in_flight_are_lost(self):
        # One node at a time, so each has a tenth of the 40 requests in flight, or a ninth.
        phases = self.simulate(fleet(deploy(drain="0s", max_surge=1, max_unavailable=0)))
        self.assertAlmostEqual(self.failures(phases["all"]), 40, delta=5)
        self.assertEqual(self.stopped(), (False, "drain"))
        self.assertEqual(self.spans(), [("deploy app", 5, 25)])

    def test_all_nodes_run_the_new_version_when_the_span_ends(self):
        for keys in ({}, {"max_surge": 0}, {"max_surge": "40%", "max_unavailable": 0},
                     {"strategy": "blue_green"}):
            with self.subTest(keys):
                phases = self.simulate(fleet(deploy(set={"wait": "400ms"}, **keys)))
                self.assertLess(phases["before"]["latency"]["max"], 0.21)
                self.assertGreater(phases["after deploy app"]["latency"]["mean"], 0.4)
                self.assertEqual(phases["all"]["availability"], 1)

    def test_a_percentage_that_rounds_to_nothing_replaces_one_node_at_a_time(self):
        self.simulate(fleet(deploy(max_surge=0, max_unavailable="25%"), nodes=3))
        self.assertEqual(self.spans(), [("deploy app", 5, 5 + 3 * 3)])

    def test_recreate_is_down_while_nodes_drain_and_start(self):
        for keys, nodes in (({"strategy": "Recreate"}, 10),
                            ({"strategy": "recreate"}, 1),
                            ({"max_surge": 0, "max_unavailable": "100%"}, 10)):
            with self.subTest(keys):
                scenario = fleet(deploy(**keys), nodes=nodes, duration="10s")
                self.assertAlmostEqual(self.failures(self.simulate(scenario)["all"]), 3 * 200,
                                       delta=2)
                self.assertEqual(self.spans(), [("deploy app", 5, 8)])
                cause = True, list(keys)[-1]
                self.assertEqual(self.stopped(), cause)
                scenario["workloads"]["users"]["target"] = "app"
                self.simulate(scenario)
                self.assertEqual(self.stopped(), cause)

    def test_a_single_node_is_not_taken_down_by_default(self):
        for keys in ({}, {"max_surge": 0}):
            scenario = fleet(deploy(deploy="db", **keys))
            scenario["services"]["db"] = {"preset": "postgres", "nodes": 1}
            self.refused(scenario, "/changes/0/deploy", "would leave db without a node")

    def test_a_timeout_does_not_decide_the_drain(self):
        scenario = fleet(deploy(strategy="recreate"), balancer="alb", rate=10)
        del scenario["services"]["app"]["drain"]
        scenario["workloads"]["users"]["timeout"] = "60s"
        self.assertAlmostEqual(self.failures(self.simulate(scenario)["all"]), 120, delta=1)
        self.assertEqual(self.spans(), [("deploy app", 5, 17)])
        self.assertNotRegex(summary_of(scenario), "servers lost|servers returned|outlast")

    def test_reads_that_are_cut_off_fail_and_name_the_setting(self):
        # Of the requests of the last 20 s, those of 5 s or 10 s are unfinished.
        for keys, lost, setting in (({}, 50, "deregistration_delay"),
                                    ({"drain": "10s"}, 100, "drain")):
            with self.subTest(setting):
                scenario = fleet(deploy(at="20s", **keys), balancer="alb", duration="60s",
                                 rate=10, nodes=1, wait="20s")
                del scenario["services"]["app"]["drain"]
                scenario["services"]["lb"]["deregistration_delay"] = "15s"
                scenario["workloads"]["users"] |= {"timeout": "50s", "mix": {"get": 1}}
                self.assertAlmostEqual(self.failures(self.simulate(scenario)["all"]), lost, delta=1)
                self.assertEqual(self.stopped(), (False, setting))
                self.assertEqual("in flight until 37 s" in summary_of(scenario), not keys)
                self.assertEqual(self.spans(), [("deploy app", 20, 32)])
                self.assertNotIn("differs", self.call("reproduce", "o"))

    def test_an_alb_waits_for_requests_in_flight(self):
        # The old node leaves at 22 s, with the requests of the last 20 s.
        for keys, lost in (({}, 0), ({"sticky": True}, 0), ({"deregistration_delay": "5s"}, 150)):
            with self.subTest(keys):
                scenario = fleet(deploy(at="20s"), balancer="alb", duration="60s", rate=10,
                                 nodes=1, wait="20s")
                del scenario["services"]["app"]["drain"]
                scenario["services"]["lb"] |= keys
                scenario["workloads"]["users"]["timeout"] = "25s"
                self.assertAlmostEqual(self.failures(self.simulate(scenario)["all"]), lost,
                                       delta=lost / 100)

    def test_unavailable_nodes_take_their_capacity_with_them(self):
        # A node carries 1 / 40 ms = 25 a second: five carry 125 of the 200.
        phases = self.simulate(fleet(deploy(max_surge=0, max_unavailable=5, startup_time="10s"),
                                     work="0s", wait="40ms", threads=1, queue=2))
        self.assertAlmostEqual(phases["during deploy app"]["availability"], 125 / 200, delta=0.01)
        self.assertEqual(self.found["episode_limit"]["limit"]["resource"], "threads")

    def test_a_canary_gets_its_share_until_it_is_rolled_back(self):
        phases = self.simulate(fleet(deploy(canary="4%", error_rate="100%"),
                                     {"at": "25s", "rollback": "app"}, balancer="alb",
                                     duration="35s"))
        self.assert_share(phases["after deploy app"], 0.04)
        self.assertEqual(phases["after rollback app"]["availability"], 1)
        self.assertEqual(pick(self.found["episode"], "trigger.deploys_errors", "delay.of",
                              "delay.error", "remedy.fault"),
                         (True, "app", "unavailable", "rollback app"))

    def test_a_second_deploy_promotes_the_canary(self):
        phases = self.simulate(fleet(deploy(canary="10%", error_rate="20%"), deploy(at="12s"),
                                     balancer="alb"))
        self.assert_share(phases["after deploy app 2"], 0.2)

    def test_a_rollback_never_returns_to_a_canary(self):
        phases = self.simulate(fleet(deploy(canary="10%", error_rate="100%"),
                                     deploy(at="10s", error_rate="0%"),
                                     {"at": "20s", "rollback": "app"}, balancer="alb"))
        self.assertEqual(phases["after deploy app 2"]["availability"], 1)
        self.assertEqual(phases["after rollback app"]["availability"], 1)

    def test_blue_green_switches_back_at_once(self):
        phases = self.simulate(fleet(deploy(strategy="blue_green", error_rate="100%"),
                                     {"at": "10s", "rollback": "app"}, balancer="alb"))
        self.assertAlmostEqual(self.failures(phases["all"]), 3 * 200, delta=2)

    def test_a_cold_node_is_slower_by_half_its_factor_on_average(self):
        # From 3 times 10 ms down to 10 ms over the 10 s after the switch.
        phases = self.simulate(fleet(deploy(strategy="blue_green"), duration="17s", wait="0s",
                                     work="10ms", cold_for="10s"))
        added = phases["after deploy app"]["latency"]["mean"] - phases["before"]["latency"]["mean"]
        self.assertAlmostEqual(added, 0.010, delta=0.0005)

    def test_cold_nodes_are_named_where_they_are_the_limit(self):
        # Ten nodes of four cores carry 400/s at 100 ms each, and a third of that when they are new.
        self.simulate(fleet(deploy(strategy="blue_green"), rate=300, wait="0s", work="100ms",
                            cold_for="20s"))
        self.assertEqual(self.found["episode_limit"]["limit"]["cold_factor"], 3)

    def test_an_earlier_failure_is_not_laid_to_a_deploy(self):
        scenario = fleet(deploy(at="20s"), wait="mixture(0.998: 200ms, 0.002: 3s)")
        self.assertGreater(self.failures(self.simulate(scenario)["before"]), 0)
        for episode in self.result["diagnosis"]["episodes"]:
            self.assertTrue(episode["trigger"] is None or episode["from"] >= 18, episode)


class Settings(Case):
    def test_nodes_are_added_after_their_start_up(self):
        phases = self.simulate(fleet({"at": "5s", "set": {"/services/app/nodes": 6}},
                                     nodes=4, work="0s", wait="40ms", threads=1, queue=2))
        self.assertAlmostEqual(phases["during change app"]["availability"], 100 / 200, delta=0.01)
        self.assertAlmostEqual(phases["after change app"]["availability"], 150 / 200, delta=0.01)

    def test_a_parameter_that_is_not_live_takes_restarts(self):
        phases = self.simulate(fleet({"at": "5s", "set": {"/services/app/threads": 2,
                                                          "/services/app/queue": 2}}))
        self.assertEqual(self.spans(), [("change app", 5, 20)])  # two at a time, 3 s each
        self.assertAlmostEqual(phases["after change app"]["availability"], 0.5, delta=0.01)

    def test_load_changes_at_once_and_opens_a_phase_during_a_fault(self):
        scenario = fleet({"at": "10s", "set": {"/workloads/users/arrivals/constant": "50/s"}})
        scenario["faults"] = [{"label": "slow", "at": "5s", "slow": {"target": "app/0"}}]
        phases = self.simulate(scenario)
        self.assertAlmostEqual(phases["during slow, after change users"]["operations"], 1000,
                               delta=1)

    def test_the_scenario_as_run_reproduces(self):
        scenario = fleet(deploy(set={"wait": "100ms", "nodes": 12}, startup_time="1s"),
                         {"at": "9s", "set": {"/services/limiter/limit": 50}},
                         {"at": "12s", "rollback": "app"}, duration="20s")
        scenario["services"]["limiter"] = {"model": "rate_limiter", "nodes": 1, "limit": 500,
                                           "each": "all", "upstream": "lb"}
        scenario["workloads"]["users"]["target"] = "limiter"
        self.simulate(scenario)
        self.call("reproduce", "o")


class BadInput(Case):
    def test_one_located_message(self):
        def setting(pointer, value):
            return {"at": "5s", "set": {pointer: value}}

        for change, message in (
                (setting("/services/app/thread", 5), 'did you mean "threads"'),
                (setting("/services/ap/threads", 5), 'did you mean "app"'),
                (setting("/services/app/threads", 0), "/changes/0/set/~1services~1app~1threads"),
                (setting("/services/app/queue", 5), "no effect without a thread pool"),
                (setting("/services/app/cold_for", "1s"), "cannot change during a run"),
                (setting("/services/db/nodes", 65), "from 1 to 64"),
                (setting("/duration", "5s"), "only a parameter of a service or a workload"),
                (deploy(strategy="recreate", max_surge=1), "replaces all nodes at once"),
                (deploy(max_unavailable=0, max_surge=0), "no node could ever be replaced"),
                (deploy(max_surge="many"), "is no number of nodes"),
                (deploy(deploy="db", strategy="blue_green"), "replaced in place"),
                (deploy(at="1h"), "after the run ends"),
                ({"at": "5s", "rollback": "app"}, "no earlier deploy"),
                ({"at": "5s"}, "does nothing")):
            with self.subTest(message):
                scenario = fleet(change)
                scenario["services"]["db"] = {"preset": "postgres"}
                self.write(scenario)
                said = self.call("validate", "s.json", status=2)
                self.assertIn(message, said)
                self.assertRegex(said, r"s\.json:\d+:\d+: /changes/0")
                self.assertEqual(said.count("s.json:"), 1, said)

    def test_a_setting_that_acts_only_at_the_start_is_refused(self):
        for store, change in (
                ("postgres", "first_leader=1"), ("etcd", "first_candidate=1"),
                ("multi_paxos", "first_candidate=1"), ("raft", "initial_members=2"),
                ("spanner", "leaders=together"), ("cache", "warm=false"),
                ("raft:storage=btree", "storage_cache=1GB"), ("autoscaler", "first=3")):
            with self.subTest(store, change=change):
                self.assertIn("acts only at the start",
                              self.call("validate", store, "--change", change, status=2))
        self.assertIn('change "leader"', self.call("validate", "postgres", "--change",
                                                   "preferred_leader=db/1", status=2))
        for store, change in ("mongodb", "leader=db/1"), ("autoscaler", "min_size=6"):
            self.call("validate", store, "--change", change)

    def test_what_a_run_could_not_honour(self):
        numbered = fleet(deploy()) | {"faults": [{"at": "20s", "crash": "app/0"}]}
        holding = {"services": {"app": {"model": "application",
                                        "endpoints": {"book": [{"put": "db"}]}},
                                "db": {"preset": "postgres"}},
                   "workloads": {"users": {"target": "app"}},
                   "changes": [deploy(set={"endpoints/book/0": {"decrement": "db", "stock": 5}})]}
        for scenario, message in ((numbered, "name app/random"), (holding, "would need")):
            self.write(scenario)
            self.assertIn(message, self.call("validate", "s.json", status=2))


if __name__ == "__main__":
    unittest.main()
