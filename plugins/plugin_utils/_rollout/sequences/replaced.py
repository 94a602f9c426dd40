# SPDX-License-Identifier: GPL-3.0-or-later
"""Has the phases that keep a store's old member from serving, after a recovery on another host."""

from __future__ import annotations

import dataclasses
import typing as t

from ....module_utils._desired.reconcile import replaced_on
from ..calls.kinds import Say
from ..calls.requests import Calls
from ..engine import Engine, Phase
from ..run.place import Tasks, Work


@dataclasses.dataclass
class Replaced:
    engine: Engine

    def phases(self, recovered: t.Sequence[str]) -> list[Phase]:
        return [lambda: self.fence(recovered), self.set_aside, self.forget]

    def returned(self) -> dict[str, list[str]]:
        """Returns by host the replaced members that can be set aside. The plan refuses one that is in its group."""
        run, found = self.engine.run, {}
        for host in () if run.dry or not run.succeeded() else self.engine.everybody:
            known = [name for name in replaced_on(run.desired, host) if name in run.catalog]
            if tiers := [name for name in known if host not in run.catalog[name]["hosts"]]:
                found[host] = tiers
        return found

    def fence(self, recovered: t.Sequence[str]) -> Calls[None]:
        """Records the host that is off before a new member starts. Nobody can ask it whether it had one."""
        run = self.engine.run
        if not (recovered and run.off) or run.dry:
            return
        draft = self.engine.reconciler.draft()
        for name in run.catalog.keys() & recovered:
            draft.replaced[name] = sorted({*draft.replaced.get(name, ()), *run.off})
        yield from self.engine.reconciler.write(draft)
        yield from self.engine.end_if_failed()

    def set_aside(self) -> list[Work]:
        tiers = self.returned()
        return [Tasks("set_aside", list(tiers), "Setting old members aside", {"tiers": tiers})] if tiers else []

    def forget(self) -> Calls[None]:
        """Ends the fence of the members that were set aside."""
        returned = {host: tiers for host, tiers in self.returned().items() if host not in self.engine.gone}
        if not returned:
            return
        draft, lines = self.engine.reconciler.draft(), []
        for host, tiers in returned.items():
            for name in tiers:
                draft.replaced[name].remove(host)
                folder = f"{self.engine.root_of(host)}/{name}"
                lines.append(f"{name}: removed from {host}. Its old data are in a folder .lost below {folder}.")
        draft.replaced = {name: hosts for name, hosts in draft.replaced.items() if hosts}
        if (yield from self.engine.reconciler.write(draft)):
            yield Say(lines=lines, plain=True)
