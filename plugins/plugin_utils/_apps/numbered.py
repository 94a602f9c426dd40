# SPDX-License-Identifier: GPL-3.0-or-later
"""The numbered databases of a service whose accounts cannot be confined by name. Pure.

The number follows from a name, so that nothing has to be stored and no application moves when another one comes or goes.
"""

from __future__ import annotations

import zlib

# The name of database 0, in which all applications were until they could have their own.
SHARED = "shared"
COUNT = 1000
# The numbers below are left to those who choose one.
FIRST_DERIVED = 16


def name_of(app: str, chosen: str, separate: bool) -> str:
    """``chosen`` is the application's option, and ``separate`` tells whether the default is a database of its own."""
    if chosen.isdecimal():
        return str(int(chosen) or SHARED)
    return (chosen or (app if separate else SHARED)).replace("-", "_")


def number_of(name: str) -> int:
    if name == SHARED:
        return 0
    return int(name) if name.isdecimal() else FIRST_DERIVED + zlib.crc32(name.encode()) % (COUNT - FIRST_DERIVED)
