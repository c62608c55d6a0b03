#!/usr/bin/env python3
"""The diagnosis of runs whose causes and numbers can be worked out by hand.

usage: tests/sim/run/diagnosis/diagnosis.py FAULTLINE
"""
import csv
import json
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "support"))
from program import Findings, findings_of, output, pick, played, scratch, summary_of  # noqa: E402


def service(cores=4, nodes=1, **settings):
    return {"model": "microservice", **settings, "hosts": (nodes, cores)}


def design(services, load, duration="20s", faults=(), **clients):
    """Each service has a zone of its own, and the first is the clients' target."""
    zones, placed = {}, {}
    for name, settings in services.items():
        placed[name] = {**settings, "on": "dc/" + name}
        nodes, cores = placed[name].pop("hosts", (1, 4))
        zones[name] = {"hosts": nodes, "host": {"cores": cores}}
    arrivals = {"constant": f"{load}/s"} if isinstance(load, int) else load
    users = {"target": next(iter(services)), "arrivals": arrivals, "mix": {"get": 1}, **clients}
    return {"duration": duration, "topology": {"regions": {"dc": {"zones": zones}}},
            "services": placed, "workloads": {"users": users}, "faults": list(faults)}


class Case(unittest.TestCase):
    def run_scenario(self, scenario, *words):
        with scratch():
            self.result = played(scenario, *words)
            self.series = list(csv.DictReader(Path("out/timeseries.csv").read_text().splitlines()))
        self.scenario = scenario
        self.found = Findings(self.result)
        self.episodes = self.result["diagnosis"]["episodes"]
        self.users = self.result["workloads"]["users"]
        return self.episodes[0] if self.episodes else None

    def assert_limit(self, limit, resource, of):
        self.assertEqual((limit["resource"], limit["of"]), (resource, of))


