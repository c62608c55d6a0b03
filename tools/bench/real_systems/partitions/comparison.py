"""The table of real and simulated values, and its totals."""

from collections import Counter
from dataclasses import dataclass
from statistics import median

from .cases import BLIND, BUSY, DEGRADED, PREDICTED, Fault
from .metrics import Values
from .recorded import UNCHECKED, Run

POINTS, FRACTION, SECONDS = 10, 0.15, 2  # within which two medians agree
MIN_AGREEMENT, MAX_MISS = 85, 30  # to pass: per cent of the values, and points of availability
# These groups fall short of that. Their limits are near today's scores, to catch a regression.
LIMITS = {DEGRADED: (70, 50), PREDICTED: (75, 40), BUSY: (60, 30)}
HEADING = ("| system | fault (real runs) | value | real | faultline | agrees |\n"
           "| --- | --- | --- | ---: | ---: | --- |")


def summary(values: list[float]) -> str:
    if not values:
        return "not measured"
    spread = f" ({min(values):g} to {max(values):g})" if min(values) != max(values) else ""
    return f"{round(median(values), 1):g}{spread}"


@dataclass(frozen=True)
class Row:
    system: str
    fault: Fault
    name: str
    real: list[float]
    simulated: list[float]

    @property
    def is_availability(self) -> bool:
        return self.name.endswith("%")

    @property
    def affected(self) -> bool:
        """Whether the fault shows on either side. Of a failover, "nothing lost" counts too."""
        medians = [median(values) for values in (self.real, self.simulated) if values]
        if self.is_availability:
            return min(medians) < 99
        return bool(self.fault.survivors) or max(medians) >= 0.5

    @property
    def miss(self) -> float:
        return round(abs(median(self.simulated) - median(self.real)), 2)

    @property
    def agrees(self) -> bool:
        if self.is_availability:
            return self.miss <= POINTS
        # The median of an even number of counts may lie between two of them.
        slack = SECONDS if self.name.endswith(" s") else 0.5
        return self.miss <= max(slack, FRACTION * median(self.real))

    def __str__(self) -> str:
        verdict = "" if not self.real else "yes" if self.agrees else "**no**"
        return (f"| {self.system} | {self.fault.name} ({len(self.real)}) | {self.name} | "
                f"{summary(self.real)} | {summary(self.simulated)} | {verdict} |")


def affected_rows(system: str, fault: Fault, real: list[Run], simulated: list[Values]) -> list[Row]:
    rows = [Row(system, fault, name, [run.values[name] for run in real],
                [values[name] for values in simulated]) for name in simulated[0]
            if all(name in run.values for run in real)]
    # A prediction also says what the fault leaves alone.
    return [row for row in rows if row.affected or (fault.group == BLIND and not real)]


def print_runs(runs: list[Run]) -> None:
    print("| system | server | client | load average | histories that are not linearizable |\n"
          "| --- | --- | --- | ---: | --- |")
    for setup in dict.fromkeys((run.system, run.server, run.client) for run in runs):
        own = [run for run in runs if (run.system, run.server, run.client) == setup]
        verdicts = Counter(run.fault + ("" if run.linearizable == "invalid" else ", undecided")
                           for run in own if run.linearizable != "valid")
        faults = "; ".join(f"{fault}: {count}" for fault, count in verdicts.items())
        violations = f"{verdicts.total()} of {len(own)}{f' ({faults})' if faults else ''}"
        loads = [run.load_average for run in own if run.load_average is not None]
        print(f"| {' | '.join(setup)} | {summary(loads)} | "
              f"{UNCHECKED if own[0].linearizable == UNCHECKED else violations} |")


def print_totals(title: str, rows: list[Row]) -> bool:
    """Returns whether the measured rows pass."""
    rows = [row for row in rows if row.real]
    if not rows:
        return True
    agreeing = sum(row.agrees for row in rows)
    share = 100 * agreeing / len(rows)
    print(f"\n{title}: {agreeing} of {len(rows)} affected values agree ({share:.1f} %).")
    worst = max((row for row in rows if row.is_availability), key=lambda row: row.miss,
                default=None)
    if worst:
        print(f"The largest miss of an availability is {worst.miss:.1f} points "
              f"({worst.system}, {worst.fault.name}, {worst.name}).")
    min_agreement, max_miss = LIMITS.get(title, (MIN_AGREEMENT, MAX_MISS))
    return share >= min_agreement and (worst is None or worst.miss <= max_miss)
