#!/usr/bin/env python3
"""`hunt` and `cap` on planted bugs. tools/bench/hunt.py scores all of them.

    tests/plugin/hunting.py FAULTLINE COMPILER [FLAG...]
"""
import json
import os
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support"))
from program import PROGRAM, ROOT, call, output, read_json, scratch, unwrapped, write  # noqa: E402

COMPILER = sys.argv[1:]
RAFT = {"duration": "6s", "services": {"db": {"model": "raft", "durability": "write"}},
        "workloads": {"c": {"target": "db", "arrivals": {"poisson": "60/s"},
                            "keys": {"count": 10}}}}
# The seeds that break each invariant were found with this latency between zones, and those of Raft
# with these kinds of fault.
SEEDS_LATENCY = "mixture(0.95:uniform(0.88ms,1.08ms),0.05:1ms+exponential(2ms))"
SEEDS_FAULTS = "crash,partition,pause,loss,power_loss,restart,delay,duplicate,retry"
HASTY_RAFT = "raft:pre_vote=false,election_timeout_min=300ms,election_timeout_max=302ms"


def setUpModule():
    unittest.enterModuleContext(scratch())
    subprocess.run([ROOT / "tests/plugin/planted/build.sh", Path(PROGRAM).parents[2], "p.so",
                    *COMPILER], check=True)


def ask(line, bug="", status=0):
    return unwrapped(output(*line.split(), status=status, env={**os.environ, "PLANTED_BUG": bug}))


def hunt_json(line: str, status: int = 0) -> dict:
    return json.loads(call("hunt", *line.split(), "--json", status=status).stdout)


class Hunting(unittest.TestCase):
    def test_bugs_are_found_and_only_the_bug_fails_the_saved_scenario(self):
        for protocol, bug, words in [("lease", "no_fsync", "power loss"),
                                     ("lease", "no_fencing", "linearizable is violated"),
                                     ("lease", "grants_half_a_lease", "linearizable is violated"),
                                     ("lease", "throws", "the lease was not renewed"),
                                     ("caspaxos", "stays_read_only", "writes failed"),
                                     ("raft", "executes_twice", "linearizable is violated")]:
            with self.subTest(bug):
                text = ask(f"hunt {protocol} --plugin ./p.so -j 1", bug, 1)
                self.assertIn(words, text)
                self.assertLessEqual(len(read_json(f"{protocol}-broken.json")["faults"]), 4)
                command = text.split("to see it: faultline ")[1] + " --no-report"
                text = ask(command, bug, 1)
                if bug == "no_fsync":
                    self.assertNotIn("No acknowledged write was lost", text)
                ask(command)

    def test_each_invariant_catches_a_bug_and_the_saved_scenario_repeats_it(self):
        for protocol, bug, seed, name in [
                ("raft", "votes_for_any_log", 11, "leader completeness"),
                ("raft", "skips_the_check", 35, "state machine safety"),
                ("raft", "skips_the_check", 40, "log matching"),
                ("multi_paxos", "proposes_its_own", 1, "leaders keep chosen values"),
                ("multi_paxos", "learns_any_ballot", 11, "agreement"),
                (HASTY_RAFT, "votes_twice", 6, "one leader in a term")]:
            with self.subTest(name):
                hunt = (f"hunt {protocol} --seed {seed} --max-shrink-runs 1 --out inside.json "
                        f"--set zone_latency={SEEDS_LATENCY}")
                if protocol == "raft":
                    hunt += f" --faults {SEEDS_FAULTS}"
                for line in hunt, "run inside.json":
                    done = call(*line.split(), "--plugin", "./p.so", status=1,
                                env={**os.environ, "PLANTED_BUG": bug})
                    self.assertIn(f'"{name}" is violated', done.stdout + done.stderr)
        ask("run inside.json --no-reruns")
        events = read_json("inside/failure/spacetime.json")["sequence"]["events"]
        first, second = (each for each in events if each.get("text", "").startswith("yes"))
        self.assertEqual((first["lane"], first["text"]), (second["lane"], second["text"]))
        self.assertNotEqual(first["to"], second["to"])
        self.assertIn("one leader in a term", Path("inside/failure/spacetime.svg").read_text())

    def test_the_default_check_is_the_claim(self):
        for store, check in [("atomic_commit", "serializable"),
                             ("percolator", "snapshot_isolation"),
                             ("raft --shards 3", "linearizable")]:
            answer = hunt_json(f"{store} --load 20/s --duration 5s --seeds 2")
            self.assertIn(f"checked: {check}", answer.pop("text"))
            self.assertRegex(answer.pop("notes")[0], f"^checked: {check}")
            self.assertEqual(answer.pop("headline"),
                             "no violation found in 2 random fault schedules")
            self.assertEqual(answer, {"verdict": "not_violated", "check": check, "schedules": 2,
                                      "scenario": None, "diagram": None})

    def test_json_names_the_files_of_a_violation(self):
        answer = hunt_json("quorum:ap --max-shrink-runs 1", 1)
        self.assertEqual((answer["verdict"], answer["schedules"]), ("violated", 1))
        self.assertTrue(Path(answer["scenario"]).exists() and Path(answer["diagram"]).exists())

    def test_a_model_without_invariants_does_not_pass_them(self):
        self.assertEqual(hunt_json("quorum --check invariants --seeds 1", 4)["verdict"], "unknown")

    def test_correct_protocols_are_not_accused(self):
        for protocol in "lease", "caspaxos", "raft", "multi_paxos", "primary_backup":
            self.assertRegex(ask(f"hunt {protocol} --plugin ./p.so --seeds 40"),
                             "no violation found .* and recovery .*not tried: clock, lost_disk")

    def test_a_fault_that_was_never_claimed_counts_only_on_request(self):
        text = ask(f"hunt {write('raft.json', RAFT)}")
        self.assertIn("not counted: linearizable is violated with power_loss", text)
        ask("hunt raft.json --faults " + text.split("add --faults ")[1].split()[0], status=1)

    def test_a_violation_after_wiped_data_has_a_caveat(self):
        self.assertIn("can wipe a node's data", ask("hunt redis --max-shrink-runs 0", status=1))

    def test_a_permanent_fault_is_no_failure_to_recover(self):
        write("down.json", {**RAFT, "faults": [{"at": "4s", "crash": "db"}]})
        self.assertIn("but not recovery", ask("hunt down.json --seeds 3"))

    def test_the_released_kinds_give_the_released_schedules(self):
        text = ask("hunt redis --faults crash,partition,pause,loss --max-shrink-runs 0", status=1)
        self.assertIn("with seed 4 and 5 faults", text)
        self.assertIn("at 3933ms", text)

    def test_a_bad_out_is_refused_before_the_hunt(self):
        for out in ".", "nowhere/x.json", "p.so/x.json":
            self.assertIn("cannot be written", ask(f"hunt raft --out {out}", status=2))

    def test_cap_says_that_service_did_not_come_back(self):
        def stuck(*flaw):
            text = ask("cap caspaxos --plugin ./p.so --seeds 1 --json", *flaw)
            store, = json.loads(text)["stores"]
            return [each["fields"]["kinds"] for each in store["finding_fields"]
                    if each["id"] == "cap_not_recovered"]
        self.assertEqual(stuck("stays_read_only"), [["writes"]])
        self.assertEqual(stuck(), [])


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
