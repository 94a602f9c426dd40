# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What else is read on the controller: variable files, the private CA's files, time zones.

Private to this collection.
"""

from __future__ import annotations

import typing as t
import zoneinfo

VAULT_HEADER = b"$ANSIBLE_VAULT"


def is_vaulted(path: str) -> bool:
    try:
        with open(path, "rb") as stream:
            return stream.read(len(VAULT_HEADER)) == VAULT_HEADER
    except OSError:
        return False


def is_sops(content: t.Mapping[str, t.Any]) -> bool:
    return isinstance(content.get("sops"), dict) and "mac" in content["sops"]


def read_optional(path: str) -> bytes | None:
    try:
        with open(path, "rb") as stream:
            return stream.read()
    except FileNotFoundError:
        return None


def is_time_zone(name: str) -> bool:
    """Whether the controller's data base knows a time zone. Without a data base every name passes."""
    try:
        zoneinfo.ZoneInfo("Etc/UTC")
    except (zoneinfo.ZoneInfoNotFoundError, ValueError):
        return True
    try:
        zoneinfo.ZoneInfo(name)
    except (zoneinfo.ZoneInfoNotFoundError, ValueError, OSError):
        return False
    return True
