#!/usr/bin/python3
"""Luck in one run is not called a guarantee. Usage: guarantees.py PROGRAM"""
import json
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "support"))
from program import call, result_of, unwrapped  # noqa: E402


def said(line):
    return unwrapped(call(*line.split(), "--load", "20/s", "--no-report").stdout)


class Guarantees(unittest.TestCase):
    def test_a_lucky_failover_warns_of_lost_writes(self):
        text = said("compare postgres postgres:synchronous --crash leader")
        self.assertRegex(text, "linearizable +not violated +guaranteed")
        self.assertIn("No run had lost writes, but postgres can have them", text)
        for trials in ("", " --trials 2"):
            self.assertIn("db can lose some", said("run postgres --crash leader" + trials))
        self.assertNotIn("can lose", said("run etcd --crash leader"))

    def test_siblings_are_not_blamed_on_the_last_writer(self):
        text = said("run multi_leader:conflicts=siblings --regions 3 --keys 1 --writes 100%")
        self.assertIn("the simulator keeps at most", text)
        self.assertIn("the last writer won", said("run cassandra --partition minority --keys 5"))

    def test_no_guarantee_outside_its_conditions(self):
        for words in ("--set reads=timestamp --clock-skew 1ms", "--set durability=memory",
                      "--change reads=serializable"):
            self.assertNotIn("guaranteed", said("compare raft raft:nodes=5 " + words))
        self.assertNotIn("can lose", said("run multi_leader:nodes=1 --crash 1"))

    def test_a_cache_voids_the_guarantee_and_a_plain_proxy_does_not(self):
        for model in ("proxy", "cache", "cdn"):
            services = {"front": {"model": model, "upstream": "db"}, "db": {"preset": "etcd"}}
            users = {"target": "front", "arrivals": {"poisson": "10/s"}}
            result = result_of({"duration": "2s", "services": services, "workloads": {"u": users}})
            self.assertEqual("guaranteed" in result["services"]["db"], model == "proxy")

    def test_sharding_keeps_the_guarantee_unless_the_router_weakens_it(self):
        for stores in ("etcd cockroachdb", "raft raft:shards=4"):
            text = said("compare " + stores)
            self.assertNotIn("loses the linearizability", text)
            self.assertRegex(text, "linearizable +guaranteed +guaranteed")
        for setting in ("hot_ttl=1s", "coalesce=true", "salts=2"):
            store = json.loads(said(f"run raft:shards=4,{setting} --json"))["services"]["db"]
            self.assertNotIn("guaranteed", store)
            self.assertIn("not_guaranteed", store)

    def test_an_unknown_guarantee_is_not_a_lost_one(self):
        self.assertNotIn("loses the linearizability", said("compare raft epaxos s3"))

    def test_read_replicas_share_the_reads(self):
        """Six followers get a sixth of 20 reads/s each."""
        text = said("run postgres:read_from=followers --nodes 7 --writes 0% --json")
        busiest = json.loads(text)["services"]["db"]["phases"]["all"]["request_rate_max"]
        self.assertLess(busiest, 5)

    def test_a_hot_shard_is_a_difference_before_it_saturates(self):
        text = said("compare sharded:partitioner=range sharded:partitioner=modulo "
                    "--keys sequential")
        self.assertRegex(text, "range is uneven.*No shard is hot in .*modulo")

    def test_sloppy_quorums_need_fallback_nodes(self):
        for nodes in (3, 5):
            text = said(f"run quorum --nodes {nodes} --set N=3 --set sloppy=true")
            self.assertEqual("a sloppy quorum read may miss" in text, nodes == 5)


if __name__ == "__main__":
    unittest.main()
