# SPDX-License-Identifier: GPL-3.0-or-later
"""Has the phases that end a run: they record what has passed, release the lock, and report."""

from __future__ import annotations

import dataclasses

from ..calls.requests import Calls
from ..engine import Engine, Phase
from ..run.place import Tasks, Work
from ..steps.calls import Call


@dataclasses.dataclass
class Ending:
    engine: Engine

    def phases(self, deploys: bool = False) -> list[Phase]:
        return [self.engine.finish, lambda: self.store_secrets(deploys), self.record_update, self.close]

    def store_secrets(self, is_required: bool, with_records: bool = False) -> Calls[None]:
        """Updates the escrow, with the hosts' records if members have changed, and then the hosts' copies of the CA."""
        run = self.engine.run
        if run.dry:
            return
        if is_required or run.outcomes:
            answer = yield Call("escrow", {"records": with_records or bool(run.outcomes)})
            if answer.get("failed"):
                (run.record.problems if is_required else self.engine.warnings).append(answer["msg"])
        if (answer := (yield Call("save_authority"))).get("failed"):
            self.engine.problem(answer["msg"])

    def record_update(self) -> list[Work]:
        """Notes the result of the image that playbooks/update.yml has chosen."""
        return [Tasks("updated", self.engine.everybody)] if "__update" in self.engine.variables else []

    def close(self) -> Calls[None]:
        """Releases the lock, shows the report and notifies people. No phase follows if the run has failed."""
        yield from self.engine.close()
        self.engine.run.record.ending = self.engine.run.ending(self.engine.measured)
        yield Call("report")

    def record_converged(self) -> Calls[None]:
        """Notes the fingerprints on the hosts. Without them the next run only takes longer."""
        if not self.engine.run.dry:
            yield Call("converged")
