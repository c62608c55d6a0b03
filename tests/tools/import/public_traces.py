#!/usr/bin/env python3
"""`faultline import` on real traces (see tests/support/references.hpp). Exit status 77 without.

usage: tests/tools/import/public_traces.py FAULTLINE
"""
import json
import os
import re
import sys
import unittest
from pathlib import Path

from importing import ImportCase, all_steps

TRACES = Path(os.environ.get("FAULTLINE_REFERENCES",
                             Path(__file__).resolve().parents[4] / "shared/references")) / "traces"

# facts.json counts each service.name, and each parent and child with different ones. These are
# the services and edges that an import lacks (-) or adds (+), and why.
DIFFERENCES = {
    "zipkin-yelp.json": {
        "these names are on client spans only, which belong to the server span above them":
            ["-unknown", "-yelp-main", "-routing>unknown", "-unknown>yelp_main-api_proxy",
             "-yelp_main-api_proxy>yelp-main", "-routing>yelp-main", "-yelp-main>mobile_api",
             "+routing>yelp_main-api_proxy", "+routing>mobile_api"]},
    "otlp-hotrod.json": {
        "they pose as services, and are stores":
            ["-mysql", "-redis-manual", "-customer>mysql", "-driver>redis-manual"]},
    "otlp-demo-2.1.jsonl": {
        "the load generator becomes workloads":
            ["-load-generator", "-load-generator>frontend-proxy", "-load-generator>flagd"]},
    "zipkin-smartthings-oauth-authorization.json": {
        "the browser follows redirects, so these are requests of users":
            ["-datamgmt>stlogin", "-stlogin>datamgmt"]},
}


def plain(name):
    """Without the namespaces that Istio appends."""
    return re.sub(r"\.[\w-]+", "", name).replace(" -> ", ">").replace("/", "-")


def graph_of(services):
    """Instrumented services, and the edges between them, also through brokers."""
    traced = {name for name, service in services.items()
              if "endpoints" in service and "cores" in service}
    graph = set(traced)
    for name in traced:
        for step in all_steps(services[name]["endpoints"]):
            callees = {step.get("call", "").split("/")[0]} | {
                each["upstream"][1] for each in services.values() if "topic" in each
                and step.get("publish") == f"{each['upstream'][0]}/{each['topic']}"}
            graph |= {f"{name}>{callee}" for callee in callees & traced - {name}}
    return graph


class PublicTraces(ImportCase):
    def test_services_and_edges(self):
        for file, facts in json.loads((TRACES / "facts.json").read_text()).items():
            with self.subTest(file):
                self.import_files(TRACES / file)
                self.assertRegex(self.output,
                                 f"{facts['traces']} traces? with {facts['spans']} spans")
                known = {plain(name) for name in [*facts["services"], *facts["edges"]]}
                found = graph_of(self.services)
                self.assertCountEqual(
                    [f"-{name}" for name in known - found] + [f"+{name}" for name in found - known],
                    sum(DIFFERENCES.get(file, {}).values(), []))

    def test_the_shop_under_load(self):
        """The answers and measurements are those of the traces' README."""
        self.import_files(TRACES / "shop.jsonl.gz")
        self.assertEqual(self.services["orders"]["pool_size"], 2)
        self.assertRegex(self.output, "^The import failed [^.]*p99 of GET /items/{id} of catalog")
        self.write("mine.overlay.json", json.dumps({
            "/services/catalog/pool_size": 1, "/services/catalog/pool_timeout": "500ms",
            "/services/orders/pool_timeout": "500ms", "/services/gateway/timeout": "2s",
            "/workloads/users/timeout": "3s",
            # CPU time over mean self time: 6 of 13, 4 of 15 and 5 of 19 ms.
            "/services/gateway/cpu_fraction": 0.46, "/services/catalog/cpu_fraction": 0.27,
            "/services/orders/cpu_fraction": 0.26}))
        self.import_files(TRACES / "shop.jsonl.gz")
        self.assertIn("self-check passed", self.output)
        for p50, p99, goodput, errors in ((0.087, 0.290, 2.5, 0), (0.144, 0.937, 18.2, 0),
                                          (0.528, 1.911, 22.6, 0.201)):
            offered = f"/workloads/users/arrivals/poisson={goodput / (1 - errors):.1f}/s"
            users = self.simulate(offered, "/duration=3000s")["workloads"]["users"]["phases"]["all"]
            simulated = (users["latency"]["p50"], users["latency"]["p99"], users["goodput"])
            print(offered, simulated, 1 - users["availability"])
            for ours, real in zip(simulated, (p50, p99, goodput)):
                with self.subTest(offered, measured=real):
                    self.assertAlmostEqual(ours, real, delta=0.15 * real)
        # So few traces give the error rate in overload only as an interval, which must exclude 0.
        trials = json.loads(self.faultline("run", "mine.json", "--set", offered, "--trials", "20",
                                           "--json"))
        available = trials["workloads"]["users"]["phases"]["all"]["availability"]
        low, high = 1 - available["high"], 1 - available["low"]
        print("errors", low, high)
        self.assertTrue(0 < low < errors < high < 2 * errors, (low, high))


if __name__ == "__main__":
    if not TRACES.exists():
        print(f"SKIPPED: there is no {TRACES} (set FAULTLINE_REFERENCES)")
        sys.exit(77)
    unittest.main()
