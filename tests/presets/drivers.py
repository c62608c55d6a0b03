#!/usr/bin/env python3
"""Each driver meets a silent host, a conflict and throttling as the real one does.

usage: tests/presets/drivers.py FAULTLINE
"""
import json
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))
from program import ProgramCase, output, played, result_of, summary_of  # noqa: E402

# The standby is promoted 22 s after the primary has gone silent.
POSTGRES = {"preset": "postgres", "nodes": 2, "election_timeout_min": "22s",
            "election_timeout_max": "22.1s"}
SILENT = {"at": "5s", "crash": {"target": "db/0", "host": True}}


def stack(store=POSTGRES, steps=({"put": "db"},), rate=10, duration="65s", faults=(SILENT,), **api):
    return {"duration": duration, "faults": faults,
            "services": {"api": {"model": "application", "nodes": 1, "threads": 1000,
                                 "endpoints": {"edit": steps}, **api},
                         "db": store},
            "workloads": {"users": {"target": "api", "arrivals": {"constant": f"{rate}/s"},
                                    "timeout": "1s"}}}


def requests(result):
    workload, = result["workloads"].values()
    return workload["phases"]["all"]


def outage(scenario):
    return requests(result_of(scenario, "--no-reruns"))["outage"]["longest"]


class SilentHost(ProgramCase):
    def test_hikaricp_tests_for_5_s_and_connects_twice_for_10_s(self):
        self.assertAlmostEqual(outage(stack()), 25, delta=1.2)
        self.assertAlmostEqual(outage(stack(client="hikaricp")), 25, delta=1.2)

    def test_a_busy_pool_of_ten_hangs_and_an_unlimited_one_does_not(self):
        """100 queries/s of 95 ms keep all ten connections in use."""
        busy = {"steps": [{"put": "db", "key": "new", "delay": "95ms"}], "rate": 100,
                "queue": 0, "threads": 200}
        self.assertAlmostEqual(outage(stack(client="hikaricp", **busy)), 60, delta=1.2)
        self.assertLess(outage(stack(**busy)), 27)

    def test_psycopg_and_pgx_stay_down(self):
        for api in ({"client": "psycopg_pool"}, {"client": "sqlalchemy"}, {"client": "pgx"},
                    {"client": "pgx", "deadlines": True}):
            with self.subTest(api):
                self.assertAlmostEqual(outage(stack(**api)), 60, delta=1.2)

    def test_tcp_gives_up_after_925_s(self):
        """psycopg then waits 130 s at the first host of its list."""
        scenario = stack(client="psycopg_pool", rate=2, duration="1100s")
        self.assertAlmostEqual(outage(scenario), 925 + 130, delta=4)

    def test_a_connect_timeout_ends_no_query(self):
        """One connection is open when the host goes silent. Its write waits for the timeout."""
        played(stack({"preset": "postgres", "nodes": 1}, duration="20s", client="failover",
                     timeout="3s", connect_timeout="400ms"))
        rows = map(json.loads, Path("out/history.jsonl").read_text("utf-8").splitlines())
        waits = [round((row["completed"] - row["invoked"]) / 1e9, 1) for row in rows
                 if row["workload"] == "users@db" and row["outcome"] != "ok" and row["completed"]]
        self.assertEqual((waits.count(3.0), set(waits)), (1, {0.4, 3.0}))

    def test_only_the_timeout_of_pgjdbc_ends_a_query_at_a_paused_server(self):
        paused = {"faults": [{"at": "5s", "for": "55s", "pause": "db/0"}], "timeout": "2s",
                  "connect_timeout": "2s", "pool_size": 1}
        self.assertLess(outage(stack(client="hikaricp", **paused)), 35)
        self.assertGreater(outage(stack(client="psycopg_pool", **paused)), 53)

    def test_the_screen_has_both_times_the_driver_and_a_cure_that_works(self):
        for api in ({"client": "psycopg_pool"}, {"client": "sqlalchemy"},
                    {"client": "pgx", "deadlines": True}):
            with self.subTest(api):
                found = result_of(stack(**api))["diagnosis"]["episodes"][0]["stayed_down"]
                self.assertAlmostEqual(found["store_outage"], 22, delta=1)
                cure = dict(each.split("=") for each in found["cure"].split(" and "))
                self.assertAlmostEqual(found["cured_outage"], outage(stack(**api, **cure)), delta=2)
                self.assertLess(found["cured_outage"], 40)
        self.assertRegex(summary_of(stack(client="psycopg_pool")),
                         r"db was back after 2\d.\d s, but api, which uses psycopg_pool, stayed "
                         r"down: .* With timeout=5s and connect_timeout=2s, api is back after \d")
        self.assertNotIn("stayed down", summary_of(stack()))