class Limits(Case):
    def test_a_pool_is_named_with_its_setting_and_its_hold_time(self):
        """Five connections, held for 50 ms, carry 100 of the 150 requests a second."""
        api = service(upstream="db", connection_protocol="http/1.1", connection_limit=5)
        episode = self.run_scenario(design({"api": api, "db": service(wait="50ms")}, 150))
        self.assert_limit(episode["limit"], "connections", "api")
        self.assertEqual(episode["limit"]["to"], "db")
        self.assertAlmostEqual(episode["delay"]["seconds"], 0.051, delta=0.001)
        limit = self.found["episode_limit"]["limit"]
        self.assertEqual(pick(limit, "of", "noun", "to", "settings.0.name"),
                         ("api", "connection pool", "db", "connection_limit"))
        hop = self.users["latency_by_hop"]["all"]["p99"]["hops"][1]
        self.assertLess(hop["network"], 0.002)
        self.assertGreater(hop["queue"], 0.3)
        use = {row["value"] for row in self.series if 1 <= float(row["time"]) < 19 and
               (row["name"], row["metric"]) == ("api/0:connections>db", "utilisation")}
        self.assertEqual(use, {"1"})

    def test_a_full_pool_above_saturated_cores_is_a_symptom(self):
        """One core serves 100 of 200 requests a second, and the queue in front sheds the rest."""
        services = {"api": service(upstream="db", threads=8, queue=4),
                    "db": service(1, work="10ms")}
        episode = self.run_scenario(design(services, 200))
        self.assert_limit(episode["limit"], "cpu", "db")
        self.assertAlmostEqual(episode["symptom"]["value"], 0.5, delta=0.01)
        threads, = [each for each in self.result["resources"]["all"]
                    if each["resource"] == "threads"]
        self.assertAlmostEqual(threads["refused"], 2000, delta=20)

    def test_those_who_fill_a_pool_are_named_with_their_own_hold_time(self):
        """Six reports a second want 12 connections of 10, and 100 pages half of one."""
        app = {"model": "application", "connection_protocol": "http/1.1", "connection_limit": 10,
               "timeout": "30s",
               "endpoints": {"page": [{"call": "db/row"}], "report": [{"call": "db/table"}]}}
        db = {"model": "application",
              "endpoints": {"row": [{"work": "5ms"}], "table": [{"delay": "2s"}]}}
        scenario = design({"app": app, "db": db}, 100, "40s", mix={"page": 1}, timeout="30s")
        scenario["workloads"]["reports"] = {"target": "app", "mix": {"report": 1}, "start": "10s",
                                            "arrivals": {"constant": "6/s"}, "timeout": "30s"}
        episode = self.run_scenario(scenario)
        self.assertEqual(episode["limit"]["user"]["workload"], "reports")
        self.assertAlmostEqual(episode["limit"]["user"]["share"], 12 / 12.5, delta=0.02)
        self.assertAlmostEqual(episode["delay"]["seconds"], 2, delta=0.01)

    def test_headroom_is_that_of_the_heaviest_mix(self):
        """For 10 s, 20 heavy requests a second add 2 cores' work to 0.4 of 400 light ones."""
        api = {"model": "application",
               "endpoints": {"light": [{"work": "1ms"}], "heavy": [{"work": "100ms"}]}}
        scenario = design({"api": api}, 400, "40s", mix={"light": 1})
        scenario["workloads"]["batch"] = {"target": "api", "mix": {"heavy": 1}, "start": "30s",
                                          "arrivals": {"constant": "20/s"}}
        self.run_scenario(scenario)
        limit = self.found["busiest_time"]["limit"]
        self.assertEqual(pick(limit, "of", "resource", "from", "until"), ("api", "cpu", 30, 40))
        self.assertAlmostEqual(limit["load"], 420, delta=0.5)
        self.assertAlmostEqual(limit["utilisation"], 0.6, delta=0.005)

    def test_a_host_that_was_idle_is_saturated_from_its_first_interval(self):
        self.run_scenario(design({"api": service(1, work="10ms")}, 150, start="5s", stop="8s"))
        use = [float(row["value"]) for row in self.series
               if (row["name"], row["metric"]) == ("api/0:cpu", "utilisation")]
        self.assertGreater(use[0], 0.99)

    def test_one_slow_node_stands_out_from_the_rest(self):
        """Each of four nodes has 50 requests of 5 ms a second, and one a tenth of its speed."""
        slow = {"at": "5s", "for": "10s", "slow": {"target": "dc/api/0", "factor": 0.1}}
        episode = self.run_scenario(design({"api": service(1, 4, work="5ms")}, 200, faults=[slow],
                                           contact="round_robin", client="naive"))
        self.assertEqual(episode["limit"]["on"], 1)
        self.assertAlmostEqual(episode["limit"]["elsewhere"], 0.25, delta=0.02)

    def test_a_scaled_run_counts_at_full_size(self):
        scenario = design({"api": service(1, 10)}, 1000, client="naive",
                          faults=[{"at": "5s", "for": "2s", "crash": "dc/api"}])
        episode = self.run_scenario(scenario, "--scale", "0.2")
        self.assertAlmostEqual(episode["symptom"]["affected"], 2000, delta=100)

    def test_conflicts_are_laid_to_the_locks(self):
        saga = {"model": "saga", "style": "try_confirm_cancel", "hosts": (4, 4)}
        self.run_scenario(design({"saga": saga}, {"closed": {}}, "2s", mix={"transaction": 1},
                                 sessions=10, keys={"count": 10}))
        failed = self.users["phases"]["all"]["failed"]
        self.assertEqual(self.found.ids[0], "aborts")
        self.assertEqual(pick(self.found["aborts"], "aborted", "verdict.share", "verdict.noun"),
                         (failed, 1, "row locks"))

    def test_a_closed_loop_has_a_bottleneck_and_no_episode(self):
        self.run_scenario(design({"api": service(1, work="10ms")}, {"closed": {"think": "0s"}},
                                 sessions=8))
        self.assertEqual(self.episodes, [])
        self.assert_limit(self.result["diagnosis"]["bottleneck"], "cpu", "api")
        self.assertAlmostEqual(self.result["diagnosis"]["bottleneck"]["waiting"], 7, delta=0.3)

    def test_a_busy_queue_is_no_episode(self):
        scenario = design({"api": service(1, work="exponential(8ms)")}, {"poisson": "100/s"},
                          "120s", timeout="5s")
        for seed in range(4):
            self.assertIsNone(self.run_scenario(scenario, "--seed", str(seed)))


