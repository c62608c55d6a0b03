"""Finds a model's modules, of which each node has its own instances, and installed packages."""

import functools
import linecache
import os
import sys
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from importlib.util import decode_source
from types import CodeType, ModuleType
from typing import Any

VERSION = f"models run on Python {sys.version_info[0]}.{sys.version_info[1]}"
# `copy` and `pickle` probe for Jython's package.
STANDARD = {*sys.stdlib_module_names, "org", "faultline"}
sources: dict[str, bytes] = {}  # It has the files of all models, by their name in tracebacks.


class IncompatibleModule(ModuleNotFoundError):
    """A package that has a fallback in pure Python catches this."""


class Process:
    """One life of one node. The bridge keeps its modules in sys.modules while its code runs."""

    def __init__(self, folder: str, files: dict[str, bytes]) -> None:
        self.folder = folder
        self.files = files  # the sources that the model's nodes have imported
        self.modules: dict[str, ModuleType] = {}
        self.classes: dict[type, type] = {}  # its own class for that of another process


current = Process("", {})  # set by the bridge


def compile_source(source: bytes, file: str) -> CodeType:
    sources[file] = source
    code: CodeType = compile(source, file, "exec")
    linecache.cache[file] = len(source), None, decode_source(source).splitlines(True), file
    return code


class NodeLoader(SourceFileLoader):
    @functools.cache
    def compiled(self) -> tuple[Any, dict[str, bytes]]:
        if self.name.partition(".")[0] in STANDARD:
            return self.get_code(self.name), {}
        file = self.name.replace(".", "/") + "/__init__" * self.is_package(self.name) + ".py"
        source = self.get_data(self.path)
        return compile_source(source, file), {file: source}

    def exec_module(self, module: ModuleType) -> None:
        if self.path:  # a namespace package has no file
            code, files = self.compiled()
            current.files.update(files)
            exec(code, vars(module))
        current.modules[self.name] = module


@functools.cache
def add_installed_packages() -> None:
    folders = os.environ.get("FAULTLINE_PYTHON_PATH")
    if folders is None:
        import subprocess
        folders = os.environ.get("PYTHONPATH", "")
        query = ("import sys; known = sys.path[:] = [p for p in sys.path if p]; import site; "
                 "site.main(); print('', *(p for p in sys.path if p not in known), sep=':')")
        try:
            folders += subprocess.run(["python3", "-S", "-c", query], capture_output=True,
                                      stdin=subprocess.DEVNULL, text=True).stdout.rstrip("\n")
        except OSError:
            pass  # a machine without Python has no packages
    sys.path += [os.path.abspath(folder) for folder in folders.split(":") if folder]


def files_in(folder: str) -> list[str]:
    return os.listdir(folder) if os.path.isdir(folder) and os.access(folder, os.R_OK) else []


def is_installed(spec: ModuleSpec) -> bool:
    folder = os.path.dirname([*(spec.submodule_search_locations or ()), spec.origin or ""][0])
    return folder != current.folder and (
        folder.endswith("-packages") or folder == os.path.dirname(os.__file__)
        or any(file.endswith(".dist-info") for file in files_in(folder)))


class Finder:
    @staticmethod
    def find_spec(name: str, path: Any = None, target: Any = None) -> ModuleSpec | None:
        package = name.partition(".")[0]
        if package in STANDARD and package != "logging":  # each node configures its own loggers
            return None
        beside = [] if package in STANDARD else [current.folder]
        spec = PathFinder.find_spec(name, path or beside + sys.path)
        if path is None and not (spec and spec.origin):
            add_installed_packages()
            spec = PathFinder.find_spec(name, beside + sys.path)
        if spec is None:
            for file in (file for folder in path or beside + sys.path for file in files_in(folder)):
                if file.startswith(name.rpartition(".")[2] + ".") and file.endswith(".so"):
                    raise IncompatibleModule(
                        f"{package} was compiled for another Python, as {file} ({VERSION}: install "
                        "it for that version, or use a pure-Python package)")
            return None
        is_own = (isinstance(sys.modules[package].__loader__, NodeLoader) if path
                  else package in STANDARD or not is_installed(spec))
        if is_own and isinstance(spec.loader, SourceFileLoader | None):
            spec.loader = NodeLoader(name, spec.origin or "")
        return spec
