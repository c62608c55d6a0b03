#!/usr/bin/env python3
"""`faultline import` on proxies, reactive servers, gRPC paths and retries.

usage: tests/tools/import/remote_calls.py FAULTLINE
"""
import json
import unittest

from importing import (CLIENT, INTERNAL, SERVER, ImportCase, all_steps, call, otlp_lines, serve,
                       span, sql)


def api(duration, *children):
    return serve("api", "/a", 0, duration, *children)


def client(start, duration, *children):
    return span(CLIENT, "GET", start, duration, {"url.full": "http://x/x"}, children)


def envoy(service, kind, cluster, start, duration, *children, name="ingress", host="x", node=""):
    return span(kind, name, start, duration,
                {"component": "proxy", "upstream_cluster": cluster, "node_id": node,
                 "http.method": "GET", "http.url": f"http://{host}/{host}"},
                children, service=service)


def istio(service, kind, *rest):
    cluster = "inbound|80||" if kind == SERVER else "outbound|80||x.shop.svc.cluster.local"
    return envoy(service, kind, cluster, *rest, node="sidecar~10.0.0.1~pod.shop~shop")


class Case(ImportCase):
    def passes(self, roots):
        self.import_traces(roots)
        self.assertIn("self-check passed", self.output)

    def steps(self, service):
        (steps,) = self.services[service]["endpoints"].values()
        return steps


class Proxies(Case):
    def test_sidecars_under_one_name_are_no_service(self):
        def hop(host, start, duration, *children):
            inner = envoy("mesh", INTERNAL, "in", start + 1, duration - 2, *children, host=host)
            return envoy("mesh", INTERNAL, "out", start, duration, inner, name=f"egress {host}",
                         host=host)
        self.passes([api(107, hop("x", 1, 10, serve("x", "/x", 3, 6)), hop("y", 11, 95))] * 20)
        self.assertCountEqual(self.services, ["api", "x", "api-external"])
        self.assertEqual(self.steps("api"), [{"work": "2ms"}, {"delay": "3.98ms"},
                                             {"call": "x/GET /x"}, {"call": "api-external/GET /y"}])
        self.assertEqual(self.steps("api-external"), [{"delay": "95ms"}])
        self.assertIn("counts as the network's: mesh.", self.output)

    def test_istio_stands_for_applications_without_spans(self):
        self.passes([istio("api", SERVER, 0, 30,
                           istio("api", CLIENT, 5, 10, istio("x", SERVER, 5, 10)))] * 20)
        self.assertEqual(self.steps("api"), [{"work": "20ms"}, {"call": "x/GET /x"}])
        self.assertEqual(self.steps("x"), [{"work": "10ms"}])

    def test_istio_beside_applications_with_spans(self):
        x = istio("api.shop", CLIENT, 2, 8, istio("x.shop", SERVER, 3, 6, serve("x", "/x", 4, 4)))
        self.passes([istio("api.shop", SERVER, 0, 13, api(12, client(1, 10, x)))] * 20)
        self.assertCountEqual(self.services, ["api", "x"])
        self.assertEqual(self.steps("api"),
                         [{"work": "2ms"}, {"delay": "5.98ms"}, {"call": "x/GET /x"}])

    def test_a_gateway_works_only_outside_its_upstream_span(self):
        for children, steps in (
                ([], [{"delay": "95ms"}]),
                ([serve("x", "/x", 20, 80)], [{"delay": "15ms"}, {"call": "x/GET /x"}]),  # skewed
                ([envoy("edge", CLIENT, "auth", 0, 5)],
                 [{"delay": "90ms"}, {"call": "edge-external/GET /x"}]),
                ([envoy("edge", CLIENT, "x", 1, 94)],
                 [{"work": "1ms"}, {"call": "edge-external/GET /x"}])):
            with self.subTest(steps):
                self.passes([envoy("edge", SERVER, "x", 0, 95, *children)] * 20)
                self.assertEqual(self.steps("edge"), steps)
                self.assertNotIn("threads", self.services["edge"])

    def test_an_untraced_upstream_is_waited_for(self):
        for name in "nginx", "haproxy":
            with self.subTest(name):
                self.passes([serve(name, "/a", 0, 95)] * 20)
                self.assertEqual(self.steps(name), [{"delay": "95ms"}])
                self.assertIn({"delay": "95ms"}, list(all_steps(self.scenario["guesses"])))
                self.assertRegex(self.output, f"Guessed from their names to be proxies.*: {name}")

    def test_a_name_does_not_outweigh_the_spans(self):
        for root in (serve("nginx", "/a", 0, 95, client(5, 90)),
                     serve("nginx", "/a", 0, 5, resource={"telemetry.sdk.language": "python"})):
            self.passes([root] * 20)
            self.assertEqual(self.steps("nginx")[0], {"work": "5ms"})


