"""Copies objects for values.hpp. A copy is an instance of the running node's own class."""

import functools
import importlib
import re
from collections import UserDict, defaultdict
from collections.abc import Callable, MutableMapping, MutableSequence, MutableSet
from enum import Enum
from types import CellType, FunctionType, SimpleNamespace
from typing import Any
from weakref import WeakValueDictionary

import _faultline as native  # type: ignore[import-not-found]

from . import _imports
from .model import Node, Table

CONTAINERS = (MutableMapping, MutableSequence, MutableSet)
OPERATORS = "__i(add|mul|or|and|sub|xor)__"
MUTATORS = ("__(set|del)item__|(append|extend)(left)?|insert|remove|pop.*|clear|sort|reverse|add|"
            f"discard|.*update|setdefault|rotate|move_to_end|{OPERATORS}")
IMMUTABLE_TYPE = 1 << 8  # This is a bit of type.__flags__.
# The objects on disks, by id. Those with slots allow no weak reference.
stored: MutableMapping[int, object] = WeakValueDictionary()
stored_with_slots: dict[int, object] = {}


def guard(name: str, method: Any = None) -> Any:
    """Refuses to change a stored object, or without `method` any object."""
    def guarded(self: Any, /, *arguments: Any, **options: Any) -> Any:
        if method and id(self) not in stored and id(self) not in stored_with_slots:
            return method(self, *arguments, **options)
        if re.fullmatch(OPERATORS, name):
            return NotImplemented  # so that disk[key] += [...] works
        raise TypeError("a value from the disk is read-only (change a copy, and store that)")
    return guarded


def read_only_class(base: type[Any]) -> type:
    methods = {name: guard(name) for name in dir(base) if re.fullmatch(MUTATORS, name)}
    methods["__reduce_ex__"] = lambda self, _: (base, (base(self),))  # for the module `copy`
    return type(base.__name__, (base,), methods)


read_only_classes: dict[type, type] = {
    base: read_only_class(base) for base in (list, dict, set, frozenset)}
read_only_classes.update({each: each for each in read_only_classes.values()})


@functools.cache
def guarded_class(cls: type) -> type:
    """Changes the class itself where possible, because a dataclass equals none of a subclass."""
    if cls.__flags__ & IMMUTABLE_TYPE:
        if not issubclass(cls, (*CONTAINERS, SimpleNamespace)):
            return cls
        cls = type(cls.__name__, (cls,), {"__module__": cls.__module__})
    for name in dir(cls):
        if (name in ("__setattr__", "__delattr__")
                or issubclass(cls, CONTAINERS) and re.fullmatch(MUTATORS, name)):
            setattr(cls, name, guard(name, getattr(cls, name)))
    return cls


def own_class(cls: type) -> Any:
    classes = _imports.current.classes
    if cls not in classes:
        found: Any = importlib.import_module(cls.__module__)
        others = vars(found).values()  # as in Vote = namedtuple("vote", ...)
        for name in cls.__qualname__.split("."):
            found = getattr(found, name, None)
        alike = [each for each in (found, *others) if isinstance(each, type) and all(
            getattr(each, name, 0) == getattr(cls, name, 0) for name in ("__name__", "_fields"))]
        if not alike and not issubclass(cls, (tuple, int, str, list, dict, set)):
            raise TypeError(f"other nodes do not know the class {cls.__name__} (define it at the "
                            "top level of a module)")
        classes[cls] = alike[0] if alike else cls
    return classes[cls]


def own_factory(factory: Any, copy: Callable[[Any], Any]) -> Any:
    """A defaultdict's lambda gets this node's globals, and copies of what it has captured."""
    if not isinstance(factory, FunctionType):
        return own_class(factory) if isinstance(factory, type) else factory
    try:
        cells = tuple(CellType(copy(cell.cell_contents)) for cell in factory.__closure__ or ())
    except TypeError:
        return None  # it refers to its node, so the copy has no defaults
    return FunctionType(factory.__code__, vars(importlib.import_module(factory.__module__)),
                        None, copy(factory.__defaults__), cells)


def rebuild(item: Any, copy: Callable[[Any], Any], read_only: bool) -> Any:
    """Follows the protocol of `pickle`. `copy` copies a part."""
    if isinstance(item, type):
        return own_class(item)
    if isinstance(item, Enum):
        return own_class(type(item))(copy(item.value))
    try:
        if isinstance(item, Node) or type(item) is Table or callable(item):
            raise TypeError
        reduced: tuple[Any, ...] = (*item.__reduce_ex__(4), None, None, None)
        make, arguments, state, items, pairs = reduced[:5]
    except TypeError:
        raise TypeError(f"{type(item).__name__!r} object cannot be sent or stored (use a "
                        "dataclass, tuple, list or dict)") from None
    cls = guarded_class(own_class(type(item))) if read_only else own_class(type(item))
    if isinstance(item, defaultdict):
        arguments = [own_factory(item.default_factory, copy)]
    else:
        arguments = [cls if each is type(item) else copy(each) for each in arguments]
    result = (cls if make is type(item) else make)(*arguments)
    if state is not None and hasattr(result, "__setstate__"):
        result.__setstate__(copy(state))
    elif state:
        for part in filter(None, state) if isinstance(state, tuple) else [state]:
            for name, value in zip(part, copy(tuple(part.values()))):
                object.__setattr__(result, name, value)
    for each in items or ():
        result.append(copy(each))
    for key, value in map(copy, pairs or ()):
        result[key] = value
    if read_only and not cls.__flags__ & IMMUTABLE_TYPE:
        (stored if cls.__weakrefoffset__ else stored_with_slots)[id(result)] = result
    return result


def view(item: Any, owner: _imports.Process) -> Any:
    """Shows another node's state to an invariant, which compares it with its own classes."""
    if type(item) is Table:
        return TableView(item, owner)
    if callable(item) and not isinstance(item, type):
        return lambda *arguments, **options: view(
            item(*native.copy_for(owner, arguments), **native.copy_for(owner, options)), owner)
    try:
        return native.copy_for(_imports.current, item)
    except (TypeError, ValueError):  # it refers to its node, or to a function
        if isinstance(item, dict):
            return {view(key, owner): view(value, owner) for key, value in item.items()}
        if isinstance(item, (*CONTAINERS, tuple)):
            return [view(each, owner) for each in item]
        return ObjectView(item, owner)


class ObjectView:
    def __init__(self, item: Any, owner: _imports.Process) -> None:
        self.__item, self.__owner = item, owner

    def __getattr__(self, name: str) -> Any:
        value = vars(self)[name] = view(getattr(self.__item, name), self.__owner)
        return value


class TableView(UserDict[Any, Any]):
    """Copies only the rows that are read."""

    def __init__(self, table: Table, owner: _imports.Process) -> None:
        self.data, self.owner = dict(zip(view([*table.data], owner), table.data.values())), owner

    def __getitem__(self, key: Any) -> Any:
        return view(self.data[key], self.owner)
