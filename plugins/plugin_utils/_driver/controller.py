# SPDX-License-Identifier: GPL-3.0-or-later
"""What `corrente` and a playbook's task each give to the driver: the inventory, sessions on hosts, and the output.

This file imports nothing of the engine, so that the sessions can start while the command imports that.
"""

from __future__ import annotations

import abc
import json
import os
import subprocess
import sys
import typing as t

from .._base.programs import PROBE_HERE
from .._catalog.catalog import Catalog
from .session import Answer, Channel


class Inventory(t.Protocol):
    """Ansible's own objects, and what follows from them."""

    loader: t.Any
    hostvars: t.Any
    variable_manager: t.Any
    groups: dict[str, list[str]]

    @property
    def catalog(self) -> Catalog: ...


class Program:
    """It waits for its input. Passwords go that way, to no file."""

    def __init__(self, words: list[str]) -> None:
        pipes: dict[str, t.Any] = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
        self.process = subprocess.Popen(words, start_new_session=True, **pipes)

    def ask(self, given: t.Mapping[str, t.Any]) -> Answer:
        output, errors = self.process.communicate(json.dumps(given).encode())
        if self.process.returncode:
            return {"failed": True, "msg": errors.decode(errors="replace").strip() or "It has ended without a word."}
        return dict(json.loads(output))

    def cancel(self) -> None:
        if self.process.returncode is None:
            self.process.kill()
            self.process.wait()


Own = t.TypeVar("Own", bound=Inventory)


class Controller(abc.ABC, t.Generic[Own]):
    """Ends its sessions and programs when it is left. ``pid`` is the process that lives as long as the run."""

    def __init__(self, inventory: Own, pid: int) -> None:
        self.inventory, self.pid = inventory, pid
        self.sessions: dict[str, Channel] = {}
        self.programs: dict[str, Program] = {}
        self.local: Channel | None = None

    def __enter__(self) -> t.Self:
        return self

    def __exit__(self, *_error: object) -> None:
        for session in filter(None, [*self.sessions.values(), self.local]):
            session.close()
        for program in self.programs.values():
            program.cancel()

    def session(self, host: str) -> Channel:
        """Call it in the main thread. It connects in the background."""
        if host not in self.sessions:
            self.sessions[host] = self.connect(host)
        return self.sessions[host]

    def own_session(self, environment: t.Mapping[str, str]) -> Channel:
        """For the modules that run on the controller."""
        self.local = self.local or self.connect_locally({**os.environ, **environment})
        return self.local

    def program(self, name: str, python: str = "") -> Program:
        """One of the probe's."""
        if name not in self.programs:
            words = [python or sys.executable, PROBE_HERE, name]
            self.programs[name] = Program([*words, "start"] if name == "client" else words)
        return self.programs[name]

    def is_orphaned(self) -> bool:
        """Whether the process that holds the lock has been killed, and has left this one behind."""
        return self.pid not in (os.getpid(), os.getppid())

    @abc.abstractmethod
    def connect(self, host: str) -> Channel: ...

    @abc.abstractmethod
    def connect_locally(self, environment: t.Mapping[str, str]) -> Channel: ...

    @abc.abstractmethod
    def variables(self, host: str) -> t.Mapping[str, t.Any]:
        """As a task has them, with their templates."""

    @abc.abstractmethod
    def echo(self, text: str) -> None: ...

    @abc.abstractmethod
    def warn(self, text: str) -> None: ...


AnyController = Controller[t.Any]
