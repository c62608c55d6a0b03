#!/usr/bin/env python3
"""Sharded clusters and rings, against closed forms. Usage: clusters.py PROGRAM"""
import json
import math
import sys
import unittest
from collections import Counter
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "support"))
from program import (  # noqa: E402
    Findings,
    ProgramCase,
    faultline,
    output,
    pick,
    played,
    read_json,
)

MONGO = {"preset": "mongodb", "shards": 4}
# Its balancer spreads the rows of the keys evenly, and at once.
EVEN = {"preset": "postgres", "shards": 4}
REDIS = {"preset": "redis-cluster"}
RING = {"preset": "cassandra", "nodes": 12, "read_quorum": "QUORUM", "write_quorum": "QUORUM"}
PATIENT = {"timeout": "120s", "arrivals": {"poisson": "50/s"}}
ZONE_DIES = [{"at": "5s", "crash": "us-east-1/a"}]


def store(db, load=None, **more):
    return {"duration": "20s", "services": {"db": db},
            "workloads": {"app": {"target": "db", "arrivals": {"poisson": "400/s"},
                                  "keys": {"count": 30000}, **(load or {})}}, **more}


def sizes(*numbers, key="shards"):
    return [{"at": f"{6 * (i + 1)}s", "set": {f"/services/db/{key}": each}}
            for i, each in enumerate(numbers)]


class Case(ProgramCase):
    def play(self, scenario):
        self.result = played(scenario)
        self.found = Findings(self.result)
        self.said = self.found.text
        self.phases = self.result["workloads"]["app"]["phases"]
        self.app = self.phases["all"]
        self.db = self.result["services"]["db"]["phases"]["all"]
        self.sharding = self.result["diagnosis"].get("sharding", {}).get("db", {})
        self.move = self.sharding.get("reshardings", [None])[0]

    def shards(self, *fields):
        return pick(self.found["episode"]["shards"], *fields)


class Placement(Case):
    def test_replicas_are_in_different_zones_and_leaders_on_all_hosts(self):
        self.play(store({**MONGO, "shards": 12, "hosts": 6}))
        drawn = read_json("out/architecture.json")["services"]
        self.assertEqual(list(drawn), ["db"])
        nodes = drawn["db"]["nodes"]
        for first in range(0, 36, 3):
            self.assertEqual(len({each["zone"] for each in nodes[first:first + 3]}), 3)
        self.assertEqual(list(Counter(each["host"] for each in nodes).values()), [6] * 6)
        self.assertEqual(list(Counter(each["host"] for each in nodes[::3]).values()), [2] * 6)

    def test_one_shard_of_eight_loses_its_leader(self):
        self.play(store({**MONGO, "shards": 8}, faults=[{"at": "5s", "crash": "db.3/primary"}]))
        self.assertEqual(self.shards("service", "blocked", "of", "without_leader", "could_serve"),
                         ("db", 1, 8, True, False))
        self.assertAlmostEqual(self.shards("keys")[0], 0.125, delta=0.01)

    def test_a_whole_shard_crashes(self):
        self.play(store(MONGO, faults=[{"at": "10s", "crash": "db.1"}]))
        self.assertAlmostEqual(self.app["success_fraction"], 1 - 1 / 8, delta=0.015)

    def test_routers_serve_without_the_map_store(self):
        self.play(store(MONGO, faults=[{"at": "5s", "crash": "db.map"}]))
        self.assertEqual(self.app["success_fraction"], 1)

    def test_ranges_need_no_more_keys_than_the_workload_has(self):
        self.play(store({"preset": "cockroachdb"}, {"keys": {"count": 1}}))
        self.assertEqual(self.app["success_fraction"], 1)


