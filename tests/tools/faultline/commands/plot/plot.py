#!/usr/bin/env python3
"""The charts of plot, against values worked out by hand.

    tests/tools/faultline/commands/plot/plot.py FAULTLINE
"""
import csv
import json
import sys
import unittest
from pathlib import Path
from statistics import mean, median

sys.path.insert(0, str(Path(__file__).resolve().parents[4] / "support"))
from program import ProgramCase, call, output, read_json  # noqa: E402

LIGHT = "--load 200/s --duration 5s"


def table(line):
    call("plot", *line.split(), "--out", "t.csv")
    return list(csv.DictReader(Path("t.csv").read_text().splitlines()))


def values(line):
    return [float(row["value"]) for row in table(line)]


def between(rows, start, end, **columns):
    return [float(row["value"]) for row in rows
            if start <= float(row["x"]) < end and columns.items() <= row.items()]


def chart(line):
    call("plot", *line.split(), "--out", "a.json")
    return read_json("a.json")


def marks(view, field):
    return [row for layer in view["layer"] for row in layer["data"]["values"] if field in row]


class Charts(ProgramCase):
    def test_one_key_loads_one_shard(self):
        words = f"mongodb --shards 3 --keys 1 {LIGHT}"
        loads = values(f"{words} --x shard")
        self.assertEqual(sorted(round(load, -2) for load in loads), [0, 0, 200])
        call(*f"run {words} --no-report --out r".split())
        self.assertEqual(values("r --x shard"), loads)
        self.assertEqual(len(values("r --x node")), 9)

    def test_capacity_is_cores_over_cpu_time(self):
        found = values(f"raft --nodes 1 --set cores=2 {LIGHT} --x work=2ms,4ms --y capacity")
        self.assertEqual([round(each, -1) for each in found], [1000, 500])

    def test_quorums_without_stale_reads_are_visible_and_not_called_safe(self):
        call(*f"plot quorum:ap --regions 3 --keys 20 --x R=1,3 --series W=1..3 {LIGHT} "
             "--y stale_reads --out a.json".split())
        spec = read_json("a.json")
        self.assertNotIn("none", " ".join(spec["title"]["text"]))
        self.assertEqual(spec["layer"][0]["mark"]["type"], "bar")
        self.assertEqual([(row["x"], row["series"]) for row in spec["layer"][0]["data"]["values"]
                          if row["remark"]], [("1", "W = 1"), ("1", "W = 2")])
        self.assertTrue(spec["title"]["subtitle"][0].endswith(";"))

    def test_the_minority_reads_from_one_replica_but_cannot_write_to_two(self):
        rows = table("quorum:ap,W=2 --regions 3 --partition minority@3s+6s --duration 12s "
                     "--load 300/s --y read_availability,write_availability --series side")
        self.assertEqual(
            [set(between(rows, 4, 6, series=side, metric=f"kinds.{kind}.availability"))
             for side in ("the majority", "the minority") for kind in ("get", "put")],
            [{1}, {1}, {1}, {0}])

    def test_parts_add_up_to_the_whole(self):
        words = ("quorum:ap --partition minority@3s+3s --load 200/s --duration 9s --keys 10 "
                 "--set /interval=1s --set /warmup=1s")
        [lost] = values(f"{words} --y lost_writes")
        self.assertGreater(lost, 0)
        for split in ("--x time", "--series side", "--series side --x scenario"):
            self.assertEqual(sum(values(f"{words} --y lost_writes {split}")), lost, split)
        for whole, parts in (("goodput", "read_goodput,write_goodput --x time"),
                             ("messages", "messages --x time"), ("load", "load --series node")):
            self.assertAlmostEqual(sum(values(f"{words} --y {parts}")),
                                   sum(values(f"{words} --y {whole}")), msg=whole)

    def test_a_write_is_seen_in_one_of_three_regions_until_it_travels(self):
        rows = table("quorum:ap --regions 3 --keys 100 --duration 10s --y fresh_reads")
        self.assertAlmostEqual(mean(between(rows, 0.002, 0.025)), 1 / 3, delta=0.05)
        self.assertGreater(mean(between(rows, 0.1, 10)), 0.999)

    def test_the_first_of_two_timeouts_starts_the_election(self):
        # The lesser of two draws from 1 to 2 s has a median of 2 - sqrt(1/2) s. Both began up to
        # a heartbeat of 0.1 s before the crash.
        times = values("raft --crash leader@2s+6s --duration 8s --cdf election_time")
        self.assertEqual(len(times), 40)
        self.assertGreater(min(times), 0.9)
        self.assertAlmostEqual(median(times), 1.24, delta=0.15)

    def test_throughput_ends_in_overload_at_cores_over_cpu_time(self):
        spec = chart("raft:cores=2,work=1ms --nodes 1 --x throughput --y p99")
        self.assertAlmostEqual(max(row["x"] for row in marks(spec, "x")), 2000, delta=60)
        self.assertIn("overloaded", marks(spec, "label")[0]["label"])

    def test_a_metric_that_hardly_shows_is_provoked(self):
        # 100 writes a second that wait 200 ms to be sent: a crash of the primary takes about 20.
        words = "postgres:async postgres:sync --load 400/s --crash leader@3s+40s --y lost_writes"
        [lost, safe] = values(words)
        self.assertAlmostEqual(lost, 20, delta=12)
        self.assertEqual(safe, 0)
        caption = " ".join(chart(words)["title"]["subtitle"])
        self.assertIn("a replication delay of 200 ms", caption)
        self.assertLess(max(values(f"{words} --no-reruns")), 2)
        quorums = "quorum:ap --x R=1,3 --duration 3s --y stale_reads"
        self.assertGreater(max(values(quorums)), 0.1)
        flat = chart(f"{quorums} --no-reruns")
        self.assertNotIn("stale_reads", " ".join(flat["title"]["subtitle"]))

    def test_the_limit_is_the_one_that_run_names(self):
        spec = chart("postgres --keys 1 --writes 100% --load 2000/s --x throughput --y p99")
        self.assertIn("limited by the row locks", " ".join(spec["title"]["subtitle"]))

    def test_every_latency_chart_shows_failures(self):
        words = "quorum --crash all@2s+2s --load 200/s --duration 6s"
        [_, failed] = chart(f"{words} --y p99")["concat"]
        self.assertEqual(max(row["value"] for row in marks(failed, "value")), 100)
        spec = chart(f"{words} --set /warmup=0s --cdf latency --phase all")
        self.assertAlmostEqual(max(row["share"] for row in marks(spec, "share")), 67, delta=5)
        bars = chart(f"quorum:cp --regions 3 --partition minority@2s+5s {LIGHT} --y p99 "
                     "--series side --x scenario")
        self.assertIn(("minority side", "100\u00a0% failed"),
                      [(bar["x"], bar["remark"]) for bar in marks(bars, "remark")])
        dots = marks(chart(f"{words} --show operations"), "outcome")
        self.assertEqual({dot["outcome"] == "ok" for dot in dots if 2.1 < dot["x"] < 2.9}, {False})

    def test_roles_and_terms(self):
        rows = marks(chart("raft --crash leader@2s+4s --load 9/s --duration 8s --show roles"), "to")
        [first, second] = sorted({(row["x"], row["to"], row["term"]) for row in rows
                                  if row.get("role") == "leader"})
        self.assertEqual((round(first[1], 2), first[2], second[2]), (2, 1, 2))
        self.assertTrue(2.9 < second[0] < 4.1)

    def test_refusals(self):
        sweep = f"sweep quorum {LIGHT} --trials 1 --no-report --out s --vary R=1,2"
        call(*sweep.split())
        for line, text in (("plot etcd --x shard", "--shards"),
                           ("plot etcd --y availability --series side", "--partition"),
                           ("plot etcd --y outage --x time", "--x scenario"),
                           ("plot etcd --cdf election_time", "--crash"),
                           ("plot raft --x throughput --y p99", "work="),
                           ("plot s --x R --y stale_reads --series region", "name the scenario"),
                           ("plot etcd --x node --y p99", "--y load"),
                           (f"{sweep},3 --resume", "was [1,2], now [1,2,3]")):
            self.assertIn(text, output(*line.split(), status=2))