class LateCalls(Case):
    @staticmethod
    def handler(query):
        return serve("x", "/x", 1, 1, sql("SELECT * FROM t", 2, query))

    def test_the_caller_shows_whether_they_are_awaited(self):
        for name, awaited, times in (
                ("one trace", True, [(20, 22)]),
                ("a slow network", True, [(q, q + 50) for q in range(5, 25)]),
                ("the caller ends first", False, [(20, 3)] * 20),
                ("a slow network hides them", False, [(5, 50)] * 20),
                ("the caller does not follow them", False, [(q, 50) for q in range(25, 45)])):
            with self.subTest(name):
                self.passes([api(wait + 1, client(0, wait, self.handler(query)))
                             for query, wait in times])
                self.assertEqual(self.steps("x")[0], {"work": "1ms"})
                self.assertEqual(self.steps("x")[1].get("wait", True), awaited)

    def test_requests_without_the_call_show_the_time_of_the_network(self):
        self.passes([api(51, client(0, 50, server))
                     for server in (self.handler(45), serve("x", "/x", 1, 1))] * 10)
        self.assertIs(self.steps("x")[1]["wait"], False)

    def test_their_time_counts_once_behind_a_gateway(self):
        self.passes([envoy("edge", SERVER, "x", 0, 23, self.handler(20))] * 20)
        self.assertEqual(self.steps("edge"), [{"delay": "2ms"}, {"call": "x/GET /x"}])
        self.assertEqual(self.steps("x"), [{"work": "1ms"}, {"get": "postgres", "work": "20ms"}])


def post(path, *children, service="x", tags=None):
    return span(SERVER, "POST", 0, 5, {"http.url": "http://x:80" + path, **(tags or {})}, children,
                service=service)


class RpcPaths(Case):
    def test_names(self):
        kept = ["/shop.v1beta1.Cart/Get", "/twirp/shop.Cart/Add",
                *(f"/shop.v1.Orders/Get{letter}" for letter in "ABCDEFGHIJ")]
        self.import_traces([
            *map(post, kept), post("/Users/find", tags={"grpc.status_code": "0"}),
            post("/grpc.health.v1.Health/Check"), post("/Ann.Lee/photo"), post("/a.org/Home"),
            post("", tags={"http.route": "/shop.v10.Ads/Get"}),
            span(SERVER, "/shop.v1.Mail/Send", 0, 5, service="x")])
        kept += ["/Users/find", "/{id}/photo", "/{id}/Home", "/shop.v10.Ads/Get"]
        self.assertCountEqual(self.services["x"]["endpoints"],
                              ["/shop.v1.Mail/Send", *("POST " + path for path in kept)])

    def test_names_of_people_are_masked(self):
        self.import_traces([*map(post, ("/users/ann.Lee/Edit", "/Ann.Lee/Edit"))])
        self.assertNotIn("Lee", self.read("mine.json"))
        self.import_traces([post("/shop.Cart/Add")])
        self.assertIn("read the names", self.output)

    def test_an_overlay_does_not_follow_an_id_to_a_file(self):
        self.import_traces([serve("x", "/users/{id}", 0, 5)])
        self.write("mine.overlay.json", '{"/services/x/endpoints/GET ~1users~1{id}/0/work": "6ms"}')
        traces = self.write("next.jsonl", otlp_lines([serve("x", "/users/export.csv", 0, 5)]))
        self.assertIn("~1{id}", self.faultline("import", traces, "--out", "mine.json", status=2))

    def test_an_overlay_follows_names_that_were_masked(self):
        def traces(name):
            return [post(f"/{name}/Buy", client(0, 5, post(f"/{name}/Get")), service="api")] * 20

        def overlay(name):
            buy = f"POST /{name}/Buy"
            key = buy.replace("/", "~1")
            return {f"/services/api/endpoints/{key}/0/optional": True,
                    f"/services/x/endpoints/POST ~1{name}~1Get": [{"work": "5ms"}],
                    "/services/api/endpoints/more": [{"call": f"x/POST /{name}/Get"}],
                    f"/workloads/users/mix/{key}": 2, "/workloads/users/mix": {buy: 1},
                    "/workloads/bots": {"target": "api", "arrivals": {"poisson": "1/s"},
                                        "mix": {buy: 1}}}
        self.import_traces(traces("123"))
        self.write("mine.overlay.json", json.dumps(overlay("{id}")))
        self.import_traces(traces("shop.Cart"))
        for key, value in overlay("shop.Cart").items():
            self.assertIn(json.dumps({key: value})[1:-1].replace(" ", ""),
                          self.read("mine.overlay.json").replace(" ", ""))


