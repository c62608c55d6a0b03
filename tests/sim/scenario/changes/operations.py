#!/usr/bin/env python3
"""Nodes join and leave a running store, and its leader moves, against numbers worked out by hand.

usage: tests/sim/scenario/changes/operations.py FAULTLINE
"""
import json
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "support"))
from program import ProgramCase, call, output, unwrapped  # noqa: E402


class Run:
    """A store by its name, with 50 requests a second unless the line says otherwise."""

    def __init__(self, line, duration="30s"):
        words = line.split()
        load = [] if "--load" in words else ["--load", "50/s"]
        self.result = json.loads(
            call("run", *words, *load, "--duration", duration, "--json", "--no-reruns").stdout)
        self.clients = self.result["workloads"]["clients"]["phases"]["all"]
        self.store = self.result["services"]["db"]["phases"]["all"]
        operations = self.result["diagnosis"]["sharding"]["db"]
        self.resizes = operations.get("reshardings", [])
        self.moves = operations.get("leader_moves", [])
        self.outage = self.clients["outage"]["longest"]
        self.lost = self.store["lost_writes"]

    def hosts_at_work(self):
        """The store's hosts that used their CPU in the last phase."""
        last = self.result["phases"][-1]["name"]
        return sorted(name for name, host in self.result["hosts"].items()
                      if name.startswith("db/")
                      and host["phases"].get(last, {}).get("cpu_utilisation", 0) > 0)


def length(operation):
    return operation["to"] - operation["from"]


class Joining(ProgramCase):
    def test_a_copy_takes_its_size_over_its_throttle(self):
        """Two nodes copy 100 MB each at 20 MB/s, one after the other."""
        for store in "postgres", "etcd", "zookeeper":
            with self.subTest(store):
                run = Run(f"{store}:data_size=100MB,copy_limit=20MBps --change nodes=5@2s")
                self.assertAlmostEqual(run.resizes[0]["bytes"], 200e6, delta=2e6)
                self.assertTrue(10 < length(run.resizes[0]) < 13, run.resizes)
                self.assertEqual((run.clients["availability"], run.lost), (1, 0))

    def test_an_unfinished_copy_is_projected(self):
        """1 TB at 100 MB/s takes 10,000 s."""
        run = Run("postgres:data_size=1TB,copy_limit=100MBps --change nodes=4@2s")
        self.assertIsNone(run.resizes[0]["to"])
        self.assertAlmostEqual(run.resizes[0]["would_end"], 10_000, delta=500)

    def test_a_node_votes_only_when_it_has_caught_up(self):
        """With two of the first three down, 3 of 5 are a majority, but 1 of 3 is none."""
        line = "{}:data_size={} --change nodes=5@1s --crash db/1@12s+60s --crash db/2@12s+60s"
        for store in "etcd", "mongodb":
            with self.subTest(store):
                self.assertEqual(Run(line.format(store, "1MB")).outage, 0)
                self.assertGreater(Run(line.format(store, "1TB")).outage, 15)

    def test_the_majority_of_acknowledgements_grows(self):
        """Three of five members have to acknowledge, and two are left until the primary notices."""
        run = Run("mongodb:data_size=1MB --writes 100% --change nodes=5@1s --crash db/2@10s+5s "
                  "--crash db/3@10s+5s --crash db/4@10s+5s")
        self.assertGreater(run.outage, 3.5)

    def test_a_joining_replica_serves_no_read(self):
        run = Run("redis:read_from=any,data_size=1TB --change nodes=4@2s --set client=naive")
        self.assertEqual(run.clients["availability"], 1)
        self.assertFalse(run.store.get("empty_replica_reads"))

    def test_a_read_replica_adds_capacity_only_for_reads(self):
        """Four replicas carry twice the reads of two."""
        for writes, factor in ("0%", 2), ("100%", 1):
            with self.subTest(writes):
                move = Run(f"postgres:read_from=followers,data_size=1MB --writes {writes} "
                           "--load 2000/s --change nodes=5@8s", "20s").resizes[0]
                self.assertAlmostEqual(move["after"]["capacity"] / move["before"]["capacity"],
                                       factor, delta=0.15 * factor)
                self.assertEqual(move["unused"], factor == 1)

    def test_ranges_move_to_new_hosts(self):
        """Each zone gets a second host, which takes half of its replicas."""
        run = Run("cockroachdb:data_size=36MB --keys uniform --load 1000/s --change nodes=6@8s")
        move = run.resizes[0]
        self.assertEqual((move["moved"], move["copies"]), (0.5, 54))
        self.assertAlmostEqual(move["after"]["capacity"] / move["before"]["capacity"], 2, delta=0.3)
        self.assertEqual((run.clients["availability"], run.lost), (1, 0))


