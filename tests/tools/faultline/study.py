#!/usr/bin/env python3
"""Studies, and the conditions that `compare` tries by itself."""
import csv
import json
import shlex
import signal
import subprocess
import sys
import time
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))
from program import PROGRAM, ProgramCase, call, output, read_json, write  # noqa: E402

FILE = {"duration": "20s", "services": {"db": {"preset": "etcd"}},
        "workloads": {"users": {"arrivals": {"poisson": "50/s"}}},
        "designs": {"three": {"db.nodes": 3}, "five": {"db.nodes": 5}},
        "conditions": {"two down": {"crash": "2@5s+10s"}, "four down": {"crash": "4@5s+10s"}}}


def table(*words):
    """The cells of each row of the CSV file, by condition and metric."""
    output("compare", *words, "--out", "table.csv")
    rows = list(csv.reader(Path("table.csv").read_text().splitlines()))
    return {(row[0], row[1]): row[3:] for row in rows}


def tried(line):
    """What follows the main screen."""
    return output(*line.split()).split("\nMore: ")[1].partition("\n")[2]


class Study(ProgramCase):
    def test_five_nodes_survive_two_crashes_and_three_do_not(self):
        found = table(write("s.json", FILE))
        three, five = map(float, found["two down", "longest outage"])
        self.assertAlmostEqual(three, 11, delta=1.5)
        self.assertLess(five, 3)
        self.assertIn(("normal", "write p50"), found)

    def test_a_condition_that_does_not_fit_one_design_runs_for_the_other(self):
        found = table(write("s.json", FILE))
        self.assertEqual(found["four down", "availability"][0], "not run")
        self.assertLess(float(found["four down", "availability"][1]), 0.05)
        self.assertIn('"four down" does not fit three: db has only 3 nodes',
                      output("validate", "s.json"))

    def test_an_error_names_its_design_and_its_condition_before_anything_runs(self):
        for change, design, condition in [
                ({"designs": {"a": {}, "b": {"db.nodez": 5}}}, "b", "normal"),
                ({"conditions": {"typo": {"crash": "nobody"}}}, "three", "typo")]:
            for words in (["validate"], ["compare", "--out", "out"]):
                file = write("s.json", FILE | change)
                message = call(words[0], file, *words[1:], status=2).stderr
                self.assertIn(f'the design "{design}" under the condition "{condition}"', message)
                self.assertFalse(Path("out").exists())
        self.refused(FILE | {"designs": {"a": 3}}, "/designs/a", "object")
        self.assertIn("is no condition", call("compare", "etcd", "--under", "x", status=2).stderr)

    def test_the_conditions_of_all_files_run_with_one_seed(self):
        plain = {key: FILE[key] for key in ("duration", "services", "workloads")}
        shared = {"two down": FILE["conditions"]["two down"]}
        first = write("a.json", plain | {"conditions": shared})
        second = write("b.json",
                       plain | {"seed": 7, "conditions": shared | {"busy": {"load": "2x"}}})
        done = call("compare", first, second, "--json")
        found = json.loads(done.stdout)
        self.assertEqual(found["conditions"], ["normal", "two down", "busy"])
        self.assertIn("the seed 7 of b.json is not used", done.stderr)
        self.assertEqual([each["command"] for each in found["cells"][:2]],
                         ["faultline run a.json", "faultline run b.json --set /seed=1"])
        write(second, plain | {"conditions": {"two down": {"crash": "1"}}})
        self.assertIn("two conditions", output("compare", first, second, status=2))

    def test_expectations_are_checked_under_added_faults(self):
        file = write("s.json", FILE | {"conditions": {"two down": FILE["conditions"]["two down"]},
                                       "expect": [{"metric": "outage.longest", "below": "5s"},
                                                  {"metric": "ok", "phase": "steady", "above": 0}]})
        unmet = json.loads(output("compare", file, "--json", status=1))["unmet"]
        self.assertEqual([each["scenario"] for each in unmet], ['three under "two down"'])
        done = call("run", file, "--crash", "2@5s+10s", "--json", status=1)
        self.assertEqual([each["met"] for each in json.loads(done.stdout)["expectations"]], [False])
        self.assertIn('no phase "steady"', " ".join(done.stderr.split()))

    def test_a_cell_is_the_run_of_its_command(self):
        words = ["postgres", "etcd", "--load", "40/s", "--seed", "7", "--under", "crash=leader"]
        outages = table(*words)["crash=leader", "longest outage"]
        cells = json.loads(output("compare", *words, "--json"))["cells"][2:]
        for cell, outage in zip(cells, outages, strict=True):
            facts = json.loads(output(*shlex.split(cell["command"])[1:], "--json"))["facts"]
            self.assertAlmostEqual(facts["workloads"]["clients"]["outage"]["length"],
                                   float(outage), delta=0.001)

    def test_a_command_has_what_its_design_took_from_the_others(self):
        for words in ["app+postgres", "cdn+app+postgres"], ["postgres", "app+postgres"]:
            found = json.loads(output("compare", *words, "--load", "20/s", "--duration", "8s",
                                      "--under", "crash=db/0", "--json"))
            together = json.loads(output("compare", *words, "--load", "20/s", "--duration", "8s",
                                         "--json"))
            alone = json.loads(output(*shlex.split(found["cells"][0]["command"])[1:], "--json"))
            self.assertEqual(alone["workloads"], together[0]["workloads"])

    def test_a_condition_replaces_a_setting_and_may_have_lists(self):
        found = json.loads(output("compare", "etcd", "--load", "20/s", "--duration", "8s",
                                  "--under", "nodes=5, crash=db/0,db/1 load=30/s", "--json"))
        self.assertEqual(shlex.split(found["cells"][1]["command"])[2:],
                         ["etcd", "--duration", "8s", "--nodes", "5",
                          "--crash", "db/0,db/1@3.5s+2.25s", "--load", "30/s"])

    def test_a_condition_does_not_falsify_the_name_of_a_design(self):
        self.assertIn("contradicts", call("compare", "etcd:nodes=3", "etcd:nodes=5",
                                          "--under", "nodes=7", status=2).stderr)

    def test_files_may_differ_in_the_names_of_their_clients_and_share_their_own(self):
        plain = {key: FILE[key] for key in ("duration", "services", "workloads")}
        Path("b").mkdir()
        files = [write("s.json", plain),
                 write("b/s.json", plain | {"workloads": {"others": FILE["workloads"]["users"]}})]
        found = table(*files, "--under", "crash=2@5s+10s")
        self.assertEqual(found["condition", "metric"], files)
        for outage in found["crash=2@5s+10s", "longest outage"]:
            self.assertGreater(float(outage), 9)

    def test_a_design_may_be_another_system(self):
        designs = {"pg": {"db.preset": "postgres"},
                   "c": {"db.CL": "QUORUM", "db.preset": "cassandra"}}
        found = table(write("s.json", FILE | {"designs": designs,
                                              "conditions": {"x": {"crash": "db/0@5s+10s"}}}))
        self.assertGreater(float(found["x", "longest outage"][0]), 9)
        self.assertEqual(found["x", "longest outage"][1], "0")

    def test_names_stay_text(self):
        file = write("s.json", FILE | {"designs": {"=1+1": {}, "a|<b>": {}},
                                       "conditions": {"*x*": {}}})
        self.assertEqual(table(file)["condition", "metric"], ["'=1+1", "a|<b>"])
        output("compare", file, "--out", "table.md")
        self.assertIn(r"| a\|\<b\> |", Path("table.md").read_text())
        self.assertIn(r"| **\*x\*** |", Path("table.md").read_text())

    def test_only_its_own_table_is_replaced(self):
        file = write("s.json", FILE)
        for _ in range(2):
            output("compare", file, "--out", "table.md")
        for text in ("My notes", Path("table.md").read_text() + "My notes"):
            write("mine.md", text)
            call("compare", file, "--out", "mine.md", status=2)
            self.assertEqual(Path("mine.md").read_text(), text)

    def test_trials_give_confidence_intervals(self):
        text = output("compare", "postgres", "--under", "crash=leader", "--load", "20/s",
                      "--trials", "4")
        self.assertRegex(text, r"longest outage +[23]\d(\.\d)? s ± \d")

    def interrupt(self):
        file = write("s.json", FILE | {"conditions": {"long": {"duration": "100h"}}})
        with subprocess.Popen([PROGRAM, "compare", file, "--out", "out", "--no-report", "-j", "1"],
                              stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
            # The third child is the first that takes long.
            children = Path(f"/proc/{process.pid}/task/{process.pid}/children")
            while process.poll() is None and not any(
                    int(Path(f"/proc/{each}/stat").read_text().split()[13]) > 50
                    for each in children.read_text().split() if Path(f"/proc/{each}").exists()):
                time.sleep(0.2)
            process.send_signal(signal.SIGINT)
            self.assertIn("the study was interrupted", " ".join(process.communicate()[0].split()))

    def test_an_interrupt_keeps_the_cells_that_are_done(self):
        self.interrupt()
        self.assertEqual([each["condition"] for each in read_json("out/study.json")["cells"]],
                         ["normal"] * 2)

    def test_an_interrupt_keeps_an_earlier_study(self):
        output("compare", write("s.json", FILE), "--out", "out", "--no-report")
        earlier = read_json("out/study.json")
        self.interrupt()
        self.assertEqual(read_json("out/study.json"), earlier)


class UsualConditions(ProgramCase):
    def test_the_options_reproduce_the_difference(self):
        heading, options, row, *_ = tried("compare etcd:nodes=3 etcd:nodes=5").strip().split("\n")
        self.assertIn("they differ under", heading)
        self.assertEqual(options, "--crash 2 --load 100/s")
        again = output("compare", "etcd:nodes=3", "etcd:nodes=5", *options.split())
        self.assertIn(" ".join(row.split()), " ".join(again.split()))

    def test_acks_1_loses_records_in_a_partition(self):
        self.assertRegex(tried("compare kafka:acks=1 kafka:acks=all"),
                         r"--partition minority.*\n +lost records.* [1-9][\d,]* +0\n")

    def test_a_choice_is_tried_under_the_conditions_that_decide_it(self):
        for line, difference in [
                ("mongodb:consistent mongodb:modulo", r"shards=5(.*\n )+ keys moved.* 2\d % +80 %"),
                ("postgres:serializable postgres:read_committed", r"lost updates +0 +[1-9]"),
                ("app+redis:write_through+postgres app+redis:write_back+postgres",
                 r"--crash cache.*\n +lost writes.* 0 +[1-9]")]:
            self.assertRegex(tried(f"compare {line} --load 50/s"), difference)

    def test_like_designs_differ_nowhere(self):
        text = " ".join(tried("compare etcd etcd:work=1us --load 50/s --writes 100%").split())
        self.assertNotIn("outage", text)
        text = " ".join(tried("compare mysql mysql:max_connections=500 --load 50/s").split())
        self.assertIn("They differed in nothing more under crash=leader, crash=2", text)

    def test_nothing_is_tried_if_a_fault_was_typed_or_if_it_is_declined(self):
        line = "compare etcd:nodes=3 etcd:nodes=5 --load 50/s"
        self.assertEqual(tried(line + " --crash 2"), "")
        self.assertEqual(tried(line + " --no-reruns"), "")
        self.assertEqual(tried(line + " --crash follower"), "")
        self.assertIn("--crash 2", tried(line))
        self.assertIn("is large", tried("compare cassandra:nodes=99 cassandra --duration 2s"))

    def test_a_pattern_without_an_anomaly_says_where_it_shows(self):
        line = "run postgres:read_from=followers --pattern monotonic-reads --load 50/s"
        self.assertRegex(tried(line), r"read_from=any.*\n +reads that went backwards +[1-9]")


if __name__ == "__main__":
    unittest.main()
