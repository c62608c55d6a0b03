#!/usr/bin/env python3
"""What `faultline import` takes for the same service, store, replica or endpoint.

usage: tests/tools/import/identity.py FAULTLINE
"""
import json
import unittest
from urllib.parse import quote

from importing import CLIENT, PRODUCER, SERVER, ImportCase, all_steps, call, serve, span


def query(address, system="postgresql", text="SELECT * FROM t"):
    return span(CLIENT, "query", 1, 1, {"db.system.name": system, "server.address": address,
                                        "db.query.text": text})


def request(service, *children, resource=None):
    return serve(service, "/a", 0, 5, *children, resource=resource or {})


def within(namespace):
    return {"k8s.namespace.name": namespace}


def deployment(name, replicas, namespace=None, traced_as=None, **labels):
    container = {"name": name, "resources": {"limits": {"cpu": 3}},
                 "env": [{"name": "OTEL_SERVICE_NAME", "value": traced_as}]}
    return {"kind": "Deployment", "metadata": {"name": name, "namespace": namespace},
            "spec": {"replicas": replicas, "template": {"metadata": {"labels": labels},
                                                        "spec": {"containers": [container]}}}}


def service(name, **selector):
    spec = {"selector": selector} if selector else {"type": "ExternalName"}
    return {"kind": "Service", "metadata": {"name": name}, "spec": spec}


class Case(ImportCase):
    def deploy(self, roots, *objects):
        self.import_traces(roots, self.write("k8s.yaml", "\n---\n".join(map(json.dumps, objects))))

    def each(self, key):
        return {name: settings.get(key) for name, settings in self.services.items()}

    def guessed(self, key):
        return {name for name in self.services
                if f"/services/{name}/{key}" in self.scenario["guesses"]}

    def targets(self, name):
        return {step[key] for step in all_steps(self.services[name]["endpoints"])
                for key in ("get", "call", "publish") if key in step}


class Services(Case):
    def test_namespaces_tell_namesakes_apart(self):
        billing = call("api", "/a", 1, 2, resource={"service.namespace": "billing"})
        self.deploy([request("api", billing, resource={"service.namespace": "shop"}),
                     request("web", query("db"), resource=within("prod")),
                     request("web", query("db"), resource=within("test")),
                     request("mail", resource=within("prod")), request("mail")],
                    deployment("web", 2, "test"), deployment("web", 5, "prod"),
                    deployment("mail", 2, "test"), deployment("mail", 4, "prod"))
        self.assertEqual(self.each("nodes"), {
            "shop-api": 1, "billing-api": 1, "prod-web": 5, "test-web": 2, "mail": 4,
            "prod-web-postgres": 1, "test-web-postgres": 1})
        self.assertEqual(self.targets("shop-api"), {"billing-api/GET /a"})

    def test_a_match_by_name_is_a_guess(self):
        self.deploy([request("CartService"), request("pay"), request("other"),
                     request("mail", resource={"k8s.deployment.name": "post"})],
                    deployment("cart", 2), deployment("other", 3, traced_as="pay"),
                    deployment("post", 4))
        self.assertEqual(self.each("nodes"), {"CartService": 2, "pay": 3, "other": 1, "mail": 4})
        for key in ("nodes", "cores"):
            self.assertEqual(self.guessed(key), {"CartService", "other"})
        self.assertIn("are guesses: CartService = cart.", self.output)

    def test_a_patch_may_leave_out_the_namespace(self):
        self.deploy([request("a"), request("b")], deployment("a", 1), deployment("a", 4, "prod"),
                    deployment("b", 1, "prod"), deployment("b", 5))
        self.assertEqual(self.each("nodes"), {"a": 4, "b": 5})

    def test_recreate_is_pointed_out(self):
        web = deployment("web", 2)
        web["spec"]["strategy"] = {"type": "Recreate"}
        self.deploy([request("web")], web)
        self.assertIn('web has the strategy Recreate: give its deploys "strategy"', self.output)

    def test_a_canary_counts_and_an_idle_fleet_does_not(self):
        pod = {"k8s.pod.name": "pay-green-7d4b9c6f5d-x2k8p"}
        self.deploy([request("web"), request("api"), request("mail"), request("pay", resource=pod)],
                    deployment("web-next", 1, app="web"), deployment("web", 9, app="web"),
                    service("front", app="web"),
                    deployment("api-blue", 7, app="api", slot="blue"), service("pre", slot="blue"),
                    deployment("api-green", 4, app="api", slot="new"), service("api", slot="new"),
                    deployment("mail", 0), deployment("mail-v2", 3, app="mail"),
                    deployment("pay-blue", 6, app="pay"), deployment("pay-green", 2, app="pay"))
        self.assertEqual(self.each("nodes"), {"web": 10, "api": 4, "mail": 3, "pay": 2})

    def test_compose_profiles(self):
        traced = {"environment": {"OTEL_SERVICE_NAME": "web"}}
        compose = self.write("compose.yaml", json.dumps({"services": {
            "debug": {"profiles": ["dev"], **traced}, "web": {"scale": 3, **traced}}}))
        for profiles, nodes in (("devel", 3), ("tools,dev", 4)):
            self.write(".env", f"COMPOSE_PROFILES={profiles}\n")
            self.import_traces([request("web")], compose)
            self.assertEqual(self.each("nodes"), {"web": nodes})
            self.assertEqual("its profile is inactive" in self.output, nodes == 3)

    def test_processes_share_the_cores_of_their_pod_or_host(self):
        def python(name, resource):
            return request(name, resource={"telemetry.sdk.language": "python", **resource})
        self.deploy([root for i in range(8) for root in (
            python("pods", {"k8s.pod.name": f"p{i % 2}", "service.instance.id": f"{i}"}),
            python("hosts", {"host.name": f"h{i % 2}", "process.pid": f"{i // 2}"}),
            python("bare", {"service.instance.id": f"{i}"}),
            python("single", {"k8s.pod.name": f"s{i % 2}", "host.name": "node"}))],
            deployment("pods", 2, traced_as="pods"), deployment("bare", 4, traced_as="bare"),
            deployment("single", 2, traced_as="single"))
        self.assertEqual(self.each("nodes"), {"pods": 2, "hosts": 2, "bare": 4, "single": 2})
        self.assertEqual(self.each("cores"), {"pods": 3, "hosts": 4, "bare": 2, "single": 1})
        self.assertEqual(self.guessed("cores"), {"hosts", "bare", "single"})