class RedisCluster(Case):
    def test_half_of_the_masters_promote_nobody(self):
        self.play(store({**REDIS, "shards": 4}, faults=ZONE_DIES, duration="60s"))
        self.assertIn("2 of the cluster's 4 masters", self.said)
        self.assertEqual(self.db["leader_changes"], 4)  # those of the start

    def test_full_coverage_decides_what_a_shard_without_a_replica_costs(self):
        for full, served in (True, 0), (False, 2 / 3):
            self.play(store({**REDIS, "nodes": 1, "full_coverage": full}, faults=ZONE_DIES,
                            warmup="30s", duration="50s"))
            self.assertAlmostEqual(self.app["success_fraction"], served, delta=0.02)

    def test_a_dead_shard_stops_all_and_has_lost_its_memory(self):
        self.play(store(REDIS, duration="90s", faults=[{"at": "5s", "crash": "db.0"}]))
        self.assertEqual(self.shards("blocked", "of"), (3, 3))
        self.assertAlmostEqual(self.db["lost_writes"], 200 * 5 / 3, delta=50)

    def test_writes_that_survive_a_failover_are_lost_with_the_successor(self):
        self.play(store(REDIS, duration="40s", faults=[
            {"at": "5s", "crash": "db.1/0"}, {"at": "35s", "crash": "db.1/1"}]))
        self.assertEqual(self.phases["during crash db.1/0"]["rolled_back_writes"], 0)
        self.assertGreater(self.app["rolled_back_writes"], 200 * 12 / 3)
        stage, = (each for each in self.found["episode"]["reasons"][1:]
                  if each["reason"] == "cluster_down")
        self.assertTrue(0.5 <= stage["length"] < 1.2, stage)

    def test_a_second_without_full_coverage_does_not_make_all_keys_unavailable(self):
        self.play(store({**REDIS, "row_size": "30kB"}, changes=sizes(4), duration="50s",
                        faults=[{"at": "16s", "crash": "db.3/master"}]))
        self.assertEqual(self.shards("blocked", "of"), (1, 4))
        self.assertTrue(self.found["resharding"]["move"]["interrupted"])

    def test_only_shards_with_slots_vote(self):
        self.play(store(REDIS, changes=sizes(6), duration="50s", warmup="30s",
                        faults=[{"at": "1s", "crash": ["db.3", "db.4", "db.5"]}]))
        self.assertGreater(self.app["success_fraction"], 0.95)  # one piece of 16 waits to move
        self.play(store({**REDIS, "lost_after": "3s"}, duration="50s", warmup="30s",
                        faults=[{"at": "1s", "crash": "db.0"}]))
        self.assertEqual(self.app["success_fraction"], 1)

    def test_no_node_relays_also_where_slots_will_move(self):
        for later in [], [{"at": "19.9s", "set": {"/services/db/shards": 4}}]:
            self.play(store(REDIS, {"from": "us-east-1/c"}, changes=later, warmup="5s", faults=[
                {"at": "1s", "partition": [["db/0"], ["us-east-1/c"]]}]))
            self.assertAlmostEqual(self.app["success_fraction"], 2 / 3, delta=0.02)

    def test_clients_need_one_round_trip_also_where_slots_will_move(self):
        self.play(store(REDIS, changes=sizes(4), topology={"within": {"latency": "0.25ms"}}))
        self.assertLess(self.phases["before"]["latency"]["p90"], 0.0006)


