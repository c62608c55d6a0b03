#!/usr/bin/python3
"""Every failed request has a cause, and harm that a fault caused has that fault as its trigger.

Usage: causes.py PROGRAM"""
import json
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "support"))
from program import ProgramCase, output, result_of  # noqa: E402


def design(services, target, *faults, duration="60s", rate="60/s", **users):
    return {"duration": duration, "services": services, "faults": list(faults),
            "workloads": {"users": {"target": target, "arrivals": {"constant": rate}, **users}}}


def application(*steps, **settings):
    return {"model": "application", "endpoints": {"page": list(steps)}, **settings}


def episodes(scenario, *words):
    """`scenario` may be the name of a store."""
    result = (json.loads(output("run", scenario, "--json", *words)) if isinstance(scenario, str)
              else result_of(scenario, *words))
    return result["diagnosis"]["episodes"]


class Causes(ProgramCase):
    def causes(self, episode):
        """The failures by reason, service and setting; they add up, and come largest first."""
        sizes = [each["affected"] for each in episode["causes"] if each["reason"] != "unknown"]
        self.assertEqual(sizes, sorted(sizes, reverse=True))
        self.assertEqual(sum(each["affected"] for each in episode["causes"]),
                         episode["symptom"]["affected"])
        return {(each["reason"], each["service"], each["setting"]): each["affected"]
                for each in episode["causes"]}

    def test_a_balancer_sends_to_a_dead_node_until_its_checks_fail(self):
        services = {"lb": {"preset": "alb", "upstream": "api"},
                    "api": application({"work": "2ms"}, nodes=3)}
        crash = {"at": "10s", "crash": {"target": "api/0", "host": True}}
        episode = episodes(design(services, "lb", crash, duration="100s"))[0]
        self.assertEqual(list(self.causes(episode)), [("in_rotation", "lb", "check_every")])

    def test_dns_points_to_a_dead_region_until_its_checks_fail_and_then_for_the_ttl(self):
        services = {"name": {"model": "dns", "upstream": "shop", "answers": "failover",
                             "ttl": "40s", "check_every": "2s", "on": "us-west-2"},
                    "shop": {"model": "microservice", "on": ["us-east-1", "eu-west-1"]}}
        scenario = design(services, "name", {"at": "10s", "crash": "us-east-1"},
                          **{"from": "us-west-2", "sessions": 5, "mix": {"get": 1}})
        scenario["topology"] = {"regions": {"us-east-1": 1, "eu-west-1": 1, "us-west-2": 1}}
        causes = self.causes(episodes(scenario)[0])
        self.assertEqual(list(causes)[:2], [("stale_record", "name", "ttl"),
                                            ("stale_record", "name", "check_every")])
        # Three checks, 2 s apart, fail 4 to 6 s after the crash, plus the timeout of the last.
        self.assertTrue(4 * 60 < causes["stale_record", "name", "check_every"] < 9 * 60, causes)

    def test_a_pool_hangs_on_a_dead_leader_after_the_failover(self):
        services = {"api": application({"put": "db"}, pool_size=5, pool_timeout="5s",
                                       timeout="100s", client="driver"),
                    "db": {"preset": "postgres"}}
        crash = {"at": "20s", "crash": {"target": "db/leader", "host": True}}
        episode = episodes(design(services, "api", crash, duration="140s", rate="20/s",
                                  timeout="10s"))[0]
        stages = {each["reason"]: each["length"] for each in episode["reasons"]}
        self.assertLess(stages["detection"], 33)  # the lock's ttl is 30 s
        self.assertAlmostEqual(sum(stages.values()), 100, delta=1)
        self.assertEqual(next(iter(self.causes(episode))), ("hung_pool", "api", "timeout"))

    def test_a_service_gives_up_on_a_slow_one(self):
        services = {"api": application({"get": "db"}, timeout="100ms"),
                    "db": {"model": "microservice", "nodes": 1}}
        episode = episodes(design(services, "api"), "--slow", "db/0:200ms@10s+20s")[0]
        self.assertAlmostEqual(self.causes(episode)["timeout", "api", "timeout"], 20 * 60, delta=15)

    def test_an_overload_is_explained_by_its_limit(self):
        services = {"api": application({"work": "100ms"}, nodes=1)}
        episode = episodes(design(services, "api", duration="20s", rate="200/s"))[0]
        self.assertEqual(episode["reasons"], [])
        self.assertEqual(episode["causes"][0]["reason"], "limit")
        self.assertGreater(max(self.causes(episode).values()),
                           0.9 * episode["symptom"]["affected"])

    def test_a_producer_waits_for_a_dead_broker_after_its_partitions_have_moved(self):
        services = {"api": application({"publish": "kafka/orders"}),
                    "kafka": {"preset": "kafka", "nodes": 3, "topics": {"orders": 6}}}
        crash = {"at": "10s", "crash": {"target": "kafka/1", "host": True}}
        episode = episodes(design(services, "api", crash))[0]
        self.assertIn(("stalled_connection", "kafka", "request_timeout"), self.causes(episode))
        detection, stall = episode["reasons"]
        self.assertEqual((detection["reason"], stall["reason"]),
                         ("detection", "stalled_connection"))
        self.assertAlmostEqual(stall["length"], 30 - 8.56, delta=2)

    def test_the_stages_of_a_broker_s_failover_are_named(self) -> None:
        for fault, stage in (("--crash=leader@5s+2s", "until its old session had expired"),
                             ("--crash=kafka/2@5s+15s", "controller (controller_timeout)"),
                             ("--partition=leader@5s+15s", "for TCP to retransmit to kafka/0")):
            screen = output("run", "kafka", "--load=24", fault, "--verbose")
            self.assertIn(stage, " ".join(screen.split()))


