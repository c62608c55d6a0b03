#!/usr/bin/env python3
"""A service with "per_region" has an instance in each region, and callers use their region's.

usage: tests/sim/scenario/reader/per_region.py FAULTLINE
"""
import copy
import json
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "support"))
from program import ProgramCase, faultline, output, played, read_json, result_of  # noqa: E402

REGIONS = ["us", "eu", "ap"]
# A message takes 1 ms within a region and 50 ms between two, and nothing else takes long.
TOPOLOGY = {"regions": {each: {"zones": 1} for each in REGIONS}, "within": {"latency": "1ms"},
            "links": [{"between": pair, "latency": "50ms"}
                      for pair in (["us", "eu"], ["us", "ap"], ["eu", "ap"])]}
SERVER = {"model": "microservice", "work": "1us", "per_region": True}
STORE = {"model": "leader_follower", "nodes": 1}


def design(services: dict, **rest) -> dict:
    """Each region sends 100 reads a second to the first service, for 2 s."""
    workloads = {f"users-{each}": {"target": next(iter(services)), "from": each, "mix": {"get": 1},
                                   "arrivals": {"constant": "100/s"}} for each in REGIONS}
    return copy.deepcopy({"duration": "2s", "settle": "2s", "topology": TOPOLOGY,
                          "services": services, "workloads": workloads, **rest})


def totals(result: dict) -> list[dict]:
    return [result["workloads"][f"users-{each}"]["phases"]["all"] for each in REGIONS]


class Case(ProgramCase):
    def takes(self, result: dict, *milliseconds: float):
        """The median latency of the clients of each region is as given."""
        for total, expected in zip(totals(result), milliseconds, strict=True):
            self.assertAlmostEqual(total["latency"]["p50"] * 1e3, expected, delta=0.9)

    def stored(self, scenario: dict, *words: str) -> dict:
        return result_of(scenario, *words)["as_run"]


class Calls(Case):
    def test_a_request_stays_in_its_region(self):
        result = played(design({"lb": {"model": "load_balancer", "per_region": True,
                                       "upstream": "api"},
                                "api": {**SERVER, "upstream": "db"},
                                "db": {**STORE, "per_region": True}}))
        self.takes(result, 6, 6, 6)
        self.assertEqual(set(result["services"]),
                         {f"{name}-{each}" for name in ("lb", "api", "db") for each in REGIONS})
        output("reproduce", "out")
        self.assertEqual(read_json("out/scenario.json")["services"]["api-eu"]["upstream"], "db-eu")

    def test_instances_share_a_global_store(self):
        self.takes(result_of(design({"api": {**SERVER, "upstream": "db"},
                                     "db": {**STORE, "on": "us"}})), 4, 102, 102)

    def test_a_caller_in_one_region_uses_that_region(self):
        front = {"model": "microservice", "work": "1us", "on": "eu", "upstream": "api"}
        self.takes(result_of(design({"front": front, "api": SERVER})), 102, 4, 102)

    def test_each_queue_has_its_own_workers(self):
        result = result_of(design({
            "api": {"model": "application", "per_region": True, "pools": {"q": 5},
                    "endpoints": {"get": [{"publish": "q"}]}},
            "q": {"preset": "sqs", "per_region": True},
            "w": {"model": "worker", "per_region": True, "upstream": "q"}}))
        for each, total in zip(REGIONS, totals(result)):
            self.assertLess(total["latency"]["p50"], 0.05)
            self.assertEqual(result["as_run"]["services"][f"w-{each}"]["upstream"], f"q-{each}")

    def test_on_limits_the_regions(self):
        scenario = design({"api": {**SERVER, "on": ["us", "eu"]}})
        self.refused(scenario, "/workloads/users-ap/target", "api has no instance in ap")
        scenario["workloads"]["users-ap"]["target"] = "api-us"
        result = result_of(scenario)
        self.assertEqual(list(result["services"]), ["api-us", "api-eu"])
        self.takes(result, 2, 2, 100)


