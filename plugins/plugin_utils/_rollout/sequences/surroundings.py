# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells the hosts and services of other applications or routes, without a run of their roles.

That is their certificates, and the trees of files that each role states as `__ROLE_app_trees`.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ..calls import kinds
from ..calls.requests import Call, Calls, Together, ask
from ..engine import Engine

# The firewall has to admit an application before it starts. Backups need its accounts, so they follow the rollout.
FIREWALL, MONITORING, BACKUPS = "host", ("healing", "prometheus"), ("volume_backup", "backup")


@dataclasses.dataclass
class Surroundings:
    """``changed`` are the hosts whose trees may differ. The certificates are checked on all."""

    engine: Engine
    changed: t.Sequence[str]

    def make(self, what: str, call: Call, problems: list[str]) -> Calls[None]:
        answer = yield from ask(call)
        if answer.failed:
            problems.append(f"{what}{call.host and f' on {call.host}'}: {answer.message}")

    def trees(self, roles: t.Iterable[str], problems: list[str]) -> list[Calls[None]]:
        calls = [kinds.WriteTrees(role=role, host=host) for role in roles for host in self.changed]
        return [self.make(f"The files of the role {call.role}", call, problems) for call in calls]

    def renewals(self, what: str, orders: bool) -> list[Calls[None]]:
        calls = [kinds.RenewCertificates(orders=orders, host=host) for host in self.engine.everybody]
        return [self.make(what, call, self.engine.run.record.problems) for call in calls]

    def issue_certificates(self) -> Calls[None]:
        """Ends the run if that fails. The hosts get their copy of the CA before any of them depends on a change."""
        problems = self.engine.run.record.problems
        yield from self.make("The certificates", kinds.IssueCertificates(hosts=self.engine.everybody), problems)
        if not problems:
            yield from self.make("The copies of the CA", kinds.SaveAuthority(), problems)
        yield from self.engine.end_if_failed()

    def before_rollout(self) -> Calls[None]:
        """Ends the run if a firewall or the push fails. After another failure it goes on, and fails at its end."""
        record, vital = self.engine.run.record, list[str]()

        def with_certificates() -> Calls[None]:
            yield Together(self.renewals("The renewal of certificates", orders=False))
            yield Together(self.trees(MONITORING, record.problems))

        pushing = self.make("The images", kinds.PushImages(), vital)
        yield Together([pushing, with_certificates(), *self.trees([FIREWALL], vital)])
        if vital:
            record.problems += vital
            yield from self.engine.end_if_failed()

    def after_rollout(self) -> Calls[None]:
        """Public certificates are ordered through the edge."""
        backups = self.trees(BACKUPS, self.engine.run.record.problems)
        yield Together([*self.renewals("The public certificates", orders=True), *backups])
