from collections import Counter

from faultline import Node, ok


class Replica(Node, data_type="counter"):
    """A PN-counter: each node counts its own adds and removes, and merges by the maximum."""

    claims = "PA/EL"

    def counts(self, key):
        return Counter(self.data.get(key, ({}, 0))[0])

    def store(self, key, counts):
        total = sum(count if kind == "add" else -count for (_, kind), count in counts.items())
        self.data[key] = (dict(counts), total)

    async def serve(self, request):
        if request.is_read:
            return ok(self.data.get(request.key, ({}, 0))[1])
        if request.id not in self.disk:  # the network can duplicate a request
            self.disk[request.id] = "done"
            counts = self.counts(request.key)
            counts[self.id, request.kind] += request.value
            self.store(request.key, counts)
        await self.sync()
        return ok()

    async def start(self):
        while True:
            await self.sleep(0.5)
            rows = dict(self.data)
            await self.sync()  # peers must not see a count that a power loss can undo
            for peer in self.peers:
                self.tell(peer, "gossip", rows)

    def on_gossip(self, sender, rows):
        for key, row in rows.items():
            if row != self.data.get(key):
                self.store(key, self.counts(key) | Counter(row[0]))