class Names(ProgramCase):
    def test_each_driver_of_a_list_serves_its_own_store(self):
        """A dead cache costs Jedis 2 s. redis-py goes on for 11 tries of 5 s."""
        def longest(client):
            scenario = stack(steps=[{"get": "cache", "on_miss": [{"get": "db"}]}], client=client,
                             rate=1, duration="70s",
                             faults=[{"at": "5s", "crash": {"target": "cache/0", "host": True}}])
            scenario["services"]["cache"] = {"model": "cache", "nodes": 1}
            scenario["workloads"]["users"]["timeout"] = "100s"
            return requests(result_of(scenario))["latency"]["max"]
        self.assertAlmostEqual(longest("sqlalchemy"), 2, delta=0.1)
        self.assertAlmostEqual(longest(["sqlalchemy", "redis-py"]), 11 * 5 + 3, delta=3)

    def test_a_name_has_to_fit(self):
        for client, text in (("jedis", "hikaricp"), ("hikari", "hikaricp"),
                             (["pgx", "sqlalchemy"], "name only one"),
                             (["pgx", "naive"], "cannot stand in a list")):
            with self.subTest(client):
                self.refused(stack(client=client), "/services/api/client", text)

    def test_a_workload_gets_the_pool_of_a_named_driver(self):
        """Four connections carry 4 / 100 ms requests a second."""
        result = result_of({"duration": "10s", "services": {"db": {
            "preset": "postgres", "nodes": 1, "api_latency": "0s", "work": "100ms", "cores": 64}},
            "workloads": {"users": {"target": "db", "client": "psycopg_pool", "timeout": "60s",
                                    "from": "us-east-1/a", "mix": {"get": 1},
                                    "arrivals": {"constant": "80/s"}}},
            "topology": {"regions": {"us-east-1": {"zones": 1}}}})
        self.assertAlmostEqual(requests(result)["latency"]["max"], 10, delta=0.5)


class Retries(ProgramCase):
    def test_hedging_keeps_the_driver_away_from_a_slow_node(self):
        """A third of the reads would wait 200 ms without the driver, and 5 % do with it."""
        result = json.loads(output("run", "app:hedge_quantile=0.9+cassandra:ONE", "--slow",
                                   "db/0@4s+6s", "--duration", "10s", "--load", "400/s", "--json"))
        during = list(result["workloads"]["clients"]["phases"].values())[1]
        self.assertLess(during["kinds"]["get"]["latency"]["p99"], 0.1)

    def test_the_aws_sdk_retries_a_throttled_call(self):
        """A burst of 30 writes meets a quota of 10 a second, which admits 11 at once."""
        def served(**api):
            scenario = stack({"preset": "dynamodb", "api_write_limit": "10/s"}, rate=1000,
                             faults=[], duration="60s", **api)
            scenario["workloads"]["users"].update(max_operations=30, timeout="50s")
            return requests(result_of(scenario))["ok"]
        self.assertEqual((served(client="failover"), served()), (11, 30))

    def success(self, store, step):
        scenario = stack(store, [step], rate=50, faults=[], duration="10s")
        scenario["workloads"]["users"].update(keys={"count": 5}, timeout="5s",
                                              arrivals={"poisson": "50/s"})
        return requests(result_of(scenario))["success_fraction"]

    def test_an_aborted_transaction_runs_again(self):
        pay = {"transaction": "db", "steps": [{"get": "db"}, {"delay": "20ms"}, {"put": "db"}]}
        serializable = {"preset": "postgres", "isolation": "serializable"}
        self.assertLess(self.success(serializable, pay), 0.9)
        self.assertEqual(self.success(serializable, {**pay, "attempts": 30}), 1)
        self.assertLess(self.success({"preset": "mongodb"}, {**pay, "attempts": 1}), 0.9)
        self.assertEqual(self.success({"preset": "mongodb"}, pay), 1)

    def test_cockroachdb_retries_a_transaction_of_one_request(self):
        one = {"transaction": "db", "rows": 2}
        self.assertLess(self.success({"preset": "cockroachdb", "conflict_retries": 0}, one), 0.99)
        self.assertEqual(self.success({"preset": "cockroachdb"}, one), 1)


if __name__ == "__main__":
    unittest.main()
