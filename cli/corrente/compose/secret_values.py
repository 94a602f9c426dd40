# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the secrets of a Compose file inside other texts. Pure."""

from __future__ import annotations

import dataclasses

# A shorter one would be found in any text.
SHORTEST = 4


@dataclasses.dataclass
class SecretValues:
    """A short text is searched by its own parts, so that many secrets and many variables do not multiply."""

    values: set[str] = dataclasses.field(default_factory=set)
    # The lengths of the values, by their first characters.
    lengths: dict[str, set[int]] = dataclasses.field(default_factory=dict)
    # By service, the variables whose values the Compose file does not show, as they are from env files or the shell.
    private: dict[str, set[str]] = dataclasses.field(default_factory=dict)

    def add(self, value: str) -> None:
        if len(value) >= SHORTEST:
            self.values.add(value)
            self.lengths.setdefault(value[:SHORTEST], set()).add(len(value))

    def occur_in(self, text: str) -> bool:
        if len(text) > len(self.values):
            return any(value in text for value in self.values)
        for start in range(len(text)):
            for length in self.lengths.get(text[start : start + SHORTEST], ()):
                if text[start : start + length] in self.values:
                    return True
        return False
