#!/usr/bin/python3
"""A run records who was served, on each side of a fault. Usage: served.py PROGRAM"""
import csv
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "support"))
from program import ProgramCase, output, read_json, simulate  # noqa: E402


def run(line):
    """The result, and its only workload."""
    result = simulate(*line.split(), "--load", "60/s", "-j", "1")[1]
    workload, = result["workloads"].values()
    return result, workload


def rows_of(name):
    return list(csv.DictReader(Path(name).read_text(encoding="utf-8").splitlines()))


class Served(ProgramCase):
    def test_a_zone_that_is_cut_off_has_an_outage(self):
        result, clients = run("multi_paxos --partition follower-minority@10s+30s")
        sides = clients["phases"]["during partition"]["sides"]
        self.assertEqual(sides["the majority"]["served_fraction"], 1)
        # The requests of the last second are answered after the heal.
        self.assertAlmostEqual(sides["the minority"]["availability"], 1 / 30, delta=1 / 40)
        self.assertEqual(sides["the minority"]["served_fraction"], 0)
        self.assertLess(clients["phases"]["all"]["outage"]["longest"], 1)  # as it rejoins
        self.assertEqual({each["side"] for each in clients["side_outages"] if each["longest"] > 1},
                         {"the minority"})
        self.assertAlmostEqual(sides["the minority"]["outage"]["longest"], 30, delta=0.5)
        self.assertGreaterEqual(clients["recoveries"][0]["recovered_after"], 29.5)
        symptom = result["diagnosis"]["episodes"][0]["symptom"]
        self.assertEqual(symptom["sides"], ["the minority"])
        self.assertAlmostEqual(symptom["outage"], 30, delta=1)
        series = {each["name"]: each["value"] for each in rows_of("out/timeseries.csv")
                  if each["scope"] == "side" and each["time"] == "20"}
        self.assertEqual(series, {"clients@the minority": "0", "clients@the majority": "1"})

    def test_no_sides_where_regions_stand_for_them_or_nobody_differs(self):
        for words in "etcd --partition minority --regions 3", "postgres --pause leader":
            clients = run(words)[1]
            self.assertNotIn("sides", clients["phases"]["all"])
            self.assertEqual(clients["side_outages"], [])

    def test_the_bridge_of_a_partial_partition_is_spared(self):
        result = run("redis-cluster --partition partial")[0]
        self.assertEqual(result["diagnosis"]["episodes"][0]["symptom"]["sides"],
                         ["us-east-1/a", "us-east-1/b"])

    def test_a_held_request_is_not_served(self):
        clients = run("kafka --crash 2@10s+50s")[1]
        during = next(each for name, each in clients["phases"].items() if "during" in name)
        self.assertEqual((clients["deadline"], during["availability"]), (5, 1))
        self.assertLess(during["served_fraction"], 5 / 50)
        output("plot", "out", "--y", "availability", "--out", "p.csv")
        self.assertEqual({float(each["value"]) for each in rows_of("p.csv")
                          if 15 < float(each["x"]) < 50}, {0})

    def test_availability_and_goodput_of_a_phase_count_the_same_answers(self):
        phases = run("postgres --pause leader@5s+9s --duration 20s --set clients.timeout=3s")[1]
        during = phases["phases"]["during pause db/leader"]
        self.assertGreater(during["availability"], 0.2)  # those sent in the last 3 s of 9
        self.assertEqual((during["served_fraction"], during["goodput"]), (0, 0))

    def test_a_brief_pause_serves_its_requests_in_the_run_but_not_in_its_phase(self):
        phases = run("postgres --duration 15s --pause leader@5s+0.5s")[1]["phases"]
        during = phases.pop("during pause db/leader")
        self.assertEqual((during["availability"], during["served_fraction"]), (1, 0))
        self.assertEqual({each["served_fraction"] for each in phases.values()}, {1})

    def test_a_slow_store_only_delays_requests(self):
        slow = "--slow db:300ms@5s+5s --set clients.timeout=5s"
        phases = run(f"postgres --duration 15s {slow}")[1]["phases"]
        self.assertEqual({each["served_fraction"] for each in phases.values()}, {1})

    def test_a_workload_that_is_always_slow_has_a_longer_deadline(self):
        clients = run("leader_follower:nodes=1 --duration 40s --set clients.timeout=30s "
                      "--set /topology/between_zones/latency=3s")[1]
        self.assertGreater(clients["deadline"], clients["phases"]["all"]["latency"]["p99"])
        self.assertGreater(clients["phases"]["all"]["latency"]["p99"], 5)
        self.assertEqual(clients["phases"]["all"]["served_fraction"], 1)

    def test_the_class_is_that_of_the_side_that_is_worst_off(self):
        for line, letters in {"dynamodb --partition follower-minority": ("-", "C"),
                              "etcd --partition follower-minority": ("C", None),
                              "cassandra --partition minority": ("A", None),
                              "mongodb:w:1 --partition minority": ("-", "A")}.items():
            measured, = run(line)[0]["measured"].values()
            self.assertEqual((measured["partition"], measured.get("partition_by_abadi")), letters)

    def test_trials_have_sides_and_the_deadline(self):
        run("etcd --partition minority --trials 2")
        clients = read_json("out/trials.json")["workloads"]["clients"]
        self.assertEqual(clients["deadline"], 5)
        minority = clients["phases"]["all"]["sides"]["the minority"]
        self.assertEqual(minority["served_fraction"]["trials"], 2)


if __name__ == "__main__":
    unittest.main()
