#!/usr/bin/env python3
"""A one-line question sets up the experiment that it names: its clients, hosts and faults.

    experiments.py PROGRAM
"""
import json
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "support"))
from program import ROOT, Findings, ProgramCase, output, read_json, unwrapped, write  # noqa: E402

BRIEF = "--load 300 --duration 8s"


def ran(line):
    return json.loads(output("run", *line.split(), "--json", "--no-reruns"))


def clients(result, phase="all"):
    return result["workloads"]["clients"]["phases"][phase]


def store(result):
    return result["services"]["db"]["phases"]["all"]


def written(line):
    Path("written.json").unlink(missing_ok=True)
    output("init", *line.split(), "--out", "written.json")
    return read_json("written.json")


class Spread(ProgramCase):
    def test_clients_use_every_node(self):
        for line, nodes in (("cassandra --regions 3", 9), ("cassandra --nodes 6 --keys uniform", 6),
                            ("cassandra --set from=us-east-1/a", 3), ("zookeeper --nodes 9", 9),
                            ("zookeeper --nodes 9 --regions 3", 9),
                            ("quorum:ap --nodes 6 --regions 2", 6)):
            with self.subTest(line):
                result = ran(f"{line} --writes 0% {BRIEF}")
                rates = result["services"]["db"]["request_rate_by_node"]["all"]
                self.assertEqual(len(rates), nodes)
                for rate in rates:  # at least 200 requests each, so a deviation of 7 %
                    self.assertAlmostEqual(rate * nodes / 300, 1, delta=0.25)

    def test_five_read_replicas_take_a_fifth_of_the_reads_each(self):
        result = ran(f"postgres:standby-reads --nodes 6 --writes 0% {BRIEF}")
        for rate in result["services"]["db"]["request_rate_by_node"]["all"][1:]:
            self.assertAlmostEqual(rate, 300 / 5, delta=10)

    def test_writes_go_straight_to_the_primary_when_reads_are_spread(self):
        result = ran(f"postgres:standby-reads --nodes 6 --writes 100% {BRIEF}")
        self.assertEqual(result["services"]["db"]["request_rate_by_node"]["all"][1:], [0] * 5)

    def test_each_replica_of_a_shard_has_a_host(self):
        for line, hosts in (("mongodb --shards 2", 6), ("mysql --shards 5", 15),
                            ("redis-cluster", 6), ("redis-cluster --shards 5", 10),
                            ("raft --shards 4 --regions 3", 12), ("quorum --shards 4", 12),
                            ("cockroachdb", 3)):
            result = ran(f"{line} --load 10 --duration 1s")
            self.assertEqual(result["services"]["db"]["hosts"], hosts, line)

    def test_a_sweep_of_shards_has_those_hosts_too(self):
        output("sweep", *"raft --vary shards=1,2 --load 5 --duration 1s --trials 2".split(),
               "--out", "s", "--no-report")
        self.assertIn('"dedicated"', Path("s/plan.json").read_text())

    def test_twice_the_shards_carry_twice_the_load(self):
        result = ran("mysql --shards 1 --change shards=2@4s --skew 0 --keys 2k "
                     "--load 1k --duration 30s")
        before, after = (each[0]["saturates_at"] for phase, each in result["bottlenecks"].items()
                         if phase.startswith(("before", "after")))
        self.assertAlmostEqual(after / before, 2, delta=0.3)


class Siblings(ProgramCase):
    STORES = "multi_leader:conflicts=siblings", "quorum:ap,versions=vector_clocks"

    def test_a_write_reads_first_and_none_is_lost(self):
        for name in self.STORES:
            result = ran(f"{name} --regions 3 --keys 1 --partition minority@3s+2s {BRIEF}")
            self.assertEqual((store(result)["lost_writes"], clients(result)["failed"]), (0, 0))
            self.assertGreater(store(result)["conflicts"], 0)
            get, put = (clients(result)["kinds"][kind]["latency"]["p50"] for kind in ("get", "put"))
            self.assertAlmostEqual(put / get, 2, delta=0.2)

    def test_fallback_nodes_lose_no_update(self):
        result = ran(f"{ROOT}/scenarios/systems/riak.json --keys 200 --pattern read-modify-write")
        app = result["workloads"]["app"]["phases"]["all"]
        self.assertEqual((app["lost_updates"], store(result)["lost_writes"]), (0, 0))

    def test_blind_writes_are_refused_at_the_limit_and_not_lost(self):
        for name in self.STORES:
            result = ran(f"{name} --set read_before_write=false --keys 1 --writes 100% {BRIEF}")
            self.assertEqual(store(result)["lost_writes"], 0)
            self.assertGreater(clients(result)["failed"], 0)
            self.assertIn("100 siblings", Findings(result).text)


