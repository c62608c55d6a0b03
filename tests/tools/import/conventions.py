#!/usr/bin/env python3
"""`faultline import` against the conventions of OpenTelemetry and Zipkin.

usage: tests/tools/import/conventions.py FAULTLINE
"""
import json
import unittest

from importing import (CLIENT, CONSUMER, PRODUCER, SERVER, ImportCase, all_steps, otlp_lines, serve,
                       span, sql)


def web(*children, route="/a"):
    return serve("web", route, 0, 10, *children)


def get(route, attributes=None, **more):
    return span(SERVER, "GET", 0, 1, {"http.route": route, **(attributes or {})}, service="web",
                **more)


def message(kind, operation, destination, system="kafka", attributes=None, start=1, **more):
    attributes = {"system": system, "operation.type": operation, "destination.name": destination,
                  **(attributes or {})}
    return span(kind, operation, start, 4,
                {f"messaging.{key}": value for key, value in attributes.items()}, **more)


class Case(ImportCase):
    def steps(self, service, key):
        return {name: [step for step in all_steps(steps) if key in step]
                for name, steps in self.services[service]["endpoints"].items()}

    def topics(self):
        return sorted((each["upstream"][1], each["topic"]) for each in self.services.values()
                      if "topic" in each)


class Requests(Case):
    def test_grpc_statuses(self):
        """A client marks every status but OK as an error."""
        def rpc(key, code):
            tags = {"rpc.system.name": "grpc", "rpc.method": f"m{code}", key: code}
            server = span(SERVER, "rpc", 1, 2, tags, service="accounts")
            return web(span(CLIENT, "rpc", 1, 2, tags, [server], failed=True))
        self.import_traces([rpc("rpc.grpc.status_code", str(code)) for code in range(2, 17)] + [
            rpc("rpc.response.status_code", "NOT_FOUND"), rpc("rpc.status_code", "UNAVAILABLE")])
        failures = [f"m{code}" for code in (2, 4, 8, 12, 13, 14, 15, "UNAVAILABLE")]
        self.assertCountEqual([step["call"] for step in self.steps("web", "optional")["GET /a"]],
                              [f"accounts/{name}" for name in failures])
        self.assertCountEqual(
            [name for name, fails in self.steps("accounts", "fail").items() if fails], failures)

    def test_probes_and_scrapes(self):
        self.import_traces([
            get("/", {"user_agent.original": "kube-probe/1.30"}), get("/"), get("/health/ready"),
            get("/stats", {"http.user_agent": "Prometheus/2.53"}), get("/actuator/prometheus"),
            get("/write", {"http.user_agent": "Prometheus/2.53", "http.method": "POST"}),
            get("/news/health", {"user_agent.original": "Mozilla/5.0"}),
            span(CLIENT, "GET", 0, 1, {"url.full": "http://web/healthz"}, service="monitor")])
        (users,) = self.scenario["workloads"].values()
        self.assertEqual(users["mix"], {"GET /": 1, "POST /write": 1, "GET /news/health": 1})
        self.assertIn("scrapes: GET /actuator/prometheus, GET /health/ready, GET /healthz.",
                      self.output)

    def test_sampling_rates_by_route_and_under_a_remote_parent(self):
        """Each route has 5 traces a second, which stand for 80 and for 5 requests of 1 ms."""
        self.import_traces([
            get("/list", {"w3c.tracestate": "x=th:8,ot=rv:0;th:f"}, parent="f" * 16),
            get("/buy", {"w3c.tracestate": "ot=th:0"})] * 10)
        users = self.scenario["workloads"]["users"]
        self.assertEqual(users["arrivals"], {"poisson": "85/s"})
        self.assertAlmostEqual(users["mix"]["GET /list"] / users["mix"]["GET /buy"], 16, delta=0.01)
        self.assertIn("divided by 0.085", self.read("mine.overlay.json"))

    def test_a_rate_that_only_some_routes_give_is_a_guess(self):
        self.import_traces([get("/list", {"w3c.tracestate": "ot=p:3;r:9"}), get("/buy")] * 10)
        self.assertEqual(self.scenario["guesses"]["/workloads/users/arrivals/poisson"], "80/s")

    def test_a_product_code_is_an_id(self):
        tags = {"http.method": "GET", "url.path": "/product/QWERTYU7Z"}
        self.import_traces([span(SERVER, "GET", 0, 1, tags, service="web")])
        self.assertEqual(list(self.services["web"]["endpoints"]), ["GET /product/{id}"])

    def test_a_zipkin_span_in_parts(self):
        def part(service, own, parent=None, **fields):
            return {"traceId": "1", "id": own, "parentId": parent,
                    "localEndpoint": {"serviceName": service}, **fields}
        parts = [part("edge", "1", kind="SERVER", name="in", timestamp=1001, duration=9000),
                 part("edge", "2", "1", kind="CLIENT", timestamp=2001, duration=7000),
                 part("orders", "2", "1", kind="SERVER", timestamp=2001, shared=True),
                 part("orders", "2", duration=7000, shared=True),
                 part("orders", "2", "1", tags={"http.route": "/order"}),
                 part("orders", "3", "2", kind="CLIENT", timestamp=3001, duration=2000),
                 part("stock", "3", "2", kind="SERVER", name="take", timestamp=3001, duration=2000)]
        for spans in (parts, parts[::-1]):
            self.import_files(self.write("zipkin.json", json.dumps(spans)))
            self.assertEqual(self.services["orders"]["endpoints"],
                             {"/order": [{"work": "5ms"}, {"call": "stock/take"}]})
            self.assertEqual(self.steps("edge", "call"), {"in": [{"call": "orders//order"}]})

    def test_zipkin_annotations_stand_for_a_kind(self):
        both = {"traceId": "1", "localEndpoint": {"serviceName": "web"}, "timestamp": 1001}
        self.import_files(self.write("zipkin.json", json.dumps([
            {**both, "id": "1", "name": "in", "duration": 9000, "annotations": [{"value": "sr"}]},
            {**both, "id": "2", "parentId": "1", "duration": 5000, "annotations": [{"value": "cs"}],
             "tags": {"jdbc.query": "select 1 from t"}}])))
        self.assertEqual(list(self.scenario["workloads"]), ["users"])
        self.assertEqual(len(self.steps("web", "get")["in"]), 1)

    def test_a_file_that_was_truncated_under_its_writer(self):
        """The hole is larger than any record may be."""
        self.import_files(self.write("t.jsonl", "\0" * 17_000_000 + otlp_lines([web()] * 2)))
        self.assertEqual(self.scenario["workloads"]["users"]["mix"], {"GET /a": 2})