def said(line):
    return " ".join(output("plot", *line.split(), "--out", "a.json").split())


def axis(view, channel):
    return next(layer["encoding"][channel] for layer in view["layer"]
                if "scale" in layer["encoding"].get(channel, {}))


class Answers(ProgramCase):
    """The terminal and the caption say what was found."""

    def test_values_and_the_most_extreme(self):
        # 30 requests a second of 10, 20 and 30 ms keep one core 30, 60 and 90 % busy.
        write_server("30/s")
        text = said("one.json --x work=10ms,20ms,30ms --y cpu")
        self.assertRegex(text, r"cpu is highest at work = 30ms: (89|90)\.\d %, "
                               r"against (29|30)\.\d % at work = 10ms")
        self.assertRegex(text, r"work 10ms 20ms 30ms cpu \S+ % (59|60)\.\d %")
        self.assertNotIn("flat", text)

    def test_a_flat_line_names_its_assumption_in_the_chart_too(self):
        words = f"app+redis+postgres {LIGHT} --x ttl=1s,10s,100s"
        for name, text in (("stale_reads", said(f"{words} --y stale_reads")),
                           ("stale reads", " ".join(read_json("a.json")["title"]["subtitle"]))):
            self.assertIn(f"{name} is flat over ttl", text)
            self.assertIn("writes invalidate the entries of redis", text)
        self.assertNotIn("invalidate", said(f"{words} --y availability"))
        self.assertIn("highest at ttl = 9s",
                      said(f"cache --set cache.writes=pass_through {LIGHT} --x ttl=10ms,9s "
                           "--y stale_reads"))
        self.assertIn("never full", said(f"{words.split('--x')[0]} --x app.threads=50,99 --y p50"))

    def test_noise_is_not_a_result(self):
        # Without CPU time nothing queues, so the load cannot change the latency.
        text = said("quorum --duration 2s --x load=200,300,400 --y p99 --trials 4")
        self.assertRegex(text, "p99 (stays within its noise|is flat) over load.*no CPU time")
        self.assertNotIn("highest", text)

    def test_one_stale_read_is_no_trend(self):
        text = said("app+redis+postgres --duration 5s --x ttl=1s,10s,100s --y stale_reads")
        self.assertRegex(text, "(within its noise|is flat) over ttl.*writes invalidate")

    def test_the_worst_interval(self):
        text = said("quorum --load 50 --duration 9s --set /interval=1s --crash all@5s+3s "
                    "--y availability")
        self.assertIn("availability is lowest at 5 s: 0 %, against 100 %", text)
        self.assertIn("leaves out failed requests, which were up to 100 %",
                      said("quorum --load 50 --duration 9s --crash all@5s+3s --y p99"))

    def test_logarithmic_only_if_given_so_or_over_three_decades(self):
        write_server("1/s")
        for given, kinds in (("1ms,50ms,99ms", [None, "linear"]),
                             ("1ms,4ms,16ms", ["log", "linear"]),
                             ("0.1ms,400ms,800ms", ["log", "log"])):
            spec = chart(f"one.json --x work={given} --y service_time")
            self.assertEqual([axis(spec, each)["scale"].get("type") for each in "xy"], kinds, given)

    def test_panels_of_one_unit_share_their_scale(self):
        spec = chart(f"postgres {LIGHT} --x writes=10%,90% --y p50,p99,cpu")
        p50, p99, cpu = [axis(view, "y")["scale"] for view in spec["concat"]]
        self.assertEqual(p50, p99)
        self.assertNotEqual(p50, cpu)

    def test_one_panel_with_titles_and_names(self):
        words = f"postgres {LIGHT} --x writes=10%,90% --y p50+p99"
        spec = chart(words)
        self.assertEqual({row["series"] for row in marks(spec, "series")}, {"median", "p99"})
        self.assertEqual(axis(spec, "y")["title"], ["latency (ms)"])
        spec = chart(f"""{words} --x-title <a> --y-title b'" --legend usual,slow'")""")
        self.assertEqual({row["series"] for row in marks(spec, "series")}, {"usual", "slow'\")"})
        self.assertEqual([axis(spec, each)["title"] for each in "xy"], ["<a>", ["b'\""]])

    def test_bars_with_a_shared_and_a_plain_panel(self):
        spec = chart(f"postgres etcd {LIGHT} --x scenario --y p50+p99,availability")
        self.assertEqual(len(spec["concat"]), 2)

    def test_one_metric_against_another(self):
        write_server("30/s")
        spec = chart("one.json --x work=10ms,20ms --y service_time --against cpu")
        self.assertEqual({(round(row["x"], -1), round(row["value"])) for row in marks(spec, "x")},
                         {(30, 10), (60, 20)})

    def test_reads_and_writes_behind_an_application(self):
        write_server(None, services={
            "api": {"model": "application", "endpoints": {
                "show": [{"work": "10ms"}, {"get": "db"}],
                "save": [{"work": "30ms"}, {"put": "db"}]}},
            "db": {"model": "quorum"}},
            workloads={"users": {"arrivals": {"constant": "10/s"}, "target": "api"}})
        call(*"run one.json --no-report --out r".split())
        for words in "one.json", "r", "one.json --x time":
            read, write = (median(values(f"{words} --y {each}_p50")) for each in ("read", "write"))
            self.assertTrue(0.010 < read < 0.015 and 0.030 < write < 0.035, (words, read, write))
        self.assertTrue(0.010 < median(values("one.json --cdf read_latency")) < 0.015)

    def test_each_seed_and_trial_draws_its_ring(self):
        # The larger arc of two points is uniform from 1/2 to 1, so the imbalance is from 1 to 2.
        words = ("raft --nodes 1 --shards 2 --set virtual_nodes=1 --keys uniform --load 2000/s "
                 "--duration 1s --y imbalance --x partitioner=")
        [ring] = table(f"{words}consistent --trials 12")
        [slots] = table(f"{words}directory --trials 12".replace("--set virtual_nodes=1", ""))
        self.assertGreater(float(ring["high"]) - float(ring["low"]), 0.2)
        self.assertLess(float(slots["high"]), 1.1)
        seeds = [values(f"{words}consistent --seed {seed}")[0] for seed in (1, 2, 3, 3)]
        self.assertGreater(max(seeds), 1.15 * min(seeds))
        self.assertEqual(seeds[2], seeds[3])
        # A plain run has the ring of the first trial, and ring_seed keeps it for other seeds.
        run = "run " + words.replace("--y imbalance --x", "--json --set") + "consistent --seed 3"
        whole = json.loads(call(*run.split()).stdout)["services"]["db"]["phases"]["all"]
        self.assertEqual(whole["imbalance"], seeds[2])
        [kept] = table(f"{words}consistent --set ring_seed=3 --trials 12")
        self.assertAlmostEqual(float(kept["value"]), seeds[2], delta=0.06)
        jump = "run raft --shards 2 --set partitioner=jump --set ring_seed=3"
        self.assertIn("without a ring", output(*jump.split(), status=2))

    def test_refusals(self):
        for words, text in (("--y p50+cpu", "different units"), ("--y p50+", "lacks a metric"),
                            ("--y p50 --against cpu --x time", "a run for each point"),
                            ("--against cpu", "needs another"), ("--y p50,p50", "twice"),
                            ("--y p50 --y-title a --y-title b", "panels"),
                            ("--y p50+p99 --legend a,a", "twice"),
                            ("--y p50+p99 --legend a", "median; p99")):
            self.assertIn(text, output(*f"plot etcd {LIGHT} {words}".split(), status=2))


