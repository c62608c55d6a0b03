#!/usr/bin/env python3
"""Pools, contention and the call graph of applications, against values worked out by hand.

usage: tests/models/serving/application/pools_and_calls.py FAULTLINE
"""
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "support"))
from program import ProgramCase, result_of, summary_of  # noqa: E402

AT = "/services/api/endpoints/a/0"
POSTGRES = {"preset": "postgres", "nodes": 1, "work": "0s"}
# A full pool sheds its excess, so what it serves arrives before the clients give up.
IMPATIENT = {"timeout": "500ms", "pool_timeout": "250ms"}
CACHE_ASIDE = {"get": "cache", "on_miss": [{"get": "db"}, {"delay": "50ms"}, {"put": "cache"}]}


def app(endpoints, **settings):
    return {"model": "application", "nodes": 1, "endpoints": endpoints, **settings}


def design(api, rate="100/s", duration="5s", keys=1, **services):
    """The network takes no time."""
    return {"duration": duration, "topology": {"regions": {"dc": 8}, "within": {"latency": "0s"}},
            "services": {"api": api, "db": dict(POSTGRES), **services},
            "workloads": {"w": {"target": "api", "contact": "round_robin", "keys": {"count": keys},
                                "arrivals": {"constant": rate}, "retry": {"attempts": 1}}}}


class Case(ProgramCase):
    def simulate(self, scenario):
        self.result = result_of(scenario)
        self.clients = self.result["workloads"]["w"]["phases"]["all"]
        return self.clients

    def of(self, service):
        return self.result["services"][service]["phases"]["all"]

    def verdict(self, check):
        return self.result["checks"][check]["verdict"]

    def summary(self, scenario):
        return summary_of(scenario, "--no-report")


class Pools(Case):
    def episode(self):
        return self.result["diagnosis"]["episodes"][0]

    def test_eight_pools_of_ten_carry_80_queries_of_50_ms(self):
        scenario = design(app({"a": [{"get": "db", "delay": "50ms"}]}, nodes=8, pool_size=10,
                              **IMPATIENT), "2000/s", "8s", 1000)
        scenario["warmup"] = "3s"
        self.assertAlmostEqual(self.simulate(scenario)["goodput"], 1600, delta=16)
        limit, delay = self.episode()["limit"], self.episode()["delay"]
        self.assertEqual((limit["of"], limit["to"], limit["on"], limit["settings"][0]["name"]),
                         ("api", "db", 8, "pool_size"))
        self.assertAlmostEqual(delay["seconds"], 0.05, delta=0.001)
        self.assertEqual(delay["of"], "db")

    def test_a_query_has_its_own_cpu_time(self):
        self.simulate(design(app({"a": [{"get": "db", "work": "2ms"}]})))
        self.assertAlmostEqual(self.clients["latency"]["mean"], 0.002, delta=0.0001)
        self.assertEqual(self.of("api")["a_cpu_time"], 0)

    def test_a_transaction_holds_its_connection_between_queries(self):
        steps = [{"get": "db"}, {"call": "psp"}, {"get": "db"}]
        psp = app({"charge": [{"delay": "100ms"}]})
        self.simulate(design(app({"a": steps}, pool_size=5), psp=psp))
        self.assertEqual(self.clients["availability"], 1)
        scenario = design(app({"a": [{"transaction": "db", "steps": steps}]}, pool_size=5,
                              **IMPATIENT), duration="12s", psp=psp)
        scenario["warmup"] = "2s"
        self.assertAlmostEqual(self.simulate(scenario)["goodput"], 50, delta=1)
        delay = self.episode()["delay"]
        self.assertAlmostEqual(delay["seconds"], 0.1, delta=0.001)
        self.assertEqual(delay["of"], "psp")

    def test_steps_with_timeouts_of_their_own_share_every_limit(self):
        endpoints = {"a": [{"call": "b", "timeout": "501ms"}], "z": [{"call": "b"}]}
        for limit in ({"pools": {"b": 1}, "pool_timeout": "250ms"}, {"bulkhead": 1}):
            with self.subTest(limit):
                scenario = design(app(endpoints, timeout="500ms", **limit), "1000/s", "4s",
                                  b=app({"p": [{"delay": "19.5ms"}]}))
                scenario["warmup"] = "1s"
                self.assertAlmostEqual(self.simulate(scenario)["goodput"], 50.5, delta=1.5)

    def test_without_a_wait_a_pool_loses_what_erlang_says(self):
        # B(2, 1) = 0.2
        scenario = design(app({"a": [{"call": "b"}]}, pools={"b": 2}, pool_timeout="0s"),
                          duration="20s", b=app({"p": [{"delay": "1ms"}]}))
        scenario["workloads"]["w"]["arrivals"] = {"poisson": "1000/s"}
        self.assertAlmostEqual(self.simulate(scenario)["availability"], 0.8, delta=0.012)

    def test_pgbouncer_has_20_server_connections(self):
        scenario = design(app({"a": [{"get": "bouncer", "delay": "100ms"}]}, pool_size=30,
                              **IMPATIENT), "300/s", "12s",
                          bouncer={"preset": "pgbouncer", "nodes": 1, "upstream": "db"})
        scenario["warmup"] = "2s"
        self.assertAlmostEqual(self.simulate(scenario)["goodput"], 200, delta=3)
        self.assertEqual(self.episode()["limit"]["of"], "bouncer")

    def test_settings_without_effect_are_refused(self):
        for settings, key, text in (({"pool_timeout": "1s", "client": "failover"}, "pool_timeout",
                                     "set pool_size"),
                                    ({"connection_limit": 5}, "connection_limit", '"pool_size"'),
                                    ({"pools": {"bd": 5}}, "pools", 'no step names "bd"'),
                                    ({"pools": {"db": 0}}, "pools", "1 or more")):
            scenario = design(app({"a": [{"get": "db"}]}, **settings))
            self.refused(scenario, "/services/api/" + key, text)


