#!/usr/bin/env python3
"""The objectives and the rows of a study."""
import csv
import json
import sys
import unittest
from pathlib import Path
from xml.etree import ElementTree

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))
from program import ProgramCase, call, output, write  # noqa: E402

# Two crashes take the majority of three nodes for 10 s, and leave that of five.
OUTAGE = {"metric": "outage.longest", "below": "5s"}
ETCD = {"duration": "20s", "services": {"db": {"preset": "etcd"}},
        "workloads": {"users": {"arrivals": {"poisson": "50/s"}}},
        "designs": {"three": {"db.nodes": 3}, "five": {"db.nodes": 5}},
        "conditions": {"two down": {"crash": "2@5s+10s"}}, "expect": [OUTAGE]}
# A purchase calls the store once, which is a round trip over the Atlantic from Ireland.
SHOP = {"duration": "6s", "topology": {"regions": {"us-east-1": 1, "eu-west-1": 1}},
        "services": {"api": {"model": "application", "endpoints": {
                         "browse": [{"work": "1ms"}], "buy": [{"put": "db"}]}},
                     "db": {"preset": "postgres", "nodes": 1, "on": "us-east-1"}},
        "workloads": {"users": {"target": "api", "arrivals": {"poisson": "60/s"}}},
        "conditions": {"busy": {"load": "120/s"}}}


def words(text):
    return " ".join(text.split())


def rows(*line, status=0):
    output("compare", *line, "--out", "table.csv", status=status)
    return {(row[0], row[1]): row[3:]
            for row in csv.reader(Path("table.csv").read_text().splitlines())}


def objectives(file, status):
    cells = json.loads(output("compare", file, "--json", status=status))["cells"]
    return {each["condition"]: [own["bound"] for own in each["objectives"]] for each in cells}


class Objectives(ProgramCase):
    def test_the_verdict_comes_first_everywhere(self):
        file = write("s.json", ETCD)
        verdict = "five meets 2 of 2 objectives, and three 1."
        screen = output("compare", file, "--out", "out", status=1)
        self.assertEqual(screen.splitlines()[0], verdict)
        self.assertIn("three misses longest outage (two down).", screen)
        self.assertRegex(screen, r"two down\n +longest outage +under 5\S* s +1\d\.\d s ✗ +[^✗]+\n")
        self.assertEqual(Path("out/study.md").read_text().splitlines()[2], f"**{verdict}**")
        self.assertIn(f"<h1>{verdict}</h1>", Path("out/study.html").read_text())

    def test_designs_and_changes_are_named_in_words(self):
        change = {"at": "1s", "set": {"/workloads/users/arrivals/poisson": "1200/s"}}
        designs = {"small": {"db.nodes": 3, "db.cores": 1}, "large": {"db.nodes": 5, "db.cores": 8}}
        study = ETCD | {"duration": "2s", "changes": [change], "designs": designs}
        del study["conditions"], study["expect"]
        output("compare", write("s.json", study), "--out", "table.md")
        text = Path("table.md").read_text()
        self.assertIn(
            "- small: db is etcd, 3 nodes, 1 core.\n- large: db is etcd, 5 nodes, 8 cores.", text)
        self.assertIn("change of users to 1,200 requests/s at 1 s", text)

    def test_an_expectation_may_name_its_conditions(self):
        calm = OUTAGE | {"conditions": ["normal"]}
        lenient = OUTAGE | {"below": "30s", "conditions": ["two down"]}
        file = write("s.json", ETCD | {"expect": [calm, lenient]})
        self.assertEqual(objectives(file, 0),
                         {"normal": ["under 5.00 s"], "two down": ["under 30.0 s"]})
        self.refused(ETCD | {"expect": [OUTAGE | {"conditions": ["two dawn"]}]},
                     "/expect/0/conditions/0", "two down")

    def test_a_condition_may_replace_the_expectations(self):
        own = {"normal": {"expect": []},
               "two down": {"crash": "2@5s+10s", "expect": [{"check": "linearizable"}]}}
        self.assertEqual(objectives(write("s.json", ETCD | {"conditions": own}), 0),
                         {"normal": [], "two down": ["holds"]})

    def test_a_cell_that_did_not_run_does_not_count(self):
        file = write("s.json", ETCD | {"expect": [OUTAGE | {"below": "30s"}],
                                       "conditions": {"four down": {"crash": "4@5s+10s"}}})
        self.assertIn("five meets 2 of 2 objectives, and three 1 of 1.", output("compare", file))

    def test_an_objective_may_name_a_phase_of_its_condition(self):
        during = {"metric": "availability", "above": "50%"}
        crash = {"crash": "2@5s+10s"}
        phases = json.loads(output("run", write("s.json", ETCD), "--crash", crash["crash"],
                                   "--json", status=1))["phases"]
        during["phase"] = phases[1]["name"]
        for change in [{"expect": [during | {"conditions": ["two down"]}]},
                       {"expect": [], "conditions": {"two down": crash | {"expect": [during]}}}]:
            self.assertIn("five meets 1 of 1 objective, and three 0.",
                          output("compare", write("s.json", ETCD | change), status=1))

    def test_an_edit_changes_one_expectation_in_all_conditions(self):
        file = write("s.json", ETCD | {"expect": [OUTAGE | {"conditions": ["normal"]}, OUTAGE]})
        self.assertIn("meets 3 of 3", output("compare", file, "--set", "/expect/1/below=30s"))

    def test_there_is_no_recovery_without_a_fault(self):
        file = write("s.json", ETCD | {"expect": [{"metric": "recovery_time", "below": "30s"}]})
        self.assertEqual(objectives(file, 0), {"normal": [], "two down": ["under 30.0 s"]})

    def test_a_bound_within_the_interval_is_no_win(self):
        # Both designs serve all of a Poisson load, so their goodput falls on either side of it.
        file = write("s.json", ETCD | {"duration": "5s", "conditions": {"normal": {}},
                                       "expect": [{"metric": "goodput", "above": "50/s"}]})
        screen = words(output("compare", file, "--trials", "8", status=1))
        self.assertIn("meets 0 to 1 of 1 objective", screen)
        self.assertIn("no winner", screen)
        self.assertRegex(screen, r"± [\d.]+ \?")
        self.assertNotIn("✗", screen)

    def test_junit_has_a_test_for_each_objective_and_cell(self):
        designs = {"a<&\"": {"db.nodes": 3}, "five": {"db.nodes": 5}}
        file = write("s.json", ETCD | {"designs": designs})
        for _ in range(2):
            output("compare", file, "--out", "s.xml", status=1)
        tests = list(ElementTree.parse("s.xml").iter("testcase"))
        self.assertEqual(len(tests), 4)
        self.assertEqual([(each.get("classname"), each.get("name")) for each in tests if len(each)],
                         [("a<&\"", "two down: longest outage under 5.00 s")])
        self.assertIn("needs objectives", output("compare", "etcd", "--out", "t.xml", status=2))


