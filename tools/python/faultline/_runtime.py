"""Loads a script for the bridge, keeps it deterministic, and locates its errors."""

import ast
import builtins
import functools
import inspect
import os
import random
import re
import signal
import sys
import time
import traceback
import warnings
from types import FrameType, ModuleType
from typing import Any, NoReturn

import _faultline as native  # type: ignore[import]

from ._imports import VERSION, Finder
from .model import Node, Table, _Parameter

PROVIDED = ("id", "nodes", "peers", "majority", "data", "disk")
SERVICE_KEYS = ("model preset upstream on copies shards instance_type startup_time drain cold_for "
                "cold_factor cores").split()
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
sources: dict[str, bytes] = {}  # by file name


class Messages(dict[str, Any]):
    """By name: the name, the names of the fields, and the position of the field `key` or -1."""

    def __missing__(self, name: str) -> NoReturn:
        raise LookupError(f"unknown message {name!r} (define on_{name}, or send one of {[*self]})")


class Script:
    def __init__(self, path: bytes) -> None:
        self.file = os.path.basename(path).decode(errors="replace")

    def load(self, source: bytes) -> tuple[int, str]:
        """Returns the line and the text of the problem. The text is empty if there is none."""
        sources[self.file] = source
        self.line = 0
        try:
            self.code = compile(source, self.file, "exec")
            self.describe(self.fresh_class())
        except BaseException as error:
            return self.locate(error)
        return 0, ""

    def fresh_class(self) -> type[Node]:
        module = sys.modules["model"] = ModuleType("model")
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

    def create(self, number: int, count: int, values: dict[str, Any], disk: dict[Any, Any],
               data: dict[Any, Any]) -> tuple[Any, ...]:
        """Returns a new node's entry points. The node has its own globals, as a process does."""
        model = self.fresh_class()
        node = model.__new__(model)
        for name, value in values.items():
            setattr(model, name, value)
        vars(node).update(id=number, nodes=list(range(count)), majority=count // 2 + 1,
                          peers=[peer for peer in range(count) if peer != number],
                          disk=Table(disk), data=Table(data), _messages=self.messages)
        model.__init__(node)
        return ({name: getattr(node, f"on_{name}") for name in self.messages}, node.serve,
                node.leads if self.has_leader else None, node._reported_term, node.start)

    def locate(self, error: BaseException, place: Any = None) -> tuple[int, str]:
        code = getattr(place, "__code__", None) or getattr(place, "cr_code", None)
        line = code.co_firstlineno if code and code.co_filename == self.file else self.line
        frames = []
        while frame := getattr(place, "cr_frame", None):
            frames.append((frame, frame.f_lineno))
            place = place.cr_await
        for frame, number in [*frames, *traceback.walk_tb(error.__traceback__)]:
            line = number if frame.f_code.co_filename == self.file else line
        text = str(error)
        if isinstance(error, SyntaxError) and error.filename == self.file:
            line, text = error.lineno or 0, error.msg
        elif not text and line:
            text = sources[self.file].splitlines()[line - 1].strip().decode(errors="replace")
        text += next((f" ({fix})" for sign, fix in REMEDIES.items() if re.search(sign, text)), "")
        return line, f"{type(error).__name__}: {re.sub(' at 0x[0-9a-f]+', '', text)}"

    def explain(self, error: BaseException, trace: Any, place: Any) -> str:
        return "{}:{}: {}".format(self.file, *self.locate(error.with_traceback(trace), place))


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


@functools.cache
def read_only_class(base: type[Any]) -> type:
    refuse = forbidden("a value from the disk is read-only (change its .copy(), and store that)")
    methods = {name: refuse for name in dir(base) if re.fullmatch(
        "__(set|del)item__|append|extend|insert|remove|pop.*|clear|sort|reverse|add|discard|"
        ".*update|setdefault", name)}
    for operator in ("add", "mul", "or", "and", "sub", "xor"):  # so that disk[key] += [...] works
        methods[f"__i{operator}__"] = lambda *_: NotImplemented
    methods["__reduce_ex__"] = lambda self, _: (base, (base(self),))  # for the module `copy`
    return type(base.__name__, (base,), methods)


class NodeRandom(random.Random):
    gauss = random.Random.normalvariate  # the original keeps a draw for its next caller

    def random(self) -> float:
        return drawn if (drawn := float(native.random())) >= 0 else super().random()  # no node yet

    def getrandbits(self, k: int) -> int:
        return sum(int(self.random() * 2**32) << bit for bit in range(0, k, 32)) % (1 << k)


def print_to_log(*parts: object, sep: str = " ", file: Any = None, **options: Any) -> None:
    if file not in (None, sys.stdout):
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


def on_alarm(_: int, top: FrameType | None) -> None:
    """Names the enclosing loop if there is one, which is the same wherever the alarm strikes."""
    stack = [(frame.f_code.co_filename, line or 0) for frame, line in traceback.walk_stack(top)
             if frame.f_code.co_filename in sources]
    loops = [(file, node.lineno) for file, line in stack
             for node in reversed(list(ast.walk(ast.parse(sources[file]))))
             if isinstance(node, ast.While) and node.lineno <= line <= (node.end_lineno or 0)]
    if stack:
        text = "ran for 2 s without simulated time passing (end the loop, or await self.sleep)"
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
real_print, real_warning = print, warnings.showwarning
vars(builtins).update(print=print_to_log)
vars(warnings).update(showwarning=on_warning)
warnings.filterwarnings("always", "coroutine .* was never awaited")
sys.set_coroutine_origin_tracking_depth(1)
signal.signal(signal.SIGRTMIN, on_alarm)
