#!/usr/bin/env python3
"""What scenarios from traces use: real endpoint names, cores, cpu_fraction and cache settings.

usage: tests/tools/import/traced_settings.py FAULTLINE
"""
import csv
import json
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))
from program import ProgramCase, faultline, simulate, write  # noqa: E402

ORDER = "GET /orders/{id}"
NAMES = [ORDER, "get /orders/{id}", "oteldemo.CartService/GetCart", 'a, "b" \\ \'c\'', "GET",
         "</script><script>x", "100% ~0 {} {0}", "a", "a.latency", "a b", "a_b", "=1", "é" * 100]


def app(endpoints, **settings):
    return {"model": "application", "nodes": 1, "endpoints": endpoints, **settings}


def design(api, rate=20, **services):
    """The network takes no time, and the topology lists no hosts."""
    return {"duration": "5s", "warmup": "0s",
            "topology": {"regions": {"dc": 0}, "within": {"latency": "0s"}},
            "services": {"api": api, **services},
            "workloads": {"w": {"target": "api", "arrivals": {"constant": f"{rate}/s"},
                                "contact": "round_robin", "retry": {"attempts": 1}}}}


class Case(ProgramCase):
    def simulate(self, scenario, *words):
        _, self.result = simulate(write("s.json", scenario), *words)
        return self.result["workloads"]["w"]["phases"]["all"]

    def lines(self, name):
        return (self.folder / "out" / name).read_text().splitlines()

    def of(self, service):
        return self.result["services"][service]["phases"]["all"]

    def takes(self, metrics, milliseconds):
        self.assertAlmostEqual(metrics["latency"]["mean"] * 1e3, milliseconds, delta=0.05)

    def busy(self, service, share):
        self.assertAlmostEqual(self.of(service)["cpu_utilisation"], share, delta=0.002)

    def refused(self, scenario, place, text):
        done = faultline("validate", scenario, status=2)
        self.assertEqual(len(done.stderr.splitlines()), 1, done.stderr)
        self.assertIn(place, done.stderr)
        self.assertIn(text, done.stderr)


def named_design():
    """Endpoint i takes i ms."""
    scenario = design(app({name: [{"call": "back/" + name}] for name in NAMES}), 50,
                      back=app({name: [{"work": f"{i}ms"}] for i, name in enumerate(NAMES, 1)}))
    scenario["workloads"]["w"]["mix"] = dict.fromkeys(NAMES, 1)
    scenario["expect"] = [
        {"of": of, "metric": metric, "above": f"{i - 0.2}ms", "below": f"{i + 0.2}ms"}
        for i, name in enumerate(NAMES, 1)
        for of, metric in (("w", f"kinds.{name}.latency.p99"), ("back", f"{name}_cpu_time"))]
    return scenario


class Names(Case):
    def test_each_name_has_its_own_metrics_and_history(self):
        self.simulate(named_design())
        self.assertEqual([each["met"] for each in self.result["expectations"]],
                         [True] * 2 * len(NAMES))
        self.assertEqual({json.loads(line)["kind"] for line in self.lines("history.jsonl")},
                         set(NAMES))
        self.assertEqual({len(row) for row in csv.reader(self.lines("timeseries.csv"))}, {5})

    def test_pointers_and_faults(self):
        scenario = named_design()
        del scenario["expect"]
        scenario["faults"] = [{"at": "0s", "abort": {"target": "back", "endpoint": NAMES[1]}}]
        pointer = "/services/back/endpoints/GET ~1orders~1{id}/0/work"
        kinds = self.simulate(scenario, "--set", pointer + "=17ms")["kinds"]
        self.takes(kinds[ORDER], 17)
        self.assertEqual([name for name in NAMES if kinds[name]["availability"] < 1], [NAMES[1]])

    def test_a_worker_calls_it(self):
        self.simulate(design(
            app({"a": [{"publish": "queue"}]}), queue={"preset": "rabbitmq"},
            worker={"model": "worker", "upstream": ["queue", "jobs"], "endpoint": ORDER},
            jobs=app({ORDER: [{"work": "3ms"}]})))
        self.assertAlmostEqual(self.of("jobs")[ORDER + "_cpu_time"], 0.003, delta=1e-4)

    def test_errors_are_located(self):
        self.refused(design(app({ORDER: [{"work": "soon"}]})), "GET ~1orders~1{id}/0/work", "soon")
        for name in ("", "x" * 101, "a\tb"):
            self.refused(design(app({name: [{"work": "1ms"}]})), "/endpoints/", "control")


