#!/usr/bin/env python3
"""Every failed request has a cause, and harm that a fault caused has that fault as its trigger.

Usage: causes.py PROGRAM"""
import json
import re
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

    def test_a_paused_sentinel_has_no_vote(self):
        """One of two sentinels is no majority, however short the timer is."""
        episode = episodes("redis:down-after-milliseconds=3000", "--nodes", "2", "--load", "50/s",
                           "--pause", "leader@10s+40s")[0]
        self.assertEqual([(each["reason"], each["reached"], each["needed"])
                          for each in episode["causes"]], [("no_majority", 1, 2)])
        self.assertNotIn("no_failover", episode)

    def test_a_pool_is_named_for_the_requests_that_never_call_the_silent_service(self):
        """One probe a second takes the last of 5 connections at 14 s."""
        health = [{"transaction": "db", "steps": [{"get": "db"}, {"call": "broker"}]}]
        app = application({"get": "db"}, nodes=1, pool_size=5, pool_timeout="30s", timeout="60s")
        app["endpoints"]["health"] = health
        scenario = design({"app": app, "broker": {"model": "microservice", "nodes": 1},
                           "db": {"preset": "postgres", "nodes": 1}}, "app",
                          {"at": "10s", "for": "30s", "pause": "broker"}, rate="5/s",
                          mix={"page": 1})
        scenario["workloads"]["probes"] = {"target": "app", "arrivals": {"constant": "1/s"},
                                           "mix": {"health": 1}, "start": "50ms"}
        found = {each["of"]: each for each in episodes(scenario)}
        self.assertNotIn("filled", found["probes"])
        self.assertAlmostEqual(found["users"]["from"], 14.5, delta=1)
        self.assertEqual(found["users"]["filled"]["resource"], "connection_pool")
        self.assertEqual(list(self.causes(found["users"])), [("delay", "broker", "pool_size")])

    def test_a_pool_that_adds_little_to_an_outage_is_not_named(self):
        """The pool refuses the minority's reads for the 10 s until its primary steps down. Those
        are 2,500 of over 35,000 failures. Afterwards these clients are far from the primary."""
        outage, slow = episodes("postgres:synchronous", "--regions", "3", "--partition", "minority")
        self.assertNotIn("filled", outage)
        self.assertEqual((slow["limit"], slow["delay"]["kind"]), (None, "network"))

    def test_a_pool_is_not_named_if_no_request_could_have_been_served(self):
        self.assertNotIn("thread pool", output("run", "app+postgres", "--pause", "db@3s+5s",
                                               "--duration", "10s", "--no-report"))

    def test_commits_that_wait_for_a_slow_follower_are_the_cause_and_not_their_locks(self):
        """250 writes/s that take 400 ms each need all 100 connections, with or without locks."""
        for store in "postgres:acks=all", "postgres:acks=all,on_conflict=abort":
            episode = episodes(store, "--slow", "follower:200ms@3s+10s", "--duration", "15s")[0]
            self.assertEqual(next(iter(self.causes(episode))), ("slow_replica", "db", "acks"))
            self.assertIsNone(episode["limit"])
            self.assertEqual(episode["filled"]["resource"], "server_connections")

    def test_lost_packets_are_not_a_slow_replica(self):
        for fault, reason in ((("--loss", "2%@3s+10s"), "retransmission"),
                              (("--slow", "kafka/1:200ms@3s+10s"), "replica_behind")):
            episode = episodes("kafka", *fault, "--duration", "15s")[0]
            self.assertEqual([each["reason"] for each in episode["reasons"]], [reason])

    def test_consumers_beyond_the_partitions_are_idle(self):
        for nodes, idle in (8, 4), (4, 0):
            result = json.loads(output("run", f"kafka:partitions=4+worker:nodes={nodes}",
                                       "--duration", "5s", "--json"))
            self.assertEqual(result["services"]["worker"]["phases"]["all"]["idle_consumers"], idle)

    def test_last_writer_wins_reports_the_writes_that_it_overruled(self):
        """A write loses if the other region writes the key before the write arrives there. The
        sessions take turns, so 4 writes/s alternate between two regions that are 50 ms apart, and
        1 - exp(-0.2) = 18.1 % of them lose."""
        def findings(**db):
            scenario = design({"db": {"nodes": 2, "on": ["a", "b"], **db}}, "db", duration="1000s",
                              arrivals={"poisson": "4/s"}, mix={"put": 1}, keys={"count": 1},
                              sessions=200, **{"from": ["a", "b"]})
            scenario["topology"] = {"regions": {"a": 1, "b": 1},
                                    "links": [{"between": ["a", "b"], "latency": "50ms"}]}
            return result_of(scenario)["services"]["db"].get("findings", [])

        for db in {"model": "multi_leader"}, {"model": "causal"}:
            self.assertAlmostEqual(float(findings(**db)[0]["text"].split()[0]), 18.1, delta=1.5)
        self.assertEqual(findings(model="multi_leader", conflicts="siblings"), [])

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
                                       timeout="100s", connect_timeout="2s", client="psycopg_pool"),
                    "db": {"preset": "postgres"}}
        crash = {"at": "20s", "crash": {"target": "db/leader", "host": True}}
        episode = episodes(design(services, "api", crash, duration="140s", rate="20/s",
                                  timeout="10s"))[0]
        stages = {each["reason"]: each["length"] for each in episode["reasons"]}
        self.assertLess(stages["detection"], 33)  # the lock's ttl is 30 s
        self.assertAlmostEqual(sum(stages.values()), 100 + 2, delta=1)  # then a connect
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


