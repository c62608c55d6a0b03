#!/usr/bin/env python3
"""What the program says of a design's flows, size and prices before and after it runs them.

usage: tests/tools/faultline/flows.py FAULTLINE
"""
import copy
import json
import re
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))
from program import ROOT, ProgramCase, faultline, result_of, unwrapped  # noqa: E402

DESIGNS = ROOT / "scenarios" / "designs"
AT = "/services/api/endpoints/"


def design(endpoints, rate="10/s", duration="1s", **services):
    return {"duration": duration, "topology": {"regions": {"dc": 3}},
            "services": {"api": {"model": "application", "endpoints": endpoints},
                         "db": {"preset": "postgres", "work": "0.1ms"}, **services},
            "workloads": {"w": {"target": "api", "arrivals": {"constant": rate}, "mix": {"a": 1},
                                "retry": {"attempts": 1}}}}


class Case(ProgramCase):
    def notes(self, scenario, *words):
        return unwrapped(faultline("validate", scenario, *words).stdout)


class Recursion(Case):
    def retried(self, attempt, on_failure):
        steps = [{"work": "1us"}, {"call": "api/b", "on_failure": on_failure}]
        scenario = design({"a": steps, "b": [attempt]}, "2000/s" if "probability" in attempt
                          else "10/s", "5s")
        result = result_of(scenario)
        return (result["services"]["api"]["phases"]["all"],
                result["workloads"]["w"]["phases"]["all"])

    def test_retry_until_success_is_geometric(self):
        api, clients = self.retried({"fail": "conflict", "probability": 0.75}, [{"call": "api/a"}])
        self.assertAlmostEqual(api["a_cpu_time"], 4e-6, delta=0.12e-6)  # 3.5 standard errors
        self.assertEqual((clients["availability"], api["recursion_limit_hits"]), (1, 0))

    def test_retry_that_never_succeeds_fails_after_500_calls(self):
        again = {"call": "api/a"}
        # Each of the first two calls begins a recursion of its own, which would double for ever.
        for on_failure in [{"parallel": [again, again]}], [again | {"optional": True}] * 2:
            with self.subTest(on_failure):
                api, _ = self.retried({"fail": "conflict"}, on_failure)
                self.assertEqual(api["recursion_limit_hits"], 2 * 50)
                self.assertLessEqual(api["a_cpu_time"], 1001.001e-6)
        api, clients = self.retried({"fail": "conflict"}, [again])
        self.assertAlmostEqual(api["a_cpu_time"], 501e-6, delta=1e-9)
        self.assertEqual((clients["failed"], api["recursion_limit_hits"]), (50, 50))

    def test_conditional_calls_are_accepted(self):
        again, done = {"call": "api/a"}, {"respond": "1B"}
        for steps in ([{"put": "db", "on_hit": [again]}], [{"get": "db", "on_miss": [again]}],
                      [{"get": "db", "on_hit": [done]}, again], [again | {"probability": 0.999}],
                      [done | {"probability": 0.5}, again], [{"call": "api/b"}, again]):
            with self.subTest(steps):
                self.notes(design({"a": steps, "b": [{"fail": "conflict", "probability": 0.1}]}))

    def test_worker_that_may_publish_its_input_again(self):
        def loop(*steps):
            return design({"a": [*steps, {"publish": "mq"}]}, mq={"model": "queue"},
                          jobs={"model": "worker", "upstream": ["mq", "api"], "endpoint": "a"})
        self.notes(loop({"put": "db", "on_hit": [{"respond": "1B"}]}))
        self.refused(loop({"put": "db"}), "/services/jobs/endpoint", "for ever")

    def test_endless_calls_are_refused(self):
        self.refused(design({"a": [{"put": "db"}, {"call": "api/b"}], "b": [{"call": "api/a"}]}),
                     AT + "a/1/call", "for ever")
        self.refused(design({"a": [{"call": "api/a", "probability": 0.5, "for_each": 2}]}),
                     AT + "a/0/call", "for ever")


