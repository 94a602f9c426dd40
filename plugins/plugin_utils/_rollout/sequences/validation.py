# SPDX-License-Identifier: GPL-3.0-or-later
"""Has the phases that check the inventory and the hosts. They change nothing but the controller's copy of the CA."""

from __future__ import annotations

import dataclasses

from ..calls import kinds
from ..calls.requests import Calls, ask
from ..engine import Engine, Phase
from ..run.place import Tasks, Work

LOADING = "Loading the CA from the hosts"


@dataclasses.dataclass
class Validation:
    """Only a run that ``deploys`` may change a host for a moment, to try a new virtual address."""

    engine: Engine
    deploys: bool = False

    def phases(self) -> list[Phase]:
        return [*self.inspecting(), self.evaluate]

    def inspecting(self) -> list[Phase]:
        """Checks the inventory with the controller's CA while the sessions start. Mostly the hosts have the same."""
        return [lambda: self.begin(validates=True), self.inspect, self.inspect_with_new_authority]

    def begin(self, validates: bool = False) -> Calls[list[Work]]:
        """Refuses an inventory whose hosts cannot be asked. Before validation, it loads a CA that is missing."""
        answer = yield from ask(kinds.LoadAuthority(validates=validates, asks=False))
        return [self.loading(validates)] if answer.refused else []

    def load_authority(self) -> Calls[list[Work]]:
        """Takes the CA from the hosts if the controller has another one."""
        answer = yield from ask(kinds.LoadAuthority(validates=False, asks=True))
        return [self.loading(False)] if answer.refused else []

    def inspect_with_new_authority(self) -> Calls[list[Work]]:
        answer = yield from ask(kinds.LoadAuthority(validates=True, asks=True))
        if answer.refused:
            return [self.loading(True)]
        return (yield from self.inspect()) if answer.changed else []

    def loading(self, validates: bool) -> Tasks:
        return Tasks("load", self.engine.everybody, LOADING, {"validates": validates})

    def inspect(self, online: bool = True) -> Calls[list[Work]]:
        """Checks the inventory, and asks the hosts. Ansible asks those that are new or have not answered."""
        answer = yield from ask(kinds.Inspect(online=online))
        found: list[Work] = []
        if hosts := answer.unasked:
            found.append(Tasks("ask_hosts", hosts, f"Checking {', '.join(hosts)}"))
        if (edges := answer.new_address) and self.deploys and not self.engine.run.dry:
            found.append(Tasks("try_address", edges, "Trying the virtual address"))
        return found

    def evaluate(self) -> Calls[None]:
        """Shows the findings, and ends the run if one is an error."""
        answer = yield from ask(kinds.ShowFindings())
        if answer.failed:
            self.engine.end(answer.message)
        else:
            self.engine.run.record.is_valid = True
