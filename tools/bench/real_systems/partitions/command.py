"""The options of tools/bench/real --partitions, and the order of its work."""

import argparse
import os
import re
import signal
import subprocess
import sys
import tempfile
import threading
from concurrent.futures import ThreadPoolExecutor, as_completed
from pathlib import Path

from ..lab import BenchError
from . import comparison, experiment, recorded
from .cases import (BLIND, FAULTS, GROUPS, HELD_OUT, JAVA, ON_REQUEST, SYSTEMS, Fault, System,
                    fault_time, packet_loss)
from .clusters import MONGOD
from .network import Interrupted
from .recorded import Run
from .simulation import simulate

Case = tuple[System, Fault]
OPTIONS = "faults", "recorded", "record", "client", "runs", "jobs", "out"


def positive(text: str) -> int:
    if not 1 <= int(text) <= 100:
        raise argparse.ArgumentTypeError("must be from 1 to 100")
    return int(text)


def fault_named(name: str) -> Fault:
    if name in FAULTS:
        return FAULTS[name]
    match = re.fullmatch(r"(follower-)?loss-(\d+(\.\d\d?)?)", name)
    if not match or not 0 < float(match[2]) <= 100:
        raise argparse.ArgumentTypeError(f"unknown fault {name} (choose from {', '.join(FAULTS)}; "
                                         "a loss may be 0.01 to 100 per cent)")
    fault = packet_loss("F" if match[1] else "L", float(match[2]))
    return FAULTS.get(fault.name, fault)


def add_options(parser: argparse.ArgumentParser) -> None:
    group = parser.add_argument_group("network partitions")
    group.add_argument("--partitions", nargs="*", choices=list(SYSTEMS), metavar="SYSTEM",
                       help=f"compare these systems (default: all): {', '.join(SYSTEMS)}")
    usual, held_out, blind = (
        ", ".join(name for name, fault in FAULTS.items() if fault.group in groups)
        for groups in (set(GROUPS) - set(ON_REQUEST), {HELD_OUT}, {BLIND}))
    group.add_argument("--faults", nargs="+", type=fault_named, metavar="FAULT",
                       help=f"default: {usual}. Also, for etcd and sentinel unless systems are "
                            f"named: {held_out}. For Cassandra or Kafka: {blind}. "
                            "A loss may have any percentage")
    source = group.add_mutually_exclusive_group()
    source.add_argument("--recorded", action="store_true",
                        help="compare with the recorded values; needs no servers and no root")
    source.add_argument("--record", action="store_true",
                        help="replace the recorded values of these systems and faults")
    group.add_argument("--client", metavar="NAME",
                       help='the "client" of the simulated workloads (default: driver)')
    group.add_argument("--runs", type=positive, metavar="N",
                       help="real runs of each fault (default: 3 to 7 of a failover, else 1)")
    group.add_argument("--jobs", type=positive, metavar="N",
                       help="clusters at once (default: 3); Cassandra and Kafka always run alone")
    group.add_argument("--out", type=Path, metavar="FOLDER",
                       help="keep logs, timelines, histories and scenarios")


def chosen_cases(options: argparse.Namespace) -> list[Case]:
    systems = [each for each in SYSTEMS.values() if each.name in (options.partitions or SYSTEMS)]
    if not (options.recorded or MONGOD.exists()) and "mongo" in {each.cluster for each in systems}:
        print("real: skipping MongoDB, which tools/setup real installs only with micromamba",
              file=sys.stderr)
        systems = [each for each in systems if each.cluster != "mongo"]
    faults = options.faults or [each for each in FAULTS.values() if each.group not in ON_REQUEST]
    cases = [(fault.adapt(system), fault) for system in systems for fault in dict.fromkeys(faults)
             if fault.possible_on(system) and (options.partitions or fault.applies_to(system))]
    if not cases:
        raise BenchError("nothing to compare for these systems and faults (see --help)")
    return cases


def measure(cases: list[Case], options: argparse.Namespace, out: Path) -> tuple[list[Run], bool]:
    """Returns the real runs, and whether all could be made. One that fails stops no other."""
    if os.geteuid() != 0:
        raise BenchError("network namespaces need root (or add --recorded)")
    sharing: dict[tuple[str, Fault], list[System]] = {}
    for system, fault in cases:
        sharing.setdefault((system.cluster, fault), []).append(system)
    interrupted = threading.Event()
    handlers = {number: signal.signal(number, lambda *_: interrupted.set())
                for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)}

    def attempt(systems: list[System], fault: Fault, fault_at: float, name: str) -> list[Run]:
        try:
            if interrupted.is_set():
                return []
            runs = experiment.run(systems, fault, fault_at, options.faultline, out / name,
                                  interrupted)
            print(f"measured {name}", file=sys.stderr)
            return runs
        except (BenchError, OSError, subprocess.TimeoutExpired) as error:
            print(f"real: {name}: {error}", file=sys.stderr)
        except Interrupted:
            pass
        return []

    plan = []
    for (cluster, fault), systems in sharing.items():
        count = options.runs or (systems[0].failover_runs if fault.survivors else 1)
        plan += [(run, systems, fault, fault_time(run, count), f"{cluster}-{fault.name}-{run + 1}")
                 for run in range(count)]
    plan.sort(key=lambda step: (step[0], step[2].name))  # mixes the clusters
    alone = [step for step in plan if step[1][0].is_java]  # a busy machine delays their timers
    batches = [[step for step in plan if step not in alone], *([step] for step in alone)]
    runs, complete = [], True
    with ThreadPoolExecutor(options.jobs or 3) as pool:
        try:
            for batch in batches:
                for done in as_completed([pool.submit(attempt, *step[1:]) for step in batch]):
                    runs += done.result()
                    complete &= bool(done.result())
                    if options.record and done.result():
                        recorded.replace(runs)
        except BaseException:
            interrupted.set()
            raise
    for number, handler in handlers.items():
        signal.signal(number, handler)
    if interrupted.is_set():
        raise KeyboardInterrupt
    return runs, complete


def compare(cases: list[Case], runs: list[Run], options: argparse.Namespace, out: Path) -> bool:
    rows, used = [], []
    for system, fault in cases:
        real = [run for run in runs if (run.system, run.fault) == (system.name, fault.name)]
        if fault.group == JAVA and not real and not options.faults:
            continue  # not every fault has values for every consistency level
        simulated = simulate(system, fault, options.client, options.faultline, out)
        rows += comparison.affected_rows(system.name, fault, real, simulated)
        used += real
    print("Medians, with ranges. The client L is beside the first leader; F and O are beside "
          "followers.\n", comparison.HEADING, *rows, "", sep="\n")
    if used:
        comparison.print_runs(used)
    return all([comparison.print_totals(group, [row for row in rows if row.fault.group == group])
                or group in ON_REQUEST for group in GROUPS])


def run(options: argparse.Namespace) -> int:
    """Returns the exit status."""
    cases = chosen_cases(options)
    options.faultline = options.faultline.resolve()
    with tempfile.TemporaryDirectory(prefix="faultline-real-") as temporary:
        out = (options.out or Path(temporary)).resolve()
        if options.recorded:
            runs, complete = recorded.read(), True
        else:
            runs, complete = measure(cases, options, out / "real")
        passed = compare(cases, runs, options, out / "simulated")
    return 2 if not complete else 0 if passed else 1
