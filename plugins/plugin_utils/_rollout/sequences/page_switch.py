# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns a maintenance page on or off at the running edge, without a release or a reload.

nginx shows the page while the application's live file is executable. Staging gives the file the mode that the inventory
asks for, so the page outlasts a deployment.
"""

from __future__ import annotations

import dataclasses
import shlex

from ..._base.release_files import SWITCH_MODES, SWITCHES
from ..calls import kinds
from ..calls.requests import Calls, Together, ask
from ..engine import Engine, Phase
from .migration import migrate

# The staged file and a former one follow, or the next reload would bring them back.
COMMAND = """cd {folder} && test -f {file} && grep -qsF {test} loaded/config/nginx/nginx.conf || exit 0
chmod {mode} *{file} && sync *{file} && echo switched"""


def command_of(folder: str, app: str, is_on: bool) -> str:
    """Returns the command for the edge in ``folder``. It prints nothing if the running release lacks the switch."""
    file = f"{SWITCHES}maintenance-{app}"
    words = {"folder": folder, "file": file, "test": f"(-x /{file}$"}
    quoted = {name: shlex.quote(word) for name, word in words.items()}
    return COMMAND.format(**quoted, mode=SWITCH_MODES[b"on" if is_on else b"off"])


@dataclasses.dataclass
class PageSwitch:
    """The run's result has `lacking`: the hosts whose edge has no switch for the application, and needs a release."""

    engine: Engine
    app: str
    is_on: bool

    def phases(self) -> list[Phase]:
        """Records the checkout as a deployment does, so that a clone without the edit cannot undo it unasked."""
        return [lambda: self.engine.open(deploys=True), lambda: migrate(self.engine), self.switch, self.close]

    def switch(self) -> Calls[None]:
        self.engine.run.record.result["lacking"] = []
        yield Together([self.on_host(host, tier) for tier in self.engine.tiers for host in self.hosts(tier)])

    def hosts(self, tier: str) -> list[str]:
        run, command = self.engine.run, self.engine.reconciler.command(["deploy"])
        for host in set(run.catalog[tier]["hosts"]).intersection(run.off):
            self.engine.warnings.append(f"{host} is off, so it was not switched. Run `{command}` when it is back.")
        return run.present(tier)

    def on_host(self, host: str, tier: str) -> Calls[None]:
        command = command_of(f"{self.engine.root_of(host)}/{tier}", self.app, self.is_on)
        answer = yield from ask(kinds.Command(command, host=host))
        if answer.failed or answer.lost:
            self.engine.problem(f"The maintenance page of {self.app} was not switched on {host}: {answer.message}")
        elif not answer.output.strip():
            self.engine.run.record.result["lacking"].append(host)

    def close(self) -> Calls[None]:
        run = self.engine.run
        yield from self.engine.unlock()
        self.engine.end()
        if run.succeeded() and not run.record.result["lacking"]:
            yield kinds.Notify(text=f"The maintenance page of {self.app} is {'on' if self.is_on else 'off'}.")