class Stores(ProgramCase):
    def test_the_stages_of_an_outage_add_up_to_it(self):
        episode = episodes("etcd", "--partition", "no-majority@6s+10s", "--load", "60/s",
                           "--seed", "4")[0]
        self.assertAlmostEqual(sum(each["length"] or 0 for each in episode["reasons"]),
                               episode["symptom"]["outage"])

    def test_reads_wait_for_a_connection_too(self):
        episode = episodes("zookeeper", "--partition", "leader", "--load", "60/s")[0]
        unknown = sum(each["share"] for each in episode["causes"] if each["reason"] == "unknown")
        self.assertLess(unknown, 0.02)

    def test_late_reads_of_rolled_back_writes_are_due_to_the_partition(self):
        for episode in episodes("redis", "--partition", "minority", "--load", "60/s"):
            self.assertEqual(episode["trigger"]["kind"], "partition")

    def test_a_steady_load_has_no_surge(self):
        episode = episodes("leader_follower:ap", "--crash", "leader@3s+3s", "--load", "10/s",
                           "--duration", "8s", "--keys", "3")[0]
        self.assertIsNone(episode["trigger"]["load"])


class Assumptions(ProgramCase):
    def caveats(self, question):
        result = json.loads(output("run", *question.split(), "--load", "10/s", "--json"))
        return " ".join(each["text"] for each in result["services"]["db"].get("findings", []))

    def test_a_library_is_named_only_if_it_is_the_cause(self):
        """Round robin sends a third of the requests to a silent member, and none to a dead one."""
        episode = episodes("etcd", "--regions", "3", "--crash", "region", "--load", "30/s")[0]
        self.assertRegex(episode["assumes"][0], r"Go client.*round robin \(client = driver\)")
        self.assertNotIn("assumes", episodes("etcd", "--crash", "leader", "--load", "30/s")[0])

    def test_patroni_falls_back_only_without_any_standby(self):
        for fault, falls_back in (("--nodes 2 --crash follower", True),
                                  ("--nodes 2 --crash leader", True),
                                  ("--nodes 2 --crash follower --writes 0%", True),
                                  ("--crash db/1 --crash db/2", True),
                                  ("--crash db/1", False), ("--crash leader", False)):
            said = self.caveats(f"postgres:synchronous {fault}")
            self.assertEqual("asynchronous" in said, falls_back, fault)
        self.assertEqual(self.caveats("postgres:acks=1,min_acks=1 --nodes 2 --crash follower"), "")

    def test_the_lock_store_is_assumed_only_if_half_of_the_hosts_are_lost(self):
        for fault, assumed in (("--regions 2 --crash region", True),
                               ("--regions 2 --nodes 2 --crash us-west-2", True),
                               ("--regions 3 --crash region", False),
                               ("--regions 2 --crash leader", False)):
            self.assertEqual("lock store" in self.caveats(f"postgres {fault}"), assumed, fault)


class Bottlenecks(ProgramCase):
    def test_a_crashed_consumer_is_not_busy(self):
        result = json.loads(output("run", "kafka", "--load", "1000/s", "--duration", "20s",
                                   "--crash", "billing/0@8s+10s", "--json"))
        self.assertFalse(result["bottlenecks"]["during crash billing/0"][0]["saturated"])

    def test_downtime_does_not_lower_the_utilisation(self):
        """The load needs 20 cores, so the node is saturated in the 16 s of 20 s that it runs."""
        services = {"api": application({"work": "100ms"}, nodes=1)}
        crash = {"at": "10s", "for": "4s", "crash": "api/0"}
        limit = episodes(design(services, "api", crash, duration="20s", rate="200/s"))[0]["limit"]
        self.assertEqual((limit["resource"], limit["saturated"]), ("cpu", True))


if __name__ == "__main__":
    unittest.main()
