# SPDX-License-Identifier: GPL-3.0-or-later
"""The probe's statistics as a module, and samples for them."""

from __future__ import annotations

import importlib.util
import pathlib
import sys
import types
import typing as t

from plays import REPOSITORY
from program_names import PACKAGE

FILES = REPOSITORY / "programs" / "probe"


def load(path: pathlib.Path) -> types.ModuleType:
    specification = importlib.util.spec_from_file_location(f"{PACKAGE}.probe.test_{path.stem}", path)
    assert specification and specification.loader
    module = sys.modules[specification.name] = importlib.util.module_from_spec(specification)
    specification.loader.exec_module(module)
    return module


measures = load(FILES / "measures.py")


def samples(text: str, every: float = 0.2, slow: dict[int, float] | None = None) -> list[t.Any]:
    """A request for each letter, x for one that failed; `slow` has seconds by number, the others take 10 ms."""
    return [measures.Sample(round(n * every, 3), (slow or {}).get(n, 0.01), "HTTP 503" if letter == "x" else "") for n, letter in enumerate(text)]
