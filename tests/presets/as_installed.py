#!/usr/bin/env python3
"""Drivers, managed services and snapshots behave as they do when they are installed.

usage: tests/presets/as_installed.py FAULTLINE
"""
import json
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))
from program import ProgramCase, output, result_of, summary_of  # noqa: E402


def typed(line):
    return json.loads(output("run", *line.split(), "--json", "--no-reruns"))


def requests(result, phase="all"):
    workload, *_ = result["workloads"].values()
    return workload["phases"][phase]


def stack(store, fault, steps=({"put": "db"},), duration="60s", **api):
    """Sends 10 requests/s through one application node, and gives each of them 50 s."""
    return {"duration": duration, "faults": [fault],
            "services": {"api": {"model": "application", "nodes": 1, "threads": 1000,
                                 "endpoints": {"edit": steps}, **api},
                         "db": store},
            "workloads": {"users": {"target": "api", "arrivals": {"constant": "10/s"},
                                    "timeout": "50s"}}}


class Drivers(ProgramCase):
    def test_a_request_waits_30_s_for_a_connection_and_for_ever_for_a_query(self):
        """One query hangs for the 40 s of the pause. The requests of its first 10 s give up."""
        pause = {"at": "5s", "for": "40s", "pause": "db/0"}
        served = requests(result_of(stack({"preset": "postgres", "nodes": 1}, pause, pool_size=1)))
        self.assertAlmostEqual(served["latency"]["max"], 40, delta=0.2)
        self.assertAlmostEqual(served["failed"], 100, delta=3)

    def test_a_dead_cache_costs_2_s(self):
        crash = {"at": "5s", "crash": {"target": "db/0", "host": True}}
        steps = [{"get": "db", "on_miss": [{"work": "1ms"}]}]
        result = result_of(stack({"model": "cache", "nodes": 1}, crash, steps, "10s"))
        self.assertAlmostEqual(requests(result)["latency"]["max"], 2, delta=0.05)

    def test_a_driver_gives_up_on_a_silent_router_after_5_s(self):
        """Of 10 requests/s, only those of the first 5 s can go to the dead router, and every shard
        has a leader again within 30 s. No request of the last 30 s fails. One query can hang on the
        connection that was in use, and counts in every phase until it times out."""
        for store, fault in (({"preset": "cockroachdb"}, "crash"), ({"preset": "tidb"}, "crash"),
                             ({"preset": "postgres", "shards": 4}, "crash"),
                             ({"preset": "cockroachdb"}, "pause")):
            with self.subTest((store, fault)):
                scenario = stack(store, {"at": "5s", "for": "200s", fault: "db/1"}, duration="70s")
                scenario["faults"].append({"at": "40s", "label": "later",
                                           "clock": {"target": "api/0", "step": "1ns"}})
                *_, last, _all = result_of(scenario)["workloads"]["users"]["phases"].values()
                self.assertEqual(last["ok"], 300)
                self.assertIn(last["operations"], (300, 301))

    def test_the_driver_at_a_router_is_assumed_only_if_it_applies(self):
        def said(**api):
            return summary_of(stack({"preset": "cockroachdb"}, {"at": "5s", "crash": "db/1"},
                                    duration="20s", **api))
        self.assertIn("clients use HikariCP with pgJDBC (client = driver)", said())
        self.assertNotIn("HikariCP", said(client="failover", timeout="300ms"))

    def test_a_router_does_not_hang_on_a_dead_leader(self):
        """The failover takes over 20 s, in which 50 reads are for that shard. None may hang."""
        scenario = stack({"preset": "postgres", "shards": 4}, {"at": "5s", "crash": "db/1"},
                         [{"get": "db"}], "70s")
        served = requests(result_of(scenario))
        self.assertGreater(served["failed"], 30)
        self.assertEqual(served["ok"] + served["failed"], served["operations"])

    def test_a_full_pool_is_blamed_on_what_holds_calls_behind_the_routers(self):
        """The dead router holds threads for 5 s, and TiKV elects no leader in 10 s."""
        episode = typed("app+tidb --crash db/1 --duration 40s")["diagnosis"]["episodes"][0]
        self.assertEqual(episode["causes"][0]["reason"], "detection")

    def test_pymongo_waits_for_a_primary_and_retries_once(self):
        """Each write takes 500 ms, so five are in flight when the primary dies."""
        scenario = stack({"preset": "mongodb"}, {"at": "5s", "crash": "db/leader"},
                         [{"put": "db", "delay": "500ms", "key": "new"}], "30s", client="pymongo")
        served = requests(result_of(scenario))
        self.assertEqual(served["ok"], served["operations"])
        self.assertNotIn("well-tuned", summary_of(scenario))

    def test_no_timeout_of_libpq_ends_a_query_at_a_frozen_server(self):
        pause = {"at": "5s", "for": "8s", "pause": "db/0"}
        scenario = stack({"preset": "postgres", "nodes": 1}, pause, duration="20s", timeout="1s",
                         pool_size=1, client="psycopg_pool")
        served = requests(result_of(scenario))
        self.assertEqual(served["ok"], served["operations"])
        self.assertAlmostEqual(served["latency"]["max"], 8, delta=0.2)

    def test_a_thawed_primary_takes_writes_until_patroni_stops_it(self):
        """All 400 writes of the pause wait at the old primary, which has been replaced."""
        pause = {"at": "5s", "for": "40s", "pause": "db/leader"}

        def lost(**store):
            result = result_of(stack({"preset": "postgres", **store}, pause,
                                     [{"put": "db", "key": "new"}], pool_size=10,
                                     client="psycopg_pool"))
            return result["services"]["db"]["phases"]["all"]["lost_writes"]
        self.assertGreaterEqual(lost(), 10)
        self.assertEqual(lost(demotion_time="0s"), 0)

    def test_redis_py_leaves_a_frozen_master_with_the_promotion(self):
        """The promotion comes after 5 to 7 s. Waiting for the master again would take 10 s."""
        pause = {"at": "5s", "for": "30s", "pause": "db/leader"}
        result = result_of(stack({"preset": "redis", "election_timeout_min": "5s"}, pause,
                                 duration="30s", client="redis-py"))
        self.assertLess(requests(result)["outage"]["longest"], 8)

    def test_an_alb_gives_up_on_a_silent_target_after_10_s(self):
        """Only a request on a connection that was open waits longer, and there are few of those."""
        result = typed("alb+app --partition app/0@3s+40s --duration 20s --load 20/s "
                       "--set clients.timeout=90s --out out")
        rows = map(json.loads, Path("out/history.jsonl").read_text("utf-8").splitlines())
        self.assertIn(sum(row["completed"] - row["intended"] > 11e9 for row in rows), range(1, 5))
        self.assertLess(requests(result)["ok"], 0.8 * requests(result)["operations"])


