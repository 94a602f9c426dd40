# SPDX-License-Identifier: GPL-3.0-or-later
"""Has the phases that end a run: they record what has passed, release the lock, and report."""

from __future__ import annotations

import dataclasses

from ..calls import kinds
from ..calls.requests import Calls, Together, ask
from ..engine import Engine, Phase
from ..run.place import Tasks, Work
from .set_up import SetUp


@dataclasses.dataclass
class Ending:
    engine: Engine

    def phases(self, deploys: bool = False) -> list[Phase]:
        return [*self.recording(deploys), self.close_deployment if deploys else self.close]

    def recording(self, deploys: bool = False) -> list[Phase]:
        """Lists the phases that come before the release of the lock."""
        return [self.engine.finish, lambda: self.store_secrets(deploys), self.record_update]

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
        """Releases the lock, shows the report and notifies people."""
        yield from self.conclude()
        yield kinds.Publish()

    def close_deployment(self) -> Calls[None]:
        """Also notes the recipes and the fingerprints of a success. Without the fingerprints the next run is slower."""
        run = self.engine.run

        def renew_recipes() -> Calls[None]:
            # The role backup does the same.
            is_due = run.plan["changes"] or not run.record.unchanged.services
            if is_due and run.succeeded() and not run.dry and not SetUp(self.engine).runs_roles:
                yield kinds.RenewRecipes()

        def close() -> Calls[None]:
            yield from self.conclude()
            converged = [] if run.dry or run.record.findings else [ask(kinds.RecordConverged())]
            yield Together([ask(kinds.Publish()), *converged])

        yield Together([close(), renew_recipes()])

    def conclude(self) -> Calls[None]:
        yield from self.engine.close()
        self.engine.run.record.ending = self.engine.run.ending(self.engine.report)
