#!/usr/bin/env python3
"""The semantic conventions, parents and errors in the otlp.json of `run --trace`.

usage: tests/tools/import/exported_spans.py FAULTLINE
"""
import json
import sys
import unittest
from collections import Counter
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))
from program import scratch, simulate, write  # noqa: E402

INTERNAL, SERVER, CLIENT, PRODUCER, CONSUMER = range(1, 6)


def attributes(item):
    return {each["key"]: next(iter(each["value"].values())) for each in item.get("attributes", [])}


def read_spans(file):
    """Each span with its own and its resource's attributes as keys, "seconds" and "parent"."""
    spans = {}
    for resource in json.loads(file.read_text())["resourceSpans"]:
        common = attributes(resource["resource"])
        for span in resource["scopeSpans"][0]["spans"]:
            span.update(common, **attributes(span), attributes=None)
            span["seconds"] = (int(span["endTimeUnixNano"]) - int(span["startTimeUnixNano"])) / 1e9
            spans[span["spanId"]] = span
    for span in spans.values():
        span["parent"] = spans[span["parentSpanId"]] if "parentSpanId" in span else None
    return list(spans.values())


def application(**endpoints):
    return {"model": "application", "nodes": 1, "endpoints": endpoints}


class ExportedSpans(unittest.TestCase):
    def trace(self, services, faults=(), **workload):
        """Ten requests for key 0 go to the first service. Tracing must not change the result."""
        scenario = {"duration": "1s", "warmup": "0s", "settle": "5s", "faults": list(faults),
                    "topology": {"regions": {"dc": 8}, "within": {"latency": "1ms"}},
                    "services": services,
                    "workloads": {"users": {"target": next(iter(services)), "keys": {"count": 1},
                                            "arrivals": {"constant": "10/s"},
                                            "retry": {"attempts": 1}, **workload}}}
        results = []
        with scratch():
            for flags in ([], ["--trace"]):
                results.append(simulate(write("s.json", scenario), *flags)[1])
                del results[-1]["engine"]["wall_seconds"]
            self.spans = read_spans(Path("out/otlp.json"))
        self.assertEqual(*results)

    def at(self, service, kind):
        return [s for s in self.spans if (s["service.name"], s["kind"]) == (service, kind)]

    def count(self, service, kind, *keys):
        return Counter(tuple(span.get(key) for key in keys) for span in self.at(service, kind))

    def test_endpoints_and_queries(self):
        steps = [{"parallel": [{"get": "cache", "table": "items"}, {"put": "db"}]},
                 {"wait": False, "steps": [{"delay": "150ms"}, {"delete": "cache"}]}]
        self.trace({"lb": {"preset": "haproxy", "upstream": "api"}, "api": application(buy=steps),
                    "cache": {"model": "cache"},
                    "db": {"model": "sharded", "upstream": "shard", "keys": 2},
                    "shard": {"preset": "postgres", "copies": 2}})
        for service in ("lb", "api"):
            self.assertEqual(self.count(service, SERVER, "rpc.method", "status"),
                             {("buy", None): 10})
        self.assertEqual(self.count("api", CLIENT, "peer.service", "db.system.name",
                                    "db.operation.name", "db.query.text"),
                         {("cache", "memcached", "get", "get table1:0"): 10,
                          ("cache", "memcached", "delete", "delete rows:0"): 10,
                          ("db", "postgresql", "put", None): 10})
        self.assertEqual(self.count("api", CLIENT, "db.collection.name"),
                         {("rows",): 10, (None,): 20})
        self.assertEqual(self.count("api", CLIENT, "parentSpanId"),
                         {(span["spanId"],): 3 for span in self.at("api", SERVER)})

    def test_a_timeout_is_an_error_of_the_caller_that_lasts_as_long(self):
        self.trace({"api": application(buy=[{"call": "slow/pay", "timeout": "30ms"}]),
                    "slow": application(pay=[{"delay": "50ms"}])})
        self.assertEqual(self.count("api", CLIENT, "seconds", "error.type"),
                         {(0.03, "timeout"): 10})
        self.assertEqual(self.count("slow", SERVER, "seconds", "status"), {(0.05, None): 10})
        failed = self.at("api", CLIENT) + self.at("api", SERVER) + self.at("users", CLIENT)
        self.assertEqual([span["status"]["code"] for span in failed], [2] * 30)

    def test_records_from_producer_to_consumer(self):
        for preset in ("kafka", "rabbitmq"):
            with self.subTest(preset):
                self.trace({"api": application(buy=[{"publish": "bus", "wait": False}]),
                            "bus": {"preset": preset, "topics": "orders"},
                            "mail": {"model": "worker", "upstream": ["bus", "db"], "nodes": 1,
                                     "concurrency": 4, "work": "1ms", "wait": "150ms"},
                            "db": {"preset": "postgres"}})
                for service, kind in (("api", PRODUCER), ("mail", CONSUMER)):
                    self.assertEqual(self.count(service, kind, "messaging.system", "peer.service",
                                                "messaging.destination.name", "status"),
                                     {(preset, "bus", "orders", None): 10})
                sends, processed = self.at("api", PRODUCER), self.at("mail", CONSUMER)
                self.assertCountEqual([span["parentSpanId"] for span in sends],
                                      [span["spanId"] for span in self.at("api", SERVER)])
                self.assertCountEqual([span["links"][0]["spanId"] for span in processed],
                                      [span["spanId"] for span in sends])
                self.assertEqual(len(self.at("mail", CLIENT)), 10)
                for call in self.at("mail", CLIENT):
                    self.assertAlmostEqual(call["parent"]["seconds"], 0.151 + call["seconds"])

    def test_a_workload_publishes_to_a_broker_that_is_down(self):
        self.trace({"bus": {"preset": "kafka", "nodes": 3}},
                   [{"at": "0s", "crash": f"bus/{node}"} for node in range(3)],
                   mix={"put": 1}, timeout="40ms")
        self.assertEqual(self.count("users", PRODUCER, "seconds", "error.type", "parentSpanId"),
                         {(0.04, "timeout", s["spanId"]): 1 for s in self.at("users", INTERNAL)})
        self.assertEqual(len(self.at("users", INTERNAL)), 10)


if __name__ == "__main__":
    unittest.main()