class Contention(Case):
    def sale(self, **db):
        """One buyer every 2 ms."""
        scenario = design(app({"a": [{"decrement": "db", "stock": 500}]}), "500/s", "8s")
        scenario["services"]["db"].update(nodes=2, election_timeout_min="2s", **db)
        scenario["services"]["api"]["on"] = "dc/7"
        return scenario

    def test_sold_out_is_an_answer(self):
        self.assertEqual(self.simulate(self.sale())["availability"], 1)
        self.assertEqual((self.of("api")["sold"], self.of("api")["rejections"]),
                         (500, self.clients["operations"] - 500))
        self.assertEqual(self.verdict("no_overselling"), "valid")

    def test_a_failover_sells_again_what_the_standby_lacked(self):
        scenario = self.sale(ship_delay="200ms")
        scenario["faults"] = [{"at": "0.8s", "crash": "db/leader"}]
        self.simulate(scenario)
        oversold = self.of("api")["oversold"]
        self.assertAlmostEqual(oversold, 100, delta=2)  # 200 ms x 500/s
        self.assertEqual((self.of("api")["sold"], self.clients["lost_updates"]),
                         (500 + oversold, oversold))
        self.assertEqual(self.verdict("no_overselling"), "invalid")
        self.assertIn(f"{500 + oversold} were sold from a stock of 500", self.summary(scenario))

    def test_synchronous_replication_does_not_oversell(self):
        scenario = self.sale(acks=1)
        scenario["faults"] = [{"at": "0.8s", "crash": "db/leader"}]
        self.simulate(scenario)
        self.assertIn(self.of("api")["sold"], (499, 500))
        self.assertEqual(self.verdict("no_overselling"), "valid")

    def test_a_pool_is_not_blamed_for_a_failover(self):
        scenario = self.sale()
        scenario["services"]["api"]["pool_size"] = 10
        scenario["faults"] = [{"at": "0.8s", "crash": "db/leader"}]
        self.simulate(scenario)
        self.assertIsNone(self.result["diagnosis"]["episodes"][0]["limit"])

    def test_what_a_verdict_on_sales_rests_on_is_said_with_it(self):
        scenario = design(app({"a": [{"decrement": "db", "stock": 5}]}, pool_size=101))
        scenario["services"]["db"]["nodes"] = 2
        said = self.summary(scenario)
        self.assertRegex(said, "Nothing was oversold: [^-]* loses the sales within its replication")
        self.assertIn("its pools have 101 connections to db, whose max_connections is 100", said)

    def test_a_slow_update_holds_its_row(self):
        scenario = design(app({"a": [{"put": "db", "delay": "50ms"}]}, timeout="30s"), "30/s")
        scenario["workloads"]["w"]["timeout"] = "30s"
        # One write in 50 ms and a commit: the last of 150 ends after 7.5 s, and was sent at 5 s.
        self.assertAlmostEqual(self.simulate(scenario)["latency"]["max"], 2.65, delta=0.15)

    def test_a_returned_item_is_sold_again(self):
        self.simulate(design(app({"a": [{"decrement": "db", "stock": 1}, {"add": "db"}]})))
        self.assertEqual((self.of("api")["sold"], self.verdict("no_overselling")),
                         (self.clients["operations"], "valid"))

    def test_a_rejection_ends_the_flow_of_the_caller(self):
        self.simulate(design(app({"a": [{"call": "stock", "on_failure": [{"work": "1ms"}]},
                                        {"call": "psp"}]}),
                             stock=app({"take": [{"decrement": "db", "stock": 7}]}),
                             psp=app({"charge": []})))
        self.assertEqual((self.of("psp")["requests"], self.clients["availability"]), (7, 1))

    def test_compare_and_set_loses_no_update(self):
        # A request every 10 ms reads, and writes 25 ms later: every third wins.
        steps = [{"get": "db"}, {"delay": "25ms"}, {"compare_and_set": "db"}]
        self.simulate(design(app({"a": steps})))
        self.assertAlmostEqual(self.of("api")["rejections"], self.clients["operations"] * 2 / 3,
                               delta=2)
        self.assertEqual((self.clients["lost_updates"], self.verdict("linearizable")), (0, "valid"))

    def test_a_hold_expires(self):
        for store in (POSTGRES, {"model": "cache", "nodes": 1}):
            with self.subTest(store):
                self.simulate(design(app({"a": [{"hold": "db", "ttl": "995ms"}]}), db=store))
                self.assertEqual(self.clients["operations"] - self.of("api")["rejections"], 5)

    def test_a_deleted_row_is_a_miss(self):
        self.simulate(design(app({"a": [{"hold": "db"}, {"delete": "db"},
                                        {"get": "db", "on_hit": [{"fail": "conflict"}]}]})))
        self.assertEqual((self.of("api")["rejections"], self.clients["availability"]), (0, 1))
        self.assertEqual((self.verdict("no_overselling"), self.clients["lost_updates"]),
                         ("valid", 0))

    def test_a_flow_branches_on_the_kind_of_failure(self):
        handlers = {"on_conflict": [{"delay": "1ms"}], "on_overloaded": [{"delay": "2ms"}],
                    "on_failure": [{"delay": "4ms"}]}
        errors = {"conflict": 0.001, "rejected": 0.001, "overloaded": 0.002, "unavailable": 0.004}
        endpoints = {error: [{"call": "b/" + error, **handlers}] for error in errors}
        endpoints["down"] = [{"call": "b/slow", "timeout": "5ms",
                              "on_unavailable": [{"delay": "3ms"}]}]
        callee = {error: [{"fail": error}] for error in errors}
        self.simulate(design(app(endpoints), b=app({**callee, "slow": [{"delay": "1s"}]})))
        self.assertEqual(self.clients["availability"], 1)
        for kind, latency in {**errors, "down": 0.008}.items():
            self.assertAlmostEqual(self.clients["kinds"][kind]["latency"]["mean"], latency,
                                   delta=1e-4)

    def test_steps_that_cannot_run_are_refused(self):
        for step, key, text in (({"decrement": "db"}, "decrement", '"stock"'),
                                ({"hold": "ring"}, "hold", "no conditional writes"),
                                ({"decrement": "cache", "stock": 1}, "decrement", "evict"),
                                ({"get": "db", "ttl": "1s"}, "ttl", "has no effect"),
                                ({"get": "db", "lease": "1s"}, "lease", "has no effect"),
                                ({"get": "cache", "work": "1s"}, "work", "single query"),
                                ({"work": "1ms", "weight": 2}, "weight", "outside one_of")):
            scenario = design(app({"a": [step]}), ring={"preset": "riak"})
            if "cache" in step.values():
                scenario["services"]["cache"] = {"model": "cache"}
            self.refused(scenario, f"{AT}/{key}", text)


