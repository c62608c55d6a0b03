"""etcd, three members: latency, stale serializable reads, failover, and waiting in a minority."""

import asyncio
import json
import random
import subprocess
import time
from base64 import b64decode, b64encode
from statistics import mean, median

from . import http
from .lab import Json, Lab, Row, find_program, regions, version_of, wait_for
from .load import (Operation, Request, Send, constant, latencies_ms, poisson, replay, stale_percent,
                   timed)
from .proxy import LOOPBACK, Proxy

MEMBERS = "abc"
FAR, NEAR = 0.100, 0.030  # one-way delays: for latency, and for failover
LEADER, FOLLOWER = 0, 1
# What is measured, at which member, under which load.
LATENCY_LOADS = [
    ("put at the leader", LEADER, constant("put", 1.9, 1, 7)),
    ("put at a follower", FOLLOWER, constant("put", 1.9, 1, 7)),
    ("linearizable get at the leader", LEADER, constant("get", 1.9, 1, 7)),
    ("linearizable get at a follower", FOLLOWER, constant("get", 1.9, 1, 7)),
    ("linearizable get at the leader, 15/s", LEADER, poisson("get", 15, 1, 13)),
]
WRITES, READS = constant("put", 2.5, 1, 17), constant("get", 53, 1.5, 17)
REAL_KILLS, SIMULATED_KILLS = 25, 200
PROBE_RATE = 40  # puts a second at each surviving member
MINORITY_LOAD = [Request(3, "put"), Request(3, "get")]  # No leader is left 3 s into the partition.


class Cluster:
    def __init__(self, lab: Lab, program: str | None = None) -> None:
        self.lab = lab
        self.program = program or find_program("etcd")
        self.client_ports = [lab.free_port() for _ in MEMBERS]
        self.proxies: list[Proxy] = []
        self.proxy_ports: list[int] = []
        self.processes: dict[int, subprocess.Popen[bytes]] = {}

    async def start(self) -> None:
        for _ in MEMBERS:
            proxy, port = await self.lab.proxy(self.lab.free_port(), NEAR)
            self.proxies.append(proxy)
            self.proxy_ports.append(port)
        for member in range(len(MEMBERS)):
            self.start_member(member)

    def start_member(self, member: int) -> None:
        def url(port: int) -> str:
            return f"http://{LOOPBACK}:{port}"

        peers = ",".join(f"{name}={url(port)}" for name, port in zip(MEMBERS, self.proxy_ports))
        self.processes[member] = self.lab.start([
            self.program, f"--name={MEMBERS[member]}", "--pre-vote=true",
            f"--data-dir=etcd-{self.client_ports[member]}", f"--initial-cluster={peers}",
            f"--listen-peer-urls={url(self.proxies[member].target_port)}",
            f"--initial-advertise-peer-urls={url(self.proxy_ports[member])}",
            f"--listen-client-urls={url(self.client_ports[member])}",
            f"--advertise-client-urls={url(self.client_ports[member])}"])

    async def call(self, member: int, method: str, **arguments: object) -> Json:
        body = json.dumps(arguments).encode()
        answer: Json = json.loads(await http.post(self.client_ports[member], f"/v3/{method}", body))
        return answer

    def client(self, member: int, serializable: bool = False) -> Send:
        async def send(request: Request, value: int) -> int | None:
            key = b64encode(b"key").decode()
            if request.kind == "put":
                await self.call(member, "kv/put", key=key, value=b64encode(b"%d" % value).decode())
                return value
            answer = await self.call(member, "kv/range", key=key, serializable=serializable)
            return int(b64decode(answer["kvs"][0]["value"])) if "kvs" in answer else None
        return send

    async def roles(self) -> list[int]:
        """The members, leader first, once a write has gone through each of them."""
        async def probe() -> list[int] | None:
            members = range(len(MEMBERS))
            await asyncio.gather(*(self.client(each)(Request(0, "put"), 0) for each in members))
            states = [await self.call(each, "maintenance/status") for each in members]
            leads = [state.get("leader") == state["header"]["member_id"] for state in states]
            return sorted(members, key=lambda each: not leads[each]) if sum(leads) == 1 else None
        return await wait_for("an etcd leader", probe)

    def set_delay(self, delay: float) -> None:
        for proxy in self.proxies:
            proxy.delay = delay