class Patterns(ProgramCase):
    def missed(self, line):
        findings = Findings(ran(f"{line} {BRIEF}"))
        self.assertEqual(findings.ids[0], "own_writes")
        self.assertEqual("source" in findings["own_writes"], "postgres" in line)
        return findings["own_writes"]["missed"], "risk" in findings["own_writes"]

    def test_users_miss_their_write_while_the_replica_lags(self):
        late = "postgres:read_from=followers,lag=200ms --keys uniform --pattern read-your-writes"
        self.assertEqual(self.missed(late), (1, True))
        self.assertEqual(self.missed(late + ":300ms"), (0, True))
        self.assertEqual(self.missed(late + " --set db.sessions=sticky"), (0, True))
        self.assertEqual(self.missed(late + " --set db.sessions=wait"), (0, False))
        self.assertEqual(self.missed("cassandra:QUORUM --pattern read-your-writes"), (0, False))

    def test_a_shuffled_read_finds_the_replica_that_is_behind(self):
        # Only db/0 is late, to and from its peers. A write and its read are on different sides of
        # that delay with a chance of 2 * 1/3 * 2/3.
        scenario = written(f"cassandra --pattern read-your-writes --keys uniform {BRIEF}")
        scenario["faults"] = [{"at": "0s", "link": {"between": [["db/0"], ["db/1", "db/2"]],
                                                    "extra_latency": "50ms"}}]
        result = ran(write("s.json", scenario))
        self.assertAlmostEqual(clients(result)["missed_own_writes"], 4 / 9, delta=0.07)

    def test_mixes(self):
        for words, mix in (("read-modify-write --writes 50%", {"get": .5, "read_modify_write": .5}),
                           ("scatter-gather --shards 2", {"query": 3, "put": 1}),
                           ("YCSB-B", {"get": .95, "put": .05}),
                           ("ycsb-e", {"scan": .95, "insert": .05})):
            found = written(f"mongodb --pattern {words}")["workloads"]["clients"]["mix"]
            self.assertEqual({kind: weight for kind, weight in found.items() if weight}, mix)

    def test_a_real_setting_refines_its_switch(self):
        for words in "appendonly=yes,appendfsync=always", "appendfsync=always,appendonly=yes":
            self.assertEqual(written("redis:" + words)["services"]["db"]["durability"], "fsync")

    def test_bad_input(self):
        for line, text in (("etcd --pattern ycsb-g", "unknown pattern"),
                           ("etcd --pattern ycsb-a --writes 5%", "contradicts --writes"),
                           ("etcd --pattern read-your-writes --writes 0%", "needs puts"),
                           ("etcd --pattern read-your-writes:soon", "duration"),
                           ("etcd --change load=2x --change load=5x@20s+1s", "would undo"),
                           ("etcd --load 0x", "above 0x"), ("etcd --flush db", "--flush db")):
            message = output("run", *line.split(), status=2)
            self.assertEqual(len(message.splitlines()), 1, message)
            self.assertIn(text, message)