class Network(ProgramCase):
    def round_trip(self, **topology):
        scenario = {"duration": "1s", "topology": {"regions": {"r": {"zones": 2}}, **topology},
                    "services": {"api": {"model": "microservice", "work": "0s", "on": "r/b"}},
                    "workloads": {"users": {"from": "r/a"}}}
        return requests(result_of(scenario))["latency"]["p50"]

    def test_a_round_trip_between_zones_takes_1_ms(self):
        self.assertAlmostEqual(self.round_trip(), 0.001, delta=0.00005)
        self.assertAlmostEqual(self.round_trip(within={"latency": "0.1ms"}), 0.0002, delta=0.00005)

    def test_callers_prefer_their_zone_only_if_the_topology_says_so(self):
        """Half of the requests cross to the other zone, so the mean is between 0.5 and 1 ms."""
        def mean(**topology):
            scenario = {"duration": "1s", "topology": {"regions": {"r": {"zones": 2}}, **topology},
                        "services": {"api": {"model": "microservice", "work": "0s"}},
                        "workloads": {"users": {"from": "r/a", "sessions": 1}}}
            return requests(result_of(scenario))["latency"]["mean"]
        self.assertAlmostEqual(mean(), 0.00075, delta=0.00005)
        self.assertAlmostEqual(mean(zone_aware=True), 0.0005, delta=0.00005)
        self.assertAlmostEqual(mean(between_zones={"latency": "0.5ms"}), 0.0005, delta=0.00005)


class ManagedServices(ProgramCase):
    def test_a_call_of_sqs_takes_about_20_ms(self):
        result = typed("sqs --duration 10s")
        self.assertAlmostEqual(requests(result)["latency"]["p50"], 0.020, delta=0.003)

    def test_all_callers_share_a_quota(self):
        result = typed("sqs:fifo=true --duration 10s --load 900/s")
        self.assertAlmostEqual(requests(result)["goodput"], 300, delta=10)

    def test_a_driver_passes_the_front_door_too(self):
        result = typed("app+postgres:api_latency=50ms --duration 4s --load 100/s")
        self.assertAlmostEqual(requests(result)["latency"]["p50"], 0.056, delta=0.003)

    def test_a_global_write_is_no_faster_than_a_local_one(self):
        def write(line):
            return requests(typed(line + " --duration 5s"))["kinds"]["put"]["latency"]["p50"]
        self.assertGreaterEqual(write("dynamodb --regions 3"), write("dynamodb"))

    def test_a_queue_lives_in_one_region(self):
        regions = ["eu-west-1", "ap-southeast-2"]
        scenario = {"duration": "2s", "topology": {"regions": dict.fromkeys(regions, {"zones": 3})},
                    "services": {"q": {"preset": "sqs"}}, "workloads": {"w": {"produce": {}}}}
        self.assertEqual(result_of(scenario)["as_run"]["services"]["q"]["on"], regions[:1])
        scenario["services"]["q"]["on"] = regions
        self.refused(scenario, "/services/q/on", "lives in one region")


class Settings(ProgramCase):
    def test_redis_keeps_its_last_snapshot(self):
        """12,000 writes in 60 s reach a save point, so a crash at 90 s loses those of 30 s."""
        def lost(store):
            result = typed(f"{store} --nodes 1 --keys 100M --skew 0 --writes 100% --load 200/s "
                           "--crash db/0@90s+1s --duration 93s")
            return result["services"]["db"]["phases"]["all"]["lost_writes"]
        self.assertAlmostEqual(lost("redis"), 30 * 200, delta=300)
        self.assertAlmostEqual(lost("redis:save=no"), 90 * 200, delta=500)

    def test_save_points_come_in_pairs(self):
        scenario = {"services": {"db": {"preset": "redis", "save": "60 100 300"}},
                    "workloads": {"w": {}}}
        self.refused(scenario, "/services/db/save", "pairs of seconds and writes")

    def test_a_setting_that_is_not_modelled_gets_its_sentence(self):
        self.assertIn("Restart in place", output("run", "postgres:primary_start_timeout=60",
                                                 status=2))
        scenario = {"services": {"db": {"preset": "postgres", "member_slots_ttl": 60}},
                    "workloads": {"w": {}}}
        self.refused(scenario, "/services/db/member_slots_ttl", "The removal of a slot")

    def test_own_settings_that_such_a_sentence_names_still_work(self):
        for line in ("cockroachdb:preferred_leader=us-east-1 --regions 3",
                     "postgres:max_connections=50"):
            self.assertGreater(requests(typed(line + " --duration 3s --load 50/s"))["ok"], 0)


if __name__ == "__main__":
    unittest.main()