def write_server(rate, timeout="5s", **more):
    """One core at 10 ms answers at most 100 requests a second."""
    Path("one.json").write_text(json.dumps({
        "duration": "8s", "interval": "1s", "settle": "30s",
        "services": {"app": {"model": "microservice", "nodes": 1, "cores": 1, "work": "10ms"}},
        "workloads": {"clients": {"arrivals": {"constant": rate}, "timeout": timeout}}, **more}))


class Agreement(ProgramCase):
    """Other commands name, vary and count as plot does."""

    def test_throughput_never_exceeds_the_capacity(self):
        write_server("30/s")
        spike = "one.json --change load=10x@3s+1s"
        call(*f"run {spike} --no-report --out r".split())
        for words in (f"{spike} --y throughput", "r --y goodput", "r --y goodput --series region",
                      f"{spike} --writes 0% --y read_goodput"):
            self.assertAlmostEqual(max(values(f"{words} --x time")), 100, delta=1, msg=words)
        self.assertRegex(Path("r/timeseries.csv").read_text(),
                         "3,workload,clients,goodput,(299|300|301)")

    def test_a_stored_result_wins_over_the_lesson_of_its_name(self):
        write_server("30/s")
        call(*"run one.json --no-report --out cap/quorum-cp".split())
        self.assertAlmostEqual(max(values("cap/quorum-cp --x time --y throughput")), 30, delta=15)

    def test_the_goodput_of_endpoints_adds_up(self):
        call(*"run url-shortener --load 100 --duration 9s --slow db:200ms@6s+1s --no-report "
             "--out r".split())
        for workload in read_json("r/result.json")["workloads"].values():
            for phase in workload["phases"].values():
                self.assertAlmostEqual(sum(each["goodput"] for each in phase["kinds"].values()),
                                       phase["goodput"])

    def test_an_alias_is_its_metric(self):
        write_server("30/s", expect=[
            {"metric": "p99", "above": "10ms", "below": "12ms"},
            {"metric": "cpu", "of": "app", "above": "29%", "below": "31%"},
            {"metric": "cost", "above": 0}])
        call(*"run one.json --no-report --out r".split())
        self.assertEqual([each["value"] for each in read_json("r/result.json")["expectations"]],
                         values("r --x scenario --y p99,cpu,cost"))
        search = "frontier one.json --vary cores=1,2 --trials 2 --minimize cost --where".split()
        self.assertRegex(output(*search, "cpu < 20%"), "cheapest.*cores=2")
        self.assertIn("unknown metric", output(*search, "p99 of app < 1s", status=2))

    def test_late_answers_meet_no_expectation_of_availability(self):
        # The pause holds the requests of 8 s of 20 until it ends.
        write_server("10/s", "30s", duration="20s",
                     faults=[{"at": "4s", "for": "8s", "pause": "app/0"}],
                     expect=[{"metric": "availability", "above": share} for share in (0.99, 0.5)])
        call(*"run one.json --no-report --out r".split(), status=1)
        call(*"run one.json --trials 2".split(), status=1)
        late, in_time = read_json("r/result.json")["expectations"]
        self.assertAlmostEqual(late["value"], 0.6, delta=0.01)
        self.assertEqual((late["met"], in_time["met"]), (False, True))
        self.assertEqual(values("r --x scenario --y availability --phase all"), [late["value"]])

    def test_served_fraction_of_a_time_series_that_predates_it(self):
        write_server("10/s")
        call(*"run one.json --no-report --out r".split())
        series = Path("r/timeseries.csv")
        lines = series.read_text().splitlines(keepends=True)
        series.write_text("".join(line for line in lines if ",served_fraction," not in line))
        self.assertEqual(values("r --x time --y served_fraction"), [1] * 8)

    def test_a_name_that_looks_like_a_formula(self):
        for name in "=users", "+1", "-a;b":
            write_server(None, workloads={name: {"arrivals": {"constant": "30/s"}}})
            call(*"run one.json --no-report --out r".split())
            for source in "one.json", "r":
                rows = table(f"{source} --x time --y operations")
                self.assertEqual({row["of"] for row in rows}, {"'" + name})
            self.assertNotIn("'" + name, json.dumps(chart("r --y p99")))

    def test_an_interrupted_sweep_has_gaps(self):
        call(*"sweep quorum --duration 1s --vary R=1..3 --trials 1 --no-run --out s".split())
        for task in "13":
            call("sweep-task", "s", task)
        call("sweep-collect", "s")
        self.assertEqual([(row["x"], row["value"] != "") for row in table("s --x R --y p50")],
                         [("1", True), ("2", False), ("3", True)])
        caption = " ".join(chart("s --x R --y p50")["title"]["subtitle"]).replace("\u00a0", " ")
        self.assertIn("an unfinished sweep, with 2 of 3 points", caption)
        call(*"sweep --resume --no-report --out s".split())
        self.assertNotIn("unfinished", json.dumps(chart("s --x R --y p50")))

    def test_a_sweep_varies_what_a_plot_varies(self):
        for axis in ("load=50,0.1k", "crash=0..2", "writes=10%,90%", "regions=1,3", "N=3,5"):
            name = axis.split("=")[0]
            words = "quorum --duration 3s --trials 2" + " --load 50" * (name != "load")
            call(*f"sweep {words} --vary {axis} --no-run --out {name}".split())
            call(*f"sweep --resume --no-report --out {name}".split())
            metrics = "--y p99,availability --phase all"
            self.assertEqual(table(f"{name} --x {name} {metrics}"),
                             table(f"{words} --x {axis} {metrics}"), axis)
        self.assertIn("0% to 100%",
                      output(*"sweep quorum --vary writes=10%,200% --out s".split(), status=2))


if __name__ == "__main__":
    unittest.main()
