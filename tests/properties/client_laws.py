#!/usr/bin/env python3
"""Two exact laws of an application in front of a store, over a pairwise matrix of designs.

    tests/properties/client_laws.py PROGRAM [--quick] [CASE...]

Outage: the application is back soon after its store, or the screen says that it stayed down.
Recovery: some time after the fault, availability and latency are what they were.

The store alone is the same chain, with well-tuned clients that bypass the application.
"""
import json
import random
import sys
from bisect import bisect
from collections.abc import Iterator
from itertools import combinations, product
from pathlib import Path
from typing import NamedTuple

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))
from program import call, sample, scratch, unwrapped  # noqa: E402

POSTGRES, MYSQL = "postgres cockroachdb aurora rds-multi-az", "mysql mariadb tidb"
# The seconds for which the usual driver of a store may wait for a silent node.
TIMERS = {store: seconds for stores, seconds in {
    POSTGRES: 5 + 2 * 10 + 5,  # HikariCP tests a connection, pgJDBC connects twice, and a backoff
    MYSQL: 5 + 30,  # HikariCP tests a connection, and Connector/J connects
    "mongodb": 20 + 10,  # the monitor, and a connect
    "redis redis-cluster": 5 * 2 + 11,  # five attempts of Jedis, and a silent sentinel
    "cassandra scylladb": 35,  # a heartbeat and its timeout
    "etcd zookeeper": 40,  # the keep-alive of jetcd; the longest session
    "consul": 10, "elasticsearch riak": 30,  # the timeout of a request
    "dynamodb s3": 5,  # the retries of the AWS SDK
    "raft quorum": 40,  # a textbook store has no driver, and does no worse than the others
}.items() for store in stores.split()}
# These have no timer that ends a query, so any delay beyond the wait for the pool needs the screen.
HANGING = ["psycopg_pool", "sqlalchemy", "pgx"]
# The stores of each named driver, and its timers if they are not the usual driver's.
DRIVERS = {"hikaricp": (f"{POSTGRES} {MYSQL}", None), "mongodb-java": ("mongodb", None),
           "jedis": ("redis redis-cluster", None),
           "pymongo": ("mongodb", 30 + 20),  # the monitor, and a connect
           "redis-py": ("redis redis-cluster", 5 + 11),  # a timeout, and a silent sentinel
           **dict.fromkeys(HANGING, ("postgres cockroachdb", 30))}
DETECTION = 3 * (2 + 1)  # lb takes a server out after three checks that time out
BACKLOG = 5
LENGTH = 200  # of the fault
SETTLE = 120 + 15  # TCP retransmits and gRPC redials at least every 120 s; then the backlog drains
WINDOW = 20  # availability and latency are compared over this time
ALONE = "clients.target=db clients.client=failover"


class Case(NamedTuple):
    front: str  # parts of a chain, or the driver of the app behind lb
    store: str
    shards: int
    regions: int
    fault: str
    operation: str

    def is_possible(self) -> bool:
        refused = "dynamodb s3 elasticsearch" if self.operation else ""
        if self.operation == "switchover":
            refused += " zookeeper"
        if self.operation == "switchover" or (self.operation and self.shards):
            refused += " cassandra scylladb riak quorum"
        if self.regions > 1:
            refused += " riak aurora rds-multi-az"
        if self.shards:
            refused += " s3"
        fits = self.front not in DRIVERS or self.store in DRIVERS[self.front][0].split()
        return fits and self.store not in refused.split()

    @property
    def start(self) -> int:
        """When the fault begins. The longest operation, the switchover of RDS, takes 60 s."""
        return 5 + WINDOW + (75 if self.operation else 0)

    def change(self) -> str:
        if self.operation == "switchover":
            return "leader=db/1"
        size = {"riak": 6, "rds-multi-az": 2, "cassandra": 3 * self.regions,
                "scylladb": 3 * self.regions}.get(self.store, 3)
        return f"{'shards' if self.store == 'redis-cluster' else 'nodes'}={size + 1}"

    def line(self, seed: int) -> str:
        front = f"lb+app:client={self.front}" if self.front in DRIVERS else self.front
        fault = self.fault
        if fault == "crash zone" and self.operation == "switchover":  # the new leader's zone
            fault = "crash us-east-1/b" if self.regions == 1 else "crash us-west-2/a"
        # Hung calls soon take so few threads, and half of the requests need the leader.
        line = (f"{front}+{self.store} app.threads=20 app.queue=100 --load 20/s --writes 50% "
                f"--keys uniform --{fault}@{self.start}s+{LENGTH}s --seed {seed} "
                f"--duration {self.start + LENGTH + SETTLE + WINDOW}s")
        # Without a balancer, users keep calling a dead server.
        if self.fault == "crash zone" and not front.startswith("lb"):
            line += " app.on=us-east-1/c"
        if self.operation:
            line += f" --change {self.change()}@5s"
        return (line + (f" --shards {self.shards}" if self.shards else "")
                + (f" --regions {self.regions}" if self.regions > 1 else ""))