class Overlays(Case):
    """The first import of each test imitates what release 0.3.0 wrote."""

    def set_aside(self, before, after, lines):
        self.import_traces([before] * 20)
        self.write("mine.overlay.json", json.dumps(lines)[:-1] + " // ours\n}")
        self.faultline("validate", "mine.json")
        self.passes([after] * 20)
        self.assertIn("// ours", self.read("mine.overlay.json"))
        for key, value in lines.items():
            self.assertIn(key, self.output)
            self.assertIn(f'"{key}": {value}', self.read("mine.overlay.json"))

    def test_a_sidecar(self):
        self.set_aside(serve("mesh", "/x", 0, 13, api(12)), istio("mesh", SERVER, 0, 13, api(12)),
                       {"/services/mesh/nodes": 3})

    def test_an_in_process_database(self):
        query = span(CLIENT, "query", 1, 2, {"db.system": "sqlite", "db.statement": "SELECT 1"})
        self.set_aside(api(5, sql("SELECT 1", 1, 2)), api(5, query),
                       {"/services/postgres/cores": 2, "/services/api/pool_size": 3})

    def test_a_split_endpoint(self):
        self.import_traces([post("/123/Get")] * 20)
        self.write("mine.overlay.json", '{"/services/x/endpoints/POST ~1{id}~1Get/0/work": "7ms"}')
        self.import_traces([post("/shop.Cart/Get"), post("/shop.Ads/Get")] * 10)
        endpoints = self.simulate()["as_run"]["services"]["x"]["endpoints"]
        self.assertEqual([steps[0]["work"] for steps in endpoints.values()], ["7ms"] * 2)

    def upgraded(self, before, after, lines):
        self.import_traces(before)
        self.write("mine.overlay.json", json.dumps(lines))
        self.import_traces(after)
        return self.simulate()["as_run"]

    @staticmethod
    def mix(run):
        return {name: weight for name, weight in run["workloads"]["users"]["mix"].items() if weight}

    def test_the_parts_share_a_weight_and_their_calls_keep_a_policy(self):
        def traces(cart, ads):
            return [post(f"/{name}/Get", client(0, 5, post(f"/{name}/Get")), service="api")
                    for name in (cart, cart, cart, ads)] + [
                        api(5, client(0, 5, post(f"/{name}/Get"))) for name in (cart, ads)]
        run = self.upgraded(traces(1, 2), traces("shop.Cart", "shop.Ads"), {
            "/workloads/users/mix/POST ~1{id}~1Get": 8,
            "/services/api/endpoints/POST ~1{id}~1Get/0/optional": True,
            "/services/api/endpoints/GET ~1a/0/optional": True})
        self.assertEqual(self.mix(run),
                         {"POST /shop.Cart/Get": 6, "POST /shop.Ads/Get": 2, "GET /a": 2})
        self.assertEqual([step["optional"] for step in all_steps(run["services"]["api"])
                          if "call" in step], [True] * 4)

    def test_an_endpoint_that_words_split(self):
        run = self.upgraded([post("/hash/1")], [post("/hash/sha256"), post("/hash/base64")],
                            {"/services/x/endpoints/POST ~1hash~1{id}": [{"work": "7ms"}]})
        self.assertEqual(list(run["services"]["x"]["endpoints"].values()), [[{"work": "7ms"}]] * 2)

    def test_workloads_and_calls_pass_through_a_sidecar(self):
        x = serve("x", "/x", 1, 5)
        run = self.upgraded(
            [serve("in", "/x", 0, 9, api(9, client(1, 5, serve("out", "/x", 1, 5, x))))],
            [istio("in", SERVER, 0, 9, api(9, client(1, 5, istio("out", SERVER, 1, 5, x))))],
            {"/workloads/users/mix/GET ~1x": 7, "/services/api/endpoints/GET ~1a/1/optional": True})
        self.assertEqual(self.mix(run), {"GET /a": 7})
        self.assertTrue(run["services"]["api"]["endpoints"]["GET /a"][1]["optional"])

    def test_weights_of_merged_endpoints_add_up(self):
        run = self.upgraded([serve("in", path, 0, 9, api(9)) for path in ("/x", "/y")],
                            [istio("in", SERVER, 0, 9, api(9))],
                            {"/workloads/users/mix": {"GET /x": 7, "GET /y": 2}})
        self.assertEqual(self.mix(run), {"GET /a": 9})

    def kept(self, before, after, lines, message):
        self.import_traces(before)
        self.write("next.jsonl", otlp_lines(after))
        self.write("mine.overlay.json", json.dumps(lines))
        self.assertIn(message,
                      self.faultline("import", "next.jsonl", "--out", "mine.json", status=2))
        self.assertEqual(json.loads(self.read("mine.overlay.json")), lines)

    def test_a_line_within_one_that_changes_its_form_is_refused(self):
        self.kept([post("/123/Get")], [post("/shop.Cart/Get"), post("/shop.Ads/Get")],
                  {"/workloads/users/mix": {"POST /{id}/Get": 8},
                   "/workloads/users/mix/POST ~1{id}~1Get": 4}, "changes its form")

    def test_an_ordinary_service_is_not_bypassed(self):
        bank = call("bank", "/b", 2, 3)
        self.kept([api(9, client(1, 7, serve("pay", "/p", 1, 7, bank)))], [api(9, bank)],
                  {"/services/api/endpoints/more": [{"call": "pay/GET /p"}]}, "no service any more")

    def test_work_that_became_a_delay(self):
        run = self.upgraded([serve("edge", "/x", 0, 95)], [envoy("edge", SERVER, "x", 0, 95)],
                            {"/services/edge/endpoints/GET ~1x/0/work": "90ms"})
        self.assertEqual(run["services"]["edge"]["endpoints"]["GET /x"], [{"work": "90ms"}])

    def test_comments_and_neighbours_survive(self):
        self.import_traces([api(5, sql("SELECT 1", 1, 2))])
        self.write("mine.overlay.json", """{
"/services/postgres/cores": 2,  // ? first
"/services/api/endpoints/GET ~1a/1": { // second
  "get": "postgres"} /* third
*/, "/services/postgres/nodes": 2, "/services/api/nodes": 3}""")
        for _ in range(2):
            self.passes([api(5)])
        self.assertRegex(self.read("mine.overlay.json"), '(?s)first.*second.*"get".*third')
        self.assertEqual(self.simulate()["as_run"]["services"]["api"]["nodes"], 3)

    def test_typos_and_ambiguous_lines_are_refused(self):
        self.import_traces([serve("mesh", "/x", 0, 6, post("/123/Get"))])
        self.write("next.jsonl", otlp_lines([post("/shop.Cart/Get"), post("/shop.Ads/Get")]))
        for pointer, value, message in (
                ("/services/mehs/nodes", 3, 'no "mehs"'),
                ("/services/x/endpoints/POST ~1{id}~1Gte/0/work", "1ms", "not have this endpoint"),
                ("/faults", [{"at": "1s", "crash": "mesh/0"}], "no service any more"),
                ("/services/x/endpoints/more", [{"call": "x/POST /{id}/Get"}], "now several")):
            self.write("mine.overlay.json", json.dumps({pointer: value}))
            self.assertIn(message,
                          self.faultline("import", "next.jsonl", "--out", "mine.json", status=2))
            self.assertEqual(json.loads(self.read("mine.overlay.json")), {pointer: value})


