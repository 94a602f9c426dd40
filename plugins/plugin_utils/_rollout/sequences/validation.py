# SPDX-License-Identifier: GPL-3.0-or-later
"""Has the phases that check the inventory and the hosts. They change nothing but the controller's copy of the CA."""

from __future__ import annotations

import dataclasses

from ..calls.requests import Calls
from ..engine import Engine, Phase
from ..run.place import Tasks, Work
from ..steps.calls import Call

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
        answer = yield Call("load_authority", {"validates": False, "asks": False})
        return [self.loading(False)] if answer.get("is_refused") else []

    def load_authority(self, validates: bool = False) -> Calls[list[Work]]:
        """Takes the CA from the hosts if the controller has another one."""
        answer = yield Call("load_authority", {"validates": validates, "asks": True})
        return [self.loading(validates)] if answer.get("is_refused") else []

    def loading(self, validates: bool) -> Tasks:
        return Tasks("begin", self.engine.everybody, LOADING, {"validates": validates})

    def inspect(self, online: bool = True) -> Calls[list[Work]]:
        """Checks the inventory, and asks the hosts. Ansible asks those that are new or have not answered."""
        answer = yield Call("inspect", {"online": online})
        found: list[Work] = []
        if hosts := answer.get("unasked"):
            found.append(Tasks("ask_hosts", hosts, f"check {', '.join(hosts)}"))
        if (edges := answer.get("new_address")) and self.deploys and not self.engine.run.dry:
            found.append(Tasks("try_address", edges, "try the virtual address"))
        return found

    def judge(self) -> Calls[None]:
        """Shows the findings, and ends the run if one is an error."""
        answer = yield Call("findings")
        if answer.get("failed"):
            self.engine.end(answer["msg"])
        else:
            self.engine.run.record.is_valid = True