class Leaving(ProgramCase):
    def test_the_majority_shrinks(self):
        """Of three members, the two that are left are a majority. Of five they would be none."""
        for store in "etcd", "mongodb", "zookeeper":
            with self.subTest(store):
                run = Run(f"{store} --nodes 5 --change nodes=3@1s --crash db/2@12s+60s")
                self.assertLess(run.outage, 1.5)
                self.assertEqual(run.hosts_at_work(), ["db/0", "db/1"])

    def test_a_leader_hands_over_before_it_leaves(self):
        for store in "etcd", "mysql:lag=500ms", "mongodb", "redis:lag=500ms", "postgres":
            with self.subTest(store):
                run = Run(f"{store} --change leader=db/2@2s --change nodes=2@12s")
                self.assertEqual((run.store["leader_changes"], run.lost), (2, 0))
                self.assertLess(run.outage, 3)
                self.assertLess(length(run.resizes[0]), 8)

    def test_a_dead_node_is_replaced_in_its_zone(self):
        """Afterwards the store bears the loss of another zone."""
        for store in "etcd", "mongodb", "cockroachdb":
            with self.subTest(store):
                run = Run(f"{store}:data_size=1MB --crash db/2@1s+99s --change nodes=3@10s "
                          "--crash us-east-1/b@25s+99s", "45s")
                self.assertLess(run.outage, 8)
                self.assertEqual(run.hosts_at_work(), ["db/0", "db/5"])

    def test_a_leader_that_leaves_passes_over_a_witness(self):
        run = Run("mongodb:witnesses=db/0 --nodes 5 --change leader=db/4@2s --change nodes=4@10s")
        self.assertLess(length(run.resizes[0]), 8)

    def test_a_node_is_replaced_after_the_store_has_grown(self):
        run = Run("etcd:data_size=1MB --change nodes=5@1s --crash db/1@5s+99s --change nodes=5@10s")
        self.assertEqual(run.resizes[1]["copies"], 1)
        self.assertLess(length(run.resizes[1]), 2)

    def test_etcd_adds_no_node_while_a_member_is_down(self):
        for setting, ends_at in ("true", 20), ("false", 5):
            run = Run(f"etcd:data_size=1MB,strict_reconfig={setting} --crash db/1@2s+18s "
                      "--change nodes=4@5s")
            self.assertAlmostEqual(run.resizes[0]["to"], ends_at + 0.5, delta=0.5)

    def test_a_later_size_cancels_a_copy(self):
        for store in "etcd", "postgres":
            with self.subTest(store):
                run = Run(f"{store}:data_size=1TB --change nodes=4@2s --change nodes=2@10s")
                self.assertEqual((run.resizes[0]["to"], run.resizes[0]["superseded"]), (None, 10))
                self.assertLess(length(run.resizes[1]), 3)
                self.assertEqual(run.resizes[1]["before"]["size"], 3)

    def test_a_copy_begins_again_when_its_donor_dies(self):
        """The copy of 5 s begins at 2 s, and again after an election at 5 s to 7 s."""
        run = Run("etcd:data_size=100MB,copy_limit=20MBps --change nodes=4@2s "
                  "--crash leader@4s+99s")
        self.assertTrue(10 < run.resizes[0]["to"] < 13, run.resizes)
        self.assertEqual(run.lost, 0)


