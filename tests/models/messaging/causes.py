#!/usr/bin/env python3
"""The limits of brokers, consumers and jobs, why records come again, and unfinished work.

usage: tests/models/messaging/causes.py FAULTLINE
"""
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))
from program import faultline, findings_of, pick, result_of  # noqa: E402


def scenario(broker, consumer, rate="100/s", duration="20s", load=None, **rest):
    """Producers publish to `b`, and `w` consumes."""
    return {"duration": duration,
            "topology": {"regions": {"dc": {"zones": {"b": 3, "w": 4, "c": 1}}}},
            "services": {"b": {"on": "dc/b", **broker},
                         "w": {"model": "worker", "on": "dc/w", "nodes": 1, "upstream": "b",
                               "work": "0s", **consumer}},
            "workloads": {"p": {"target": "b", "produce": {}, "arrivals": {"constant": rate},
                                **(load or {})}}, **rest}


def log(**settings):
    return {"model": "log", **settings}


def queue(**settings):
    return {"model": "queue", **settings}


class Case(unittest.TestCase):
    def resource(self, result, name):
        found = [each for each in result["resources"]["all"] if each["resource"] == name]
        self.assertEqual(len(found), 1, result["resources"]["all"])
        return found[0]

    def findings(self, design, service="w"):
        found = result_of(design)["services"][service]["findings"]
        return " ".join(each["text"] for each in found)


