#!/usr/bin/env python3
"""Tests --lesson against the tables that lessons store, and finding and running lessons by name.

    tests/tools/course/print.py FAULTLINE
"""

import csv
import json
import os
import re
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "support"))
from program import ROOT, ProgramCase, call, output  # noqa: E402

SCENARIO = {
    "duration": "2s", "topology": {"regions": {"here": 1}, "within": {"latency": "5ms"}},
    "services": {"store": {"model": "quorum", "replicas": 1}},
    "workloads": {"clients": {"target": "store", "arrivals": {"poisson": "100/s"}}}}
PAGE = f"""## Near
> **How long does a request take?** One round trip.

<!-- lessons
rows: a.json | b.json
columns: {{latency.p50 of clients: .0 ms}}
-->
| | p50 |
| - | - |
| `a` | 10 ms |
| [b](b.json) | 10 ms |

## Far away
<!-- lessons a.json
rows: /topology/within/latency=20ms
columns: {{latency.p50 of clients: .0 ms}}
-->
| | p50 |
| - | - |
| {"far " * 40}| 1 ms |
"""


class Lesson(ProgramCase):
    def setUp(self) -> None:
        super().setUp()
        for name in "abc":
            (self.folder / f"{name}.json").write_text(json.dumps(SCENARIO))
        (self.folder / "README.md").write_text(PAGE)
        (self.folder / "scenarios").symlink_to(ROOT / "scenarios")

    def output(self, line: str, status: int = 0) -> str:
        text = output(*line.split(), status=status, env={**os.environ, "BROWSER": "true"})
        self.assertNotRegex(text, ".{101}")
        return text

    def test_commands_of_the_course_print_the_stored_tables(self) -> None:
        for lesson, title in ("raft", "Membership change"), ("cap", "PACELC: latency"):
            page = (ROOT / "scenarios" / lesson / "README.md").read_text()
            section = page.split(f"\n## {title}")[1].split("\n## ")[0]
            printed = self.output(re.findall("^faultline (.*)", section, re.M)[0]).splitlines()
            self.assertIn(f"> **{printed[0]}**", section)
            stored = re.findall(r"^\|(?! ---).*", section, re.M)
            self.assertEqual([line.split() for line in printed if line.startswith("  ")],
                             [row.replace("|", "").split() for row in stored])

    def test_a_section_is_chosen_and_simulated(self) -> None:
        self.assertRegex(self.output("run --lesson a.json"), "(?s)round trip.*--lesson=far-away")
        self.assertIn("1 ms -> 40 ms", self.output("run a.json --lesson=far"))

    def test_set_changes_the_named_file_and_its_report(self) -> None:
        text = self.output("run a.json --lesson --set /topology/within/latency=15ms --out o --open")
        self.assertRegex(text, "a +10 ms\n +b +10 ms\n +Your run: .*15 ms +30 ms\n")
        self.assertNotIn("round trip", text)
        self.assertTrue(text.endswith("report o/report.html\n"), text)
        result = json.loads((self.folder / "o/result.json").read_text())
        latency = result["workloads"]["clients"]["phases"]["all"]["latency"]
        self.assertAlmostEqual(latency["p50"], 0.03, delta=0.001)

    def test_refusals(self) -> None:
        for words, message in {
                "postgres --lesson": "no scenario file", "a.json --lesson far": "--lesson=SECTION",
                "c.json --lesson": "no table of c.json", "a.json --lesson=x": "near, far-away",
                "a.json --lesson --json": "--json", "a.json --lesson --trials 2": "--trials",
                "a.json b.json --lesson": "compare", "a.json --lesson --set /x=1": '"x"'}.items():
            self.assertIn(message, self.output(f"run {words}", 2))
        (self.folder / "README.md").write_text(PAGE.replace("| b.json", "| b.json --out=x"))
        self.assertIn("cannot use --out=x", self.output("run a.json --lesson", 2))