class Leaders(ProgramCase):
    def test_a_switchover_takes_the_lag_and_loses_nothing(self):
        for store in "mysql", "redis", "postgres:failover=none":
            with self.subTest(store):
                run = Run(f"{store} --set lag=3s --writes 100% --change leader=db/2@10s")
                self.assertAlmostEqual(length(run.moves[0]), 3, delta=0.3)
                self.assertAlmostEqual(run.outage, 3, delta=0.5)
                self.assertEqual((run.lost, run.moves[0]["promoted"]), (0, False))

    def test_patroni_hands_over_to_the_named_replica_and_no_other(self):
        for node in "db/1", "db/2":
            run = Run(f"postgres --change leader={node}@5s")
            self.assertEqual(run.store["leader_changes"], 1)
            self.assertAlmostEqual(length(run.moves[0]), 1.8, delta=0.3)

    def test_every_shard_moves_its_leader_and_stays_there(self):
        """Two thirds of 36 leases move, and none returns after the 30 s of a failback."""
        run = Run("cockroachdb --regions 3 --change leader=eu-west-1@5s", "50s")
        self.assertEqual((run.moves[0]["switchovers"], run.store["leader_changes"]), (24, 24))

    def test_a_promotion_loses_the_lag_and_the_old_primary_follows(self):
        """50 writes/s x 2 s are lost. The outage is the operator's delay of 6 s."""
        run = Run("postgres:failover=none,lag=2s --writes 100% --crash leader@6s+10s "
                  "--change leader=db/1@12s --change leader=db/0@24s", "35s")
        self.assertAlmostEqual(run.lost, 100, delta=30)
        self.assertAlmostEqual(run.outage, 6, delta=0.5)
        self.assertEqual([(each["promoted"], each["switchovers"]) for each in run.moves],
                         [(True, 0), (False, 1)])
        self.assertEqual(run.result["checks"]["convergence"]["verdict"], "valid")

    def test_a_promoted_replica_takes_a_new_node_while_the_old_primary_is_dead(self):
        run = Run("postgres:failover=none,data_size=1MB --crash db/0@2s+10m "
                  "--change leader=db/1@5s --change nodes=4@10s")
        self.assertLess(length(run.resizes[0]), 3)

    def test_a_new_host_takes_over_the_shards_that_it_has(self):
        """The second host of a zone has half of the 36 ranges, which another zone leads."""
        run = Run("cockroachdb:data_size=1MB --change nodes=4@1s --change leader=us-east-1/b@15s "
                  "--change leader=db/3@20s")
        self.assertEqual(run.moves[1]["switchovers"], 18)
        self.assertLess(length(run.moves[1]), 1)

    def test_a_promotion_in_a_partition_splits_the_brain(self):
        """The old primary takes its region's 25 writes/s for the 12 s of the partition."""
        run = Run("postgres:failover=none --regions 2 --writes 100% --partition region@5s+12s "
                  "--change leader=us-west-2@8s")
        self.assertAlmostEqual(run.lost, 300, delta=60)

    def test_patroni_does_not_promote_a_standby_that_lacks_synchronous_writes(self):
        run = Run("postgres:synchronous --partition db/2@5s+5s --crash db/0@9s+100s "
                  "--change leader=db/2@11s", "70s")
        self.assertEqual((run.lost, run.moves[0]["promoted"]), (0, False))

    def test_each_shard_can_switch_over_alone(self):
        run = Run("mongodb --shards 3 --change leader=db.1/2@5s --change leader=db.2/1@5s")
        self.assertEqual([each["switchovers"] for each in run.moves], [1, 1])
        self.assertEqual(run.store["leader_changes"], 2)

    def test_a_store_that_needs_a_majority_promotes_nobody(self):
        for store in "etcd", "mongodb":
            with self.subTest(store):
                run = Run(f"{store} --crash 2@5s+60s --change leader=db/2@8s")
                self.assertIsNone(run.moves[0]["to"])
                self.assertTrue(run.moves[0]["needed_majority"])
                self.assertGreater(run.outage, 24)


class Elsewhere(ProgramCase):
    def test_what_a_store_cannot_do_is_refused(self):
        for line, reason in (
                ("zookeeper --change leader=db/1", "no command that hands over"),
                ("dynamodb --change nodes=5", "managed service"),
                ("cassandra --change leader=db/1", "has no leader"),
                ("cassandra --crash db/1@5s+60s --change nodes=3@9s", "does not replace"),
                ("multi_paxos --change leader=db/1", "no operator can change"),
                ("mongodb:witnesses=db/2 --change leader=db/2", "a witness has no data"),
                ("etcd:non_voting=db/2 --change leader=db/2", "a learner cannot lead"),
                ("postgres --change leader=db/3@5s --change nodes=4@9s", "no node in"),
                ("postgres --change nodes=2@5s --change leader=db/2@9s", "no node in"),
                ("postgres --change nodes=3@5s --change leader=db/4@9s", "no node in"),
                ("postgres:acks=2 --change nodes=2", "there are 1 followers"),
                ("cockroachdb --change nodes=2", "do not fit on 2 hosts"),
                ("cockroachdb --change nodes=5 --change shards=40", "cannot change together"),
                ("redis-cluster --change nodes=8", "does not move replicas"),
                ("etcd --change nodes=65", "64")):
            with self.subTest(line):
                self.assertIn(reason, unwrapped(output("run", *line.split(), status=2)))

    def test_a_stored_result_is_reproduced(self):
        for line in ("mongodb --change nodes=5@2s", "cockroachdb --change nodes=4@2s",
                     "etcd --nodes 5 --change nodes=4@2s --change leader=db/1@4s"):
            with self.subTest(line):
                store, *words = line.split()
                call("run", store, *words, "--load", "20/s", "--duration", "8s", "--out", store)
                call("reproduce", store)

    def test_an_application_keeps_its_store_through_operations(self):
        run = Run("app+pgbouncer+postgres:data_size=1MB --change db.nodes=4@2s "
                  "--change leader=db/3@8s --change db.nodes=3@18s")
        self.assertEqual((run.store["leader_changes"], run.lost), (2, 0))
        self.assertLess(run.outage, 4)


if __name__ == "__main__":
    unittest.main()
