# SPDX-License-Identifier: GPL-3.0-or-later
"""Has the phases that end a run: they record what has passed, release the lock, and report."""

from __future__ import annotations

import dataclasses

from ..calls import kinds
from ..calls.requests import Calls, ask
from ..engine import Engine, Phase
from ..run.place import Tasks, Work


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
            answer = yield from ask(kinds.UpdateEscrow(records=with_records or bool(run.outcomes)))
            if answer.failed:
                (run.record.problems if is_required else self.engine.warnings).append(answer.message)
        if (answer := (yield from ask(kinds.SaveAuthority()))).failed:
            self.engine.problem(answer.message)

    def record_update(self) -> list[Work]:
        """Notes the result of the image that playbooks/update.yml has chosen."""
        return [Tasks("updated", self.engine.everybody)] if "__update" in self.engine.settings else []

    def close(self) -> Calls[None]:
        """Releases the lock, shows the report and notifies people. No phase follows if the run has failed."""
        yield from self.engine.close()
        self.engine.run.record.ending = self.engine.run.ending(self.engine.report)
        yield kinds.Publish()

    def record_converged(self) -> Calls[None]:
        """Notes the fingerprints on the hosts. Without them the next run only takes longer."""
        if not self.engine.run.dry:
            yield kinds.RecordConverged()
