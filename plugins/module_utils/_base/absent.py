# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Importing a library without what it would load along, where that is installed.

Private to this collection.
"""

from __future__ import annotations

import contextlib
import sys
import typing as t


@contextlib.contextmanager
def absent(*names: str) -> t.Iterator[None]:
    """While this holds, importing the named packages fails as if they were not installed. Those that are loaded already stay."""
    hidden = [name for name in names if name not in sys.modules]
    sys.modules.update(dict.fromkeys(hidden))  # type: ignore[arg-type]
    try:
        yield
    finally:
        for name in hidden:
            del sys.modules[name]
