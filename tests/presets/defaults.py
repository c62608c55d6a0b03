#!/usr/bin/env python3
"""Defaults of real systems, their spellings, and faults that touch nothing.

usage: tests/presets/defaults.py FAULTLINE
"""
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))
from program import (ProgramCase, faultline, findings_of, output, result_of,  # noqa: E402
                     simulate, summary_of, unwrapped, write)


def users(result):
    return result["workloads"]["users"]["phases"]["all"]


def validated(scenario):
    return unwrapped(faultline("validate", scenario).stdout)


def two_regions(**balancer):
    return {"duration": "2s", "topology": {"regions": {"us-east-1": 2, "eu-west-1": 2}},
            "services": {"lb": {"preset": "alb", "upstream": "api", **balancer},
                         "api": {"model": "microservice", "work": "2ms"}},
            "workloads": {"users": {"target": "lb", "arrivals": {"constant": "200/s"}}}}


def cached(**cache):
    """The hosts dc/2 to dc/5 are idle, and nothing calls "edit"."""
    endpoints = {"view": [{"get": "redis", "on_miss": [{"put": "redis"}]}],
                 "edit": [{"work": "1ms"}]}
    return {"duration": "4s", "topology": {"regions": {"dc": 6}},
            "services": {"redis": {"model": "cache", "nodes": 2, **cache},
                         "api": {"model": "application", "nodes": 2, "threads": 10,
                                 "endpoints": endpoints}},
            "workloads": {"users": {"target": "api", "mix": {"view": 1},
                                    "arrivals": {"constant": "100/s"}}}}


class RegionalBalancers(ProgramCase):
    def test_a_clean_deploy_says_what_it_assumes(self):
        scenario = two_regions() | {"duration": "8s", "changes": [{"at": "1s", "deploy": "api"}]}
        self.assertIn("the balancer learns at once", unwrapped(summary_of(scenario)))

    def test_requests_stay_in_their_region(self):
        self.assertLess(users(result_of(two_regions()))["latency"]["max"], 0.01)
        self.assertGreater(users(result_of(two_regions(regional=False)))["latency"]["p99"], 0.06)

    def test_a_region_without_healthy_servers_does_not_fail_over(self):
        for preset in ("alb", "nlb"):
            scenario = two_regions(preset=preset, on="us-east-1", check_every="100ms",
                                   check_timeout="100ms")
            scenario["faults"] = [{"at": "0s", "crash": ["api/0", "api/2"]}]
            self.assertEqual(users(result_of(scenario))["availability"], 0)
            self.assertIn("sends nothing to api in eu-west-1", validated(scenario))

    def test_an_explicit_preference_fails_over(self):
        for preset in ("alb", "nlb"):
            scenario = two_regions(preset=preset, on="us-east-1", prefer="region",
                                   check_every="100ms", check_timeout="100ms")
            scenario["faults"] = [{"at": "0s", "crash": ["api/0", "api/2"]}]
            self.assertGreater(users(result_of(scenario))["availability"], 0.9)

    def test_a_region_without_servers_is_named(self):
        scenario = two_regions()
        scenario["services"]["api"]["on"] = "us-east-1"
        self.assertEqual(users(result_of(scenario))["availability"], 1)
        self.assertIn("api has no node in eu-west-1", validated(scenario))


class CacheMemory(ProgramCase):
    def test_an_instance_type_holds_more_than_10000_entries(self):
        # 75 % of 13.07 GiB
        for keys, memory, ratio in (({}, "10525MB", 1), ({"entries": 10000}, None, 0.5)):
            scenario = cached(instance_type="cache.r6g.large", nodes=1, **keys)
            scenario["workloads"]["users"]["keys"] = {"uniform": True, "count": 20000}
            result = result_of(scenario)
            self.assertEqual(result["as_run"]["services"]["redis"].get("memory"), memory)
            self.assertAlmostEqual(result["services"]["redis"]["phases"]["all"]["hit_ratio"],
                                   ratio, delta=0.1)

    def test_the_default_is_bounded_and_says_so(self):
        scenario = cached(instance_type="cache.r6g.large", warm=False)
        scenario["workloads"]["users"]["keys"] = {"uniform": True, "count": 10**7}
        for said in (validated(scenario), summary_of(scenario)):
            self.assertRegex(said, 'only 500000 entries a node.*"10525MB"')

    def test_refills_are_as_large_as_warm_entries(self):
        # 50 of the 100 keys fit.
        fill = {"put": "redis"}
        for on_miss, size in (([fill], "100kB"), ([{"get": "db"}, fill], "100kB"),
                              ([fill | {"size": "100kB"}], "1kB")):
            with self.subTest(on_miss):
                scenario = cached(memory="5.01MB", nodes=1) | {"duration": "10s"}
                scenario["services"]["db"] = {"preset": "postgres", "nodes": 1}
                scenario["services"]["api"]["endpoints"]["view"][0]["on_miss"] = on_miss
                scenario["workloads"]["users"] |= {"keys": {"uniform": True, "count": 100},
                                                   "value_size": size}
                redis = result_of(scenario)["services"]["redis"]["phases"]["all"]
                self.assertAlmostEqual(redis["hit_ratio"], 0.5, delta=0.05)

    def test_a_cold_start_is_named(self):
        for more, named in ({}, True), ({"warm": True}, False):
            cache = {"model": "cache", "instance_type": "cache.r6g.large", "upstream": "db", **more}
            scenario = {"services": {"c": cache, "db": {"preset": "postgres"}},
                        "workloads": {"users": {"target": "c"}}}
            self.assertEqual("starts empty" in validated(scenario), named)

    def test_memory_shrinks_with_the_scale(self):
        # About a tenth of the keys fit, at either scale.
        scenario = cached(memory="1MB", nodes=1) | {"duration": "20s"}
        scenario["workloads"]["users"]["keys"] = {"uniform": True, "count": 10000}
        full, small = (result_of(scenario, *words)["services"]["redis"]["phases"]["all"]
                       for words in ((), ("--scale", "0.2")))
        self.assertAlmostEqual(full["hit_ratio"], 0.1, delta=0.03)
        self.assertAlmostEqual(small["hit_ratio"], full["hit_ratio"], delta=0.05)

    def test_a_change_of_entries_replaces_the_memory(self):
        scenario = cached(instance_type="cache.r6g.large")
        scenario["changes"] = [{"at": "1s", "set": {"/services/redis/entries": 5}}]
        simulate(write("s.json", scenario))
        self.assertNotIn("differs", output("reproduce", "out"))

    def test_services_on_one_host_share_it(self):
        # 75 % of half of the 2 GiB that the other cache leaves
        scenario = cached()
        scenario["topology"]["host"] = {"instance_type": "m6i.large"}
        scenario["services"]["other"] = {"model": "cache", "reads": "cache_aside", "memory": "6GiB"}
        self.assertEqual(result_of(scenario)["as_run"]["services"]["redis"]["memory"], "805MB")


