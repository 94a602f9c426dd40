# SPDX-License-Identifier: GPL-3.0-or-later
"""Has the agents pause the applications of all hosts together. agent/writers.py is the other side."""

from __future__ import annotations

import contextlib
import ssl
import typing as t

from ..backup_base.settings import Failure, Json, Problem
from .agent import wire
from .client import Agent, HostOff

# Seconds for an agent to find the containers, or to resume them.
ANSWER_TIMEOUT = 30


class Writers:
    """The hosts that have applications to pause. `problems` says why one of those may have run during the pause."""

    def __init__(self) -> None:
        self.connections: dict[str, ssl.SSLSocket] = {}
        self.problems: list[str] = []

    def add(self, stack: contextlib.ExitStack, agent: Agent, request: Json) -> None:
        """The connection lasts as long as the ``stack``. The applications of a host that is off write nothing."""
        try:
            connection, answer = stack.enter_context(agent.connected({"do": "pause", **request}))
        except HostOff:
            return
        except Failure as exc:
            self.problems.append(str(exc))
            return
        if answer["apps"]:
            connection.settimeout(ANSWER_TIMEOUT)
            self.connections[agent.host] = connection

    def ask_all(self) -> dict[str, Json]:
        """Sends to all hosts before it waits for one. A host that fails is left out from then on."""
        answers = {}
        for is_sent in (False, True):
            for host, connection in list(self.connections.items()):
                try:
                    if is_sent:
                        answers[host] = wire.receive(connection)
                    else:
                        wire.send(connection, {})
                except (OSError, Problem) as exc:
                    self.problems.append(f"{host}: {exc}")
                    del self.connections[host]
        return answers

    def resume(self) -> bool:
        """Returns whether all applications have stayed paused until now."""
        for host, answer in self.ask_all().items():
            if not answer.get("held"):
                self.problems.append(f"{host} has resumed its applications after backup_max_pause")
        self.connections = {}
        return not self.problems

    @contextlib.contextmanager
    def paused(self) -> t.Iterator[t.Callable[[], bool]]:
        self.ask_all()
        try:
            yield self.resume
        finally:
            self.resume()
