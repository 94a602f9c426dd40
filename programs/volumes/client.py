# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests to the agent on a host with volumes, and transfers by rsync.

rsync runs this module as its connection. With --fake-super it stores owners, modes and links in extended attributes,
so the backup host has only plain files and directories of root.
"""

from __future__ import annotations

import contextlib
import dataclasses
import json
import os
import pathlib
import re
import shlex
import socket
import ssl
import subprocess
import sys
import tempfile
import typing as t

from ..backup_base.connections import keep_alive
from ..backup_base.settings import Failure, Json, Problem
from .agent import wire

CONNECT_TIMEOUT = 15
HANDSHAKE_TIMEOUT = 180  # includes the start of the agent, which systemd runs for each connection
ANSWER_TIMEOUT = 25 * 3600  # more than the longest before_backup_seconds
QUICK_TIMEOUT = 600
REMOTE = f"agent::{wire.MODULE}/"
PARTIAL = ".platform-partial"
FILES_VANISHED = 24
OPTIONS = (
    "--archive", "--no-devices", "--no-specials", "--hard-links", "--sparse", "--numeric-ids", "--fake-super",
    "--modify-window=-1", "--quiet", "--timeout=1800", "--acls", "--xattrs",
    # An application must not write the attributes in which rsync keeps owners and capabilities.
    "--filter=-x user.rsync.*", "--filter=+x user.*", "--filter=-x *",
)  # fmt: skip


class HostOff(Failure):
    """The host has neither accepted nor refused the connection."""


@dataclasses.dataclass(frozen=True)
class Agent:
    host: str
    address: str
    ca_file: str
    certificate: str
    key: str

    @classmethod
    def of(cls, config: Json, ca_file: str, host: str) -> Agent:
        return cls(host, config["agents"][host], ca_file, config["certificate"], config["key"])

    @contextlib.contextmanager
    def connected(self, request: Json) -> t.Iterator[tuple[ssl.SSLSocket, Json]]:
        """The connection, and the answer to the request. Raises Failure."""
        context = ssl.create_default_context(cafile=self.ca_file)
        context.load_cert_chain(self.certificate, self.key)
        address, _colon, port = self.address.rpartition(":")
        subject = f"{request['volume']} on {self.host}" if "volume" in request else self.host
        plain = None
        try:
            plain = socket.create_connection((address, int(port)), CONNECT_TIMEOUT)
            plain.settimeout(HANDSHAKE_TIMEOUT)
            with plain, context.wrap_socket(plain, server_hostname=address) as connection:
                keep_alive(connection)
                connection.settimeout(QUICK_TIMEOUT if request["do"] in ("list", "pause") else ANSWER_TIMEOUT)
                wire.send(connection, request)
                yield connection, wire.receive(connection)
        except Problem as exc:
            raise Failure(exc.code, f"{subject}: {exc.message}") from exc
        except OSError as exc:
            kind = HostOff if plain is None and not isinstance(exc, ConnectionRefusedError) else Failure
            raise kind("GONE", f"{subject}: platform-volumes.socket at {self.address} does not answer: {exc}") from exc

    def ask(self, do: str, **arguments: object) -> Json:
        with self.connected({"do": do, **arguments}) as (_connection, answer):
            return answer

    def rsync(self, do: str, volume: str, *arguments: str) -> None:
        """Raises Failure."""
        environment = {
            **os.environ,
            "PYTHONPATH": str(pathlib.Path(__file__).parents[__name__.count(".")]),
            "RSYNC_CONNECT_PROG": f"exec {shlex.quote(sys.executable)} -m {__name__}",
            "PLATFORM_REQUEST": json.dumps([dataclasses.asdict(self), {"do": do, "volume": volume}]),
        }
        with tempfile.TemporaryFile() as errors:
            command = ["rsync", *OPTIONS, *arguments]
            code = subprocess.call(command, env=environment, stdin=subprocess.DEVNULL, stdout=errors, stderr=errors)
            if code and (code != FILES_VANISHED or do != "read"):
                errors.seek(0)
                said = " ".join(errors.read(600).decode(errors="replace").split())
                raise Failure("TRANSFER", f"{volume} on {self.host}: {said}")

    def pull(self, volume: str, folder: pathlib.Path, survey: Json, temporary: pathlib.Path) -> None:
        """Update the folder. If this is interrupted, each file in it is whole, and none has been removed."""
        places = ("--force", f"--temp-dir={temporary}", REMOTE, f"{folder}/")
        # The databases first: the files that their rows name are then in the backup too.
        if survey["databases"]:
            self.rsync("read_databases", volume, "--omit-dir-times", *places)
        rules = temporary / "rules"
        rules.write_bytes(b"".join(rules_for(path) for path in (*survey["databases"], *survey["failed"])))
        options = ["--delete-delay", "--from0", f"--filter=merge {rules}"]
        if survey["has_command"]:
            # The files of a dump belong together.
            options += ["--delay-updates", f"--partial-dir={PARTIAL}"]
        try:
            self.rsync("read", volume, *options, *places)
        except Failure:
            # A file that shrinks while it is read is an error to rsync.
            self.rsync("read", volume, *options, *places)

    def push(self, volume: str, folder: pathlib.Path) -> None:
        self.rsync("write", volume, f"--exclude={PARTIAL}/", f"{folder}/", REMOTE)


def rules_for(database: str) -> bytes:
    """rsync's filter rules that keep the consistent copy, and leave out the live file and its logs."""
    # A backslash escapes only in a pattern that has a wildcard.
    pattern = re.sub(r"[*?[\\]", r"\\\g<0>", database) if re.search(r"[*?[]", database) else database
    rules = [f"- /{pattern}", *(f"H /{pattern}{ending}" for ending in (*wire.SQLITE_LOGS, "-shm"))]
    return b"".join(os.fsencode(rule) + b"\0" for rule in rules)


def main() -> None:
    agent, request = json.loads(os.environ["PLATFORM_REQUEST"])
    try:
        with Agent(**agent).connected(request) as (connection, _answer):
            wire.relay(connection, socket.socket(fileno=0))
    except Failure as failure:
        sys.exit(str(failure))


if __name__ == "__main__":
    main()
