#!/usr/bin/env python3
"""What `hunt` says of built-in stores: verdicts.py PROGRAM"""
import json
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "support"))
from program import ProgramCase, output, unwrapped  # noqa: E402


def hunt(line: str, status: int) -> str:
    return unwrapped(output("hunt", *line.split(), "-j", "1", "--max-shrink-runs", "0",
                            "--out", "broken.json", status=status))


class Verdicts(ProgramCase):
    def test_the_harm_is_that_of_the_saved_scenario(self) -> None:
        for store, harm in [("redis", "lost write"), ("mongodb", "dirty read"),
                            ("zookeeper", "stale read")]:
            with self.subTest(store):
                text = hunt(f"{store} --seeds 20", 1)
                result = json.loads(output("run", "broken.json", "--json", "--no-reruns", status=1))
                db, clients = result["services"]["db"], result["workloads"]["clients"]
                count = {"lost write": db["phases"]["all"]["lost_writes"],
                         "dirty read": db.get("dirty_reads"),
                         "stale read": clients["phases"]["all"]["stale_reads"]}[harm]
                self.assertRegex(text, f"linearizable is violated.* harm:.* {count:,} {harm}")
                self.assertIn("db does not promise to be linearizable: ", text)

    def test_messages_in_flight_are_no_divergence(self) -> None:
        text = hunt("postgres --check convergence --seed 99 --seeds 1", 0)
        self.assertIn("visibility of a fresh write, after 1 schedule", text)

    def test_real_divergence_is_found(self) -> None:
        self.assertIn("convergence is violated", hunt("quorum:ap --check convergence", 1))


if __name__ == "__main__":
    unittest.main()
