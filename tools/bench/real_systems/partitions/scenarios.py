"""The faultline scenario of each system and fault."""

from dataclasses import replace

from ..lab import Json, regions
from .cases import CLIENTS, KEYS_PER_CLIENT, SITES, Fault, System

REDIS_CLUSTER: Json = {"preset": "redis-cluster", "shards": 3, "hosts": 3,
                       "on": ["L/db", "F/db", "O/db"]}
# The measured service is "db". Its first node, at site L, is its first leader.
SERVICES: dict[str, Json] = {
    "etcd": {"db": {"preset": "etcd"}},
    "mongo": {"db": {"preset": "mongodb"}},
    "mongo-w1": {"db": {"preset": "mongodb", "replication": "asynchronous"}},
    "sentinel": {"db": {"preset": "redis"}},
    "mongo-secondary": {"db": {"preset": "mongodb", "read_from": "followers"}},
    "sentinel-replica": {"db": {"preset": "redis", "read_from": "prefer_followers"}},
    "cluster": {"db": {"preset": "redis", "on_partition": "consistency",
                       "election_timeout_min": "22.5s", "loop_wait": "7.5s"}},
    "redis-cluster": {"db": REDIS_CLUSTER | {"nodes": 2}},
    "redis-masters": {"db": REDIS_CLUSTER | {"nodes": 1}},
    "patroni": {"db": {"preset": "postgres", "upstream": "etcd"}, "etcd": {"preset": "etcd"}},
    "patroni-zookeeper": {"db": {"preset": "postgres", "upstream": "locks"},
                          "locks": {"preset": "zookeeper", "on": ["F/db", "O/db", "L/db"]}},
    "zookeeper": {"db": {"preset": "zookeeper"}},
    **{f"cassandra-{level.lower()}":
       {"db": {"preset": "cassandra", "read_quorum": level, "write_quorum": level}}
       for level in ("ONE", "QUORUM", "ALL")},
    "kafka": {"db": {"preset": "kafka"}},
    "kafka-acks1": {"db": {"preset": "kafka", "acks": 1}},
}


def topology(nodes: int) -> Json:
    """Each site is a region, with a zone for its node and one for its client. The client's own
    node is the nearest, since it is the first in the real client's list."""
    sites = SITES[:nodes]
    return regions(sites, 0.00026) | {
        "within": {"latency": "0.25ms"},
        "regions": {site: {"zones": {"app": 0, "db": 1}} for site in sites}}


def workload(site: str, client: str | None, timeout: int) -> Json:
    return {"target": "db", "from": f"{site}/app", "arrivals": {"trace": f"{site}.csv"},
            "keys": {"count": KEYS_PER_CLIENT * len(CLIENTS)}, "value_size": "10B",
            "timeout": f"{timeout}s", "client": client or "driver"}


def action(fault: Fault, leader: str) -> Json:
    if fault.action == "loss":
        return {"link": {"between": [*fault.sides[0], "rest"], "loss": fault.loss / 100}}
    if fault.action == "kill":
        return {"crash": leader}
    if fault.action == "pause":
        return {"pause": leader}
    if fault.action == "stop":
        return {"crash": {"target": leader, "notice": "100ms"}}
    return {"partition": fault.sides, "one_way": fault.action == "cut one way"}


def schedule(system: System, fault: Fault, fault_at: float) -> Json:
    if fault.action == "add shard":
        return {"changes": [{"at": f"{fault_at}s", "set": {"/services/db/shards": 4}}]}
    return {"faults": [{"at": f"{fault_at}s", "for": f"{system.fault_seconds}s",
                        **action(fault, "db.0/0" if system.sharded else "db/leader")}]}


def zone(place: str) -> str:
    return f"dc/{place.replace('/', '-')}"


def data_centre(system: System, fault: Fault, fault_at: float, client: str | None) -> Json:
    """All sites are in one region, since Cassandra takes a region for a data centre."""
    hosts = {f"{site}/db": 1 for site in CLIENTS} | {f"{site}/app": 0 for site in system.clients}
    workloads = {site: workload(site, client, system.timeout) for site in system.clients}
    for each in workloads.values():
        each["from"] = zone(each["from"])
        if system.cluster == "kafka":  # its producer is part of the model
            del each["value_size"], each["client"]
            times = {"file": each["arrivals"]["trace"], "kind": False, "key": False}
            each["arrivals"] = {"trace": times}
            each["produce"] = {"size": "100B"}
    fault = replace(fault, sides=tuple(tuple(zone(place) for place in side if place in hosts)
                                       for side in fault.sides))
    zones = {place.replace("/", "-"): count for place, count in hosts.items()}
    seconds = system.fault_seconds + system.start_seconds * (fault.action in ("kill", "stop"))
    nodes = {"nodes": len(CLIENTS), "on": [zone(f"{site}/db") for site in CLIENTS]}
    return {"topology": {"regions": {"dc": {"zones": zones}}}, "workloads": workloads,
            "services": {"db": SERVICES[system.name]["db"] | nodes},
            "faults": [{"at": f"{fault_at}s", "for": f"{seconds}s",
                        **action(fault, f"db/{SITES.index(site)}")} for site in fault.victims]}


def scenario(system: System, fault: Fault, fault_at: float, seed: int, client: str | None) -> Json:
    common = {"duration": f"{fault_at + system.fault_seconds + system.recovery_seconds:.2f}s",
              "seed": seed}
    if system.is_java:
        return common | data_centre(system, fault, fault_at, client)
    return common | {
        "topology": topology(fault.nodes),
        "services": SERVICES[system.name],
        "workloads": {site: workload(site, client, system.timeout) for site in CLIENTS},
        **schedule(system, fault, fault_at),
    }