class Episodes(Case):
    def test_a_surge_is_judged_over_its_own_time(self):
        """For 5 s of 60, 400 requests a second meet a core that serves 100."""
        scenario = design({"api": service(1, work="10ms", threads=2, queue=2)}, 40, "60s")
        scenario["workloads"]["crowd"] = {"target": "api", "arrivals": {"constant": "360/s"},
                                          "start": "30s", "stop": "35s"}
        episode = self.run_scenario(scenario)
        self.assertEqual(episode["of"], "crowd")
        self.assert_limit(episode["limit"], "cpu", "api")
        self.assertAlmostEqual(episode["from"], 30, delta=0.1)
        self.assertAlmostEqual(episode["to"], 35, delta=0.1)
        self.assertAlmostEqual(episode["trigger"]["load"], 400, delta=15)
        self.assertAlmostEqual(episode["trigger"]["usual_load"], 40, delta=1)
        self.assertAlmostEqual(episode["symptom"]["value"], 0.75, delta=0.03)

    def test_a_brownout_is_one_episode(self):
        """Four threads, held for a second, serve 4 of 50 requests a second."""
        services = {"api": service(upstream="db", threads=4, queue=2, timeout="3s"),
                    "db": service()}
        slow = {"at": "5s", "for": "20s",
                "link": {"between": ["dc/api", "dc/db"], "extra_latency": "500ms"}}
        episode = self.run_scenario(design(services, 50, "30s", [slow], timeout="5s"))
        self.assertEqual((len(self.episodes), episode["times"]), (1, 1))
        self.assertAlmostEqual(episode["symptom"]["value"], 0.92, delta=0.01)
        self.assertEqual((episode["delay"]["kind"], episode["delay"]["of"]), ("network", "db"))
        self.assertEqual(self.found["episode"]["symptom"]["outage"], 0)

    def storm(self, **api):
        services = {"api": service(upstream="db", timeout="500ms", retry_attempts=3,
                                   retry_backoff="none", **api), "db": service(1, work="10ms")}
        return self.run_scenario(design(services, 60, "40s",
                                        [{"at": "5s", "for": "3s", "pause": "db/0"}], timeout="3s"))

    def test_retries_keep_an_outage_going(self):
        """Three attempts make 180 of 60 requests a second, and the core serves 100."""
        episode = self.storm()
        self.assertTrue(episode["metastable"])
        self.assertAlmostEqual(episode["amplifier"]["factor"], 3, delta=0.1)
        self.assertEqual(episode["settings"][0]["name"], "retry_attempts")
        told = self.found["episode"]
        self.assertEqual(pick(told, "metastable", "amplifier.text", "amplifier.of"),
                         (True, "retries by api", "db"))
        self.assertAlmostEqual(told["amplifier"]["factor"], 3, delta=0.05)
        self.assertIn("not recovered", summary_of(self.scenario))

    def test_a_storm_that_outlasts_a_spike_is_one_episode(self):
        """The last requests retry after the load has stopped, but that is no recovery."""
        retry = '/workloads/clients/retry={"attempts": 3}'
        result = json.loads(output("run", "lb+app", "--change", "load=10x@5s+2s", "--set", retry,
                                   "--duration", "15s", "--json"))
        errors = [each for each in result["diagnosis"]["episodes"]
                  if each["symptom"]["kind"] == "errors"]
        self.assertEqual([pick(each, "trigger.kind", "metastable") for each in errors],
                         [("surge", True)])
        clients = result["workloads"]["clients"]
        # Three attempts take 3 s, which are the last 12 of 60 steps.
        self.assertEqual(clients["timeline"][0]["served"][-12:], [0] * 12)
        self.assertLess(clients["phases"][result["phases"][-1]["name"]]["served_fraction"], 0.01)

    def test_writes_that_wait_until_the_load_stops_are_not_served(self):
        """Followers serve the reads, which are half of the requests."""
        pause = '/faults=[{"at": "17s", "for": "3s", "pause": "db/0"}]'
        result = json.loads(output(
            "run", "mysql:read_from=followers", "--load", "400/s", "--writes", "50%", "--duration",
            "20s", "--set", "/workloads/clients/timeout=10s", "--set", pause, "--json"))
        clients = result["workloads"]["clients"]
        last = clients["phases"][result["phases"][-1]["name"]]
        self.assertAlmostEqual(last["served_fraction"], 0.5, delta=0.05)
        self.assertAlmostEqual(sum(clients["timeline"][0]["served"][-6:]) / 6, 0.5, delta=0.07)

    def test_with_a_retry_budget_it_ends(self):
        """The backlog of 3 s x 66 requests drains at 34 a second, to half a second's worth."""
        episode = self.storm(retry_budget=0.1)
        self.assertFalse(episode["ongoing"] or episode["metastable"])
        self.assertAlmostEqual(episode["to"], 8 + (198 - 50) / 34, delta=1)

    def test_a_fault_is_blamed_only_for_its_own_services(self):
        scenario = design({"api": service(), "other": service()}, 50, faults=[
            {"label": "ours", "at": "5s", "for": "2s", "crash": "api/0"},
            {"label": "theirs", "at": "5s", "for": "2s", "crash": "other/0"}])
        self.assertEqual(self.run_scenario(scenario)["trigger"]["fault"], "ours")

    def test_the_time_that_a_record_takes_is_no_lag(self):
        """Five records a second of 3 s each keep 15 of 100 consumers busy."""
        services = {"log": {"preset": "kafka", "topics": {"jobs": 100}, "hosts": (3, 4)},
                    "worker": {"model": "worker", "upstream": "log", "wait": "3s",
                               "concurrency": 100}}
        scenario = design(services, 5, "18s", produce={}, keys={"count": 10**6, "uniform": True})
        del scenario["workloads"]["users"]["mix"]
        self.assertIsNone(self.run_scenario({**scenario, "warmup": "6s"}))

    def test_a_group_of_consumers_is_not_blamed_for_the_lag_of_another(self):
        worker = {"model": "worker", "upstream": "log", "session_timeout": "8s", "hosts": (2, 4)}
        services = {"log": {"preset": "kafka", "hosts": (3, 4)}, "a": worker, "b": worker}
        scenario = design(services, 100, faults=[{"at": "5s", "crash": ["a/0", "b/0"]}], produce={})
        del scenario["workloads"]["users"]["mix"]
        self.run_scenario(scenario)
        self.assertEqual(sorted((each["of"], event["service"]) for each in self.episodes
                                for event in each["events"][-1:]), [("a", "a"), ("b", "b")])

    def test_a_stampede_is_judged_while_its_requests_wait(self):
        """While a page of 100 ms is computed anew, 100 more misses come: 2.5 s for four cores."""
        services = {"cache": {"model": "cache", "upstream": "pages", "ttl": "5s", "timeout": "20s"},
                    "pages": service(upstream="db", work="100ms"), "db": {"preset": "postgres"}}
        scenario = design(services, 1000, "30s", keys={"count": 1}, timeout="10s")
        episode = self.run_scenario({**scenario, "warmup": "4s"})
        self.assert_limit(episode["limit"], "cpu", "pages")
        self.assertAlmostEqual(episode["symptom"]["value"], 1.25, delta=0.15)

    def test_trials_have_the_mean_episode(self):
        scenario = design({"api": service()}, {"poisson": "200/s"},
                          faults=[{"at": "5s", "for": "4s", "crash": "api/0"}])
        episode = findings_of(scenario, "--trials", "3")["episode"]
        self.assertEqual(pick(episode, "trigger.fault", "in_trials"), ("crash api/0", 3))
        self.assertTrue(3.985 <= episode["symptom"]["outage"] < 4.095, episode["symptom"])


