"""Simulates distributed systems: run(), compare(), cap(), sweep(), plot(), hunt() and load().

A model of your own is a subclass of Node.
"""

import sys as _sys

from .model import *  # noqa: F401,F403

if "_faultline" not in _sys.modules:  # a simulated node starts no simulations
    from .commands import *  # noqa: F401,F403
    from .program import *  # noqa: F401,F403
    from .results import *  # noqa: F401,F403