def retried(*gaps, service="x"):
    """2 ms of work, and attempts of 5 ms."""
    starts = [2 + 5 * i + sum(gaps[:i]) for i in range(len(gaps) + 1)]
    return api(starts[-1] + 5,
               *(call(service, "/x", at, 5, failed=at != starts[-1]) for at in starts))


class Backoff(Case):
    def backoff(self):
        return [value for key, value in self.services["api"].items() if key.startswith("retry_")]

    def test_gaps_are_backoff_and_no_work(self):
        for gaps, settings in (
                ([(0, 0)], ["none"]),
                ([(1500,), (1500, 1500)], ["constant", "1.5s"]),
                ([(100,), (100, 200, 300, 300)], ["exponential", "100ms", "300ms"]),
                ([(g, 2 * g) for g in range(5, 100, 10)], ["full_jitter", "100ms", "200ms"]),
                ([(g,) for g in range(55, 100, 10)], ["equal_jitter", "100ms", "100ms"])):
            with self.subTest(settings):
                self.import_traces([retried()] * 40 + [retried(*each) for each in gaps])
                self.assertEqual(self.backoff(), settings)
                self.assertEqual([step for step in all_steps(self.steps("api"))
                                  if "call" not in step], [{"work": "2ms"}])

    def test_the_tail_is_one_backoff_long(self):
        self.passes(([retried()] * 19 + [retried(200)]) * 10)
        users = self.simulate("/services/x/nodes=3")["workloads"]["users"]["phases"]["all"]
        self.assertAlmostEqual(users["latency"]["p99"], 0.212, delta=0.003)

    def test_a_slow_failure_keeps_its_time_and_its_overlay(self):
        self.import_traces([retried()] * 8 + [retried(0)])
        self.write("mine.overlay.json", '{"/services/x/endpoints/GET ~1x/1/probability": 0.05}')
        slow = api(37, call("x", "/x", 2, 30, failed=True), call("x", "/x", 32, 5))
        self.import_traces([retried()] * 8 + [slow])
        self.assertEqual(self.steps("x"), [
            {"work": "5ms"},
            {"probability": 0.1, "steps": [{"delay": "25ms"}, {"fail": "unavailable"}]}])
        self.assertIn('~1x/1/probability": 0.05', self.read("mine.overlay.json"))

    def test_the_slow_call_of_a_failure_counts_once(self):
        slow = serve("api", "/a", 0, 502, call("x", "/x", 1, 500), failed=True)
        self.import_traces([api(12, call("x", "/x", 1, 10))] * 9 + [slow])
        self.assertEqual(self.steps("api")[-1], {"probability": 0.1, "fail": "unavailable"})

    def test_a_gap_with_another_call_is_no_backoff(self):
        later = api(520, call("x", "/x", 2, 5, failed=True), call("y", "/y", 7, 500),
                    call("x", "/x", 510, 5))
        self.import_traces([retried(10), later] * 20)
        self.assertEqual(self.backoff(), ["constant", "10ms"])

    def test_two_policies_are_reported_and_the_overlay_decides(self):
        roots = [retried(10), retried(500, service="y")] * 10
        self.import_traces(roots)
        self.assertIn("api retries some calls after 10ms and others after 500ms", self.output)
        self.write("mine.overlay.json", '{"/services/api/retry_backoff": "none"}')
        self.import_traces(roots)
        users = self.simulate()["workloads"]["users"]["phases"]["all"]
        self.assertLess(users["latency"]["p99"], 0.1)
        self.write("mine.overlay.json", '{"/services/api/retry_base": "900ms"}')
        self.import_traces(roots)
        self.assertEqual(self.backoff(), [])


if __name__ == "__main__":
    unittest.main()