def scenario(delay: float, seconds: float, workloads: Json, **overrides: object) -> Json:
    """The simulated cluster. Its first leader is in region a."""
    return {"duration": f"{seconds}s", "topology": regions(MEMBERS, delay),
            "services": {"etcd": {"preset": "etcd", **overrides}}, "workloads": workloads}


async def real_outage(cluster: Cluster) -> float:
    """Kills the leader. Returns the seconds until a put sent after that is acknowledged."""
    leader, *survivors = await cluster.roles()
    await asyncio.sleep(random.uniform(0.2, 0.3))  # any phase of the heartbeat
    cluster.processes[leader].kill()
    killed = time.monotonic()
    probes: list[asyncio.Task[Operation]] = []
    while not (done := [each.result() for each in probes if each.done() and each.result().ok]):
        for member in survivors:
            probes.append(
                asyncio.create_task(timed(cluster.client(member), Request(0, "put"), 0, killed)))
        await asyncio.sleep(1 / PROBE_RATE)
    for probe in probes:
        probe.cancel()
    cluster.processes[leader].wait()
    cluster.start_member(leader)
    return min(operation.end for operation in done)


def simulated_outages(lab: Lab) -> list[float]:
    period = 10.013  # not a multiple of the heartbeat
    kills = [period * (1 + number) for number in range(SIMULATED_KILLS)]
    trace = [request for kill in kills for request in constant("put", PROBE_RATE, kill, kill + 5)]
    workloads = {name: lab.workload("etcd", name, trace) for name in MEMBERS}
    faults = [{"at": f"{period}s", "every": f"{period}s", "for": "5s", "crash": "etcd/leader"}]
    _, histories = lab.simulate(scenario(NEAR, kills[-1] + 6, workloads) | {"faults": faults})
    served = [each for history in histories.values() for each in history if each.ok]
    return [min(each.end for each in served if each.start >= kill) - kill for kill in kills]


def simulated_minority(lab: Lab) -> list[Operation]:
    cut = 2
    trace = [Request(cut + request.time, request.kind) for request in MINORITY_LOAD]
    faults = [{"at": f"{cut}s", "partition": [[name] for name in MEMBERS]}]
    workloads = {"app": lab.workload("etcd", "b", trace)}
    return lab.simulate(scenario(NEAR, 20, workloads) | {"faults": faults})[1]["app"]


async def measure(lab: Lab) -> tuple[str, list[Row]]:
    cluster = Cluster(lab)
    await cluster.start()
    await cluster.roles()
    cluster.set_delay(FAR)
    latencies = []
    for _, role, trace in LATENCY_LOADS:
        latencies.append(await replay(trace, cluster.client((await cluster.roles())[role])))
    roles, origin = await cluster.roles(), time.monotonic()
    writes, reads = await asyncio.gather(
        replay(WRITES, cluster.client(roles[LEADER]), origin),
        replay(READS, cluster.client(roles[FOLLOWER], serializable=True), origin))
    cluster.set_delay(NEAR)
    outages = [await real_outage(cluster) for _ in range(REAL_KILLS)]
    follower = (await cluster.roles())[FOLLOWER]
    for proxy in cluster.proxies:
        proxy.cut()
    minority = await replay(MINORITY_LOAD, cluster.client(follower))
    lab.stop_servers()

    rows = []
    for (name, role, trace), real in zip(LATENCY_LOADS, latencies):
        workloads = {"app": lab.workload("etcd", MEMBERS[role], trace)}
        simulated = lab.simulate(scenario(FAR, 15, workloads))[1]["app"]
        rows.append(Row(f"{name}, median", "ms", median(latencies_ms(real)),
                        median(latencies_ms(simulated))))
    workloads = {"writes": lab.workload("etcd", "a", WRITES),
                 "reads": lab.workload("etcd", "b", READS)}
    _, histories = lab.simulate(scenario(FAR, 18, workloads, reads="serializable"))
    rows.append(Row("stale serializable reads at a follower", "%", stale_percent(writes, reads),
                    stale_percent(histories["writes"], histories["reads"])))
    rows.append(Row(f"outage after kill -9 of the leader, mean of {REAL_KILLS}", "ms",
                    1000 * mean(outages), 1000 * mean(simulated_outages(lab))))
    for pair in zip(minority, simulated_minority(lab)):
        real_wait, simulated_wait = (1000 * (each.end - each.start) for each in pair)
        rows.append(Row(f"time until a {pair[0].kind} fails in a minority", "ms", real_wait,
                        simulated_wait))
    return f"etcd {version_of(find_program('etcd'))}", rows
