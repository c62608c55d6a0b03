#!/usr/bin/python3
"""A coroutine that g++ miscompiles is named with the remedy, and the build has no such coroutine.

    tests/project/miscompiled/check.py BUILD-FOLDER
"""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
BUILD = Path(sys.argv.pop(1))


def run(*command, **options):
    return subprocess.run(command, capture_output=True, text=True, **options)


def flagged(objects):
    """The objects that call FrameCheck::warn()."""
    symbols = run("nm", "--undefined-only", "--print-file-name", *objects, check=True).stdout
    return [line.split(":")[0] for line in symbols.splitlines() if "FrameCheck4warn" in line]


class Miscompiled(unittest.TestCase):
    def test_each_condition_works_or_is_named(self):
        for level in ("-O0", "-O1", "-O2"):
            with self.subTest(level), tempfile.TemporaryDirectory() as folder:
                compiler = ["g++", "-std=c++20", level, f"-I{ROOT}"]
                warnings = run(*compiler, "-c", HERE / "conditions.cpp", cwd=folder,
                               check=True).stderr
                run(*compiler, "conditions.o", ROOT / "sim/core/frame_check.cpp",
                    ROOT / "sim/core/cache_lines.cpp", cwd=folder, check=True)
                self.assertEqual(run(f"{folder}/a.out", "stored_first").stdout, "done\n")
                broken = 0
                for name in ("in_if", "in_while", "in_for", "in_switch"):
                    ended = run(f"{folder}/a.out", name)
                    if (ended.returncode, ended.stdout) != (0, "done\n"):
                        broken += 1
                        self.assertEqual(ended.returncode, 2)
                        self.assertRegex(ended.stderr, rf"conditions.cpp: .* {name}\(\).* Store")
                if level != "-O0":
                    self.assertEqual(warnings.count("g++ miscompiles this coroutine"), broken)
                    self.assertEqual(bool(flagged([f"{folder}/conditions.o"])), broken > 0)

    def test_the_build_has_none(self):
        self.assertEqual(flagged(BUILD.rglob("*.o")), [], "the compiler's warning names the line")


if __name__ == "__main__":
    unittest.main()