class Phases(Case):
    def test_what_a_crash_kills_is_not_laid_to_a_harmless_fault(self):
        """At the crash, 200 ms x 50 requests a second are in flight."""
        self.run_scenario(design({"api": service(wait="200ms")}, 50, faults=[
            {"label": "slow", "at": "2s", "for": "8s", "slow": {"target": "dc/api", "factor": 0.5}},
            {"label": "crash", "at": "10s", "for": "1s", "crash": "api/0"}]))
        self.assertEqual(self.users["phases"]["during slow"]["availability"], 1)
        self.assertAlmostEqual(self.users["phases"]["during crash"]["in_flight_at_fault"], 10,
                               delta=1)

    def test_a_pause_does_not_slow_the_time_before_it(self):
        self.run_scenario(design({"api": service(wait="100ms")}, 50, timeout="20s",
                                 faults=[{"at": "2s", "for": "10s", "pause": "api/0"}]))
        before = self.result["services"]["api"]["phases"]["before"]
        self.assertAlmostEqual(before["service_time"], 0.1, delta=0.002)

    def test_a_workload_that_has_stopped_has_nothing_to_recover_from(self):
        self.run_scenario(design({"api": service()}, 50, stop="5s",
                                 faults=[{"at": "10s", "for": "1s", "crash": "api/0"}]))
        self.assertEqual(self.users["recoveries"], [])

    def test_stalls_that_are_usual_delay_no_recovery(self):
        """3 % of the requests take 2 s, with the fault and without it."""
        tick = {"at": "60s", "clock": {"target": "api/0", "step": "1ns"}}
        api = service(cores=16, work="mixture(0.97: 1ms, 0.03: 2s)")
        for seed in "123":
            self.run_scenario(design({"api": api}, 5, "120s", [tick], timeout="10s"),
                              "--seed", seed)
            self.assertEqual(self.users["recoveries"][0]["recovered_after"], 0)

    def test_recovery_is_the_end_of_the_last_outage(self):
        """The follower that was cut off for 10 s returns with a higher term, and deposes the
        leader."""
        etcd = {"preset": "etcd", "pre_vote": False, "hosts": (3, 4)}
        cut = {"at": "5s", "for": "10s", "partition": [["etcd/follower"], ["etcd/leader"]]}
        self.run_scenario(design({"etcd": etcd}, 100, "25s", [cut], mix={"put": 1}))
        self.assertGreater(self.users["recoveries"][0]["recovered_after"], 10)