class Messages(Case):
    def test_batches(self):
        """10 sends a second of 5 messages each; a batch of 10 makes one query."""
        def send(*children):
            return web(message(PRODUCER, "send", "t", attributes={"batch.message_count": "5"},
                               children=children))
        counted = message(CONSUMER, "process", "t", attributes={"batch.message_count": "10"},
                          service="sink", children=[sql("INSERT INTO t", 2, 1)])
        linked = message(CONSUMER, "process", "t", service="audit",
                         links=[f"ffff{i}" for i in range(10)])
        self.import_traces([send(), send(counted, linked)] * 10)
        self.assertEqual(list(self.scenario["workloads"]), ["users"])
        for name in ("sink", "audit"):
            self.assertEqual(self.services[name]["endpoints"]["process t"][0]["probability"], 0.1)
        result = self.simulate("/duration=100s")["services"]
        self.assertAlmostEqual(result["sink"]["phases"]["all"]["process t_request_rate"], 50,
                               delta=5)
        self.assertAlmostEqual(result["postgres"]["phases"]["all"]["request_rate"], 5, delta=0.9)

    def test_a_failed_message_is_processed_as_often_as_traced(self):
        self.import_traces([message(CONSUMER, "process", system, system, service="sink", failed=bad)
                            for system in ("kafka", "rabbitmq") for bad in (False, True)] * 5)
        metrics = self.simulate("/duration=100s")["services"]["sink"]["phases"]["all"]
        for system in ("kafka", "rabbitmq"):
            self.assertAlmostEqual(metrics[f"process {system}_request_rate"], 5, delta=0.7)

    def test_create_beside_send_is_one_message(self):
        create, send = message(PRODUCER, "create", "t"), message(CLIENT, "send", "t", start=5)
        self.import_traces([
            web(create, send, route="/one"), web(create, create, create, send, route="/three"),
            web({**create, "id": "ffff1"}, route="/later"),
            {**send, "service": "web", "links": ["ffff1"]},
            message(CONSUMER, "settle", "t", service="web")])
        publish = {"publish": "kafka/t"}
        self.assertEqual(self.steps("web", "publish"), {
            "GET /one": [publish], "GET /later": [publish],
            "GET /three": [{"for_each": 3, "concurrency": 3, **publish}]})

    def test_an_exchange_routes_by_key(self):
        def routed(exchange, key, service):
            names = (exchange, "rabbitmq", {"rabbitmq.destination.routing_key": key})
            return web(message(PRODUCER, "send", *names,
                               children=[message(CONSUMER, "process", *names, service=service)]))
        self.import_traces([
            routed("shop", "paid", "ship"), routed("shop", "failed", "mail"),
            routed("logs", "info", "audit"), routed("logs", "error", "audit"),
            web(message(PRODUCER, "send", "users:joined", "rabbitmq")),
            message(CONSUMER, "process", "users:joined:inbox", "rabbitmq", service="greet")] * 8)
        self.assertEqual(self.topics(), [("audit", "logs"), ("greet", "joined"),
                                         ("mail", "shop-failed"), ("ship", "shop-paid")])
        self.assertEqual(list(self.scenario["workloads"]), ["users"])

    def test_each_consumer_group_gets_a_message_once(self):
        def delivered(member):
            return web(message(PRODUCER, "send", "t", children=[
                message(CONSUMER, "process", "t", attributes={"consumer.group.name": group},
                        service=service)
                for service, group in (("app", "index"), ("app", "bill"), (member, "mail"))]))
        self.import_traces([delivered(member) for member in ("old", "old", "old", "new")])
        self.assertEqual(self.topics(), [(name, "t") for name in ("app", "app", "new", "old")])
        self.assertEqual(self.steps("app", "probability"),
                         {"process t as index": [], "process t as bill": []})
        for name, share in (("old", 0.75), ("new", 0.25)):
            self.assertEqual(self.services[name]["endpoints"]["process t"][0]["probability"], share)
        self.assertEqual(list(self.scenario["workloads"]), ["users"])


if __name__ == "__main__":
    unittest.main()
