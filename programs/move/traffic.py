# SPDX-License-Identifier: GPL-3.0-or-later
"""What the edge of this host does with requests (move.lua of the role edge)."""

from __future__ import annotations

import contextlib
import os
import pathlib
import time

from ...plugins.module_utils._base import files
from ...plugins.module_utils._base.journal import Journal
from ...plugins.module_utils._base.times import wait_until
from ...plugins.module_utils._haproxy.client import SOCKET, Down, Haproxy, Server, parse_stat
from .system import MoveError

SERVE, HOLD, FORWARD = "serve", "hold", "forward"
# A WebSocket never ends by itself. A longer request still has its application's stop_seconds.
DRAIN_SECONDS = 10


class Traffic:
    def __init__(self, root: str) -> None:
        self.haproxy = Haproxy(os.path.join(root, SOCKET), Journal(root))
        self.file = pathlib.Path(self.haproxy.path).with_name("move")
        # The directory of the sockets that requests go through.
        self.sockets = self.file.parents[1] / "api"

    def state(self) -> str:
        found = self.haproxy.ask("move").strip()
        if found not in (SERVE, HOLD, FORWARD):
            raise MoveError("The edge cannot hold requests yet. Run `corrente deploy` on the old server first.")
        return found

    def set(self, state: str) -> None:
        """Serving again needs no space on the disk."""
        if state == SERVE:
            self.file.unlink(missing_ok=True)
            files.sync_directory(self.file.parent)
        else:
            files.write(self.file, f"{state}\n")
        # HAProxy reads the file when it starts.
        with contextlib.suppress(Down):
            if self.haproxy.ask(f"move {state}").strip() != state:
                raise MoveError(f"The edge has not taken the state {state}.")

    def servers(self) -> dict[str, Server]:
        found = parse_stat(self.haproxy.ask("show stat"))
        return {name: server for name, server in found.items() if not name.startswith("platform.moved")}

    def backends(self) -> list[str]:
        """Those that can take a request."""
        return sorted({name.partition("/")[0] for name, server in self.servers().items() if server.up})

    def drain(self) -> None:
        wait_until(lambda: not any(server.sessions for server in self.servers().values()), DRAIN_SECONDS, 0.02)

    def wait_for(self, backends: list[str], deadline: float) -> None:
        def missing() -> list[str]:
            return [name for name in backends if name not in self.backends()]

        if not wait_until(lambda: not missing(), deadline - time.monotonic()):
            raise MoveError(f"The edge has found no healthy member of {', '.join(missing())} in time.")
