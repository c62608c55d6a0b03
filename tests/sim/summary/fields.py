#!/usr/bin/env python3
"""Conclusions rest on IDs and fields, so that no sentence or label decides them.

usage: tests/sim/summary/fields.py FAULTLINE
"""
import json
import sys
import unittest
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[3]
sys.path.append(str(ROOT / "tests/support"))
from program import Findings, output, result_of  # noqa: E402

Json = dict[str, Any]


def answer(line: str) -> Json:
    return json.loads(output(*line.split(), "--json", status=None))


def stores(services: Json, **rest: object) -> Json:
    """Each service has two hosts and a workload of its own."""
    return {"duration": "5s",
            "topology": {"regions": {"dc": {"zones": dict.fromkeys(services, 2)}}},
            "services": {name: {"on": f"dc/{name}", **each} for name, each in services.items()},
            "workloads": {f"to_{name}": {"target": name, "arrivals": {"constant": "600/min"}}
                          for name in services}, **rest}


class Presets(unittest.TestCase):
    def test_each_service_has_the_caveat_of_its_own_preset(self) -> None:
        services = {"a": {"preset": "aurora"}, "b": {"preset": "rds-multi-az"},
                    "c": {"preset": "postgres", "acks": 1}}
        faults = [{"at": "2s", "crash": f"{name}/1"} for name in services]
        result = result_of(stores(services, duration="90s", faults=faults))
        said = {name: " ".join(each["text"] for each in service.get("findings", []))
                for name, service in result["services"].items()}
        self.assertEqual(said["a"], "")
        self.assertEqual(said["b"], "With no standby in reach, b kept new writes in one zone only.")
        self.assertIn(", c could accept writes only because Patroni", said["c"])

    def test_another_failover_keeps_the_words_of_the_model(self) -> None:
        text = Findings(answer("run aurora:failover=election --crash leader --load 20/s")).text
        self.assertIn("was elected leader", text)
        self.assertNotIn("Aurora", text)

    def test_an_assumption_is_recorded_by_its_setting(self) -> None:
        for store, settings in ("cloudfront", ["entries"]), ("cloudfront:entries=50", []):
            services = answer(f"run {store} --load 10/s --duration 4s")["services"].values()
            cdn, = (each for each in services if each["preset"] == "cloudfront")
            self.assertEqual(list(cdn.get("assumes", {})), settings)


class Results(unittest.TestCase):
    def test_a_check_names_its_service(self) -> None:
        checks = result_of(stores({"a": {"preset": "etcd"}, "b": {"preset": "etcd"}}))["checks"]
        check = checks["linearizable of b"]
        self.assertEqual((check["checker"], check["subject"]), ("linearizable", "b"))

    def test_a_change_says_whether_it_restores_its_settings(self) -> None:
        load = "/workloads/to_a/arrivals"
        rate = f"{load}/constant"
        changes = [{"at": "2s", "set": {rate: "20/s"}}, {"at": "3s", "set": {rate: "10/s"}}]
        faults = result_of(stores({"a": {"preset": "etcd"}}, changes=changes))["faults"]
        self.assertEqual([(each["settings"], each["restores"]) for each in faults],
                         [([load], False), ([load], True)])

    def test_a_monitor_gives_the_cause_of_a_metric(self) -> None:
        services = answer(f"run {ROOT}/scenarios/queues/poison.json")["services"].values()
        finding, = (each for service in services for each in service.get("findings", [])
                    if "{redeliveries}" in each["text"])
        self.assertIn(f"because {finding['causes']['redeliveries']}.", finding["text"])


if __name__ == "__main__":
    unittest.main()
