# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of a restore, and the arguments that they give the backup program. Pure.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import datetime
import typing as t

from ansible.module_utils.parsing.convert_bool import boolean

NEWEST = "newest"


@dataclasses.dataclass(frozen=True)
class Options:
    """Each is the variable of its name with the prefix `restore_`. playbooks/restore.yml describes them."""

    tier: str = ""
    app: str = ""
    to: str = ""
    point: str = ""
    confirm: str = ""
    only: str = ""
    safety_copy: bool = True
    accept_damage: bool = False
    online: bool = False
    check: bool = True
    json: bool = False
    # Of disaster_recovery.yml.
    together: bool = False
    # Set by disaster_recovery.yml, which checks the backups and holds the applications itself.
    recovers: bool = False

    @classmethod
    def read(cls, value: t.Callable[[str, t.Any], t.Any]) -> Options:
        """``value`` takes the name of a variable and its default."""
        found: dict[str, t.Any] = {}
        for field in dataclasses.fields(cls):
            given = value(f"restore_{field.name}", field.default)
            found[field.name] = boolean(given, strict=False) if isinstance(field.default, bool) else str(given or "")
        return cls(**found)

    @property
    def tiers(self) -> list[str]:
        return [name for name in self.tier.split(",") if name]

    @property
    def time_arguments(self) -> list[str]:
        found = [] if self.to in ("", NEWEST) else ["--to", self.to]
        if self.point:
            found += ["--point", self.point]
        return [*found, "--together"] if self.together else found

    @property
    def moment(self) -> float | None:
        """None for the newest backup. Raises ValueError."""
        if self.to in ("", NEWEST):
            return None
        found = datetime.datetime.fromisoformat(self.to.replace("Z", "+00:00"))
        return found.replace(tzinfo=found.tzinfo or datetime.UTC).timestamp()

    @property
    def arguments(self) -> list[str]:
        """Those that the commands `check` and `restore` share."""
        found = self.time_arguments
        if self.only:
            found += ["--only", self.only]
        if self.accept_damage:
            found.append("--accept-damage")
        if not self.safety_copy:
            found.append("--no-safety-copy")
        return found
