"""One real run: a new cluster, the load, one fault and its repair."""

import json
import os
import signal
import threading
import time
from itertools import product
from pathlib import Path

from ..lab import BenchError
from ..load import Request
from . import check, timeline
from .cases import SITES, Fault, System, trace, write_trace
from .clusters import CLUSTERS
from .java_clusters import JAVA_CLUSTERS
from .metrics import History, Operation, measure
from .network import Network
from .recorded import UNCHECKED, Run

SIGNALS = {"pause": signal.SIGSTOP, "stop": signal.SIGTERM, "kill": signal.SIGKILL}


def read_operations(path: Path, requests: list[Request], fault_at: float) -> list[Operation]:
    outcomes = {each["row"]: each for each in map(json.loads, path.read_text().splitlines())}
    unfinished = {"end": requests[-1].time + 2, "error": "unfinished", "found": False}
    operations = []
    for row, request in enumerate(requests):
        outcome = outcomes.get(row, unfinished)
        operations.append(Operation(request.kind, request.key, request.time - fault_at,
                                    outcome["end"] - fault_at, outcome["error"], outcome["found"],
                                    outcome.get("value", 0)))
    return operations


class Experiment:
    def __init__(self, network: Network, systems: list[System], fault: Fault) -> None:
        self.network, self.systems, self.fault = network, systems, fault
        self.cluster = (CLUSTERS | JAVA_CLUSTERS)[systems[0].cluster](network, fault.nodes)
        self.node_at: dict[str, int] = {}  # by site
        self.began = self.healed = time.time()

    def start_cluster(self) -> None:
        leader, nodes = self.cluster.start(self.systems[0].name), self.fault.nodes
        self.node_at = {SITES[offset]: (leader + offset) % nodes for offset in range(nodes)}

    def host(self, place: str) -> str:
        site, role = place.split("/")
        return f"{'node' if role == 'db' else 'client'}{self.node_at[site]}"

    def inject(self) -> None:
        if self.fault.sides:
            first, second = ([self.host(place) for place in side] for side in self.fault.sides)
            back = [(second, first)] if self.fault.action != "cut one way" else []
            self.network.cut((first, second), *back, percent=self.fault.loss)
        elif self.fault.action in SIGNALS:
            for site in self.fault.victims:
                self.cluster.servers[self.node_at[site]].send_signal(SIGNALS[self.fault.action])
        self.began = time.time()
        if self.fault.action == "add shard":
            self.cluster.add_shard()

    def repair(self) -> None:
        if self.fault.sides:
            self.network.heal()
        for node in (self.node_at[site] for site in self.fault.victims):
            if self.fault.action == "pause":
                self.cluster.servers[node].send_signal(signal.SIGCONT)
            elif self.fault.action in SIGNALS:
                self.network.wait(self.cluster.servers[node], 10)
                self.cluster.start_server(node)
        self.healed = time.time()

    def apply_load(self, fault_at: float) -> dict[str, dict[str, list[Operation]]]:
        """Returns the operations of each system's clients."""
        network, timing = self.network, self.systems[0]
        seconds = fault_at + timing.fault_seconds + timing.recovery_seconds
        for client, each in product(timing.clients, self.systems):
            write_trace(network.folder / f"{each.name}-{client}.csv", trace(each, client, seconds))
        origin, processes = self.cluster.start_clients(
            self.systems, {site: self.node_at[site] for site in timing.clients})
        network.sleep(origin + fault_at - time.time())
        self.inject()
        network.sleep(self.began + timing.fault_seconds - time.time())
        self.repair()
        if any([network.wait(process, timing.recovery_seconds + 30) for process in processes]):
            raise BenchError("a client has crashed")
        return {each.name: {client: read_operations(network.folder / f"{each.name}-{client}",
                                                    trace(each, client, seconds),
                                                    self.began - origin)
                            for client in each.clients} for each in self.systems}

    def log(self) -> list[tuple[float, str, str]]:
        """Times count from the fault, and nodes have the names of their sites."""
        sites = {f"node{node}": site for site, node in self.node_at.items()}
        return [(line.time - self.began, sites.get(line.host, line.host), line.text)
                for line in list(self.network.log)]

    def evaluate(self, operations: dict[str, dict[str, list[Operation]]], faultline: Path,
                 folder: Path) -> list[Run]:
        cluster, load_average = self.cluster, round(os.getloadavg()[0], 1)
        lines, site = [f"healed at {self.healed - self.began:.1f}"], ""
        if not self.systems[0].is_java:
            leader = cluster.addresses.index(cluster.ask(self.systems[0].name, "leader"))
            site, = (site for site, node in self.node_at.items() if node == leader)
            lines[0] += f"; last leader at {site}"
        runs = []
        for measured, (system, clients) in zip(self.systems, operations.items()):
            (folder / f"{system}-operations.json").write_text(json.dumps(clients))
            kept, lost = set(), 0
            if measured.cluster != "cassandra":  # Cassandra's keys are overwritten.
                kept = set(map(int, cluster.ask(system, "keys").split()))
                lost = sum(each.kind == "put" and not each.error and each.key not in kept
                           for client in clients.values() for each in client)
            history = History(clients, self.healed - self.began, lost, site)
            verdict = UNCHECKED if measured.is_java else check.linearizable(
                faultline, history, kept, folder / f"{system}.json")
            runs.append(Run(system, self.fault.name, cluster.server_version(),
                            cluster.client_version(system), load_average, verdict,
                            measure(history, self.fault, measured)))
            lines += [f"{system}: {runs[-1].values}, linearizable: {verdict}",
                      *timeline.of_clients(history)]
        lines += timeline.of_servers(self.log(), cluster.milestones)
        (folder / "timeline.txt").write_text("".join(f"{line}\n" for line in lines))
        return runs


def run(systems: list[System], fault: Fault, fault_at: float, faultline: Path, folder: Path,
        interrupted: threading.Event) -> list[Run]:
    """Measures systems that share a cluster. `folder` gets the log, histories and timeline."""
    folder.mkdir(parents=True, exist_ok=True)
    hosts = [f"{kind}{node}" for kind in ("node", "client") for node in range(fault.nodes)]
    with Network(hosts, interrupted) as network:
        experiment = Experiment(network, systems, fault)
        try:
            experiment.start_cluster()
            return experiment.evaluate(experiment.apply_load(fault_at), faultline, folder)
        finally:
            (folder / "servers.log").write_text("".join(
                f"{when:8.3f} {site} {text}\n" for when, site, text in experiment.log()))
