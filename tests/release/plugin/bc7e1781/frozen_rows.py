"""A module beside a model, with classes for its messages and its disk."""
import enum
from dataclasses import dataclass

started = []


class Origin(enum.Enum):
    WRITE = "write"
    CAS = "cas"


@dataclass(frozen=True)
class Row:
    value: int
    origin: Origin
