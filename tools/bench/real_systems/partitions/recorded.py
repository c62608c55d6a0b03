"""The measured values in recorded.json, one real run on each line."""

import json
from dataclasses import asdict, dataclass
from pathlib import Path

from .cases import FAULTS, SYSTEMS
from .metrics import Values

PATH = Path(__file__).with_name("recorded.json")
UNCHECKED = "not checked"


@dataclass(frozen=True)
class Run:
    system: str
    fault: str
    server: str  # with its version
    client: str
    load_average: float | None
    linearizable: str  # the verdict of faultline check
    values: Values
    source: str = ""  # It names the source of values that this program did not measure.


def read() -> list[Run]:
    return [Run(**each) for each in json.loads(PATH.read_text())]


def replace(runs: list[Run]) -> None:
    """Keeps the recorded runs of other systems and faults."""
    measured = {(run.system, run.fault) for run in runs}
    runs = [run for run in read() if (run.system, run.fault) not in measured] + runs
    faults = [*FAULTS, *(run.fault for run in runs)]
    runs.sort(key=lambda run: (list(SYSTEMS).index(run.system), faults.index(run.fault)))
    fields = [{name: value for name, value in asdict(run).items() if value != ""} for run in runs]
    PATH.write_text("[\n" + ",\n".join(map(json.dumps, fields)) + "\n]\n")
