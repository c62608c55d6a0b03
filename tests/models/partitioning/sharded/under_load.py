#!/usr/bin/env python3
"""Sharding adds no failure of its own: the laws of load, routers, and resharding.

usage: under_load.py PROGRAM [-k NAME]    (FAULTLINE_SEED draws other designs)
"""
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "support"))
from drawn_store import CORES, WORK, Design, LawCase, for_each_preset  # noqa: E402
from program import (  # noqa: E402
    ROOT,
    ProgramCase,
    faultline,
    findings_of,
    output,
    pick,
    read_json,
    result_of,
    write,
)

PRESETS = ["mongodb", "cockroachdb", "redis-cluster", "postgres"]
MONGO = {"preset": "mongodb", "shards": 2}
# Its balancer spreads the rows of the keys evenly, and at once.
EVEN = {**MONGO, "preset": "postgres"}


class Cluster(Design):
    """Three shards on three hosts, unless a run says otherwise."""

    def __init__(self, preset, law):
        super().__init__(preset, law)
        self.nodes = 3
        self.capacity = 3 * (1 if preset == "redis-cluster" else CORES) / WORK

    def run(self, *load, **more):
        return super().run(*load, **{"shards": 3, "hosts": 3, **more})


law = for_each_preset(Cluster, PRESETS)


class LawsOfLoad(LawCase):
    @law
    def test_half_the_capacity_does_no_harm(self, design):
        self.assert_half_the_capacity_is_harmless(design, duration=5)

    @law
    def test_a_restart_leaves_no_trace(self, design):
        # Without priorities, MongoDB keeps a new primary.
        self.assert_restart_leaves_no_trace(design, design.capacity / 10, crash=5, later=50, end=55,
                                            order=sorted if design.preset == "mongodb" else list)
        # A single append can be 50 ms late even before any fault, so the maximum shows no trace.
        was, now = (design.db["phases"][each]["replication_lag_mean"]
                    for each in ("before", "during later"))
        self.assertLess(now, 2 * was)

    @law
    def test_a_backlog_drains_at_the_apply_rate_less_the_write_rate(self, design):
        """20 s of a shard's 100 writes/s, at 200 - 100 a second."""
        design.writes = 1
        slow = {"at": "2s", "for": "20s", "slow": {"target": "db.0/2", "factor": 1e-4}}
        design.run(200, 50, slow, shards=2, hosts=6, apply_work="5ms", apply_threads=1,
                   apply_sync=False, client={"arrivals": {"constant": "200/s"}})
        self.assertAlmostEqual(design.db["apply_backlog"]["caught_up"], 42, delta=3)

    @law
    def test_a_copy_takes_its_size_over_the_narrowest_stage(self, design):
        """A shard's 100 MB at 20 MB/s, after up to one heartbeat of 2 s."""
        lost = {"at": "1s", "for": "1s", "crash": {"target": "db.0/2", "disk": "lost"}}
        for stage in {"copy_rate": "20MBps"}, {"host": {"uplink": "20MBps"}}:
            design.run(5, 15, lost, shards=2, hosts=6, row_size="20kB", copy_delay="0s", **stage)
            self.assertTrue(5 <= design.caught_up() - 2 <= 8, (stage, design.caught_up()))

    @law
    def test_waiting_for_more_replicas_is_never_faster(self, design):
        is_raft = design.preset == "cockroachdb"
        choices = [{}, {"reads": "log"}] if is_raft else [{"acks": acks} for acks in (0, 1, 2)]
        means = [design.run(200, 5, **each)["latency"]["mean"] for each in choices]
        self.assertEqual(means, sorted(set(means)))

    @law
    def test_a_longer_fault_brings_no_new_harm(self, design):
        for seconds in 4, 40:
            self.assert_crash_is_harmless(design, "db.0/2", seconds)

    @law
    def test_one_shard_is_no_sharding_but_for_a_hop(self, design):
        """A hop is at most a round trip between zones, and the router's CPU time."""
        sharded = design.run(100, 5, shards=1)
        twins = {"redis-cluster": ("redis", {}), "cockroachdb": ("etcd", {"reads": "lease"})}
        design.preset, settings = twins.get(design.preset, (design.preset, {}))
        plain = Design.run(design, 100, 5, **settings)
        self.assertEqual(sharded["success_fraction"], 1)
        self.assertAlmostEqual(sharded["latency"]["mean"], plain["latency"]["mean"], delta=0.0012)

    @law
    def test_more_shards_on_the_same_hosts_change_little(self, design):
        few, many = (design.run(design.capacity / 10, 5, shards=each) for each in (3, 12))
        self.assertAlmostEqual(many["latency"]["mean"] / few["latency"]["mean"], 1, delta=0.15)

    @law
    def test_twice_the_shards_and_hosts_carry_twice_the_load(self, design):
        few, many = (design.limit(design.capacity / 4, 5, shards=n, hosts=n) for n in (3, 6))
        self.assertAlmostEqual(many / few, 2, delta=0.25)

    @law
    def test_only_a_timeout_that_was_set_ends_a_slow_request(self, design):
        self.assert_slow_requests_succeed(design)

    @law
    def test_the_projected_bottleneck_holds_in_a_long_run(self, design):
        self.assert_projected_bottleneck_holds(design, duration=5, overload_duration=8)


