# SPDX-License-Identifier: GPL-3.0-or-later
"""Loads the state from the hosts' copies, and prepares a new copy for them. The caller reaches the hosts."""

from __future__ import annotations

import dataclasses
import time
import typing as t

from . import copies
from .local import Local

# By host, the text of its copy. It is empty if the host has none, and None if it has not answered.
Answers = t.Mapping[str, str | None]


@dataclasses.dataclass(frozen=True)
class Sealed:
    """``state`` is None if a host has this very ``text`` already."""

    text: str
    state: copies.State | None

    def due(self, hosts: t.Iterable[str], answers: Answers) -> list[str]:
        return [host for host in hosts if answers.get(host) not in (None, self.text)]


@dataclasses.dataclass(frozen=True)
class Exchange:
    """Its methods raise StateError and OSError."""

    local: Local
    hosts: t.Sequence[str]
    platform: str
    passphrase: str

    def load(self, answers: Answers) -> list[str]:
        """Takes the newest copy, and returns warnings. It changes nothing but the controller's cache."""
        local = self.local
        copies.check_answers(answers, self.hosts)
        found = copies.newer(answers, local.known(), self.passphrase, self.platform)
        checksums = {copies.checksum(text) for text in answers.values() if text}
        if not found and local.known().get("checksum") not in checksums:
            # The members trust the hosts' CA, whatever its generation.
            theirs = copies.newer(answers, {}, self.passphrase, self.platform)
            if theirs and copies.are_unrelated(theirs[0].files, local.files()):
                local.forget()
                found = theirs
        if found and (aside := local.replace(*found, self.passphrase)):
            newer = "The hosts have a newer CA directory than this controller, whose own was changed too."
            return [f"{newer} The old files are in {aside}."]
        return []

    def seal(self, answers: Answers) -> Sealed | None:
        """Returns what the hosts should have. None if the controller has no CA."""
        files, known = self.local.files(), self.local.known()
        if not files:
            return None
        for text in answers.values() if known.get("digest") == copies.digest(files, self.passphrase) else ():
            if text and copies.checksum(text) == known["checksum"]:
                return Sealed(text, None)
        state = copies.State(self.platform, known.get("generation", 0) + 1, time.time(), files)
        return Sealed(copies.seal(state, self.passphrase), state)

    def confirm(self, sealed: Sealed, answers: Answers) -> None:
        """Records the new copy on the controller, once most hosts have it."""
        holding = [host for host in self.hosts if answers.get(host) == sealed.text]
        needed = copies.majority(len(self.hosts))
        if len(holding) < needed:
            raise copies.StateError(
                f"The CA was saved on {len(holding)} of the {len(self.hosts)} hosts in platform_state_hosts, and "
                f"{needed} are needed. A host did not answer, or another run has saved it meanwhile. "
                "Run the playbook again."
            )
        if sealed.state:
            self.local.record(sealed.state, sealed.text, self.passphrase)
