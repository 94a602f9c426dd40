# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads how much memory this host has."""

from __future__ import annotations

import re

from .files import text_of


def memory_mib(name: str) -> int:
    """Returns a size of /proc/meminfo, such as MemAvailable, or 0 if it has none of that name."""
    found = re.search(rf"(?m)^{name}:\s+(\d+) kB", text_of("/proc/meminfo"))
    return int(found[1]) // 1024 if found else 0
