"""Loads a script for the bridge, keeps it deterministic, and locates its errors."""

import _thread
import ast
import builtins
import inspect
import io
import linecache
import os
import random
import re
import signal
import sys
import time
import traceback
import warnings
from collections.abc import Set
from types import FrameType, ModuleType
from typing import Any, NoReturn

import _faultline as native  # type: ignore[import-not-found]

from . import _imports
from ._imports import STANDARD, VERSION, Finder, IncompatibleModule, Process, sources
from ._values import ObjectView
from .model import Node, Request, Table, Value, _Parameter

PROVIDED = ("id", "nodes", "peers", "majority", "data", "disk")
SERVICE_KEYS = ("model preset upstream on copies shards instance_type startup_time drain cold_for "
                "cold_factor cores per_region").split()
REMEDIES = {
    "'coroutine'|<coroutine": "an await is missing",
    "event loop": "asyncio does not run here: use self.sleep, self.spawn, self.ask or self.until",
    "used in 'await'": "remove the await",
    "'await' outside": "declare the function with async def",
    r"on_\w+\(\) (takes|missing)": "a handler takes self, the sender and the message's fields",
    "No module named": "put the module beside the model, or install it with pip",
    "undefined symbol": f"{VERSION}: install the package for that version",
    "'Table' object cannot": "copy it with dict()",
    "'_Parameter'": "declare parameters in the class, and read them through self",
    "null bytes|unicode error": "save the file as UTF-8",
}
REGISTER, COUNTER, SET = range(3)  # DataKind
ELEMENTS = frozenset(range(1, 9))  # the most that a workload's `operands` allows
WRITES = {"put", "insert", "read_modify_write"}
DATA_TYPES = {
    "register": (REGISTER, WRITES), "cas_register": (REGISTER, {*WRITES, "compare_and_set"}),
    "g_counter": (COUNTER, {"add"}), "counter": (COUNTER, {"add", "remove"}),
    "g_set": (SET, {"add"}), "set": (SET, {"add", "remove"}),
}


class Update(Request):
    """Has attributes and not more fields, because scripts may unpack a Request."""
    kind: Any = None
    expected: Any = None

    def __repr__(self) -> str:
        expected = f", expected={self.expected}" * (self.kind == "cas")
        return f"{self.kind}(key={self.key}{expected}, value={self.value})"


def update(request: Request, kind: str, expected: Value | None = None) -> Request:
    result = Update(*request)
    vars(result).update(kind=kind, expected=expected)
    return result


class Messages(dict[str, Any]):
    """By name: the name, the names of the fields, and the position of the field `key` or -1."""

    def __missing__(self, name: str) -> NoReturn:
        raise LookupError(f"unknown message {name!r} (define on_{name}, or send one of {[*self]})")