class Limits(Case):
    def lag_limit(self, design):
        """The resource behind the lag, and the owner and name of its setting."""
        episodes = result_of(design)["diagnosis"]["episodes"]
        limit = next(each for each in episodes if each["symptom"]["kind"] == "lag")["limit"]
        self.assertIsNotNone(limit, episodes)
        return (limit["resource"], *(f"{each['of']}.{each['name']}" for each in limit["settings"]))

    def test_use_follows_littles_law(self):
        # 100/s x 20 ms = 2 of 4 workers; and of one consumer, 100/s x 5 ms.
        on_queue = result_of(scenario(queue(), {"concurrency": 4, "wait": "20ms"}))
        self.assertAlmostEqual(self.resource(on_queue, "concurrency")["utilisation"], 0.5,
                               delta=0.01)
        self.assertAlmostEqual(self.resource(on_queue, "prefetch")["utilisation"], 2 / 250,
                               delta=0.001)
        self.assertIsNone(on_queue["diagnosis"]["bottleneck"])
        self.assertEqual(on_queue["diagnosis"]["episodes"], [])
        on_log = result_of(scenario(log(partitions=1), {"concurrency": 4, "wait": "5ms"}))
        self.assertAlmostEqual(self.resource(on_log, "partition")["utilisation"], 0.5, delta=0.01)

    def test_too_few_consumers(self):
        for broker in log(), queue(), queue(delivery="pull", default_prefetch=1):
            with self.subTest(broker):
                design = scenario(broker, {"concurrency": 2, "wait": "40ms"})
                self.assertEqual(self.lag_limit(design), ("concurrency", "w.concurrency"))

    def test_more_consumers_than_partitions(self):
        idle = {"concurrency": 8, "wait": "40ms"}
        self.assertEqual(self.lag_limit(scenario(log(partitions=2), idle)),
                         ("partition", "b.partitions"))
        self.assertEqual(self.lag_limit(scenario(log(topics={"t": 2}), idle)),
                         ("partition", "b.topics"))

    def test_a_hot_key_is_not_blamed_on_the_consumers(self):
        # One key has 100 of 200 records/s, and a consumer processes 1 / 20 ms = 50/s.
        keys = {"keys": {"count": 1000, "hotspot": {"keys": 0.001, "operations": 0.5}}}
        consumers = {"nodes": 4, "wait": "20ms"}
        episode = findings_of(scenario(log(partitions=200), consumers, "200/s",
                                       load=keys))["episode_limit"]
        self.assertEqual(pick(episode, "symptom.kind", "ongoing"), ("lag", True))
        self.assertTrue(89.5 <= episode["hot_partition"]["rate"] < 105, episode)
        self.assertAlmostEqual(episode["hot_partition"]["consumer_rate"], 50, delta=0.5)
        episode = findings_of(scenario(log(partitions=200), consumers, "400/s"))["episode_limit"]
        self.assertEqual(pick(episode, "limit.of", "limit.noun", "hot_partition"),
                         ("w", "consumer pool", None))

    def test_a_backlog_outlasts_its_trigger(self):
        # 10 s of 10/s drain at 25 - 10 a second, in 6.7 s.
        crash = [{"at": "5s", "for": "10s", "crash": "w/0"}]
        episode = findings_of(
            scenario(queue(), {"wait": "40ms"}, "10/s", "30s", faults=crash))["episode"]
        self.assertEqual(pick(episode, "trigger.fault", "trigger.to", "symptom.metric"),
                         ("crash w/0", 15, "consumer_lag_time"))
        self.assertTrue((episode["from"] + episode["to"]) / 2 < 15 < episode["to"], episode)

    def test_a_burst_within_an_interval_is_told_by_its_size(self):
        design = scenario(queue(), {"wait": "0.5s"}, "0.1/s", "1000s")
        design["workloads"]["bulk"] = {"target": "b", "produce": {}, "start": "201s",
                                       "stop": "201.1s", "arrivals": {"constant": "5000/s"}}
        episode = findings_of(design)["episode"]
        burst = episode["trigger"]
        window = burst["to"] - burst["from"]
        self.assertEqual(burst["kind"], "surge")
        self.assertIn(round(window * burst["load"]), (500, 501))
        self.assertLess(50 * window, episode["length"])

    def test_prefetch_below_concurrency(self):
        idle = {"concurrency": 8, "wait": "40ms"}
        self.assertEqual(self.lag_limit(scenario(queue(), {**idle, "prefetch": 2})),
                         ("prefetch", "w.prefetch"))
        self.assertEqual(self.lag_limit(scenario(queue(default_prefetch=2), idle)),
                         ("prefetch", "b.default_prefetch"))

    def test_prefetch_is_free_after_a_burst(self):
        # 100 records take 2 s; nothing is in use in the other 18.
        burst = scenario(queue(), {"nodes": 2, "concurrency": 8, "wait": "40ms", "prefetch": 1},
                         load={"stop": "1s"})
        self.assertAlmostEqual(self.resource(result_of(burst), "prefetch")["utilisation"], 0.1,
                               delta=0.01)

    def test_one_fifo_group(self):
        design = scenario(queue(fifo=True), {"concurrency": 8, "wait": "40ms"},
                          load={"keys": {"count": 1}})
        self.assertEqual(self.lag_limit(design), ("message_groups",))

    def test_full_queue(self):
        design = scenario(queue(max_length=50, overflow="reject-publish"),
                          {"wait": "40ms", "prefetch": 1})
        result = result_of(design)
        self.assertEqual(self.resource(result, "queue_length")["refused"],
                         result["services"]["b"]["phases"]["all"]["rejected"])
        # A longer queue would fill, too.
        limits = [each["limit"] for each in result["diagnosis"]["episodes"]]
        for limit in result["diagnosis"]["bottleneck"], *limits:
            self.assertEqual((limit["of"], limit["resource"]), ("w", "concurrency"))

    def test_full_producer_buffer(self):
        # A buffer that one record fills takes one record per linger of 100 ms: 1 of 10 or 11.
        result = result_of(scenario(log(buffer_size="1B", linger="100ms"), {}))
        refused = self.resource(result, "producer_buffer")["refused"]
        self.assertEqual(refused, result["workloads"]["p"]["phases"]["all"]["failed"])
        self.assertTrue(1790 <= refused <= 1820, refused)

    def test_stream_job(self):
        def job(partitions, slots):
            return scenario(log(partitions=partitions),
                            {"model": "stream_processor", "slots": slots, "sink_wait": "40ms",
                             "buffer": 10})
        self.assertEqual(self.lag_limit(job(12, 2)), ("slots", "w.slots"))
        self.assertEqual(self.lag_limit(job(2, 4)), ("partition", "b.partitions"))

    def test_batch_job_waits_by_design(self):
        # Runs at 5, 10 and 15 s, each with 4 tasks of 1 s on 2 slots: 6 s of 20.
        result = result_of(scenario(log(partitions=4), {
            "model": "batch_job", "period": "5s", "slots": 2, "task_overhead": "1s",
            "startup_time": "0s", "min_tasks": 1}))
        self.assertAlmostEqual(self.resource(result, "slots")["utilisation"], 0.3, delta=0.01)
        self.assertEqual(result["diagnosis"]["episodes"], [])

    def test_notifier(self):
        result = result_of({
            "duration": "5s", "topology": {"regions": {"dc": 2}},
            "services": {"n": {"model": "notifier", "nodes": 1, "connections": 10}},
            "workloads": {"r": {"target": "n", "sessions": 30, "subscribe": {"by": "websocket"}}}})
        limit = self.resource(result, "open_connections")
        self.assertEqual(limit["capacity"], 10)
        self.assertGreaterEqual(limit["refused"], 20)


