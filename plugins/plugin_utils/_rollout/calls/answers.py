# SPDX-License-Identifier: GPL-3.0-or-later
"""The answers to calls, as types. A driver gives each as the module has returned it.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import json

from ..._base import failed_commands
from ..model import Values


@dataclasses.dataclass(frozen=True)
class Answer:
    values: Values

    @property
    def failed(self) -> bool:
        return bool(self.values.get("failed"))

    @property
    def lost(self) -> bool:
        """The connection has failed. The call may have been made."""
        return bool(self.values.get("lost"))

    @property
    def is_error(self) -> bool:
        """The host has answered, with an error."""
        return self.failed and not self.lost

    @property
    def message(self) -> str:
        return str(self.values.get("msg", ""))

    @property
    def output(self) -> str:
        """What a command has printed."""
        return str(self.values.get("stdout", ""))


class LockAnswer(Answer):
    @property
    def held(self) -> bool:
        return "since" in self.values

    @property
    def run(self) -> str:
        return str(self.values["run"])

    @property
    def taken_over(self) -> bool:
        """The last holder has died, and may have left temporary changes."""
        return bool(self.values.get("taken_over"))

    @property
    def deployed(self) -> Values:
        """The record of the checkout that was deployed last."""
        return dict(self.values.get("deployed", {}))


class ProgramAnswer(Answer):
    """That of the backup program."""

    @property
    def cause(self) -> str:
        """Why it has failed."""
        return self.message.strip() or failed_commands.explained("platform-backup", self.values)

    @property
    def document(self) -> Values | None:
        """What it has printed in JSON, or None. Over SSH, a warning of sudo may be part of the output."""
        _warning, brace, rest = self.output.partition("{")
        try:
            return None if self.failed else dict(json.JSONDecoder().raw_decode(brace + rest)[0])
        except ValueError:
            return None

    @property
    def lacks_command(self) -> bool:
        """The program is of an earlier version. Its parser says so only in these words."""
        return "invalid choice" in self.message + self.output


class GateAnswer(Answer):
    @property
    def passed(self) -> bool:
        return bool(self.values.get("verdict") == "pass")

    @property
    def is_inconclusive(self) -> bool:
        return bool(self.values.get("verdict") == "unknown")

    @property
    def is_bad(self) -> bool:
        return bool(self.values.get("verdict") == "fail")