def store(db, rate, load=None, **more):
    return {"duration": "20s", "services": {"db": db},
            "workloads": {"app": {"target": "db", "arrivals": {"poisson": f"{rate}/s"},
                                  "keys": {"count": 10000}, **(load or {})}}, **more}


def behind_application(db, step, **more):
    scenario = store(db, 200, {"target": "api"}, **more)
    scenario["services"]["api"] = {"model": "application", "endpoints": {"save": [step]}}
    return scenario


def reshard(at, shards, name="db"):
    return [{"at": f"{at}s", "set": {f"/services/{name}/shards": shards}}]


def metrics(result, name):
    return {**result["services"], **result["workloads"]}[name]["phases"]["all"]


def move_of(result, name="db"):
    return result["diagnosis"]["sharding"][name]["reshardings"][0]


class Routers(unittest.TestCase):
    def test_mongos_retries_an_error_three_times_and_a_slow_read_never(self):
        load = {"mix": {"get": 1}, "timeout": "30s", "max_operations": 1, "start": "1s"}
        for limit, sent in ({}, 1), ({"router_timeout": "1s"}, 4):
            result = result_of(store({**MONGO, "nodes": 1, "work": "3s", **limit}, 10, load))
            self.assertEqual(metrics(result, "db")["requests"], sent)

    def test_the_backlog_of_a_failover_drains(self):
        """A request is held for up to 12 s. At half the capacity, the backlog is 6 s of work."""
        result = result_of(store({**MONGO, "hosts": 6, "work": "20ms"}, 200, {"timeout": "30s"},
                                 duration="40s", faults=[{"at": "2s", "crash": "db.0/primary"}]))
        self.assertGreater(metrics(result, "app")["success_fraction"], 0.999)
        self.assertLess(metrics(result, "app")["latency"]["max"], 18)

    def test_a_pause_within_the_callers_timeout_fails_nothing(self):
        for preset in "mongodb", "postgres", "cockroachdb":
            result = result_of(store({"preset": preset, "shards": 3}, 50, {"timeout": "30s"},
                                     faults=[{"at": "2s", "for": "5s", "pause": "db.0/leader"}]))
            self.assertEqual(metrics(result, "app")["success_fraction"], 1, preset)

    def test_a_gateway_does_not_wait_for_a_proxy_to_a_dead_leaseholder(self):
        """An election takes up to 5 s, the gateway's check 1 s, and its backoff 1 s."""
        result = result_of(store({"preset": "cockroachdb", "shards": 3}, 50, {"timeout": "30s"},
                                 faults=[{"at": "2s", "crash": "db.0/leader"}]))
        self.assertEqual(metrics(result, "app")["success_fraction"], 1)
        self.assertLess(metrics(result, "app")["latency"]["max"], 7)

    def test_a_held_write_is_dropped_at_its_callers_deadline(self):
        result = result_of(store(MONGO, 100, {"timeout": "1s", "mix": {"put": 1}},
                                 faults=[{"at": "2s", "crash": "db.0/primary"}]))
        self.assertLess(result["services"]["db"].get("unacknowledged_writes_applied", 0), 5)


