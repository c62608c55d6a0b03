#!/usr/bin/env python3
"""FAULTLINE_SANDBOX, for every way in which a scenario names a file; and how `lab` starts Node.

usage: tests/tools/faultline/sandbox.py FAULTLINE
"""
import os
import sys
import unittest
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))
from program import PROGRAM, ProgramCase, call, write  # noqa: E402

Json = dict[str, Any]
REFUSAL = "is not a regular file inside"
STORE = {"preset": "postgres", "nodes": 1, "cores": 1}
BASE: Json = {"duration": "2s", "warmup": "0s", "settle": "1s", "services": {"db": STORE},
              "workloads": {"users": {"arrivals": {"constant": "5/s"}}}}
PLATFORM = """<platform version="4.1"><zone id="z" routing="Full">
<host id="a" speed="1Gf" {}/><host id="b" speed="1Gf"/>
<link id="l" bandwidth="1GBps" latency="1ms"/>{}
<route src="a" dst="b"><link_ctn id="l"/></route></zone></platform>"""
FILES = {"work.csv": "100ms\n110ms\n", "load.csv": "time,key\n0.1,1\n0.5,2\n", "empty.json": "{}",
         "hosts.xml": PLATFORM.format("", ""), "speed.txt": "0 1\n",
         "resamples.json": '{"traces": 9, "values": {"/settle": ["1s", "2s", "3s"]}}'}


def with_work(file: str) -> Json:
    return {"services": {"db": {**STORE, "work": f"empirical({file})"}}}


def on_platform(file: str) -> Json:
    return {"topology": {"platform": file}, "services": {"db": {"model": "raft", "nodes": 1}}}


class Case(ProgramCase):
    def setUp(self) -> None:
        super().setUp()
        self.root = self.folder.resolve()
        self.box, self.other = self.root / "box", self.root / "box2"
        for each in (self.box, self.other):
            each.mkdir()
            for name, text in FILES.items():
                (each / name).write_text(text)
        self.env = {**os.environ, "FAULTLINE_SANDBOX": str(self.box)}

    def call(self, keys: Json, command: str, *words: str, status: int = 0) -> str:
        done = call(command, write("s.json", BASE | keys), *words, status=status, env=self.env)
        return done.stdout + done.stderr


class Sandbox(Case):
    def uses(self, prefix: str) -> list[Json]:
        speed, work = prefix + "speed.txt", f"empirical({prefix}work.csv)"
        (self.box / "profile.xml").write_text(PLATFORM.format(f'speed_file="{speed}"', ""))
        (self.box / "trace.xml").write_text(PLATFORM.format("", f'<trace id="t" file="{speed}"/>'))
        web = {"web": {"model": "microservice", "nodes": 1, "work": "1ms"}}
        return [with_work(prefix + "work.csv"), {"folder": prefix + ".", **with_work("work.csv")},
                {"workloads": {"users": {"arrivals": {"trace": prefix + "load.csv"}}}},
                on_platform(prefix + "hosts.xml"), on_platform("profile.xml"),
                on_platform("trace.xml"), {"overlay": prefix + "empty.json"},
                {"prices": prefix + "empty.json",
                 "services": {"db": {"preset": "postgres", "instance_type": "m6i.large"}}},
                {"resamples": prefix + "resamples.json"},
                {"services": web, "changes": [{"at": "1s", "set": {"/services/web/work": work}}]}]

    def test_files_inside_are_read(self) -> None:
        (self.box / "here").symlink_to(".")
        for prefix in ("", f"{self.box}/here/"):
            for keys in self.uses(prefix):
                self.call(keys, "validate")

    def test_files_outside_are_refused(self) -> None:
        (self.box / "door").symlink_to(self.other)
        for folder in ("links", "dangling", "pipes"):
            (self.box / folder).mkdir()
        for name in FILES:
            (self.box / "links" / name).symlink_to(self.other / name)
            (self.box / "dangling" / name).symlink_to(self.root / name)
            os.mkfifo(self.box / "pipes" / name)
        for prefix in ("../box2/", f"{self.other}/", "../missing/", "door/", "door/../box2/",
                       "links/", "dangling/", "pipes/"):
            for keys in self.uses(prefix):
                self.assertIn(REFUSAL, self.call(keys, "validate", status=2))
        self.call({"overlay": "../box2/empty.json\0/../../box/empty.json"}, "validate", status=2)

    def test_reruns(self) -> None:
        keys = {"overlay": "empty.json", "resamples": "resamples.json", **with_work("work.csv")}
        for words in (["run", "--trials=2"], ["resilience"],
                      ["explain", "--max-runs=3", "--set=/services/db/cores=0.25"],
                      ["capacity", "--trials=1"], ["hunt", "--seeds=1", "--faults=pause"]):
            self.assertNotIn(REFUSAL, self.call(keys, *words))
            self.assertIn(REFUSAL, self.call({**keys, "folder": "../box2"}, *words, status=2))

    def test_a_scenario_loads_no_code(self) -> None:
        (self.box / "hosts.so").write_text("")
        self.assertIn("not an XML file", self.call(on_platform("hosts.so"), "validate", status=2))
        self.assertIn("unknown key", self.call({"plugin": "hosts.so"}, "validate", status=2))

    def test_it_must_be_a_folder(self) -> None:
        for name in ("", "missing", "s.json"):
            self.env["FAULTLINE_SANDBOX"] = name
            self.assertIn("is not a folder", self.call({}, "validate", status=2))


class Lab(Case):
    def test_node_gets_the_arguments(self) -> None:
        self.env["PATH"] = str(self.box)
        self.assertIn("install Node.js", self.call({}, "lab", status=2))
        self.assertIn("65535", self.call({}, "lab", "--port=65536", status=2))
        (self.box / "node").write_text('#!/bin/sh\nprintf "%s\\n" "$@"\n')
        (self.box / "node").chmod(0o755)
        server, *words = self.call({}, "lab", "--no-open", "--port=81").splitlines()
        self.assertTrue(server.endswith("/lab/server/main.mjs"), server)
        self.assertEqual(words, ["--program", PROGRAM, "--port", "81", "--no-open", "s.json"])


if __name__ == "__main__":
    unittest.main()