class StaleReads(Case):
    def test_a_replica_is_named_with_its_lag_and_the_guarantee(self):
        app = {"model": "application",
               "endpoints": {"save": [{"put": "db"}, {"delay": "50ms"}, {"get": "db"}]}}
        db = {"preset": "postgres", "read_from": "followers", "ship_delay": "300ms",
              "hosts": (2, 4)}
        stale = self.run_scenario(design({"app": app, "db": db}, 100, mix={"save": 1}))["stale"]
        self.assertEqual((stale["of"], stale["source"], stale["guarantee"]),
                         ("db", "replica", "read_your_writes"))
        self.assertAlmostEqual(stale["lag"], 0.3, delta=0.02)

    def test_a_cache_is_named_and_its_store_is_not(self):
        """Writes go past the cache, which keeps what it has read."""
        services = {"cache": {"model": "cache", "upstream": "db"}, "db": {"preset": "postgres"}}
        scenario = design(services, 100, keys={"count": 10})
        scenario["workloads"]["writers"] = {"target": "db", "mix": {"put": 1},
                                            "keys": {"count": 10}}
        stale = self.run_scenario(scenario)["stale"]
        self.assertEqual((stale["of"], stale["source"], stale["share"]), ("cache", "cache", 1))
        self.assertEqual(self.found["stale_reads"]["source"]["source"], "cache")
        self.assertNotIn("db is not", self.found.all[0]["text"])


if __name__ == "__main__":
    unittest.main()