class Resharding(Case):
    def test_keys_moved(self):
        # A key keeps its place under modulo if its hash mod 12 is below 4.
        for partitioner, to, moved in (("directory", 6, 1 / 3), ("range", 6, 1 / 3),
                                       ("rendezvous", 2, 1 / 2), ("modulo", 6, 2 / 3)):
            self.play(store({**EVEN, "partitioner": partitioner}, changes=sizes(to), expect=[
                {"metric": "moved_bytes", "of": "db", "above": f"{29 * moved:.1f}MB",
                 "below": f"{31 * moved:.1f}MB"}]))
            self.assertAlmostEqual(self.move["moved"], moved, delta=0.01)
            self.assertEqual((self.app["success_fraction"], self.db["lost_writes"]), (1, 0))
        output("reproduce", "out/result.json")

    def test_a_role_is_drawn_from_the_shards_that_have_keys(self):
        self.play(store({**MONGO, "shards": 1}, changes=sizes(8),
                        faults=[{"at": "1s", "crash": "db/primary"}]))
        self.assertLess(self.phases["during crash db/primary"]["success_fraction"], 0.01)

    def test_capacity_before_and_after(self):
        self.play(store({**EVEN, "work": "4ms", "router_work": "0s"}, changes=sizes(6),
                        duration="40s"))
        for state, shards in ("before", 4), ("after", 6):  # 4 cores / 4 ms for each
            self.assertAlmostEqual(self.move[state]["capacity"] / shards, 1000, delta=120)

    def test_hosts_come_and_go_with_their_shards(self):
        for before, after in (3, 9), (9, 3):
            self.play(store({**EVEN, "shards": before, "work": "1ms", "router_work": "3ms",
                             "instance_type": "m6i.xlarge"}, changes=sizes(after), duration="60s"))
            bills = [each["cost"]["compute"] / (0.192 * 730) for each in self.phases.values()]
            self.assertAlmostEqual(bills[0], before)
            self.assertAlmostEqual(bills[-2], after, delta=0.3)  # they leave once they are empty
            for state, hosts in ("before", before), ("after", after):
                self.assertAlmostEqual(self.move[state]["capacity"] / hosts, 1000, delta=150)
            output("reproduce", "out/result.json")

    def test_a_size_moves_as_much_in_any_notation(self):
        for size in "3kB", {"constant": {"value": "3kB"}}:
            self.play(store(EVEN, {"value_size": size}, changes=sizes(6), expect=[
                {"metric": "moved_bytes", "of": "db", "above": "29MB", "below": "31MB"}]))

    def test_what_a_lost_shard_had_stays_lost_when_its_keys_are_written_again(self):
        for durability in "memory", "fsync":
            self.play(store({**REDIS, "lost_after": "3s", "durability": durability},
                            {"keys": {"count": 900}}, duration="90s",
                            faults=[{"at": "5s", "crash": "db.1"}]))
            self.assertAlmostEqual(self.db["lost_writes"], 200 * 5 / 3, delta=50)

    def test_a_dead_router_or_secondary_holds_no_keys_up(self):
        for target in "db.router/1", "db.0/1":
            self.play(store(EVEN, changes=sizes(6), faults=[{"at": "1s", "crash": target}]))
            self.assertEqual(self.move["during"]["failed"], 0)
            self.assertLess(self.move["to"], 8)

    def test_linearizable_stores_stay_so_under_random_faults(self):
        load = {"keys": {"count": 40}, "arrivals": {"poisson": "100/s"}}
        for db, changes in (({"model": "raft", "shards": 2}, sizes(4, 3)),
                            ({"model": "quorum", "nodes": 3, "durability": "fsync"},
                             sizes(6, 4, key="nodes"))):
            faultline("hunt", store({**db, "move_rate": "20kBps"}, load, changes=changes),
                      "--seeds", "25")


