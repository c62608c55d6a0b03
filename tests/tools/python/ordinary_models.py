#!/usr/bin/env python3
"""Models that use classes, modules, packages, invariants and other data types.

usage: tests/tools/python/ordinary_models.py FAULTLINE
"""
import json
import os
import subprocess
import sys
import unittest
from pathlib import Path
from unittest import mock

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))
from program import ROOT, ProgramCase, call, read_json, unwrapped, write  # noqa: E402
from python_models import logged, run  # noqa: E402

SHAPES = """from collections import *
from dataclasses import *
from enum import *
Role = Enum("Role", "FOLLOWER LEADER")
Level = IntFlag("Level", "LOW HIGH")
Vote = namedtuple("vote", "term role")
@dataclass
class Entry:
    votes: list
@dataclass(frozen=True, slots=True)
class Ballot:
    role: Role
starts = []
def sample():
    return [Entry([Vote(1, Role.LEADER)]), Vote(1, 2), {Ballot(Role.LEADER): {Role.FOLLOWER}},
            Level.LOW | Level.HIGH, Counter(a=1), defaultdict(lambda: 0, a=1), deque([1], 3)]
def is_sample(items):
    return all(a == b and isinstance(a, type(b)) for a, b in zip(items, sample(), strict=True))
def fail():
    return 1 / 0
"""
ELECTED = """from faultline import *
from shapes import Role
class Elected(Node):
    role = Role.FOLLOWER
    async def serve(self, request): return refused()
    async def start(self):
        await self.sleep(self.id / 10)
        self.role = self.disk[Role.LEADER] = Role.LEADER
    def has(self, role): return self.role is role
    @invariant
    def single_leader(self, nodes):
        assert sum(%s for node in nodes) < 2, f"rivals at {self.now():.1f}"
"""


def crash(at, disk):
    return {"at": at, "for": "100ms", "crash": {"target": "db/0", "disk": disk}}


def example(name, *edit):
    source = (ROOT / f"tests/plugin/{name}.py").read_text()
    return name, "--plugin", write(f"{name}.py", source.replace(*edit) if edit else source)