class Shipped(ProgramCase):
    """The folder of these tests has no scenarios/."""

    def test_a_name_prints_the_lesson_and_a_path_the_summary(self) -> None:
        self.assertRegex(output("run", "cache/write-back", "--load", "0.1x"), r"9042 -> [89]\d\d ")
        self.assertIn("Expectations met", output("run", "scenarios/cache/write-back.json"))
        self.assertIn("workloads", json.loads(output("run", "cache/write-back", "--json")))

    def test_open_gives_the_report_of_a_lesson_to_the_browser(self) -> None:
        text = output("run", "cache/write-back", "--load", "0.1x", "--open",
                      env={**os.environ, "TMPDIR": str(self.folder), "BROWSER": "echo %s >opened"})
        report = Path("opened").read_text()
        self.assertTrue(text.endswith(f"report {report}"), text)
        self.assertIn("through-store", Path(report.strip()).read_text())

    def test_a_load_that_the_rows_vary_adds_a_row(self) -> None:
        text = output("run", "scalability/one-server", "load=100/s")
        self.assertRegex(text, r"(?m)^  Your run: .*100.*/s ")
        self.assertNotIn("->", text)

    def test_the_report_keeps_its_lesson_until_another_run_replaces_it(self) -> None:
        def has_lesson() -> bool:
            page = Path("o/report.html").read_text()
            return all(each in page for each in ("When may a cache", "2085", 'id="lesson"'))

        output("run", "cache/write-back", "--out", "o")
        output("report", "o")
        self.assertTrue(has_lesson())
        output("run", "scenarios/cache/write-back.json", "--out", "o")
        self.assertFalse(has_lesson())

    def test_no_report_keeps_the_lesson(self) -> None:
        self.assertIn("When may a", output("run", "cache/write-back", "--no-report", "--out", "o"))
        self.assertTrue(Path("o/result.json").exists())
        self.assertFalse(Path("o/report.html").exists())

    def test_plot_draws_the_table(self) -> None:
        output("plot", "cache/write-back", "--out", "a.svg")
        self.assertRegex(Path("a.svg").read_text(), r'(?s)width="1920" height="1080".*>2085<')
        output("plot", "cache/write-back", "--out", "a.csv")
        self.assertIn(",5 s,2085,", Path("a.csv").read_text())

    def test_a_week_is_in_the_order_in_which_its_lessons_lead_on(self) -> None:
        first, second = re.findall("faultline (run .*)", output("lessons", "week", "1"))[:2]
        self.assertTrue(output(*first.split()).endswith(f"Next: faultline {second}\n"))
        self.assertIn("weeks 1 to", output("lessons", "week", "9", status=2))

    def test_a_topic_that_is_not_simulated_is_declined(self) -> None:
        self.assertIn("not simulated", output("lessons", "SQL", "injection", status=2))

    def test_cards_have_three_fields_and_keep_text_as_text(self) -> None:
        output("lessons", "--cards", "deck.txt")
        lines = Path("deck.txt").read_text().splitlines()
        cards = list(csv.reader((each for each in lines if each[0] != "#"), delimiter="\t"))
        self.assertEqual({len(card) for card in cards}, {3})
        self.assertEqual(len({front for front, _, _ in cards}), len(cards))
        back = next(back for front, back, _ in cards if "sure to see the last write" in front)
        self.assertRegex(back, r"R \+ W &gt; N.*19\.1 %.*faultline run quorum/overlap")
        Path("mine.txt").write_text("notes")
        self.assertIn("in the way", output("lessons", "--cards", "mine.txt", status=2))

    def test_a_file_of_the_user_wins(self) -> None:
        for path, word in (("cache/scan", "cache/scan"), ("cache/cold.json", "cache/cold"),
                           ("designs/news-feed.json", "designs/news-feed"),
                           ("scenarios/cache/places.json", "scenarios/cache/places.json")):
            (self.folder / path).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / path).write_text(json.dumps({**SCENARIO, "name": "my own"}))
            self.assertIn("my own", output("run", word))

    def test_an_empty_folder_hides_no_name(self) -> None:
        (self.folder / "designs/chat").mkdir(parents=True)
        self.assertIn(": valid", output("validate", "designs/chat"))

    def test_only_stop_words_give_the_study_path(self) -> None:
        self.assertEqual(output("lessons", "system", "design"), output("lessons"))

    def test_a_hunt_by_name_leaves_a_scenario_with_its_inputs(self) -> None:
        output("hunt", "atomic_commit/deadlock", "--check=serializable", "--max-shrink-runs=1",
               "--set", '/services/timeout={"model":"saga"}', "--set", "/expect=[]",
               "--seeds=10", "-j1", status=1)
        self.assertTrue((self.folder / "deadlock.csv").exists())
        self.assertIn(": valid", output("validate", "deadlock-broken.json"))

    def test_init_copies_a_lesson_with_the_files_that_it_reads(self) -> None:
        output("init", "atomic_commit/deadlock")
        self.assertIn(": valid", output("validate", "deadlock.json"))


class Questions(ProgramCase):
    def test_a_question_runs_its_lesson_and_names_two_others(self):
        question = "what does the replication factor cost in writes?"
        for words in [question], ["run", question], question.split():
            done = call(*words)
            self.assertRegex(done.stdout, r"\A\$ faultline run quorum/replication-factor  # the "
                                          r"nearest lesson\n.*\?\n")
            self.assertRegex(done.stdout, r"3 replicas +40 %")
            self.assertEqual(done.stdout.split("If you meant")[1].count("  faultline run "), 2)

    def test_a_question_about_products_runs_them_or_offers_to(self):
        self.assertNotIn("mysql", output("Why does my SQL query need an umbrella?", status=2))
        self.assertRegex(output("Kafka or RabbitMQ?"), r"\A\$ faultline compare kafka rabbitmq\n")
        self.assertIn("  faultline run postgres --crash leader\n",
                      output("What happens when the PostgreSQL primary dies?"))
        self.assertRegex(output("Redis in front of Postgres: write-through or write-back?"),
                         r"\A\$ faultline run cache/")
        self.assertNotIn("mysql", call("Who is the orchestrator of an opera?", status=2).stderr)

    def test_a_question_off_the_subject_or_a_typing_error_runs_nothing(self):
        for words, message in ((["What is a primary key?"], "found no lesson on this"),
                               (["rnu", "postgres"], "unknown command"),
                               (["run", "my file.json"], "my file.json"),
                               (["run", "my file.jsn"], "my file.jsn")):
            done = call(*words, status=2)
            self.assertEqual(done.stdout, "")
            self.assertIn(message, done.stderr)

    def test_a_design_with_spaces_is_no_question(self):
        for design in "load balancer+app", "lb +app", "redis cluster:shards=4":
            self.assertIn("served", output("run", design, "--duration", "3s", "--no-report"))

    def test_a_refused_word_leads_to_its_lesson(self):
        for word, lesson in (("dns+lb+app", "dns/"), ("app:http1", "connections/head-of-line"),
                             ("kafka:at_least_once", "consumer_groups/semantics")):
            self.assertIn("faultline run " + lesson, call("run", word, status=2).stderr)

    def test_an_error_about_a_setting_or_a_file_recommends_no_lesson(self):
        for words, message in ((["app:queue_limit=3"], "nearest: queue"),
                               (["cache/stampede", "--load", "2x", "--set", "herd=1"], "nearest:"),
                               (["stampede.json"], "no such file")):
            error = call("run", *words, status=2).stderr
            self.assertIn(message, error)
            self.assertNotIn("faultline run", error)


if __name__ == "__main__":
    unittest.main()