class Autoscalers(ProgramCase):
    def test_a_target_beyond_the_cores_is_named(self):
        scenario = cached()
        del scenario["topology"]
        scenario["services"]["api"]["cores"] = 1
        hpa = scenario["services"]["hpa"] = {"preset": "kubernetes-hpa", "upstream": "api",
                                             "target_cores": 1.2}
        self.assertIn("120 % of a node of api, so 100 % is used", summary_of(scenario))
        hpa["target_cores"] = 0.8
        self.assertNotIn("of a node of api", summary_of(scenario))


class Spellings(ProgramCase):
    def test_m_is_minutes(self):
        self.assertEqual(users(result_of(cached() | {"duration": "0.1m"}))["operations"], 600)

    def test_a_service_stands_for_all_its_nodes(self):
        result = result_of(cached() | {"faults": [{"at": "1s", "crash": "redis"}]})
        self.assertEqual(result["strikes"][0]["nodes"], ["redis/0", "redis/1"])

    def test_a_currency_with_blanks(self):
        for currency in ("USD ", " usd", " $ "):
            result = result_of(cached() | {"prices": {"currency": currency}})
            self.assertEqual(result["cost"]["currency"], "USD")

    def test_an_unknown_model_casts_no_doubt_on_its_endpoints(self):
        for target in ("api", "lb"):
            scenario = cached(reads="cache_aside")
            scenario["services"]["api"]["model"] = "aplication"
            scenario["services"]["lb"] = {"preset": "alb", "upstream": "api"}
            scenario["workloads"]["users"]["target"] = target
            scenario["faults"] = [{"at": "1s", "abort": {"target": "api", "endpoint": "view"}}]
            self.refused(scenario, "/services/api/model", 'did you mean "application"')


class IdleFaults(ProgramCase):
    @staticmethod
    def scenario(entry):
        return cached() | {"changes" if "set" in entry else "faults": [{"at": "1s"} | entry]}

    def test_each_is_named_and_its_effective_twin_is_not(self):
        threads, nodes = "/services/api/threads", "/services/api/nodes"
        for idle, effective, reason in (
                ({"crash": "dc/5"}, {"crash": "dc/1"}, "no node runs there"),
                ({"slow": {"target": "dc/5"}}, {"slow": {"target": "api"}}, "no node runs there"),
                ({"partition": [["dc/5"], ["rest"]]}, {"partition": [["dc/1"], ["rest"]]},
                 "separates no nodes"),
                ({"link": {"between": ["dc/0", "dc/5"], "loss": 1}},
                 {"link": {"between": ["dc/0", "dc/1"], "loss": 1}}, "one end has no node"),
                ({"abort": {"target": "api", "endpoint": "edit"}},
                 {"abort": {"target": "api", "endpoint": "view"}}, "no request goes there"),
                ({"at": "4s", "crash": "api"}, {"at": "3.9s", "crash": "api"}, "meets no load"),
                ({"at": "5s", "set": {threads: 5}}, {"set": {threads: 5}}, "meets no load"),
                ({"set": {threads: 10}}, {"set": {threads: 11}}, "already in force"),
                ({"set": {nodes: 2}}, {"set": {nodes: 3}}, "already in force")):
            with self.subTest(idle):
                self.assertIn(reason, validated(self.scenario(idle)))
                self.assertIn(reason, result_of(self.scenario(idle))["idle_faults"][0]["text"])
                self.assertNotIn("idle_faults", result_of(self.scenario(effective)))

    def test_it_leads_the_findings_and_earns_no_praise(self):
        for words in ((), ("--trials", "2")):
            found = findings_of(self.scenario({"crash": "dc/5"}), *words)
            self.assertEqual(found.ids[0], "idle_faults")
            self.assertEqual(found["idle_faults"]["faults"][0]["label"], "crash dc/5")
            self.assertNotIn("stayed_available", found)

    def test_one_beyond_the_end_is_refused(self):
        self.refused(self.scenario({"at": "6m", "crash": "api"}), "/faults/0/at", "after the run")


if __name__ == "__main__":
    unittest.main()