class StepsThatNeverRun(Case):
    def test_each_is_noted_once(self):
        put, done, fail = {"put": "db"}, {"respond": "1B"}, {"fail": "conflict"}
        for steps, places in (
                ([done, put, put], ["a/1"]),
                ([{"steps": [put, fail]}, put], ["a/1"]),
                ([{"parallel": [done, put]}, put], ["a/1"]),
                ([{"get": "db", "on_hit": [done], "on_miss": [fail, put]}, put],
                 ["a/0/on_miss/1", "a/1"]),
                ([done | {"probability": 0.5, "otherwise": [fail]}, put], ["a/1"]),
                ([{"steps": [done, put], "probability": 0}, put], ["a/0"]),
                ([put | {"probability": 1, "otherwise": [put]}], ["a/0/otherwise"]),
                ([put | {"for_each": 0}], ["a/0"]),
                ([{"steps": [{"work": "1ms"}], "on_failure": [put]}], ["a/0/on_failure"]),
                ([done | {"probability": 0.5}, put], []),
                ([{"get": "db", "on_hit": [done]}, put], []),
                ([{"steps": [put, done], "wait": False}, put], []),
                ([{"steps": [put, done], "optional": True}, put], []),
                ([{"steps": [done], "for_each": 0.5}, put], [])):
            with self.subTest(steps):
                found = re.findall(AT + r"(\S+) never runs", self.notes(design({"a": steps})))
                self.assertEqual(found, places)

    def test_endpoints(self):
        notes = self.notes(design({"a": [{"call": "api/b"}, {"put": "db"}],
                                   "b": [{"fail": "conflict"}], "c": [{"call": "api/d"}], "d": []}))
        self.assertEqual(re.findall(AT + r"(\S+) never runs", notes), ["a/1", "c", "d"])

    def test_every_answer_has_the_note(self):
        scenario = design({"a": [{"respond": "1B"}, {"put": "db"}]})
        for words in (["run"], ["run", "--trials", "2"],
                      ["sweep", "--vary", "/seed=1,2", "--trials", "1", "--out", "out"]):
            with self.subTest(words):
                done = faultline(words[0], scenario, *words[1:], "--no-report", status=None)
                self.assertIn(AT + "a/1 never runs", done.stdout + done.stderr)


class SizeOfARun(Case):
    def load(self, *workloads, duration="60s"):
        return {"duration": duration, "topology": {"regions": {"dc": 1}},
                "services": {"api": {"model": "microservice"}},
                "workloads": {f"w{i}": each for i, each in enumerate(workloads)}}

    def test_operations(self):
        def rate(per_second, **more):
            return {"arrivals": {"poisson": per_second}, **more}
        self.refused(self.load(rate("1e9/s")), "/workloads/w0/arrivals", "6e+10 requests")
        self.notes(self.load(rate("7.1e7/s")))  # 4.26e9 of 4.29e9
        self.refused(self.load(rate("3e7/s"), rate("4.2e7/s")), "/workloads/w1/arrivals", "4.3e+09")
        self.notes(self.load(rate("1e9/s", start="10s", stop="14s")))
        self.refused(self.load(rate("1e9/s", start="55s")), "/workloads/w0/arrivals", "5e+09")
        self.notes(self.load(rate("1e9/s", max_operations=1000)))
        self.notes(self.load(rate("1e9/s")), "--scale", "0.01")
        self.refused(self.load(rate("1e9/s")), "/workloads/w0/arrivals", "6e+09", "--scale", "0.1")

    def test_part_of_a_period(self):
        # The first minute of a day has 1e9 / 2 x (2 pi / 86400)^2 x 60^3 / 6 = 95,000 requests.
        self.notes(self.load({"arrivals": {"diurnal": {"low": "1/s", "high": "1e9/s"}}}))
        bursts = {"rate": "1/s", "burst_rate": "1e9/s", "period": "1h", "burst_length": "10s"}
        self.refused(self.load({"arrivals": {"bursts": bursts}}), "/workloads/w0/arrivals", "1e+10")

    def test_steps_of_a_run(self):
        scenario = design({"a": [{"work": "0s", "for_each": 1e7}]}, "100/s", "600s")
        self.refused(scenario, AT + "a", "6e+11 steps")
        self.notes(scenario | {"max_events": 1e12})
        self.notes(scenario | {"duration": "90s"})
        # A loop that takes time is cut short by the end of the run.
        self.notes(design({"a": [{"work": "1ms", "for_each": 1e7}]}, "100/s", "600s"))

    def test_steps_of_a_request_through_calls(self):
        loop = [{"work": "1us", "for_each": 9999}]
        back = {"model": "application", "endpoints": {"b": loop}}
        for callee in "api/b", "back/b", "lb/b":
            def calls(count):
                return design({"a": [{"call": callee, "for_each": count}], "b": loop}, back=back,
                              lb={"model": "load_balancer", "upstream": "back"})
            with self.subTest(callee):
                self.notes(calls(2000))
                self.refused(calls(3000), AT + "a", "3e+07 steps")