class Rows(ProgramCase):
    def test_rows_are_split_by_region_and_endpoint(self):
        found = rows(write("s.json", SHOP), "--y", "p50", "--by", "region,endpoint")
        self.assertLess(float(found["normal", "p50 of buy in us-east-1"][0]), 0.01)
        self.assertAlmostEqual(float(found["normal", "p50 of buy in eu-west-1"][0]), 0.075,
                               delta=0.015)
        self.assertLess(float(found["busy", "p50 of browse in eu-west-1"][0]), 0.01)
        in_file = write("t.json", SHOP | {"rows": {"y": ["p50"], "by": ["region", "endpoint"]}})
        self.assertEqual(list(rows(in_file).values())[1:], list(found.values())[1:])

    def test_an_outage_of_one_endpoint_is_one_in_every_region(self):
        file = write("s.json", SHOP | {"conditions": {"down": {"crash": "db/0@2s+3s"}}})
        found = rows(file, "--y", "outage,cpu of db", "--by", "region,endpoint")
        self.assertGreater(float(found["down", "longest outage of buy in eu-west-1"][0]), 2.5)
        self.assertEqual(found["down", "longest outage of browse in eu-west-1"], ["0"])
        self.assertIn(("down", "CPU of db"), rows(file, "--y", "cpu of db"))

    def test_a_cell_opens_with_the_numbers_of_its_row(self):
        file = write("s.json", ETCD)
        found = rows(file, "--y", "recovery_time", status=1)
        result = json.loads(output("run", file, "--design", "three", "--condition", "two down",
                                   "--json", status=1))
        recovery = result["workloads"]["users"]["phases"]["all"]["recovery_time"]
        self.assertAlmostEqual(recovery, 11, delta=1.5)
        self.assertAlmostEqual(float(found["two down", "time to recover"][0]), recovery, places=3)
        self.assertIn("three, five", output("run", file, "--condition", "two down", status=2))

    def test_new_rows_need_no_new_runs(self):
        file = write("s.json", ETCD)
        fresh = output("compare", file, "--y", "p90,leader_changes", status=1)
        output("compare", file, "--out", "out", "--no-report", status=1)
        Path(file).unlink()
        self.assertEqual(output("compare", "out", "--y", "p90,leader_changes", status=1), fresh)
        self.assertIn("no cell", output("compare", "out", "--y", "p98", status=2))
        whole = json.loads(Path("out/study.json").read_text())
        for damage in [{"designs": []}, {"rows": 5}, {"unmet": None}]:
            write("out/study.json", whole | damage)
            self.assertIn("is damaged", output("compare", "out", status=2))
        self.assertIn("finished study", output("compare", "out", "--load", "9/s", status=2))

    def test_unknown_rows_are_refused(self):
        file = write("s.json", ETCD)
        for option, hint in [("--y=recovery_tme", "recovery_time"), ("--y=cost", "prices"),
                             ("--by=zone", "region, endpoint or tenant")]:
            self.assertIn(hint, words(call("compare", file, option, status=2).stderr))
        for bad in [{"y": ["p98x"]}, {"by": ["zone"]}]:
            call("validate", write("s.json", ETCD | {"rows": bad}), status=2)

    def test_every_condition_has_the_same_rows(self):
        study = json.loads(output("compare", "app+kafka+worker+postgres", "--load", "20/s",
                                  "--duration", "12s", "--under", "crash=worker", "--json"))
        titles = [row["title"] for row in study["pages"][0]["tables"][0]["rows"]]
        half = len(titles) // 2
        self.assertEqual(titles[1:half], titles[half + 1:])
        self.assertIn("p99", titles)
        self.assertFalse([each for each in titles if "lag" in each])

    def test_the_set_up_is_true_of_each_condition(self):
        first, _, rest = output("compare", write("s.json", SHOP)).partition("\n\n")
        self.assertNotIn("requests/s", first)
        self.assertRegex(words(rest), '"normal": 60 requests/s.*"busy": 120 requests/s')


if __name__ == "__main__":
    unittest.main()
