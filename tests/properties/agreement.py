#!/usr/bin/python3
"""Commands agree with each other, and with a recount of the history, about one what-if.

    agreement.py PROGRAM [DRAWS [SEED]]

Each draw is a command line: a store, one fault, regions and shards. agreement_laws.py has the laws.
By default, the laws in KNOWN must fail on their examples, and all others must hold on every draw.
With DRAWS, every law must hold. The output counts only the draws that a law applies to.
"""
import random
import sys
from collections import Counter, defaultdict
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))
from program import scratch  # noqa: E402
from agreement_laws import LAWS  # noqa: E402
from agreement_runs import WhatIf  # noqa: E402

DEFAULT_DRAWS = 10
# The laws that the program breaks: an example, and what is wrong. Remove a law once it is mended.
KNOWN = {
    "1b": ("mongodb --crash 1 --load 60/s",
           "cap calls a store PA that loses consistency, and run calls it P-."),
    "2": ("multi_paxos --partition follower-minority --load 60/s",
          "Outages are counted by region, so a zone that is cut off has none."),
    "3a": ("dynamodb --partition follower-minority --load 60/s",
           "The class is judged by region, so a zone that cannot write leaves a store PA."),
    "3b": ("kafka --crash 2 --load 60/s",
           "A request counts as served however late its answer comes."),
    "4a": ("etcd --partition no-majority@6s+10s --load 60/s --seed 4",
           "The stages cover the whole episode, which outlasts the outage."),
    "5a": ("etcd --crash leader --load 60/s",
           "Causes also count requests that were only late, and none counts the unexplained."),
    "6a": ("redis --partition minority --load 60/s",
           "Late reads of writes that a fault rolled back are an episode without a trigger."),
    "7a": ("raft --crash leader --load 60/s",
           "The mean lag is a mean of samples, and one sample at the restart decides it."),
}
SHARDABLE = ["postgres", "postgres:synchronous", "mysql", "mongodb", "mongodb:w:1", "redis", "raft"]
STORES = SHARDABLE + ["etcd", "zookeeper", "dynamodb", "cassandra", "cassandra:QUORUM", "kafka",
                      "redis-cluster", "quorum:cp", "quorum:ap", "multi_leader", "multi_paxos",
                      "primary_backup", "chain_replication"]
LEADERLESS = ("cassandra", "quorum", "multi_leader", "kafka", "chain_replication", "redis-cluster")
FAULTS = ["crash 1", "crash 2", "crash zone", "partition minority", "partition no-majority",
          "partition partial", "partition one-way", "loss 5%"]
LEADER_FAULTS = ["crash leader", "crash follower", "pause leader", "slow leader",
                 "partition follower-minority", "partition client"]


def draw(seed):
    dice = random.Random(seed)
    store = dice.choice(STORES)
    fault = dice.choice(FAULTS + ([] if store.startswith(LEADERLESS) else LEADER_FAULTS))
    length = dice.choice([10, 25, 45])
    line = f"{store} --{fault}@6s+{length}s --duration {length + 25}s --load 60/s --seed {seed}"
    if store != "kafka" and dice.random() < 0.35:
        line += " --regions 3"
    # Where shards have their leaders in every region, no region has followers only.
    if store in SHARDABLE and "follower-minority" not in fault and dice.random() < 0.35:
        line += " --shards 2"
    return line


def check(line, laws):
    """For each law that has something to check in this what-if, the list of its violations."""
    with scratch():
        what_if = WhatIf(line)
        claims = {law: list(LAWS[law].claims(what_if)) for law in laws}
    return {law: [text for holds, text in each if not holds]
            for law, each in claims.items() if each}


def main():
    strict = len(sys.argv) > 1
    draws = int(sys.argv[1]) if strict else DEFAULT_DRAWS
    first = int(sys.argv[2]) if len(sys.argv) > 2 else 0
    laws = [law for law in LAWS if strict or law not in KNOWN]
    applied, broken = Counter(), defaultdict(list)
    for line in map(draw, range(first, first + draws)):
        for law, violations in check(line, laws).items():
            applied[law] += 1
            if violations:
                broken[law].append(f"faultline run {line}\n    {violations[0]}")
    for law in laws:
        print(f"law {law}, {LAWS[law].text}: broken by {len(broken[law])} of {applied[law]} draws")
        if broken[law]:
            print(f"    {broken[law][0]}")
    failed = any(broken.values())
    if not strict:
        for law in laws:
            if not applied[law]:
                failed = True
                print(f"law {law} was not tested: choose draws that it applies to")
        for law, (line, fault) in KNOWN.items():
            violations = check(line, [law]).get(law)
            if violations:
                print(f"law {law}: known to be broken. {fault}\n    {violations[0]}")
            else:
                failed = True
                print(f"law {law} now holds for `faultline run {line}`: remove it from KNOWN")
    return failed


if __name__ == "__main__":
    sys.exit(main())
