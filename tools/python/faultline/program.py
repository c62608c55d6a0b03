"""Starts the program, shows its progress, and turns its refusals into exceptions."""

import json
import os
import shutil
import signal
import subprocess
import sys
import sysconfig
import tempfile
import time
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import NoReturn

__all__ = ["BadInput", "Error"]

COMMA_SEPARATED = ("y", "cdf", "regions", "faults", "metric")  # other options are repeated
ANSWERS = (0, 1, 4)  # the exit statuses for passed, violated and unknown


class Error(Exception):
    """The program, or a model in it, failed. The text is the program's message."""


class BadInput(Error, ValueError):
    """The program refused a scenario, an option or a file."""


def executable() -> str:
    bundled = Path(__file__).with_name("_bundle") / "bin/faultline"
    found = str(bundled) if bundled.exists() else shutil.which("faultline")
    if found is None:
        raise Error("the program faultline is missing (install the wheel, or put it on the PATH)")
    return found


def environment() -> dict[str, str]:
    """Lets models import this interpreter's packages, but not its standard library."""
    standard = Path(sysconfig.get_path("stdlib"))
    folders = [str(path) for path in (Path(each).absolute() for each in sys.path)
               if path.is_dir() and path != standard and path.name != "lib-dynload"]
    return {"FAULTLINE_PYTHON_PATH": os.pathsep.join(folders), **os.environ}


def main() -> NoReturn:
    """The command that the wheel installs."""
    for ignored_by_python in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(ignored_by_python, signal.SIG_DFL)
    os.execve(executable(), ["faultline", *sys.argv[1:]], environment())


def plain(value: object) -> object:
    """Converts ranges, paths and NumPy's values for json.dumps()."""
    if hasattr(value, "tolist"):
        return value.tolist()
    if isinstance(value, Mapping):
        return dict(value)
    return list(value) if isinstance(value, Iterable) else str(value)


def written(value: object) -> str:
    return str(value) if isinstance(value, (str, Path)) else json.dumps(value, default=plain)


def flags(options: Mapping[str, object]) -> Iterator[str]:
    for name, value in options.items():
        flag = "--" + name.replace("_", "-")
        if value is True:
            yield flag
        elif isinstance(value, Mapping):
            yield from (f"{flag}={key}={written(each)}" for key, each in value.items())
        elif isinstance(value, (list, tuple)):
            words = [written(each) for each in value]
            for word in [",".join(words)] if name in COMMA_SEPARATED else words:
                yield f"{flag}={word}"
        elif value is not None and value is not False:
            yield f"{flag}={written(value)}"


def follow(lines: Iterable[str]) -> str:
    """Shows progress from the second second on, and returns all other lines."""
    messages, shown, due = [], "", time.monotonic() + 1
    try:
        for line in lines:
            if not line.startswith('{"type":"progress"'):
                messages.append(line)
            elif time.monotonic() >= due:
                step, due = json.loads(line), time.monotonic() + 0.2
                share = "" if step.get("fraction") is None else f" {step['fraction']:.0%}"
                shown = f"{step['stage']}{share}".ljust(len(shown))
                print(shown, end="\r", file=sys.stderr, flush=True)
    finally:
        if shown:
            print(" " * len(shown), end="\r", file=sys.stderr, flush=True)
    return "".join(messages)


def call(command: str, arguments: Iterable[str], options: Mapping[str, object]) -> str:
    """Returns what the command printed."""
    with tempfile.TemporaryFile() as text, subprocess.Popen(
            [executable(), command, *arguments, *flags(options)], stdin=subprocess.DEVNULL,
            stdout=text, stderr=subprocess.PIPE, encoding="utf-8", errors="replace",
            env={**environment(), "FAULTLINE_PROGRESS": "json"}) as process:
        try:
            messages = follow(process.stderr or ())
            status = process.wait()
        except BaseException:
            stop(process)
            raise
        text.seek(0)
        output = text.read().decode(errors="replace")
    if status not in ANSWERS or not output:  # a model that fails has status 1, too, but no answer
        message = messages.strip() or output.strip() or f"faultline ended with status {status}"
        raise (BadInput if status == 2 else Error)(message)
    sys.stderr.write(messages)
    return output


def stop(process: "subprocess.Popen[str]") -> None:
    """Gives the program a moment to remove its temporary files. Its children end with it."""
    try:
        process.terminate()
        process.wait(2)
    except subprocess.TimeoutExpired:
        pass
    finally:
        process.kill()
        process.wait()