class Stores(Case):
    def test_short_and_full_dns_names(self):
        names = ["db", "db.shop", "DB.shop.svc:5432", "db.shop.svc.cluster.local."]
        unanswered = span(CLIENT, "GET", 1, 2, {"url.full": "http://api.shop:8080/a"})
        self.deploy([request("api", query(name)) for name in names] + [request("web", unanswered)],
                    deployment("pg", 2, app="pg"), service("db", app="pg"))
        self.assertEqual(self.each("nodes"), {"api": 1, "web": 1, "postgres": 2})
        self.assertIn("guessed by its name: web -> api.", self.output)

    def test_several_addresses_of_one_cluster(self):
        queries = [query(f"10.0.0.{i}", "cassandra") for i in range(5)]
        queries += [query(f"pg-{i}.pg.shop.svc") for i in range(2)]
        queries += [query("10.0.1.1", "redis", "GET cart:1"), query("10.0.1.2", "redis", "GET u:1")]
        self.import_traces([request("api", each) for each in queries])
        self.assertEqual(self.each("nodes"), {"api": 1, "cassandra": 5, "postgres": 2,
                                              "api-redis": 1, "api-redis-2": 1})
        self.assertEqual(self.guessed("nodes"), set(self.services))

    def test_a_managed_store_is_no_deployment(self):
        self.deploy([request("orders", query("orders.c1.eu-west-1.rds.example.com")),
                     request("orders", query("orders", "mysql")),
                     request("orders", query("redis", "redis"))],
                    deployment("orders", 6), deployment("postgres", 2), deployment("redis", 3),
                    service("redis"))
        self.assertEqual(self.each("nodes"), {"orders": 6, "postgres": 1, "mysql": 1, "redis": 1})


class Names(Case):
    def test_methods_and_numbered_words_keep_endpoints_apart(self):
        def http(name, method="GET", attributes=None):
            return span(SERVER, name, 0, 1, {"http.method": method, **(attributes or {})},
                        service="api")
        self.import_traces(
            [http("cart"), http("cart", "DELETE"), http("home")]
            + [{**http(x, x), "children": [span(SERVER, "handle", 0, 1, {"http.route": "/b"})]}
               for x in ("GET", "DELETE")]
            + [http("x", "GET", {"http.route": f"/hash/{x}"}) for x in ("sha256", "ripemd160")]
            + [http("x", "GET", {"url.path": f"/code/{x}"}) for x in ("sha256", "base64")]
            + [http("x", "GET", {"url.path": f"/wall/{x}"}) for x in ("ann84", "bob77")]
            + [http("x", "GET", {"http.route": f"/wall/{x}"}) for x in ("ann.lee84", "bob1977")]
            + [http("x", "GET", {"http.route": f"/raw/user{i}"}) for i in range(10, 30)])
        self.assertCountEqual(self.services["api"]["endpoints"], [
            "GET cart", "DELETE cart", "home", "GET /hash/sha256", "GET /hash/ripemd160",
            "GET /code/sha256", "GET /code/base64", "GET /wall/{id}", "GET /raw/{id}", "GET /b",
            "DELETE /b"])

    def test_any_script(self):
        send = span(PRODUCER, "send", 3, 1, {"messaging.system": "kafka",
                                             "messaging.destination.name": "заказы"})
        self.deploy([span(SERVER, "GET", 0, 5, {"url.path": quote("/商品") + "/%FF"},
                          [call("café", "/menü", 1, 1), send], service="注文")],
                    deployment("a", 5, traced_as="在庫"), deployment("b", 2, traced_as="注文"))
        self.assertEqual(list(self.services["注文"]["endpoints"]), ["GET /商品/{id}"])
        self.assertEqual(self.targets("注文"), {"café/GET /menü", "kafka/заказы"})
        self.assertEqual(self.services["注文"]["nodes"], 2)

    def test_a_load_generator_is_a_whole_word(self):
        self.import_traces([{**call("download-generator", "/a", 0, 5, query("db")),
                             "service": "shop-load-generator"}])
        self.assertEqual(list(self.services), ["download-generator", "postgres"])
        self.assertIn("are the workloads: shop-load-generator.", self.output)


if __name__ == "__main__":
    unittest.main()