class Cores(Case):
    @staticmethod
    def sized(cores, rate=20, **settings):
        return design(app({"a": [{"work": "10ms"}]}, cores=cores, **settings), rate)

    def test_sizes(self):
        for cores, milliseconds, share in ((2, 10, 0.1), ("500m", 20, 0.4), (1.6, 12.5, 0.125)):
            scenario = self.sized(cores)
            scenario["topology"].update(regions={"dc": 2}, host={"cores": 0.25})
            self.takes(self.simulate(scenario), milliseconds)
            self.busy("api", share)
            self.assertNotIn("cost", self.of("api"))

    def test_a_later_service_shares_the_host(self):
        scenario = design(app({"a": [{"call": "side"}]}, cores=0.5),
                          side=app({"b": [{"work": "10ms"}]}, on=["api/0"]))
        self.takes(self.simulate(scenario), 20)

    def test_scale_keeps_the_size(self):
        self.takes(self.simulate(self.sized(0.5, nodes=4), "--scale", "0.5"), 20)

    def test_refusals(self):
        self.refused(self.sized(0), "/api/cores", "1024")
        self.refused(self.sized(2, instance_type="m6i.large"), "/api/cores", "remove one")


class CpuFraction(Case):
    def test_of_an_application(self):
        for cores, fraction, milliseconds in ((1, 0.3, 10), (0.5, 0.3, 10), (0.2, 0.3, 15),
                                              (1, 0, 10), (1, 1, 10)):
            self.takes(self.simulate(Cores.sized(cores, cpu_fraction=fraction)), milliseconds)
            self.busy("api", 20 * 0.01 * fraction / cores)
            self.assertAlmostEqual(self.of("api")["a_cpu_time"], 0.01 * fraction)

    def test_speed_changes_only_the_cpu_part(self):
        scenario = Cores.sized(0.5, cpu_fraction=0.3)
        scenario["topology"]["host"] = {"speed": 2}
        self.takes(self.simulate(scenario), 3 + 4)

    def test_of_a_store(self):
        scenario = design(
            app({"a": [{"get": "db", "work": "10ms", "delay": "2ms"}]}, cpu_fraction=0.9),
            db={"preset": "postgres", "nodes": 1, "cores": 0.5, "cpu_fraction": 0.2})
        self.takes(self.simulate(scenario), 12)
        self.busy("db", 20 * 0.002 / 0.5)
        scenario["changes"] = [{"at": "1s", "set": {"/services/db/cpu_fraction": 0.5}}]
        self.refused(scenario, "/changes/0", "cannot change")

    def test_an_unused_one_gets_a_note(self):
        scenario = design(app({"a": [{"get": "db"}]}), db={"preset": "redis", "cpu_fraction": 0.2})
        self.assertIn('"cpu_fraction" has no effect', faultline("validate", scenario).stdout)


class Caches(Case):
    def test_a_delay_holds_no_thread(self):
        steps = [{action: "redis", "delay": "30ms"} for action in ("get", "put", "delete")]
        cache = {"model": "cache", "threads": 1, "work": "0s"}
        self.takes(self.simulate(design(app({"a": steps}), 100, redis=cache)), 90)

    def test_warm_entries_expire_evenly(self):
        get = {"get": "redis", "table": "t", "key": "random", "keys": 800,
               "on_miss": [{"work": "10us"}, {"put": "redis"}]}
        cache = {"model": "cache", "ttl": "5s"}
        self.simulate(design(app({"a": [get]}), 4000, redis=cache), "--no-history")
        hits = [float(row["value"]) for row in csv.DictReader(self.lines("timeseries.csv"))
                if row["metric"] == "hit_ratio" and float(row["time"]) < 5]
        each = len(hits) // 5
        for second in range(5):
            misses = 4000 * (1 - sum(hits[second * each:][:each]) / each)
            # rT = 25; three standard deviations
            self.assertAlmostEqual(misses, 4000 / 26, delta=3 * (4000 / 26) ** 0.5)


if __name__ == "__main__":
    unittest.main()