class Names(Case):
    def served(self, fault: dict) -> list[int]:
        """The fault lasts for the second half of the 200 requests of each region."""
        result = result_of(design({"api": SERVER}, faults=[{"at": "995ms", **fault}]))
        return [total["ok"] for total in totals(result)]

    def test_faults(self):
        self.assertEqual(self.served({"region_outage": "eu"}), [200, 100, 200])
        self.assertEqual(self.served({"crash": "api-ap"}), [200, 200, 100])
        self.assertEqual(self.served({"crash": "api/0"}), [100, 100, 100])
        self.assertEqual(self.served({"abort": {"target": "api"}}), [100, 100, 100])

    def test_settings(self):
        scenario = design({"api": SERVER})
        self.takes(result_of(scenario, "--set", "api-eu.work=20ms", "--set", "api.work=5ms"),
                   7, 22, 7)
        scenario["services"]["api-ap"] = {"work": "5ms"}
        self.takes(result_of(scenario), 2, 2, 7)

    def test_changes(self):
        for name, expected in ("api", (7, 7, 7)), ("api-eu", (2, 7, 2)):
            change = {"at": "100ms", "set": {f"/services/{name}/work": "5ms"}}
            self.takes(result_of(design({"api": SERVER}, changes=[change])), *expected)
        result_of(design({"api": SERVER}), "--change", "api.nodes=2@1s", "--duration", "2s")
        deploy = {"at": "100ms", "deploy": "api", "label": "v2",
                  "set": {"/services/api/work": "5ms"}}
        changes = self.stored(design({"api": SERVER}, changes=[deploy]))["changes"]
        self.assertEqual([each["deploy"] for each in changes], ["api-us", "api-eu", "api-ap"])
        self.assertEqual(changes[1]["set"], {"/services/api-eu/work": "5ms"})

    def test_every_instance_must_meet_an_expectation(self):
        scenario = design({"api": SERVER, "api-ap": {"work": "20ms"}},
                          expect=[{"of": "api", "metric": "cpu", "below": "10%"}])
        result = result_of(scenario, status=1)
        self.assertEqual([each["met"] for each in result["expectations"]], [True, True, False])

    def test_a_study_and_a_sweep(self):
        scenario = design({"api": SERVER})
        designs = {"all": {"api.work": "5ms"}, "one": {"api-eu.work": "5ms"},
                   "none": {}}
        faultline("compare", {**scenario, "designs": designs,
                              "conditions": {"down": {"crash": "api-eu@1s+1s"}}}, "-j", "1")
        faultline("validate", {**scenario, "sweep": {"vary": {"/services/api/nodes": [1, 2]}}})

    def test_the_schema_knows_the_key(self):
        service = json.loads(output("schema"))["properties"]["services"]["additionalProperties"]
        self.assertEqual(service["properties"]["per_region"]["type"], "boolean")


class Workloads(Case):
    def shared(self, workload: dict, **rest) -> dict:
        users = {"target": "api", "mix": {"get": 1}, "arrivals": {"constant": "300/s"}, **workload}
        return {**design({"api": SERVER}, **rest), "workloads": {"users": users}}

    def counts(self, scenario: dict, *words: str) -> list[int]:
        return [total["ok"] for total in totals(result_of(scenario, *words))]

    def test_each_region_has_its_share(self):
        self.takes(played(self.shared({})), 2, 2, 2)
        output("reproduce", "out")
        self.assertEqual(self.counts(self.shared({})), [200, 200, 200])
        self.assertEqual(self.counts(self.shared({"from": {"us": 3, "eu": 2, "ap": 1}})),
                         [300, 200, 100])

    def test_a_closed_loop_keeps_its_sessions(self):
        stored = self.stored(self.shared({"sessions": 10, "arrivals": {"closed": {"think": "1s"}}}))
        self.assertEqual([each["sessions"] for each in stored["workloads"].values()], [3, 4, 3])

    def test_options_and_changes_apply_to_the_whole(self):
        self.assertEqual(self.counts(self.shared({}), "--load", "600/s"), [400, 400, 400])
        change = {"at": "1s", "set": {"/workloads/users/arrivals/constant": "600/s"}}
        for count in self.counts(self.shared({}, changes=[change])):
            self.assertAlmostEqual(count, 300, delta=1)
        stored = self.stored(self.shared({"keys": {"zipfian": 1}}), "--keys", "uniform")
        self.assertNotIn("zipfian", stored["workloads"]["users-eu"]["keys"])

    def test_routes_name_the_local_instances(self):
        lb = {"model": "load_balancer", "per_region": True, "upstream": ["api", "slow"],
              "routes": "get -> slow, put -> api"}
        self.takes(result_of(design({"lb": lb, "api": SERVER, "slow": {**SERVER, "work": "5ms"}})),
                   9, 9, 9)

    def test_expectations(self):
        result = result_of(self.shared({}, expect=[{"metric": "latency.p99", "below": "3ms"}]))
        self.assertEqual([each["met"] for each in result["expectations"]], [True] * 3)
        self.refused(self.shared({}, expect=[{"metric": "failed", "below": 10}]), "/expect",
                     "is not added up over regions")

    def test_what_cannot_be_divided(self):
        self.refused(self.shared({"mix": {"insert": 1}}), "/workloads/users", "cannot be divided")
        self.refused(self.shared({"sessions": 2}), "/workloads/users/sessions", "too low")
        crash = {"at": "1s", "crash": {"target": "eu", "clients": True}}
        self.refused(self.shared({}, faults=[crash]), "/workloads/users", "cannot move")


class Refusals(Case):
    def test_a_caller_without_a_single_region(self):
        front = {"model": "microservice", "upstream": "api"}
        self.refused(design({"front": front, "api": SERVER}), "/services/front/upstream",
                     'set "per_region" here too')
        scaler = {"model": "autoscaler", "upstream": "api"}
        self.refused(design({"api": SERVER, "scaler": scaler}), "/services/scaler/upstream",
                     'set "per_region" here too')

    def test_a_mistake_is_reported_once_where_it_is_written(self):
        self.refused(design({"api": {**SERVER, "threads": -1}}), "/services/api/threads")
        lost = {**design({"api": SERVER}), "workloads": {"users": {"from": ["eu", "moon"]}}}
        self.refused(lost, "/workloads/users/from/1", "unknown region")
        self.refused(design({"api": {**SERVER, "per_region": 3}}), "/services/api/per_region")
        self.refused(design({"api": {**SERVER, "on": "moon"}}), "/services/api/on", "no region")
        self.refused(design({"api": SERVER, "api-eu": {"threads": -1}}), "/services/api-eu/threads")


if __name__ == "__main__":
    unittest.main()
