#!/usr/bin/env python3
"""Whole outputs of the program, kept as the files of screens/.

    tests/tools/faultline/screens.py PROGRAM [--rewrite] [--quick] [NAME...]

A file has lines that begin with "$ faultline", each followed by what it prints. The commands of a
file run in one empty folder, beside links to scenarios/ and the manual's catalog.json. --rewrite
stores today's output: read the diff before you commit it. To add a screen, write a file with only
its commands, and rewrite it.
"""
import argparse
import difflib
import os
import re
import shlex
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))
from program import PROGRAM, ROOT, output, sample  # noqa: E402

SCREENS = Path(__file__).resolve().with_suffix("")
ENVIRONMENT = {"PATH": os.environ["PATH"], "LANG": "C.UTF-8", "FAULTLINE_PROGRESS_INTERVAL": "0s"}


def commands_of(text):
    return re.findall(r"^\$ (faultline\b.*)", text, re.MULTILINE)


def play(file):
    """The text that the file should have."""
    parts = []
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "scenarios").symlink_to(ROOT / "scenarios")
        Path(folder, "catalog.json").symlink_to(ROOT / "docs/examples/catalog.json")
        for command in commands_of(file.read_text()):
            done = subprocess.run([PROGRAM, *shlex.split(command)[1:]], cwd=folder, text=True,
                                  env=ENVIRONMENT, stdin=subprocess.DEVNULL, timeout=300,
                                  stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
            printed = done.stdout.replace(f"{os.path.realpath(folder)}/", "")
            printed = re.sub(r"faultline [\d.]+, (clang|g\+\+) .*", "faultline VERSION", printed)
            status = f"[exit status {done.returncode}]\n" if done.returncode else ""
            parts.append(f"$ {command}\n{printed}{status}")
    return "\n".join(parts)


def lacking_screens(files):
    """The README's commands and the one-line questions of --help that no file has."""
    kept = {command for file in files for command in commands_of(file.read_text())}
    shown = re.findall(r"^(?:    )?(faultline (?:run|compare|plot|lessons) .*?)(?: --open)?$",
                       (ROOT / "README.md").read_text() + output("--help"), re.MULTILINE)
    shown += re.findall(r"^faultline cap .*", (ROOT / "README.md").read_text(), re.MULTILINE)
    assert shown, "the README and --help show no command"
    return [command for command in shown if command not in kept]


def main():
    parser = argparse.ArgumentParser(usage=__doc__)
    parser.add_argument("--rewrite", action="store_true")
    parser.add_argument("names", nargs="*")
    options = parser.parse_args()
    everything = sorted(SCREENS.glob("*.txt"))
    files = [SCREENS / f"{name}.txt" for name in options.names] or sample(everything, every=4)
    for file in files:
        if not file.exists() or not commands_of(file.read_text()):
            parser.error(f'{file} needs a line that begins with "$ faultline"')

    changed = 0
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        for file, now in zip(files, pool.map(play, files)):
            before = file.read_text()
            changed += now != before
            if options.rewrite:
                file.write_text(now)
            else:
                sys.stdout.writelines(difflib.unified_diff(
                    before.splitlines(True), now.splitlines(True), file.name, "now"))
    lacking = lacking_screens(everything)
    for command in lacking:
        print(f"screens: no file has `{command}`")
    fails = changed > 0 and not options.rewrite
    print(f"screens: {changed} of {len(files)} changed" + "; --rewrite accepts that" * fails)
    return 1 if fails or lacking else 0


if __name__ == "__main__":
    sys.exit(main())