class Redeliveries(Case):
    CRASH = [{"at": "4.1s", "crash": "w/0"}]

    def assert_reason(self, design, reason):
        text = self.findings(design)
        self.assertIn(reason, text)
        self.assertNotIn("% of them", text)

    def test_visibility_timeout(self):
        self.assert_reason(scenario(queue(delivery="pull", visibility_timeout="2s"),
                                    {"concurrency": 4, "wait": "5s"}, "1/s", load={"stop": "1s"}),
                           "(visibility_timeout)")

    def test_a_poison_message_is_named_beside_the_limit_that_it_fills(self):
        consumer = {"work": "5ms", "prefetch": 5, "poison_fraction": 0.02}
        result = result_of(scenario(queue(max_deliveries=0), consumer))
        episode = result["diagnosis"]["episodes"][0]
        self.assertIn("max_deliveries", [each["name"] for each in episode["settings"]])

    def test_a_visibility_timeout_that_only_returns_the_message_is_no_reason(self):
        broker = queue(delivery="pull", visibility_timeout="2s")
        busy = {"nodes": 2, "concurrency": 20, "wait": "200ms"}
        self.assert_reason(scenario(broker, busy, faults=self.CRASH), "a consumer crashed")
        self.assert_reason(scenario(broker, {**busy, "failure_fraction": 0.1}), "processing failed")

    def test_hidden_messages_explain_a_lag_only_if_it_outlasts_the_crash(self):
        # The only consumer has some messages in hand, which stay hidden for 6 s.
        for target, downtime, lag, settings in [("w", "12s", 12, []), ("w/0", "12s", 12, []),
                                                ("dc/w", "12s", 12, []),
                                                ("w", "1s", 6, ["visibility_timeout"])]:
            design = scenario(queue(delivery="pull", visibility_timeout="6s"),
                              {"concurrency": 40, "wait": "100ms"}, duration="30s",
                              faults=[{"at": "5s", "crash": target, "for": downtime}])
            episode = result_of(design)["diagnosis"]["episodes"][0]
            self.assertAlmostEqual(episode["symptom"]["value"], lag, delta=0.5)
            self.assertEqual([each["setting"] for each in episode["events"]], settings)

    def test_repeated_work_without_duplicates_is_a_finding(self):
        # Half of the attempts fail.
        result = result_of(scenario(queue(), {"failure_fraction": 0.5}))
        first = result["services"]["w"]["findings"][0]
        self.assertEqual(first["tone"], "bad")
        self.assertRegex(first["text"], r"\((4[89]|5[012]) % of all deliveries\).*failed")

    def test_failover(self):
        self.assert_reason(scenario(queue(), {"concurrency": 40, "wait": "200ms"},
                                    faults=[{"at": "4.1s", "crash": "b/leader"}]), "leader changed")

    def test_max_poll_interval(self):
        design = scenario(log(partitions=2),
                          {"nodes": 2, "wait": "100ms", "max_poll_interval": "4s"},
                          "200/s", "60s", load={"stop": "2s"})
        self.assert_reason(design, "longer than max_poll_interval")
        self.assertNotIn("session_timeout", self.findings(design, "b"))

    def test_crash_and_pause(self):
        group = {"nodes": 2, "session_timeout": "6s"}
        self.assert_reason(scenario(log(), group, faults=self.CRASH), "(commit_interval)")
        pause = [{"at": "4s", "for": "12s", "pause": "w/0"}]
        self.assert_reason(scenario(log(), group, faults=pause), "(session_timeout)")

    def test_restart_of_a_job(self):
        job = {"model": "stream_processor", "nodes": 2, "guarantee": "at_least_once"}
        self.assert_reason(scenario(log(), job, faults=[{"at": "4s", "crash": "w/1"}]),
                           "(checkpoint_interval)")