class FaultsAndChanges(ProgramCase):
    def test_a_role_stands_for_its_process(self):
        # Each of 3 CockroachDB processes leads 2 of 6 ranges. MongoDB has one for each replica.
        for name, elections in ("cockroachdb", 2), ("mongodb --set hosts=3", 1):
            result = ran(f"{name} --shards 6 --crash Primary@3s+30s --load 20 --duration 25s")
            self.assertEqual(store(result)["leader_changes"], elections, name)

    def test_a_store_without_a_leader_loses_a_node(self):
        screen = output("compare", "quorum:ap", "raft", "--crash", "leader", *BRIEF.split())
        self.assertIn("crash of db/0 (it has no leader)", unwrapped(screen))

    def test_options_mean_the_system_that_was_named(self):
        scenario = written("memcached:ttl=10s --nodes 5 --crash 1")
        cache = scenario["services"]["cache"]
        self.assertEqual((cache["ttl"], cache["nodes"]), ("10s", 5))
        self.assertEqual(scenario["faults"][0]["crash"], ["cache/0"])
        scenario = written("kafka:consumers=6,enable.auto.commit=true --crash consumer,broker")
        self.assertEqual(scenario["services"]["billing"]["nodes"], 6)
        self.assertEqual(scenario["faults"][0]["crash"], ["billing/0", "kafka/0"])
        services = written("sqs:VisibilityTimeout=1,processing_time=2s")["services"]
        self.assertEqual((services["sqs"]["visibility_timeout"], services["mailer"]["wait"]),
                         ("1s", "2s"))

    def test_lag_delays_no_acknowledgement(self):
        for name in "postgres", "postgres:synchronous", "mongodb":
            result = ran(f"{name} --set lag=2s {BRIEF}")
            self.assertEqual(clients(result)["availability"], 1)
            self.assertLess(clients(result)["latency"]["max"], 0.02)
            self.assertAlmostEqual(store(result)["replication_lag_mean"], 2, delta=0.05)

    def test_a_sweep_of_lag_names_its_column_so(self):
        output("sweep", *"postgres --vary lag=1s,2s --load 5 --duration 3s --trials 2".split(),
               "--out", "s", "--no-report")
        self.assertIn("lag", output("query", "s", "SELECT name FROM parameters").split())

    def test_load_and_flush_on_a_file(self):
        write("s.json", {"duration": "12s", "warmup": "0s", "services": {
            "db": {"model": "raft"}, "front": {"model": "cache", "upstream": "db", "nodes": 1}},
            "workloads": {"clients": {"target": "front", "arrivals": {"constant": "50/s"},
                                      "mix": {"get": 1}, "keys": {"count": 10}}}})
        for words, operations in (("--load 3x", 1800), ("--load 8.64M/day", 1200),
                                  ("--change load=3x@4s", 200 + 1200),
                                  ("--change load=0.5k@4s+2s", 500 + 1000)):
            result = ran(f"s.json --duration 12s {words}")
            self.assertAlmostEqual(clients(result)["operations"], operations, delta=2, msg=words)
        calm, flushed = (store(ran(f"s.json --duration 12s {words}"))["requests"]
                         for words in ("", "--flush front@6s"))
        self.assertEqual(flushed - calm, 10)
        shift = Findings(ran("s.json --change load=3x@4s --set interval=1s"))["stayed_available"]
        self.assertEqual(shift["loaded"], "front")
        self.assertAlmostEqual(shift["peak_rate"], 150, delta=1)


class LostSites(ProgramCase):
    def recovery(self, name):
        result = ran(f"{name} --regions 3 --crash region@3s+50s --duration 50s --load 200")
        return result["workloads"]["clients"]["recoveries"][0]["recovered_after"] or float("inf")

    def test_drivers_keep_the_new_primary(self):
        # The lock lasts up to 30 s. Then one search fails and one succeeds, in under 3 s each.
        self.assertLess(self.recovery("postgres"), 36)

    def test_the_driver_of_mysql_skips_the_dead_primary(self):
        # Detection takes up to 10 s, and a request up to 2 s. A connect timeout would take 30 s.
        self.assertLess(self.recovery("mysql"), 14)

    def test_load_moves_to_the_nearest_region_and_returns(self):
        result = ran("cassandra --regions us-east-1,us-east-2,eu-west-1 --crash region@3s+6s "
                     "--duration 39s --load 300 --writes 0%")
        self.assertGreater(clients(result)["availability"], 0.999)
        rates = result["services"]["db"]["request_rate_by_node"]
        # A session returns after 15 s on average, which is half of the last phase.
        for phase, loads in (("during", [0, 200, 100]), ("after", [50, 150, 100])):
            for region, load in enumerate(loads):
                self.assertAlmostEqual(sum(rates[f"{phase} crash us-east-1"][region::3]), load,
                                       delta=20)

    def test_only_clients_of_stores_move_and_only_if_they_have_another_site(self):
        for line, moves in (("etcd --crash zone", True), ("kafka --regions 3 --crash region", True),
                            ("mongodb --shards 2 --crash zone", True),
                            ("etcd --crash region", False),
                            ("lb+app+postgres --regions 3 --crash region", False)):
            self.assertEqual("clients" in written(line)["faults"][0]["crash"], moves, line)

    def test_a_store_that_syncs_keeps_its_guarantee(self):
        checks = ran(f"raft:durability=fsync --crash zone {BRIEF}")["facts"]["checks"]
        self.assertEqual(checks["linearizable"], "guaranteed")

    def test_a_site_loses_what_was_not_synced(self):
        for line, loses in (("raft:durability=write --crash region", True),
                            ("raft:durability=write --nodes 1 --crash zone", True),
                            ("raft:durability=write --crash all", False),
                            ("raft:durability=fsync --crash region", False)):
            harms = ran(f"{line}@3.5s+1s {BRIEF}")["facts"]["harms"].values()
            lost = sum(each["value"] for each in harms if each["harm"] == "lost_writes")
            self.assertEqual(lost > 0, loses, line)


if __name__ == "__main__":
    unittest.main()
