#!/usr/bin/env python3
"""No model passes a hunt by doing nothing: idle_models.py PROGRAM"""
import json
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))
from program import ProgramCase, call, output, read_json, unwrapped, write  # noqa: E402

GOSSIP = """from faultline import *
class Replica(Node):
    claims = "PA/EL"
    async def serve(self, request):
        version, value = self.data.get(request.key, (0, None))
        if request.is_read: return ok(value)
        self.on_rows(self.id, {request.key: (version + 1, request.value)})
        return ok()
    async def start(self):
        while True:
            await self.sleep(5)
            for peer in self.peers: self.tell(peer, "rows", dict(self.data))
    def on_rows(self, sender, rows):
        for key, row in rows.items(): self.data[key] = max(row, self.data.get(key, row))
"""
COUNTER = """from faultline import *
class Replica(Node, data_type="g_counter"):
    async def serve(self, request):
        if request.is_read: return ok(self.data.get(request.key))
        for node in self.nodes: self.tell(node, "add", request.key, request.value)
        return ok()
    def on_add(self, sender, key, item): self.data[key] = self.data.get(key, 0) + item
"""
SET = COUNTER.replace("g_counter", "g_set").replace("0) + item", "set()) | {item}")


def hunt(source: str, *words: str, status: int = 1) -> str:
    """Also checks that the saved scenario fails."""
    plugin = "--plugin", write("mine.py", source)
    text = output("hunt", "mine", *plugin, "--load=40/s", "--duration=5s", "--keys=10", "--seeds=3",
                  "--max-shrink-runs=2", "-j1", *words, status=status)
    if status == 1:
        call("run", "mine-broken.json", *plugin, "--no-reruns", status=1)
    return unwrapped(text)


class IdleModels(ProgramCase):
    def test_a_correct_store_passes(self) -> None:
        self.assertIn("visibility of a fresh write, after 3 schedules", hunt(GOSSIP, status=0))

    def test_a_store_must_serve_reads_and_writes(self) -> None:
        silent = GOSSIP.replace("ok(value)", "unknown()").replace("PA/EL", "PC/EC")
        for kind, source in [("reads", silent), ("writes", silent.replace("ok()", "unknown()")),
                             ("writes", GOSSIP.replace("ok()", "refused()")),
                             ("add", COUNTER.replace("for node in", "return unknown() #"))]:
            with self.subTest(source):
                self.assertRegex(hunt(source), f"availability is violated.* all {kind}.* failed")

    def test_each_node_must_read_back_a_fresh_write(self) -> None:
        """Each of the three nodes gets ten reads."""
        oldest_wins = GOSSIP.replace("max(", "min(")
        self.assertRegex(hunt(oldest_wins), "visibility is violated.* 30 of 30 reads")
        call("run", "mine-broken.json", "--plugin", write("mine.py", GOSSIP))
        one_is_blind = GOSSIP.replace("ok(value)", "ok(value if self.id < 2 else None)")
        self.assertIn(" 10 of 30 reads", hunt(one_is_blind, "--check=convergence"))

    def test_a_broken_promise_is_named(self) -> None:
        self.assertIn("db promises to be linearizable", hunt(GOSSIP.replace("PA/EL", "PC/EC")))

    def test_the_diagram_of_a_counter_or_set_shows_the_lost_update(self) -> None:
        for source in COUNTER, SET:
            answer = json.loads(hunt(source, "--faults=partition", "--json"))
            self.assertRegex(Path(answer["diagram"]).read_text(), r"session \d+: add \d")
            events = read_json("mine-broken/failure/spacetime.json")["sequence"]["events"]
            self.assertIn(None, [each["received"] for each in events if each.get("own")])


if __name__ == "__main__":
    unittest.main()