class CacheAside(Case):
    def loads(self, **cure):
        """Of one key, in a cold cache that four nodes read 1,000 times a second for 50 ms."""
        self.simulate(design(app({"a": [{**CACHE_ASIDE, **cure}]}, nodes=4), "1000/s", "1s",
                             cache={"model": "cache", "nodes": 1, "warm": False}))
        self.assertEqual(self.clients["availability"], 1)
        return self.of("db")["requests"]

    def test_the_cures_of_a_stampede(self):
        self.assertAlmostEqual(self.loads(), 50, delta=1)
        self.assertEqual(self.loads(coalesce=True), 4)
        self.assertEqual(self.loads(lease="1s"), 1)


class Services(Case):
    def test_one_of_chooses_by_weight(self):
        options = [{"call": "b/x", "weight": 5}, {"call": "b/y", "weight": 4}, {"call": "b/z"}]
        self.simulate(design(app({"a": [{"one_of": options}]}), "2000/s",
                             b=app({"x": [], "y": [], "z": []})))
        self.assertEqual(self.of("b")["requests"], self.clients["operations"])
        for name, rate in (("x", 1000), ("y", 800), ("z", 200)):
            self.assertAlmostEqual(self.of("b")[name + "_request_rate"], rate, delta=35)

    def test_it_has_the_server_settings_of_a_microservice(self):
        server = {"nodes": 2, "threads": 2, "queue": 50, "queue_discipline": "codel",
                  "contention": 0.5, "wait_growth": "1ms"}
        seen = [self.simulate(design(api, "2000/s"))["goodput"]
                for api in (app({"get": [{"work": "2ms"}]}, **server),
                            {"model": "microservice", "work": "2ms", **server})]
        self.assertAlmostEqual(seen[0], 800, delta=20)  # 4 threads, each held for 3 + 2 ms
        self.assertAlmostEqual(seen[0], seen[1], delta=20)

    def cycle(self, called_back):
        scenario = design(app({"a": [{"call": "lb/b"}], "c": [{"delay": "3ms"}, {"get": "db"}]}),
                          lb={"model": "load_balancer", "nodes": 1, "upstream": "other"},
                          other=app({"b": [{"delay": "2ms"}, {"call": called_back}]}))
        scenario["workloads"]["w"]["mix"] = {"a": 1}
        return scenario

    def test_services_call_each_other(self):
        self.simulate(self.cycle("api/c"))
        self.assertEqual(self.of("db")["requests"], self.clients["operations"])
        self.assertAlmostEqual(self.clients["latency"]["mean"], 0.005, delta=0.0003)

    def test_a_callback_that_finds_no_thread_is_diagnosed(self):
        scenario = self.cycle("api/c")
        scenario["services"]["api"]["threads"] = 1
        self.assertEqual(self.simulate(scenario)["availability"], 0)
        limit = self.result["diagnosis"]["episodes"][0]["limit"]
        self.assertEqual((limit["of"], limit["resource"]), ("api", "threads"))

    def test_a_cycle_of_endpoints_is_refused(self):
        self.refused(self.cycle("api/a"), AT + "/call", 'leads back to "api/a"')

    def test_client_routing_takes_no_hop(self):
        for routing, hops in (("client", 0), ("router", 1)):
            self.simulate(design(app({"a": [{"put": "cluster"}, {"get": "cluster"}]}), keys=100,
                                 db={**POSTGRES, "copies": 3},
                                 cluster={"model": "sharded", "nodes": 1, "upstream": "db",
                                          "routing": routing}))
            self.assertEqual(self.of("cluster")["requests"], 2 * hops * self.clients["operations"])
            self.assertEqual((self.verdict("linearizable"), self.clients["availability"]),
                             ("valid", 1))


if __name__ == "__main__":
    unittest.main()
