"""The program's commands as functions. A keyword is an option: clock_skew="2s" is --clock-skew 2s.

A dict gives NAME=VALUE pairs, as in set={"R": 2}. A list gives several values, and True a flag.
"""

import json
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import TypeVar, cast

from ._scratch import Scratch
from .program import BadInput, call, plain
from .results import Cap, Capacity, Chart, Comparison, Explanation, Hunt, Result, Run, Study, Sweep

__all__ = ["cap", "capacity", "compare", "explain", "hunt", "load", "plot", "run", "sweep"]

Scenario = str | Path | Mapping[str, object]
Place = str | Path | None
Stored = Run | Comparison | Study | Cap | Sweep | Explanation | Capacity
ResultType = TypeVar("ResultType", bound=Result)


def arguments(scenarios: Iterable[Scenario | Result], scratch: Scratch) -> list[str]:
    words = []
    for number, scenario in enumerate(scenarios, 1):
        if isinstance(scenario, Mapping):
            file = scratch.path / f"scenario-{number}.json"
            file.write_text(json.dumps(scenario, indent=1, default=plain))
            scenario = file
        words.append(str(scenario._argument if isinstance(scenario, Result) else scenario))
    return words


def result_of(kind: type[ResultType], command: str, scenarios: Iterable[Scenario], out: Place,
              options: Mapping[str, object]) -> ResultType:
    scratch = Scratch()
    folder = scratch.place(out, command)
    output = call(command, arguments(scenarios, scratch), {**options, "out": folder})
    # Only the program knows whether a file holds a study, which removes an earlier comparison.
    is_study = (kind is Comparison and (folder / Study._file).is_file()
                and not (folder / Comparison._file).is_file())
    made = cast(type[ResultType], Study) if is_study else kind
    return made(folder.absolute(), output, (scratch, Path(command)) if out is None else None)


def run(scenario: Scenario, *, out: Place = None, **options: object) -> Run:
    """Simulates a preset, a model, a file or a dict, as in run("postgres", crash="leader")."""
    return result_of(Run, "run", [scenario], out, options)


def compare(*scenarios: Scenario, out: Place = None, **options: object) -> Comparison | Study:
    """Runs several scenarios with the same requests and faults.

    With under=["crash=leader"], or a scenario that has designs or conditions, it returns a Study.
    """
    if str(out).endswith((".md", ".csv", ".xml")):
        raise BadInput(f"{out}: is no folder (name one, which gets study.md and study.csv)")
    return result_of(Comparison, "compare", scenarios, out, options)


def cap(*stores: Scenario, out: Place = None, **options: object) -> Cap:
    """Puts stores through each kind of network partition."""
    return result_of(Cap, "cap", stores, out, options)


def explain(scenario: Scenario, *, out: Place = None, **options: object) -> Explanation:
    """Tests the diagnosis by changing one thing at a time, and ranks the remedies."""
    return result_of(Explanation, "explain", [scenario], out, options)


def capacity(scenario: Scenario, *, out: Place = None, **options: object) -> Capacity:
    """Finds the highest load that meets objectives such as where="latency.p99 < 50ms"."""
    return result_of(Capacity, "capacity", [scenario], out, options)


def sweep(scenario: Scenario, *, vary: Mapping[str, Iterable[object]] | None = None,
          out: Place = None, **options: object) -> Sweep:
    """Runs every combination of values, as in sweep("quorum:ap", vary={"R": [1, 2, 3]})."""
    return result_of(Sweep, "sweep", [scenario], out, {"vary": vary, **options})


def plot(*scenarios: Scenario | Result, out: Place = None, **options: object) -> Chart:
    """Draws one chart, as in plot("quorum:ap", x={"R": [1, 2, 3]}, y="stale_reads")."""
    scratch = Scratch()
    file = scratch.place(out, "plot.svg")
    call("plot", arguments(scenarios, scratch), {**options, "out": file})
    return Chart.read(file)


def hunt(scenario: Scenario, *, out: Place = None, **options: object) -> Hunt:
    """Searches random schedules of faults for a violation of what the model claims."""
    scratch = Scratch()
    output = call("hunt", arguments([scenario], scratch),
                  {**options, "json": True, "out": scratch.place(out, "broken.json")})
    data = json.loads(output)
    return Hunt(data, data["scenario"] and json.loads(Path(data["scenario"]).read_bytes()),
                data["diagram"] and Chart.read(Path(data["diagram"])), scratch)


def load(folder: str | Path) -> Stored:
    """Opens a folder that run, compare, cap, sweep, explain or capacity has written."""
    path = Path(folder).absolute()
    kinds: list[type[Stored]] = [Sweep, Comparison, Study, Cap, Run, Explanation, Capacity]
    for kind in kinds:
        if (path / kind._file).is_file():
            return kind(path)
    raise BadInput(f"{folder}: holds no result (name the folder of run, compare, cap, sweep, "
                   "explain or capacity)")