class Rivals(ProgramCase):
    """A setting or an event that only coincides with the harm is not its cause."""

    def findings(self, line: str) -> list[dict]:
        return json.loads(output("run", *line.split(), "--json", "--no-report"))["findings"]

    def test_the_reads_of_a_dead_cache_go_to_the_store(self) -> None:
        text = self.findings("lb+app+redis+postgres --crash redis")[0]["text"]
        self.assertRegex(text, r"no redis to answer 7\d % of reads, so db got 1,000 requests")
        self.assertNotIn("read_from", text)

    def test_a_crash_after_a_spike_has_no_part_in_its_outage(self) -> None:
        """600 requests/s of 5 ms need 3 cores, and api has 1. The cache answers at once."""
        page = [{"work": "5ms"}, {"get": "redis", "on_miss": [{"get": "db"}, {"put": "redis"}]}]
        services = {"api": application(*page, nodes=1, cores=1, threads=20),
                    "redis": {"model": "cache", "warm": True}, "db": {"preset": "postgres"}}
        scenario = design(services, "api", {"at": "9.9s", "crash": "redis"}, duration="20s",
                          arrivals={"poisson": "100/s"}, timeout="1s")
        scenario["changes"] = [{"at": at, "set": {"/workloads/users/arrivals/poisson": rate}}
                               for at, rate in (("3.8s", "600/s"), ("9.8s", "100/s"))]
        for words in (), ("--no-reruns",):
            told = " ".join(each["text"] for each in result_of(scenario, *words)["findings"])
            self.assertIn("surge to 600 requests/s", told)
            self.assertNotRegex(told, r"\) during the crash|cache_timeout")

    def test_requests_that_hang_come_before_a_few_that_fail(self) -> None:
        """One of two balancers is down for 70 s, and gets half of 30 requests/s."""
        held, failed = self.findings(
            "haproxy:nodes=2+app --crash zone --load 30/s --set clients.timeout=120s "
            "--set clients.contact=round_robin")[:2]
        self.assertAlmostEqual(held["fields"]["symptom"]["affected"], 70 * 15, delta=100)
        self.assertIn("requests were slow", held["text"])
        self.assertEqual(failed["fields"]["symptom"]["kind"], "errors")

    def test_a_balancer_without_checks_learns_of_a_dead_host_from_its_timeout(self) -> None:
        """A third of 10 requests/s go to the dead host until the first of them times out."""
        crash = {"at": "10s", "for": "80s", "crash": {"target": "api/1", "host": True}}
        services = {"lb": {"preset": "nginx", "nodes": 1, "upstream": "api"},
                    "api": {"model": "microservice", "nodes": 3, "work": "5ms"}}
        reason, = episodes(design(services, "lb", crash, duration="100s", rate="10/s",
                                  mix={"get": 1}, timeout="120s"))[0]["reasons"]
        self.assertEqual((reason["reason"], reason["setting"]), ("in_rotation", "timeout"))
        self.assertAlmostEqual(reason["affected"], 60 * 10 / 3, delta=20)

    def test_a_ttl_does_not_explain_a_lost_majority(self) -> None:
        regions = ["eu-west-1", "us-east-1", "us-west-2"]
        services = {"www": {"model": "dns", "upstream": "api", "answers": "nearest", "ttl": "2s",
                            "check_every": "1s", "on": regions, "nodes": 3},
                    "api": application({"put": "db"}, on=regions, nodes=3),
                    "db": {"preset": "etcd", "on": regions}}
        cut = {"at": "5s", "for": "20s", "partition": [regions[:1], regions[1:]]}
        scenario = design(services, "www", cut, duration="30s", rate="30/s")
        scenario["topology"] = {"regions": dict.fromkeys(regions, 1)}
        episode = episodes(scenario)[0]
        self.assertEqual(episode["causes"][0]["reason"], "minority_side")
        self.assertNotIn("www", [each["service"] for each in episode["events"]])

    def test_requests_that_need_a_slow_replica_wait_for_it(self) -> None:
        """A round trip to db/1 takes 1.8 s, and clients wait for 1 s."""
        for store, settings in (("cassandra:ALL", ["read_quorum", "write_quorum"]),
                                ("cassandra:write_quorum=ALL", ["write_quorum"])):
            text = self.findings(
                f"{store} --slow db/1:900ms@3s+10s --duration 15s --load 100/s")[0]["text"]
            self.assertEqual(re.findall(r"wait for all replicas \((\w+)\)", text), settings)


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
