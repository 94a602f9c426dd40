# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Taking load from servers and giving it back, through HAProxy's runtime API.

Servers are named as HAProxy does it: ``backend/server``. Private to this collection.
"""

from __future__ import annotations

import csv
import dataclasses
import os
import socket
import typing as t

from .._base.files import sync_directory
from .._base.journal import Journal
from .._base.times import wait_until
from .._base.tree import ROOT, TreeFile, read_file, write_file

SOCKET = "edge/run/haproxy/admin.sock"
# Stored beside the socket. HAProxy reads it when it starts (server-state-file).
STATE_FILE = "servers.state"
# In the column srv_admin_state: drained by order of the runtime API.
DRAINED = 0x08
# Seconds that HAProxy may take for an answer, and between two looks.
WAIT_TIMEOUT = 5
PAUSE = 0.05


class HaproxyError(Exception):
    """HAProxy refused something; the message is meant for the operator."""


class Down(HaproxyError):
    """Nobody listens on the socket: HAProxy does not run, and sends nothing to anybody."""


@dataclasses.dataclass(frozen=True)
class Server:
    """A server as ``show stat`` tells it."""

    status: str
    sessions: int
    check: str

    @property
    def up(self) -> bool:
        # "UP 1/2" is on its way down, but still gets requests.
        return self.status.startswith("UP") or self.status == "no check"

    @property
    def is_drained_and_up(self) -> bool:
        """Tells that it passes its checks while it is drained. One that fails them is shown as DOWN."""
        return self.status.startswith("DRAIN")

    @property
    def is_rising(self) -> bool:
        """It has passed a check, and HAProxy waits for another one."""
        return self.status.startswith("DOWN ") and self.check.lstrip("* ").startswith("L7OK")


def parse_stat(text: str) -> dict[str, Server]:
    """Read the answer to ``show stat``."""
    rows = csv.DictReader(text.lstrip("# ").splitlines())
    return {
        f"{row['pxname']}/{row['svname']}": Server(row["status"], int(row["scur"] or 0), " ".join(filter(None, (row["check_status"], row["last_chk"]))))
        for row in rows
        if row["svname"] not in ("FRONTEND", "BACKEND")
    }


def parse_drained(state: str) -> set[str]:
    """The servers that ``show servers state`` shows as drained."""
    return {f"{row[1]}/{row[3]}" for row in map(str.split, state.splitlines()) if _is_server(row) and int(row[6]) & DRAINED}


def without_drain(state: str, servers: t.Container[str]) -> str:
    """The text of ``show servers state`` as it would be if these servers were not drained."""
    lines = []
    for line in state.splitlines():
        row = line.split()
        if _is_server(row) and f"{row[1]}/{row[3]}" in servers:
            row[6] = str(int(row[6]) & ~DRAINED)
            line = " ".join(row)
        lines.append(line + "\n")
    return "".join(lines)


def _is_server(row: list[str]) -> bool:
    return len(row) > 6 and row[0].isdigit()


class Haproxy:
    """The HAProxy behind one admin socket. What is drained is in the host's journal until it is given back."""

    def __init__(self, path: str, journal: Journal) -> None:
        self.path = path
        self.journal = journal
        self.state_file = os.path.join(os.path.dirname(path), STATE_FILE)

    def ask(self, command: str) -> str:
        """The answer to one command. Raises Down where HAProxy does not run."""
        with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as stream:
            stream.settimeout(WAIT_TIMEOUT)
            try:
                stream.connect(self.path)
                stream.sendall(command.encode("ascii") + b"\n")
                parts = []
                while part := stream.recv(65536):
                    parts.append(part)
            except (FileNotFoundError, ConnectionRefusedError) as exc:
                raise Down(f"HAProxy does not run: nobody listens on {self.path}") from exc
            except OSError as exc:
                raise HaproxyError(f"HAProxy does not answer on {self.path}: {exc}") from exc
        return b"".join(parts).decode("utf-8", "replace")

    def servers(self) -> dict[str, Server]:
        return parse_stat(self.ask("show stat"))

    def drained(self) -> set[str]:
        return parse_drained(self.ask("show servers state"))

    def ours(self, servers: t.Iterable[str]) -> list[str]:
        """Those that we drained. What somebody else drained by hand is his to give back."""
        entries = {record["name"] for record in self.journal.open()}
        return [server for server in servers if _entry(server) in entries]

    def drain(self, servers: t.Sequence[str], why: str) -> None:
        """Send nothing new to these servers, also after a restart of HAProxy."""
        for server in servers:
            self.journal.begin(_entry(server), "haproxy", why, socket=self.path, server=server)
            self._set(server, "drain")
        self._remember(self.ask("show servers state"))

    def give_back(self, servers: t.Sequence[str]) -> None:
        """Undo :meth:`drain`. Where HAProxy does not run, its next start finds the servers ready."""
        try:
            known = self.servers()
            for server in servers:
                if server in known:
                    self._set(server, "ready")
            state = self.ask("show servers state")
        except Down:
            state = without_drain((read_file(self.state_file) or b"").decode("utf-8"), servers)
        self._remember(state)
        for server in servers:
            self.journal.end(_entry(server))

    def wait(self, done: t.Callable[[dict[str, Server]], bool], timeout: float) -> dict[str, Server]:
        """Look until ``done`` or until ``timeout`` seconds have passed; returns what was seen last."""
        return wait_until(self.servers, timeout, PAUSE, done)

    def admit(self, server: str) -> None:
        """Counts its checks as passed. They go on, and take it out again if they fail."""
        self.ask(f"set server {server} health up")

    def _set(self, server: str, state: str) -> None:
        answer = self.ask(f"set server {server} state {state}").strip()
        if answer:
            raise HaproxyError(f"HAProxy did not set {server} to {state}: {answer}")

    def _remember(self, state: str) -> None:
        if parse_drained(state):
            write_file(self.state_file, TreeFile(STATE_FILE, state.encode("utf-8"), "0644"), ROOT)
        elif os.path.exists(self.state_file):
            os.unlink(self.state_file)
            sync_directory(os.path.dirname(self.state_file))


def _entry(server: str) -> str:
    return "haproxy." + server.replace("/", ".")
