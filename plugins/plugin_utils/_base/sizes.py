# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The one parser of sizes, and the spelling that each program takes.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import decimal
import re
import typing as t

from ansible.errors import AnsibleFilterError

SIZE = re.compile(r"\s*([0-9]{1,15}(?:\.[0-9]{1,9})?)\s*(?:([kmgt])i?)?b?\s*", re.IGNORECASE | re.ASCII)
FACTORS = {"t": 2**40, "g": 2**30, "m": 2**20, "k": 2**10, "": 1}
MIB = FACTORS["m"]


def in_bytes(value: t.Any) -> int | None:
    """All units are powers of 1024, and a bare number is bytes. None where the value is no size."""
    match = SIZE.fullmatch(str(value)) if isinstance(value, (str, int, float)) else None
    return int(decimal.Decimal(match[1]) * FACTORS[(match[2] or "").lower()]) if match else None


@dataclasses.dataclass(frozen=True)
class Spelling:
    """How a program wants sizes. What matches ``native`` is passed on as written, since another byte would restart the member.

    ``special`` matches values that are no sizes, such as systemd's ``infinity``.
    """

    native: str
    units: t.Mapping[str, str]
    minimum: int
    special: str = ""

    def is_special(self, value: t.Any) -> bool:
        return bool(self.special and re.fullmatch(self.special, str(value)))

    def accepts(self, value: t.Any) -> bool:
        size = in_bytes(value)
        return self.is_special(value) or (size is not None and size >= self.minimum)

    def spell(self, value: t.Any) -> t.Any:
        size = in_bytes(value)
        if size is None or self.is_special(value) or re.fullmatch(self.native, str(value)):
            return value
        unit = next(unit for unit in self.units if size % FACTORS[unit] == 0)
        return f"{size // FACTORS[unit]}{self.units[unit]}"

    @property
    def accepted(self) -> str:
        return f"a size of {self.spell(f'{self.minimum} b')} or more with its unit, such as 512m, 512MB, 512Mi or 1.5G (a bare number is bytes)"


LOWER = {"g": "g", "m": "m", "k": "k", "": ""}
UPPER = {"g": "G", "m": "M", "k": "K", "": ""}
SPELLINGS = {
    # Docker refuses a memory limit below 6 MiB.
    "compose": Spelling(r"[0-9]+([kmgKMG][bB]?)?", LOWER, 6 * MIB, "0"),
    "docker_log": Spelling(r"[0-9]+[kmgKMG]?", LOWER, 1024),
    "journald": Spelling(r"[0-9]+[KMGT]?", UPPER, MIB),
    "neo4j": Spelling(r"[0-9]+[kmgKMG]?", LOWER, 128 * 1024),
    "prometheus": Spelling(r"[0-9]+[KMGT]i?B", {"g": "GB", "m": "MB", "k": "KB", "": "B"}, MIB, "0"),
    # To Redis `1m` is a million bytes, and `1mb` a mebibyte.
    "redis": Spelling(r"[0-9]+([kmgKMG][bB])?", {"g": "gb", "m": "mb", "k": "kb", "": ""}, 16 * 1024, "0"),
    "systemd": Spelling(r"[0-9]+[KMGT]?", UPPER, 6 * MIB, r"infinity|([1-9][0-9]?|100)%"),
}


def size_in_bytes(value: t.Any, otherwise: int | None = None) -> int:
    size = in_bytes(value)
    if size is not None:
        return size
    if otherwise is None:
        raise AnsibleFilterError(f"{value!r} is not a size. Accepted is a number with a unit, such as 512m or 2Gi.")
    return otherwise
