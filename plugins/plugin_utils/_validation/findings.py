# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A finding, and how findings are collected.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.codes import CODES, ERROR, code_of


@dataclasses.dataclass
class Finding:
    """What is wrong, with which value of which variable on which hosts, what is accepted and how to fix it."""

    code: str
    level: str
    message: str
    hosts: list[str] = dataclasses.field(default_factory=list)
    variable: str | None = None
    value: str | None = None
    accepted: str | None = None
    fix: str | None = None
    accepted_risk: bool = False
    origin: str | None = None

    @property
    def key(self) -> tuple[t.Any, ...]:
        return (self.code, self.level, self.message, self.variable, self.value, self.accepted, self.fix)

    def as_dict(self) -> dict[str, t.Any]:
        return dataclasses.asdict(self)


class Findings:
    """Collects findings; the same one on several hosts is one finding."""

    def __init__(self) -> None:
        self._items: dict[tuple[t.Any, ...], Finding] = {}

    def add(self, code: str, message: str, hosts: str | t.Iterable[str] = (), **fields: t.Any) -> None:
        level = fields.pop("level", None) or (code_of(code) or CODES[code]).level
        item = Finding(code=code, level=level, message=message, **fields)
        item = self._items.setdefault(item.key, item)
        for host in [hosts] if isinstance(hosts, str) else hosts:
            if host not in item.hosts:
                item.hosts.append(host)

    def add_dict(self, finding: t.Mapping[str, t.Any]) -> None:
        """Take over a finding that was made elsewhere, on a host or in an earlier step."""
        known = {field.name for field in dataclasses.fields(Finding)}
        fields = {key: value for key, value in finding.items() if key in known and key != "accepted_risk"}
        code, message = fields.pop("code"), fields.pop("message")
        level = CODES[code].level if code in CODES else fields.get("level", ERROR)
        self.add(code, message, fields.pop("hosts", ()), **{**fields, "level": level})

    def sorted(self) -> list[Finding]:
        order = {code: number for number, code in enumerate(CODES)}
        return sorted(self._items.values(), key=lambda f: (f.level != ERROR, order.get(f.code, len(order)), f.variable or "", f.hosts))

    def codes(self) -> list[str]:
        return [finding.code for finding in self.sorted()]

    def __len__(self) -> int:
        return len(self._items)
