# SPDX-License-Identifier: GPL-3.0-or-later
"""A line of doctor's report."""

from __future__ import annotations

import typing as t

OK, WARNING, FAULT = "ok", "warning", "fault"


class Check(t.NamedTuple):
    level: str
    text: str
    fix: str = ""
