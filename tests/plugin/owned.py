from faultline import Node, mismatch, ok, placement


class Shard(Node, data_type="cas_register"):
    """Each key has one owner, which compares and sets it in one step."""

    @placement
    def owners(self, key):
        return [key % len(self.nodes)]

    async def serve(self, request):
        [owner] = self.owners(request.key)
        if owner != self.id:
            return await self.forward(owner, request)
        value = self.data.get(request.key)
        if not request.is_read and request.id not in self.disk:
            self.disk[request.id] = request.kind == "write" or value == request.expected
            if self.disk[request.id]:
                self.data[request.key] = request.value
        await self.sync()
        return ok(value) if request.is_read or self.disk[request.id] else mismatch()
