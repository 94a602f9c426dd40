# SPDX-License-Identifier: GPL-3.0-or-later
"""Has the phases that check the inventory and the hosts. They change nothing but the controller's copy of the CA."""

from __future__ import annotations

import dataclasses

from ..calls import kinds
from ..calls.requests import Calls, ask
from ..engine import Engine, Phase
from ..run.place import Tasks, Work

LOADING = "load the CA from the hosts"


@dataclasses.dataclass
class Validation:
    """Only a run that ``deploys`` may change a host for a moment, to try a new virtual address."""

    engine: Engine
    deploys: bool = False

    def phases(self) -> list[Phase]:
        return [lambda: self.load_authority(validates=True), self.inspect, self.judge]

    def begin(self) -> Calls[list[Work]]:
        """Refuses an inventory whose hosts cannot be asked, before a run without validation connects to them."""
        answer = yield from ask(kinds.LoadAuthority(validates=False, asks=False))
        return [self.loading(False)] if answer.refused else []

    def load_authority(self, validates: bool = False) -> Calls[list[Work]]:
        """Takes the CA from the hosts if the controller has another one."""
        answer = yield from ask(kinds.LoadAuthority(validates=validates, asks=True))
        return [self.loading(validates)] if answer.refused else []

    def loading(self, validates: bool) -> Tasks:
        return Tasks("load", self.engine.everybody, LOADING, {"validates": validates})

    def inspect(self, online: bool = True) -> Calls[list[Work]]:
        """Checks the inventory, and asks the hosts. Ansible asks those that are new or have not answered."""
        answer = yield from ask(kinds.Inspect(online=online))
        found: list[Work] = []
        if hosts := answer.unasked:
            found.append(Tasks("ask_hosts", hosts, f"check {', '.join(hosts)}"))
        if (edges := answer.new_address) and self.deploys and not self.engine.run.dry:
            found.append(Tasks("try_address", edges, "try the virtual address"))
        return found

    def judge(self) -> Calls[None]:
        """Shows the findings, and ends the run if one is an error."""
        answer = yield from ask(kinds.ShowFindings())
        if answer.failed:
            self.engine.end(answer.message)
        else:
            self.engine.run.record.is_valid = True