class Ring(Case):
    def without_quorum(self, *down, **more):
        self.play(store({**RING, "virtual_nodes": 256}, warmup="3s", **more,
                        faults=[{"at": "0s", "crash": [f"db/{each}" for each in down]}]))
        return 1 - self.app["success_fraction"]

    def test_keys_without_a_quorum_with_racks(self):
        self.assertEqual(self.without_quorum(0, 3, 6, 9), 0)
        self.assertAlmostEqual(self.without_quorum(0, 4), 1 / 16, delta=0.015)
        self.assertAlmostEqual(self.without_quorum(0, 4, 8), 3 / 16 - 2 / 64, delta=0.02)

    def test_keys_without_a_quorum_in_one_rack(self):
        for k in 2, 3, 6:
            share = (math.comb(k, 2) * (12 - k) + math.comb(k, 3)) / math.comb(12, 3)
            found = self.without_quorum(*range(0, 2 * k, 2),
                                        topology={"regions": {"dc": {"zones": {"a": 12}}}})
            self.assertAlmostEqual(found, share, delta=0.02)

    def test_hints_outlive_the_nodes_that_leave(self):
        self.play(store({"model": "quorum", "nodes": 6, "on_partition": "availability"},
                        changes=sizes(3, key="nodes"), expect=[{"check": "convergence"}],
                        faults=[{"at": "3s", "for": "6s", "crash": "db/1"}]))
        self.assertEqual(self.db["lost_writes"], 0)

    def test_nodes_join_and_leave(self):
        self.play(store({**RING, "nodes": 6, "move_rate": "5MBps", "ring_delay": "0s",
                         "data_size": "30MB"},
                        duration="40s",
                        changes=sizes(9, 6, key="nodes"),
                        expect=[{"check": "linearizable"}, {"check": "convergence"}]))
        joined, left = self.sharding["reshardings"]
        # Each of three nodes takes 10 MB from the two others of its rack, and gives it back alone.
        self.assertAlmostEqual(joined["moved"], 1 / 3)
        self.assertAlmostEqual(joined["to"] - joined["from"], 3, delta=0.3)
        self.assertAlmostEqual(left["to"] - left["from"], 6, delta=0.6)
        self.assertEqual((self.app["success_fraction"], self.db["lost_writes"]), (1, 0))

    def test_each_node_waits_for_the_ring_delay(self):
        self.play(store({**RING, "nodes": 6, "data_size": "30MB"}, duration="70s",
                        changes=sizes(8, key="nodes")))
        self.assertAlmostEqual(self.move["to"] - self.move["from"], 2 * (30 + 0.2), delta=0.2)
        self.assertEqual(self.found["resharding"]["move"]["ring_delay"], 60)


class Diagnoses(Case):
    def test_a_growing_key_needs_another_partitioner(self):
        scenario = store({**MONGO, "partitioner": "range", "work": "12ms"}, {"mix": {"insert": 1}})
        self.play(scenario)
        limit = self.found["episode_limit"]["limit"]
        self.assertEqual(pick(limit, "resource", "on", "out_of"), ("cpu", 1, 6))
        self.assertGreaterEqual(limit["utilisation"], 0.995)
        self.assertEqual(self.sharding["hot_shard"]["reason"], "growing_key")
        self.assertRegex(faultline("explain", scenario).stdout, "remedy 1 .* db partitioner")

    def test_one_hot_key_needs_salt(self):
        scenario = store({**MONGO, "work": "12ms"},
                         {"mix": {"get": 1}, "keys": {"count": 1000, "zipfian": 4}})
        self.play(scenario)
        self.assertEqual(self.sharding["hot_shard"]["reason"], "hot_key")
        self.assertRegex(faultline("explain", scenario).stdout, "remedy 1 .* db salts")

    def test_an_even_load_has_no_hot_shard(self):
        self.play(store(MONGO))
        self.assertEqual(self.sharding, {})

    def test_a_scatter_gather_takes_the_maximum(self):
        self.play(store({**MONGO, "shards": 8, "work": "exponential(10ms)"},
                        {"mix": {"scan": 1}, "arrivals": {"poisson": "40/s"}}, duration="100s"))
        for name, quantile in ("p50", 0.5), ("p99", 0.99):
            wanted = 0.001 - 0.01 * math.log(1 - quantile ** (1 / 8))
            self.assertAlmostEqual(self.app["latency"][name] / wanted, 1, delta=0.07)
        self.assertAlmostEqual(self.found["scatter_gather"]["fan_out"]["shards"], 8, delta=0.05)

    def test_the_bill_has_the_shared_hosts_once(self):
        self.play(store({**MONGO, "instance_type": "m6i.large"}))
        self.assertEqual(self.result["cost"]["hosts"], {"db": "6 x m6i.large"})
        self.assertEqual(self.db["cost"], self.app["cost"])
        self.assertAlmostEqual(self.db["cost"]["compute"], 6 * 0.096 * 730)