class Prices(Case):
    def shop(self, prices):
        return {"duration": "1s", "prices": prices,
                "services": {"api": {"model": "microservice", "instance_type": "m6i.large",
                                     "nodes": 1},
                             "files": {"preset": "s3"}, "jobs": {"preset": "sqs"}},
                "workloads": {"w": {"target": "files", "arrivals": {"constant": "20/s"},
                                    "mix": {"insert": 1}}}}

    def test_any_letter_case(self):
        result = result_of(self.shop({
            "currency": "usd", "instance_types": {"M6I.Large": {"per_hour": "0.1 Usd"}},
            "managed": {"S3": {"per_million_writes": 1}}}))
        cost = result["workloads"]["w"]["phases"]["all"]["cost"]
        self.assertEqual(result["cost"]["currency"], "USD")
        self.assertAlmostEqual(cost["compute"], 0.1 * 730)
        self.assertAlmostEqual(cost["requests"], 20 * 730 * 3600 / 1e6)
        self.assertNotIn("is not used", json.dumps(result))

    def test_unused_prices(self):
        for place in ("instance_types/c6i.large", "managed/dynamodb", "managed/sqs_fifo",
                      "managed/sqs/per_gb_month", "managed/sqs/per_million_reads",
                      "disk_per_gb_month", "between_zones_per_gb", "between_regions_per_gb"):
            keys = place.split("/")
            row = {"per_hour" if "types" in place else "per_gb_month": 1}
            prices = row if len(keys) == 2 else 1
            for key in reversed(keys):
                prices = {key: prices}
            with self.subTest(place):
                notes = self.notes(self.shop(prices))
                self.assertEqual(re.findall(r"/prices/(\S+) is not used", notes), [place])

    def test_two_spellings_are_two_rows(self):
        both = {"managed": {"s3": {"per_gb_month": 1}, "S3": {"per_gb_month": 2}}}
        self.assertIn("/prices/managed/S3 is not used", self.notes(self.shop(both)))


class OneMistakeOneMessage(Case):
    def mistakes(self, name, places):
        original = json.loads(next(DESIGNS.glob(f"*/{name}.json")).read_text())
        for place in places:
            for misspelt in False, True:
                scenario = parent = copy.deepcopy(original)
                *path, key = [int(step) if step.isdigit() else step for step in place.split("/")]
                for step in path:
                    parent = parent[step]
                if not misspelt:
                    parent[key] = True
                elif isinstance(key, str):
                    parent[key + "x"] = parent.pop(key)
                else:
                    continue
                with self.subTest(place=place, misspelt=misspelt):
                    self.refused(scenario, "/" + place + "x" * misspelt)

    def test_designs(self):
        self.mistakes("cameras", ["services", "workloads", "services/ocr/nodes", "expect/0/of",
                                  "services/workers/upstream", "services/workers/upstream/0",
                                  "services/workers/endpoint", "topology/links/0/latency"])
        self.mistakes("chat", ["workloads/recipients/reconnect/cap", "faults", "faults/0/at"])
        self.mistakes("news-feed", ["services/api/endpoints", "services/timelines/instance_type",
                                    "services/fanout/endpoints/push/1/on_miss/1/for_each"])
        self.mistakes("no-keys", ["services/api/endpoints/pay/2/effect",
                                  "services/provider-keys/work"])
        self.mistakes("payments", ["topology/regions/us-east-2/zones",
                                   "services/relay/instance_type"])

    def test_cache_of_an_unread_step(self):
        read = {"get": "redis", "on_miss": [{"get": "db"}, {"put": "redis"}]}
        self.refused(design({"a": read}, redis={"model": "cache"}), AT + "a", "a list of steps")

    def test_two_mistakes_give_two_messages(self):
        done = faultline("validate", design({"a": [{"wrok": "1ms"}, {"get": "bd"}]}), status=2)
        self.assertEqual(len(done.stderr.splitlines()), 2, done.stderr)


if __name__ == "__main__":
    unittest.main()