class Script:
    def __init__(self, path: bytes) -> None:
        self.file = os.path.basename(path).decode(errors="replace")
        self.path = os.fsdecode(os.path.realpath(path))
        self.files: dict[str, bytes] = {}  # its other modules
        self.process = self.new_process()  # for code that belongs to no node
        self.placers: dict[Any, tuple[Any, int]] = {}  # by settings: the method, and its count

    def new_process(self) -> Process:
        return Process(os.path.dirname(self.path), self.files)

    def all_source(self) -> bytes:
        return b"\0".join([self.source, *(self.files[file] for file in sorted(self.files))])

    def load(self, source: bytes) -> tuple[int, str]:
        """Returns the line and the text of the problem. The text is empty if there is none."""
        self.source = source
        native.enter(self.process)
        self.line = 0
        try:
            self.code = _imports.compile_source(source, self.file)
            self.describe(self.fresh_class())
        except BaseException as error:
            places, text = self.locate(error)
            if places[0][0] != self.file:
                text = f"{places[0][0]}:{places[0][1]}: {text}"
            return next((line for file, line in places if file == self.file), 0), text
        return 0, ""

    def fresh_class(self) -> type[Node]:
        name = self.file[:-3]
        name = "model" if name in STANDARD or name in sys.modules else name
        module = sys.modules[name] = _imports.current.modules[name] = ModuleType(name)
        module.__file__ = self.path
        exec(self.code, vars(module))
        found = {each for each in vars(module).values()
                 if isinstance(each, type) and Node in each.__mro__[1:]}
        found -= {base for each in found for base in each.__mro__[1:]}
        if len(found) != 1:
            raise TypeError(f"the file has {len(found)} subclasses of faultline.Node (define one)")
        return found.pop()

    def describe(self, model: type[Node]) -> None:
        self.line = next((node.lineno for node in ast.walk(ast.parse(sources[self.file]))
                          if isinstance(node, ast.ClassDef) and node.name == model.__name__), 0)
        self.name = getattr(model, "name", self.file[:-3].lower().replace("-", "_"))
        self.summary = (model.__doc__ or "A key-value store in Python.").strip().split("\n")[0]
        self.claims = model.claims
        self.has_leader = model.leads is not Node.leads
        self.parameters = []
        self.messages = Messages()
        self.model = model
        self.invariants, self.placements = (
            [name for name in dir(model) if getattr(getattr(model, name), "_hook", "") == hook]
            for hook in ("invariant", "placement"))
        self.check_hooks()
        if model._data_type not in DATA_TYPES:
            raise ValueError(f"data_type must be one of {', '.join(DATA_TYPES)}")
        self.data_kind, changes = DATA_TYPES[model._data_type]
        self.operations = {"get", *changes}
        if model.serve is Node.serve:
            raise TypeError("the class answers no client (define async def serve(self, request))")
        if inspect.iscoroutinefunction(model.leads):
            raise TypeError("leads() cannot wait (declare it without async)")
        if self.claims not in ("PC/EC", "PC/EL", "PA/EC", "PA/EL"):
            raise ValueError("claims must be PC/EC, PC/EL, PA/EC or PA/EL")
        for name in dir(model):
            member = getattr(model, name)
            is_parameter = isinstance(member, _Parameter)
            if (name in PROVIDED and not isinstance(member, Provided)
                    or is_parameter and (name in SERVICE_KEYS or hasattr(Node, name))):
                raise ValueError(f"faultline uses the name {name!r} (choose another)")
            if is_parameter:
                self.parameters.append((name, *member))
            elif name.startswith("on_") and (code := getattr(member, "__code__", None)):
                names = code.co_varnames[2:code.co_argcount]
                self.messages[name[3:]] = (
                    name[3:], names, names.index("key") if "key" in names else -1)

    def check_hooks(self) -> None:
        for name in self.invariants + self.placements:
            method = inspect.getattr_static(self.model, name)
            if (not inspect.isfunction(method) or inspect.iscoroutinefunction(method)
                    or len(inspect.signature(method).parameters) != 2):
                argument = "nodes" if name in self.invariants else "key"
                raise TypeError(f"declare {name} as def {name}(self, {argument})")
        if len(self.placements) > 1:
            raise TypeError("several methods have @placement (keep one)")
        for each in vars(sys.modules[self.model.__module__]).values():
            if inspect.isfunction(each) and each.__name__ not in dir(self.model):
                if hook := vars(each).get("_hook"):
                    raise TypeError(f"@{hook} marks a method (move {each.__name__} into the class)")

    def create(self, model: type[Node], number: int, count: int, values: dict[str, Any],
               disk: dict[Any, Any], data: dict[Any, Any]) -> tuple[Any, ...]:
        """Returns a new node's entry points, and the node with its process."""
        node = model.__new__(model)
        for name, value in values.items():
            setattr(model, name, value)
        vars(node).update(id=number, nodes=list(range(count)), majority=count // 2 + 1,
                          peers=[peer for peer in range(count) if peer != number],
                          disk=Table(disk), data=Table(data), _messages=self.messages)
        model.__init__(node)
        modules = _imports.current.modules
        self.has_classes = bool(self.invariants) and any(
            isinstance(each, type) and each.__module__ in modules and each not in model.__mro__
            for scope in (*modules.values(), *model.__mro__) for each in vars(scope).values())
        return ({name: getattr(node, f"on_{name}") for name in self.messages}, node.serve,
                node.leads if self.has_leader else None, node._reported_term, node.start,
                (node, _imports.current))

    def check(self, own: tuple[Node, Process],
              group: list[tuple[Node, Process]]) -> tuple[str, str] | None:
        """Returns the name and the text of a broken invariant. An error has no name."""
        nodes = [ObjectView(*each) if self.has_classes and each is not own else each[0]
                 for each in group]
        for name in self.invariants:
            method = getattr(own[0], name)
            try:
                result = method(nodes)
                assert result is not False, f"{name}() returned False"
                if result is not None and result is not True:
                    raise TypeError(f"{name}() returned {result!r} (use assert, or return a bool)")
            except AssertionError as error:
                [(file, line), *_], text = self.locate(error, method)
                return name.replace("_", " "), f"{text.partition(': ')[2]} ({file}:{line})."
            except BaseException as error:
                return "", self.explain(error, error.__traceback__, method)
        return None

    def owners(self, count: int, values: dict[str, Any], key: int) -> list[int] | str:
        """Returns the owners of a key, or the text of an error."""
        name, settings = self.placements[0], (count, *values.values())
        try:
            if settings not in self.placers:
                node = self.model.__new__(self.model)
                vars(node).update(values, nodes=list(range(count)), majority=count // 2 + 1)
                self.placers[settings] = getattr(node, name), 0
            method, size = self.placers[settings]
            found = method(key)
            owners = list(found) if hasattr(found, "__iter__") else []
            valid = {each for each in owners if type(each) is int and 0 <= each < count}
            if not 0 < len(valid) == len(owners) == (size or len(owners)):
                raise ValueError(f"{name}({key}) returned {found!r} (return a list of different "
                                 "nodes, equally long for every key)")
            self.placers[settings] = method, len(owners)
            return owners
        except BaseException as error:
            hint = " (@placement can use only self.nodes, self.majority and parameters)"
            return (self.explain(error, error.__traceback__, getattr(self.model, name))
                    + hint * (isinstance(error, AttributeError) or "Provided" in str(error)))

    def encode(self, row: Any) -> int:
        """A counter in two's complement, or a set as bits."""
        value = row[-1] if isinstance(row, tuple) and row else row
        if value is None or value is ...:
            return 0
        if self.data_kind == COUNTER and isinstance(value, int):
            return value % 2**64
        if self.data_kind == SET and isinstance(value, Set) and value <= ELEMENTS:
            return sum(1 << element for element in value)
        wanted = "a set of the clients' elements" if self.data_kind == SET else "an int"
        raise TypeError(f"{value!r} is not the value of a {self.model._data_type} (use {wanted}, "
                        "which in self.data may be the last item of a tuple)")

    def decode(self, bits: int) -> int | set[int]:
        if self.data_kind == SET:
            return {element for element in ELEMENTS if bits >> element & 1}
        return bits - (bits >> 63 << 64)

    def locate(self, error: BaseException, place: Any = None) -> tuple[list[tuple[str, int]], str]:
        """Returns the model's part of the traceback, innermost call first, and the text."""
        code = getattr(place, "__code__", None) or getattr(place, "cr_code", None)
        frames = []
        while frame := getattr(place, "cr_frame", None):
            frames.append((frame, frame.f_lineno))
            place = place.cr_await
        frames += traceback.walk_tb(error.__traceback__)
        places = [(frame.f_code.co_filename, line) for frame, line in reversed(frames)
                  if frame.f_code.co_filename in sources]
        cause: BaseException | None = error
        while isinstance(cause, ImportError):  # numpy wraps it in a page of advice
            error = cause if isinstance(cause, IncompatibleModule) else error
            cause = cause.__context__
        text = str(error)
        if isinstance(error, SyntaxError) and error.filename:
            places.insert(0, (error.filename, error.lineno or 0))
            text = error.msg
        elif not text and places:
            text = linecache.getline(*places[0]).strip()
        text += next((f" ({fix})" for sign, fix in REMEDIES.items() if re.search(sign, text)),
                     f" ({VERSION})" * (type(error) in (SyntaxError, ImportError)))
        if not places and code and code.co_filename in sources:
            places = [(code.co_filename, code.co_firstlineno)]
        return (list(dict.fromkeys(places)) or [(self.file, self.line)],
                f"{type(error).__name__}: {re.sub(' at 0x[0-9a-f]+', '', text)}")

    def explain(self, error: BaseException, trace: Any, place: Any) -> str:
        places, text = self.locate(error.with_traceback(trace), place)
        first, *callers = (f"{file}:{line}" for file, line in places)
        return f"{first}: {text}" + f", called from {', '.join(callers)}" * bool(callers)


def fields(kind: Any, values: tuple[Any, ...]) -> str:
    labels = [f"{name}=" for name in kind[1]] + [""] * len(values)
    return " ".join(f"{label}{value!r}" for label, value in zip(labels, values))


def forbidden(text: str) -> Any:
    def refuse(*_: Any, **__: Any) -> NoReturn:
        raise TypeError(text)
    return refuse


class Provided:
    __set__ = forbidden(f"faultline sets {', '.join(PROVIDED)} (change the contents of the "
                        "attribute, or choose another name)")


class LogStream(io.TextIOBase):
    encoding, pending = "utf-8", ""

    def write(self, text: str) -> int:
        *lines, self.pending = (self.pending + text).split("\n")
        for line in lines:
            native.log(line)
        return len(text)


class ErrorStream(io.TextIOBase):
    """Goes through the program's own stream, which has no file descriptor."""
    encoding = "utf-8"

    def write(self, text: str) -> int:
        native.write_stderr(text.encode(errors="backslashreplace"))
        return len(text)


class NodeRandom(random.Random):
    gauss = random.Random.normalvariate  # the original keeps a draw for its next caller

    def random(self) -> float:
        return drawn if (drawn := float(native.random())) >= 0 else super().random()  # no node yet

    def getrandbits(self, k: int) -> int:
        return sum(int(self.random() * 2**32) << bit for bit in range(0, k, 32)) % (1 << k)


def print_to_log(*parts: object, sep: str = " ", file: Any = None, **options: Any) -> None:
    if not isinstance(file or sys.stdout, LogStream):
        real_print(*parts, sep=sep, file=file, **options)
    elif native.wants_text():
        native.log(sep.join(map(str, parts)))


def on_warning(message: Warning | str, *details: Any) -> None:
    found = re.search(r"(?s)(\w+)' was never awaited.*File \"(.*?)\", line (\d+)", str(message))
    if found is None:
        real_warning(message, *details)
    else:
        native.fail(found.expand(
            r"\2:\3: \1() was never awaited (put await before it, or pass it to self.spawn)"))


def on_alarm(number: int, top: FrameType | None) -> None:
    """Names the enclosing loop if there is one, which is the same wherever the alarm strikes."""
    for frame, _ in traceback.walk_stack(top):
        if frame.f_code.co_filename in sources:
            break
        if frame.f_code.co_name == "_find_and_load":  # a large package takes seconds to import
            native.reset_watchdog()
            return
    stack = [(frame.f_code.co_filename, line or 0) for frame, line in traceback.walk_stack(top)
             if frame.f_code.co_filename in sources]
    loops = [(file, node.lineno) for file, line in stack
             for node in reversed(list(ast.walk(ast.parse(sources[file]))))
             if isinstance(node, ast.While) and node.lineno <= line <= (node.end_lineno or 0)]
    if stack:
        text = "ran for 2 s without simulated time passing (end the loop, or await self.sleep)"
        if number != signal.SIGRTMIN:
            loops, text = [], ("blocked for 2 s on a lock, a queue or input (all nodes share one "
                               "thread: wait with await self.until)")
        native.fail("{}:{}: {}".format(*(loops + stack)[0], text))
        raise SystemExit(text)  # no node runs while the script is loaded


sys.meta_path.insert(-1, Finder)
for attribute in PROVIDED:
    setattr(Node, attribute, Provided())
generator = NodeRandom(0)
vars(random).update({name: getattr(generator, name) for name in dir(generator)
                     if name in random.__all__})
vars(os).update(urandom=generator.randbytes)
for name, clock in dict(time=native.now, monotonic=native.elapsed,
                        perf_counter=native.elapsed).items():
    vars(time).update({name: clock, f"{name}_ns": lambda read=clock: round(read() * 1e9)})
time.sleep = forbidden("time.sleep does not pass simulated time (use await self.sleep)")
vars(_thread).update(start_new_thread=forbidden("threads do not run here (use self.spawn)"))
vars(sys).update(stdout=LogStream(), stderr=ErrorStream())
real_print, real_warning = print, warnings.showwarning
vars(builtins).update(print=print_to_log)
vars(warnings).update(showwarning=on_warning)
warnings.filterwarnings("always", "coroutine .* was never awaited")
sys.set_coroutine_origin_tracking_depth(1)
signal.signal(signal.SIGRTMIN, on_alarm)
signal.signal(signal.SIGRTMIN + 1, on_alarm)
