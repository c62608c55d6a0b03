"""A model that uses what release bc7e1781 added to the Python API."""
import logging

from faultline import Node, invariant, mismatch, ok, parameter, placement
from frozen_rows import Origin, Row, started


class Shard(Node, data_type="cas_register"):
    """Each key has one owner, which compares and sets it in one step."""

    name = "frozen_python"
    broken = parameter("nothing")

    @placement
    def owners(self, key):
        return [key % len(self.nodes)]

    @invariant
    def asserted(self, nodes):
        assert self in nodes and self.broken != "asserted", "frozen assertion"

    @invariant
    def returned(self, nodes):
        return self.broken != "returned"

    async def start(self):
        started.append(self.id)
        row = Row(7, Origin.CAS)
        assert await self.call(self.peers[0], "echo", row) == row
        logging.warning("frozen module of %s", started)

    def on_echo(self, sender, row):
        assert isinstance(row, Row) and row.origin is Origin.CAS
        return row

    async def serve(self, request):
        [owner] = self.owners(request.key)
        if owner != self.id:
            return await self.forward(owner, request)
        value = self.data.get(request.key)
        if request.kind == "read":
            return ok(value)
        if request.kind == "cas" and value != request.expected:
            return mismatch()
        self.data[request.key] = request.value
        self.disk["last"] = Row(request.value, Origin(request.kind))
        return ok()