class Stalls(Case):
    def stalls(self, fault, nodes=4):
        # The last heartbeat is at 3 s, so the session ends at 23 s. The others hear of it at 24 s.
        group = {"nodes": nodes, "session_timeout": "20s"}
        return self.findings(scenario(log(), group, duration="50s", faults=[fault]), "b")

    def test_only_the_partitions_of_the_lost_consumer_count(self):
        self.assertRegex(self.stalls({"at": "5s", "crash": "w/0"}),
                         r"for 3 of its 12 partitions for up to 19\.\d s: their consumer crashed, "
                         r"and the group waits 20 s for it \(session_timeout\)")
        self.assertRegex(self.stalls({"at": "5s", "pause": "w/0"}),
                         r"for 3 of its 12 partitions for up to 21\.\d s: .* fell silent")

    def test_no_timeout_is_blamed_if_no_consumer_is_left(self):
        text = self.stalls({"at": "5s", "crash": "w/0"}, nodes=1)
        self.assertIn("for 12 of its 12 partitions", text)
        self.assertNotIn("session_timeout", text)


class Unfinished(Case):
    def failing(self, share, **rest):
        """Failed messages return after the run has ended."""
        return scenario(queue(delivery="pull", visibility_timeout="60s"),
                        {"concurrency": 30, "wait": "100ms", "failure_fraction": share}, **rest)

    def marked(self, design):
        service = result_of(design)["services"]["w"]
        return service.get("understated_percentiles", {}).get("all", [])

    def test_only_percentiles_with_too_small_a_tail_are_marked(self):
        self.assertEqual(self.marked(self.failing(0)), [])
        # A few records that wait for 20 s outweigh the 100 ms of all others.
        self.assertEqual(self.marked(self.failing(0.003)), ["end_to_end_mean", "end_to_end_max"])
        self.assertEqual(self.marked(self.failing(0.1)),
                         ["end_to_end_mean", "end_to_end_p99", "end_to_end_max"])
        self.assertIn("end_to_end_p50", self.marked(self.failing(0.6)))

    def test_records_in_progress_mark_nothing(self):
        # A tenth as many as have finished, but none slower.
        self.assertEqual(self.marked(scenario(queue(), {"concurrency": 250, "wait": "2s"})), [])

    def test_a_growing_backlog(self):
        # 2,000 records are published and 500 processed, with or without a drain period.
        for settle in "0s", "10s", "100s":
            with self.subTest(settle):
                self.assertIn("end_to_end_p50",
                              self.marked(scenario(log(), {"wait": "40ms"}, settle=settle)))

    def test_freshness_of_a_stopped_job(self):
        job = {"model": "stream_processor", "checkpoint_interval": "1s"}
        self.assertEqual(self.marked(scenario(log(), job)), [])
        self.assertIn("freshness_p99",
                      self.marked(scenario(log(), job, faults=[{"at": "15s", "crash": "w/0"}])))

    def test_the_last_window_never_fires_and_marks_nothing(self):
        job = {"model": "stream_processor", "window": "5s", "checkpoint_interval": "1s"}
        self.assertEqual(self.marked(scenario(log(), job, duration="60s")), [])

    def test_it_meets_no_upper_bound(self):
        bounds = [{"metric": "end_to_end_p99", "of": "w", "below": "1s"},
                  {"metric": "end_to_end_p99", "of": "w", "above": "50ms"},
                  {"metric": "end_to_end_p50", "of": "w", "below": "1s"}]
        result = result_of(self.failing(0.1, expect=bounds), status=1)
        self.assertEqual([each["met"] for each in result["expectations"]], [False, True, True])

    def test_summaries_show_the_mark(self):
        # The p99 is at the oldest tenth of the failed messages: 2 s into a run that ends at 30 s.
        self.assertRegex(faultline("run", self.failing(0.1)).stdout, r"at least 2[789]\.\d s")
        for words in [], ["--trials", "2"]:
            with self.subTest(words):
                text = faultline("run", self.failing(0.1), "--verbose", *words).stdout
                self.assertRegex(text, r"\n  steady .*at least 2[789](\.\d+)? s")


if __name__ == "__main__":
    unittest.main()
