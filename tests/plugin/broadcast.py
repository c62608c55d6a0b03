from faultline import Node, ok


class Replica(Node, data_type="g_set"):
    """Reliable broadcast into a grow-only set: an element is resent until every peer has it."""

    claims = "PA/EL"

    async def start(self):
        for peer in self.peers:
            self.spawn(self.deliver(peer))

    async def serve(self, request):
        if request.is_read:
            return ok(self.data.get(request.key))
        for peer in self.peers:
            self.disk[peer, request.key, request.value] = "unsent"
        await self.on_elements(self.id, [(request.key, request.value)])
        return ok()

    async def deliver(self, peer):
        while True:
            await self.sleep(0.1)
            unsent = [(key, element) for to, key, element in self.disk if to == peer]
            await self.sync()
            if unsent and await self.call(peer, "elements", unsent):
                for key, element in unsent:
                    del self.disk[peer, key, element]

    async def on_elements(self, sender, elements):
        for key, element in elements:
            self.data[key] = self.data.get(key, set()) | {element}
        await self.sync()
        return True
