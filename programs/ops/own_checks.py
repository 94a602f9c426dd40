# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognizes the lines that the platform's own checks leave in a log. Pure."""

from __future__ import annotations

import re

AGENT = re.compile(r"novacorrente-(check|gate|probe)\b|Blackbox.Exporter/")
# Three digits by themselves, and not within a time or an address.
STATUS = re.compile(r"(?<![\w.,/-])(?<!\d:)[2-5]\d\d(?![\w./-])")
# Patroni's, after each of its polls.
HEARTBEAT = " INFO: no action. I am ("


def is_passed_check(line: str, health: str) -> bool:
    """``health`` is the application's health path, for servers that log no user agent. A failed check is news."""
    if HEARTBEAT in line:
        return True
    asks_health = health not in ("", "/") and f"GET {health} " in line and "Mozilla/" not in line
    if not (asks_health or AGENT.search(line)):
        return False
    status = STATUS.search(line)
    return status is not None and int(status[0]) < 400