class BadInput(Case):
    def test_counts(self):
        for db, key, text in (({**MONGO, "shards": 0}, "shards", "from 1 to"),
                              ({**MONGO, "hosts": 2}, "hosts", "3 to 12 hosts"),
                              ({**MONGO, "copies": 2}, "copies", "remove it"),
                              ({**MONGO, "joins_at": "5s"}, "joins_at", '"changes"'),
                              ({**REDIS, "check_timeout": "1s"}, "check_timeout", "no effect"),
                              ({**REDIS, "nodes": 6}, "nodes", '"hosts": 6')):
            self.refused(store(db), f"/services/db/{key}", text)

    def test_parts(self):
        self.refused(store(MONGO, {"target": "db.map"}, changes=sizes(5)), "/workloads/app/target",
                     'write "db"')

    def test_changes(self):
        for db, key, to, text in ((MONGO, "shards", 0, "from 1 to"),
                                  ({"preset": "mongodb"}, "shards", 2, "not sharded"),
                                  (MONGO, "hosts", 12, "does not move replicas"),
                                  (RING, "nodes", 2, "too few for 3 replicas")):
            self.refused(store(db, changes=sizes(to, key=key)),
                         f"/changes/0/set/~1services~1db~1{key}", text)


class OneShardDown(Case):
    def test_a_router_notices_a_silent_host_once_for_all_ranges(self):
        """New leaders take 2 to 5 s, however rarely each of the 36 ranges is asked."""
        self.play(store({"preset": "cockroachdb"}, {"arrivals": {"constant": "4/s"}},
                        duration="140s", faults=[{"at": "10s", "for": "120s", "crash": "db/1"}]))
        [episode] = [each for each in self.result["diagnosis"]["episodes"]
                     if each["symptom"]["kind"] == "errors"]
        self.assertLess(episode["to"], 20)
        history = map(json.loads, Path("out/history.jsonl").read_text().splitlines())
        self.assertLess(max(each["invoked"] for each in history if each["outcome"] != "ok"), 20e9)

    def test_a_dead_router_is_no_cause_where_no_other_could_have_served(self):
        for db in {"preset": "cockroachdb"}, {"preset": "mysql", "shards": 3}:
            self.play(store(db, PATIENT, duration="40s",
                            faults=[{"at": "5s", "for": "30s", "crash": ["db/1", "db/2"]}]))
            self.assertEqual(self.result["diagnosis"]["episodes"][0]["reasons"][0]["reason"],
                             "no_majority")

    def test_a_stall_of_too_few_requests_to_delay_recovery_is_mentioned(self):
        """One shard of 200 holds its 2 requests a second through an election of about 10 s."""
        self.play(store({**MONGO, "shards": 200, "hosts": 9},
                        {"timeout": "60s", "from": "us-east-1"},
                        faults=[{"at": "2s", "crash": "db.1/leader"}])
                  | {"topology": {"within": {"latency": "0.25ms"}}})
        longest = self.app["latency"]["max"]
        self.assertAlmostEqual(longest, 10, delta=3)
        # Those of the election's first seconds miss the deadline of 5 s.
        self.assertEqual(self.app["success_fraction"], 1)
        late = (1 - self.app["served_fraction"]) * self.app["operations"]
        self.assertTrue(0 < late < 2 * 2 * (longest - 5), late)
        self.assertAlmostEqual(self.found["low_availability"]["served"], 1 - late / (400 * 18),
                               delta=1e-4)

    def test_cockroachdb_holds_requests_for_a_minute(self):
        for length, fails in ("45s", False), ("80s", True):
            self.play(store({"preset": "cockroachdb"}, PATIENT, duration="95s",
                            faults=[{"at": "5s", "for": length, "crash": ["db.0/1", "db.0/2"]}]))
            self.assertEqual(self.app["success_fraction"] < 1, fails)
            self.assertEqual(self.shards("service", "blocked", "of", "without_leader"),
                             ("db", 1, 36, True))
            self.assertEqual(pick(self.found["consistency"], "model", "holding"),
                             ("linearizable", ["db"]))
            reason = self.result["diagnosis"]["episodes"][0]["reasons"][0]
            self.assertEqual(reason["reason"], "no_majority")
            self.assertGreater(reason["share"], 0.8)

    def test_a_shard_that_holds_requests_delays_recovery_and_is_no_outage(self):
        """The election timeout is 10 to 11.5 s, from a heartbeat up to 2 s before the crash."""
        for seed in range(1, 7):
            self.play(store(MONGO, PATIENT, seed=seed,
                            faults=[{"at": "5s", "crash": "db.1/leader"}]))
            self.assertAlmostEqual(self.app["recovery_time"], 10, delta=2)
            self.assertEqual(self.result["workloads"]["app"]["outages"], [])
        self.play(store(MONGO, {**PATIENT, "keys": {"count": 1000}}, duration="20.5s",
                        faults=[{"at": "10s", "crash": "db.1/leader"}]))
        self.assertIsNone(self.app["recovery_time"])  # the election is just after the end

    def test_mongos_holds_a_request_hardly_longer_than_its_shard_has_no_primary(self):
        """The first elections take 2 ms."""
        self.play(store(MONGO, {"arrivals": {"poisson": "5000/s"}}, duration="0.2s"))
        self.assertLess(self.app["latency"]["max"], 0.05)
        self.assertEqual(self.app["success_fraction"], 1)

    def test_pymongo_avoids_a_silent_mongos(self):
        """Measured with PyMongo 4.18: it got 3 of 2,000 requests in 40 s."""
        pause = [{"at": "5s", "for": "40s", "pause": "db.router/1"}]
        self.play(store(MONGO, {**PATIENT, "client": "driver", "timeout": "30s"}, duration="50s",
                        faults=pause))
        self.assertIn(self.app["operations"] - self.app["ok"], range(1, 10))

    def test_rare_failures_end_with_their_fault(self):
        self.play(store({**MONGO, "shards": 50}, {"arrivals": {"constant": "5/s"}}, duration="140s",
                        faults=[{"at": "10s", "for": "128s", "crash": "db.1"}]))
        self.assertLess(self.result["diagnosis"]["episodes"][0]["to"], 138)
        self.assertFalse(any(each["ongoing"] for each in self.found.every("episode")))

    def test_mongos_holds_requests_for_15_s(self):
        """As measured on MongoDB 8.3: a failover fails none, and without a primary all fail."""
        load = {"timeout": "60s", "arrivals": {"constant": "40/s"}}
        self.play(store(MONGO, load, faults=[{"at": "2.01s", "crash": "db.1/primary"}]))
        self.assertEqual(self.app["success_fraction"], 1)
        self.assertAlmostEqual(self.app["latency"]["max"], 10, delta=2)
        self.assertIn("had not yet detected the loss of its leader", self.said)
        self.play(store(MONGO, load, duration="40s",
                        faults=[{"at": "2.01s", "for": "20s", "crash": ["db.1/0", "db.1/1"]}]))
        self.assertLess(self.app["success_fraction"], 1)
        self.assertAlmostEqual(self.app["latency"]["max"], 15, delta=0.5)

    def test_held_writes_of_one_shard_are_no_outage_of_all(self):
        db = {**MONGO, "shards": 2, "nodes": 5, "read_from": "prefer_followers"}
        self.play(store(db, {"arrivals": {"poisson": "200/s"}}, duration="60s",
                        faults=[{"at": "20s", "crash": "us-east-1/b"}]))
        self.assertEqual(pick(self.found["episode"], "shards.could_serve", "symptom.kinds"),
                         (False, ["put"]))
        outages = self.result["workloads"]["app"]["outages"]
        self.assertEqual([each for each in outages if each["longest_from"] > 22], [])


class ClientRouting(Case):
    def test_a_redis_cluster_has_redirects_and_no_router(self):
        self.play(store(REDIS, changes=sizes(4)))
        hops = self.result["workloads"]["app"]["latency_by_hop"]["all"]["p99"]["hops"]
        self.assertEqual([hop["service"] for hop in hops], ["db"])
        resent = round((self.app["attempts"] - 1) * self.app["operations"])
        self.assertEqual(self.found["resharding"]["redirects"], resent)
        self.assertNotIn("router", self.said)


if __name__ == "__main__":
    unittest.main()