class Resharding(unittest.TestCase):
    def test_a_third_of_an_applications_rows_move(self):
        """3,000 new rows beside the 10,000 of before the run."""
        for table in {}, {"table": "orders"}:
            result = result_of(behind_application(EVEN, {"put": "db", "key": "new", **table},
                                                  changes=reshard(15, 3)))
            self.assertAlmostEqual(metrics(result, "db.router")["keys_moved"], 13000 / 3, delta=200)
            self.assertEqual(metrics(result, "app")["success_fraction"], 1)
            self.assertEqual(metrics(result, "db")["lost_writes"], 0)

    def test_written_rows_move_at_the_rate_of_preloaded_ones(self):
        """Half of 10 MB at 5 MB/s."""
        for kind in "get", "put":
            move = move_of(result_of(store({**EVEN, "shards": 1, "move_rate": "5MBps"}, 2000,
                                           {"mix": {kind: 1}, "stop": "10s"},
                                           changes=reshard(11, 2))))
            self.assertTrue(1 <= move["to"] - move["from"] < 1.3, move)

    def test_a_table_spreads_over_all_ranges(self):
        for balance in {}, {"balance": "size"}, {"balance": "load"}:
            result = result_of(behind_application({"preset": "cockroachdb", "shards": 3, **balance},
                                                  {"put": "db", "table": "users"}))
            self.assertLess(metrics(result, "db")["imbalance"], 1.2)

    def test_the_store_of_each_design(self):
        for design, name in (("chat", "db"), ("file-storage", "metadata"), ("flashcards", "db"),
                             ("news-feed", "db"), ("payments", "db"), ("payments", "ledger"),
                             ("url-shortener", "db"), ("million-rps", "db")):
            scenario = read_json(ROOT / "scenarios/designs" / design / f"{design}.json")
            services = scenario["services"]
            if "shard" in services:
                services[name] = services.pop("shard")
                del services[name]["copies"]
            services[name].update(shards=2, row_size="100B")
            for each in scenario["workloads"].values():
                if "poisson" in each.get("arrivals", {}):
                    each["arrivals"] = {"poisson": "20/s"}
            scenario.update(duration="16s", warmup="1s", faults=[], expect=[],
                            changes=reshard(7, 3, name))
            with self.subTest(design=design, store=name):
                result = result_of(scenario)
                self.assertIsNotNone(move_of(result, name)["to"])
                self.assertEqual(move_of(result, name)["during"]["failed"], 0)
                self.assertEqual(metrics(result, name)["lost_writes"], 0)


class Findings(ProgramCase):
    def test_shards_that_have_not_joined_count_in_no_mean(self):
        output("run", write("s.json", store(EVEN, 400, changes=reshard(14, 6))), "--out", "out")
        phases = read_json("out/result.json")["services"]["db"]["phases"]
        for name in "before", "all":
            self.assertLess(phases[name]["imbalance"], 1.1)
        self.assertIn("each of 2 shards", Path("out/load.svg").read_text())
        self.assertLess(read_json("out/load.vl.json")["usermeta"]["imbalance"], 1.1)

    def test_hosts_that_have_not_joined_are_not_idle(self):
        found = findings_of(store({**MONGO, "shards": 3, "work": "40ms"}, 400,
                                  changes=reshard(19, 9)))
        self.assertEqual(pick(found["episode_limit"]["limit"], "resource", "on", "out_of"),
                         ("cpu", 3, 3))

    def test_shards_that_no_request_met_count_as_unavailable(self):
        shards = findings_of(store({"preset": "cockroachdb"}, 10, {"from": "us-east-1/a"},
                                   faults=[{"at": "5s", "crash": "db/1"}]))["episode"]["shards"]
        self.assertEqual(pick(shards, "service", "blocked", "of", "could_serve"),
                         ("db", 12, 36, False))
        self.assertAlmostEqual(shards["keys"], 0.33, delta=0.005)

    def test_popular_keys_fail_more_than_their_share(self):
        result = result_of(store({"preset": "postgres", "shards": 4}, 400,
                                 {"keys": {"count": 1000, "zipfian": 1.2}},
                                 faults=[{"at": "10s", "crash": "db.0/leader"}]))
        episode = result["diagnosis"]["episodes"][0]
        self.assertAlmostEqual(episode["shards"]["requests"], episode["symptom"]["value"],
                               delta=0.03)

    def test_keys_that_other_routers_serve_are_not_unavailable(self):
        sides = [["us-east-1/a"], ["us-east-1/b", "us-east-1/c"]]
        found = findings_of(store({"preset": "postgres", "shards": 4}, 200, {"from": sides[0]},
                                  duration="40s",
                                  faults=[{"at": "5s", "for": "25s", "partition": sides}]))
        self.assertEqual(pick(found["episode"]["shards"], "blocked", "of", "could_serve"),
                         (4, 4, True))

    def test_scale_is_advised_only_where_it_works(self):
        for db in MONGO, {"preset": "mongodb"}:
            message = faultline("validate", store(db, 1e9), status=2).stderr
            self.assertEqual("--scale" in message, "shards" not in db)


if __name__ == "__main__":
    unittest.main()