class OrdinaryModels(ProgramCase):
    def setUp(self):
        super().setUp()
        write("shapes.py", SHAPES)

    def test_classes_cross_the_network_and_restarts(self):
        run("import shapes as s; s.starts.append(1)",
            "assert s.is_sample(await self.call(1, 'echo', s.sample()))",
            "print(len(self.disk), s.starts)",
            "assert s.is_sample(self.disk.setdefault(s.Role.LEADER, s.sample()))",
            "if self.now() < 1: await self.sync(); self.disk[s.Role.FOLLOWER] = 0",
            faults=[crash("1s", "kept"), crash("2s", "unsynced_lost")])
        self.assertEqual(logged(), ["0 [1]", "2 [1]", "1 [1]"])

    def test_stored_objects_are_read_only(self):
        run("import shapes, copy; self.disk[0] = shapes.sample()",
            "for change in '[0].votes = 1', '[0].votes.pop()', '[4][1] += 1', '[6].pop()':",
            "    exec('copy.deepcopy(self.disk[0])' + change)",
            "    try: exec('self.disk[0]' + change)",
            "    except TypeError as error: print('read-only' in str(error))")
        self.assertEqual(logged(), ["True"] * 4)

    def test_the_digest_covers_a_second_module(self):
        digests = []
        for comment in "", "# edited":
            write("shapes.py", SHAPES + comment)
            run("import shapes")
            digests.append(read_json("out/result.json")["digests"]["scripts"])
        self.assertNotEqual(*digests)

    def test_streams_files_and_tracebacks(self):
        Path("é.txt").write_bytes("größe".encode())
        text = run("import logging, shapes, sys",
                   "print(open('é.txt').read(), file=sys.stderr)",
                   "logging.basicConfig(format=f'node {self.id}: %(message)s')",
                   "sys.stdout.write('traced\\n')",
                   "try: shapes.fail()", "except Exception: logging.exception('caught')")
        self.assertRegex(text, 'größe.*node 2: caught.*"shapes.py", line 20, in fail\\s+return 1')
        self.assertEqual(logged(), ["traced"])
        self.assertRegex(run("import shapes; shapes.fail()", status=1),
                         "shapes.py:20: ZeroDivisionError.*called from mine.py:10")

    def test_a_blocked_handler_gets_its_line(self):
        self.assertIn("mine.py:11: blocked", run("import queue", "queue.Queue().get()", status=1))

    def test_installed_packages(self):
        subprocess.run([sys.executable, "-m", "venv", "--without-pip", "env"], check=True)
        site = next(Path("env").resolve().glob("lib/*/site-packages"))
        for file, text in {"pure.py": "x = 1", "fast.cpython-399-x86_64-linux-gnu.so": "",
                           "newer.py": "future syntax", "colorsys.py": "1 / 0"}.items():
            (site / file).write_text(text)
        with mock.patch.dict(os.environ, PATH=os.path.abspath("env/bin")):
            run("import pure, colorsys")
        with mock.patch.dict(os.environ, FAULTLINE_PYTHON_PATH=str(site)):
            self.assertIn("fast was compiled for another Python", run("import fast", status=1))
            self.assertRegex(run("import newer", status=1), "newer.py:1: .*run on Python 3")

    def test_data_types_pass_and_their_bugs_are_found(self):
        for name, check, *bug in [
                ("broadcast", "strong_eventual", '"elements", unsent)', '"elements", unsent) != 0'),
                ("counter", "strong_eventual", "counts[self.id,", "counts[0,"),
                ("owned", "linearizable", "value == request.expected", "True"),
                ("owned", "linearizable", "value == request.expected", "False")]:
            for edit, verdict in ((), "valid"), (bug, "invalid"):
                with self.subTest(name, edit=edit):
                    load = ("--load=200/s", "--duration=4s", "--keys=1") if name == "owned" else (
                        "--load=3/s", "--keys=10", "--partition=minority")
                    done = call("run", *example(name, *edit), *load, "--json")
                    checks = json.loads(done.stdout)["checks"]
                    self.assertEqual(checks[check]["verdict"], verdict)
                    self.assertTrue(edit or checks["convergence"]["verdict"] == "valid")
                    if edit and name == "broadcast":
                        self.assertIn("holds {", checks[check]["witness"][0]["explanation"])

    def test_bad_declarations(self):
        for name, *edit, status, text in [
                ("owned", "@placement", "@placement\n    def all(self, key): return [9]", 1,
                 "list of different nodes"),
                ("owned", "cas_register", "list", 2, "data_type must be"),
                ("counter", "(dict(counts), total)", "dict(counts)", 1, "use an int")]:
            done = call("run", *example(name, *edit), "--json", status=status)
            self.assertIn(text, unwrapped(done.stderr))

    def test_a_default_is_of_the_receivers_class(self):
        write("shapes.py", SHAPES + "def roles(): return defaultdict(lambda: Role.LEADER)\n")
        run("import shapes as s",
            "rows = self.disk.setdefault(0, s.roles())",
            "print(rows.default_factory() is s.Role.LEADER)", faults=[crash("1s", "kept")])
        self.assertEqual(logged(), ["True", "True"])

    def test_a_leader_must_step_down_to_adopt_a_term(self):
        source = ELECTED % "0" + """    def leads(self): return True
    async def start(self):
        self.term = self.id + 1
        await self.sleep(1)
        self.term = 9
"""
        done = call("hunt", "elected", "--plugin", write("elected.py", source), "--seeds=1",
                    "--shrinking=1", status=1)
        self.assertIn("leader of term 9", unwrapped(done.stdout))

    def test_an_invariant_sees_other_nodes_with_its_own_classes(self):
        test = "node.has(Role.LEADER) and node.role is node.disk[Role.LEADER] is Role.LEADER"
        for code, text in (test, "rivals at 0.1"), ("node.typo", "elected.py:12: AttributeError"):
            done = call("hunt", "elected", "--plugin", write("elected.py", ELECTED % code),
                        "--seeds=1", "--shrinking=1", status=1)
            self.assertIn(text, unwrapped(done.stdout + done.stderr))


if __name__ == "__main__":
    unittest.main()