# The most common what-ifs need more than a pair of values, and are in every sample.
COMMON = [Case("lb+app", store, 0, 1, "crash zone", "") for store in ("mongodb", "mysql", "etcd")]
COMMON += [Case(front, "postgres", 0, 1, "crash zone", "") for front in ("lb+app", *HANGING)]
COMMON += [Case("app", "redis-cluster", 0, 1, "partition leader", "")]


def matrix() -> list[Case]:
    """Covers each possible pair of values, by taking the case that has the most new pairs."""
    cases = list(filter(Case.is_possible, map(Case._make, product(
        ["app", "lb+app", "app:pool_size=10", *DRIVERS], TIMERS, [0, 3], [1, 3],
        ["crash leader", "crash zone", "partition leader", "pause leader"],
        ["", "switchover", "new node"]))))
    random.Random(1).shuffle(cases)
    pairs = {case: set(combinations(enumerate(case), 2)) for case in cases}
    chosen = list(COMMON)
    missing = set().union(*pairs.values()).difference(*(pairs[case] for case in chosen))
    while missing:
        chosen.append(max(cases, key=lambda case: len(pairs[case] & missing)))
        missing -= pairs[chosen[-1]]
    return chosen


class Run:
    """What the users of a command line saw. Times count from the start of the fault."""

    def __init__(self, line: str, start: int) -> None:
        with scratch():
            self.screen = unwrapped(call("run", *line.split(), "--no-reruns", "--no-report", "-j",
                                         "1", "--out", "out").stdout)
            rows = map(json.loads, Path("out/history.jsonl").read_text("utf-8").splitlines())
        self.requests = sorted(  # when it was sent, and its latency if it was served
            ((row["intended"] / 1e9 - start,
              (row["completed"] - row["intended"]) / 1e9 if row["outcome"] == "ok" else None)
             for row in rows if row["workload"] == "clients"), key=lambda request: request[0])
        self.times = [at for at, _ in self.requests]

    def window(self, end: float, length: float = WINDOW) -> tuple[float, list[float]]:
        """The availability, and the sorted latencies of the requests served."""
        sent = self.requests[bisect(self.times, end - length):bisect(self.times, end)]
        latencies = sorted(latency for _, latency in sent if latency is not None)
        return len(latencies) / len(sent), latencies

    def back_after(self, availability: float) -> float:
        """The last failure in the fault that ends 5 bad seconds. One second has too few requests.
        A dip at the end of the fault does not count, since it would excuse any outage."""
        return next((at for at, latency in reversed(self.requests) if latency is None
                     and 0 <= at < LENGTH - 1 and self.window(at, 5)[0] < availability), 0)


def violations(case: Case, line: str) -> Iterator[str]:
    front = Run(line, case.start)
    store = Run(f"{line} {ALONE}", case.start)
    # The thresholds differ, so that chance cannot put the same harm on two sides of one.
    app_back, store_back = front.back_after(0.9), store.back_after(0.95)
    timers = DRIVERS.get(case.front, ("", None))[1] or TIMERS[case.store]
    allowed = store_back + timers + BACKLOG + (0 if case.front.startswith("app") else DETECTION)
    times = f"app was back after {app_back:.0f} s, and db after {store_back:.0f} s"
    if app_back > allowed and not (case.front in DRIVERS and "stayed down" in front.screen):
        yield f"outage: {times}; the timers allow {allowed:.0f} s"
    first_host_is_silent = case.fault != "crash leader" and case.operation != "switchover"
    if (app_back <= allowed and case.front in HANGING and first_host_is_silent
            and case.store == "postgres" and not case.shards):
        yield f"outage: {case.front} stays down if its first host is silent, but {times}"
    # A leader may have moved, at most as far as it was from the store's farthest clients.
    usual = store.window(0)[1]
    distance = usual[len(usual) * 9 // 10]
    for name, run in ("app", front), ("db", store):
        (was, before), (now, after) = run.window(0), run.window(LENGTH + SETTLE + WINDOW)
        if was < 0.95 or now < was - 0.02:  # a few requests between regions time out anyway
            yield f"recovery: {name} served {was:.1%} before the fault, and {now:.1%} after it"
        elif (p50 := after[len(after) // 2]) > 1.5 * (before[len(before) // 2] + distance):
            yield f"recovery: p50 of {name} rose from {before[len(before) // 2]:.4f} to {p50:.4f} s"


def main() -> bool:
    cases = matrix()
    numbers = list(map(int, sys.argv[1:])) or [
        *range(len(COMMON)), *sample(range(len(COMMON), len(cases)), every=8)]
    failed = 0
    for number in numbers:
        line = cases[number].line(seed=number)
        try:
            problems = list(violations(cases[number], line))
        except AssertionError as refusal:
            problems = [str(refusal).strip().splitlines()[-1]]
        if problems:
            failed += 1
            print(f"case {number}: faultline run {line}", *problems, sep="\n    ", flush=True)
    print(f"{len(numbers) - failed} of {len(numbers)} cases hold; the matrix has {len(cases)}")
    if failed:
        print(f"To run a store alone, add {ALONE}")
    return bool(failed)


if __name__ == "__main__":
    sys.exit(main())
