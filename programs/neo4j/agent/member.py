# SPDX-License-Identifier: GPL-3.0-or-later
"""The member on this host, as the role backup has described it: its directories, its process, and its answers."""

from __future__ import annotations

import contextlib
import dataclasses
import fcntl
import json
import os
import pathlib
import struct
import typing as t

from ....plugins.module_utils._base import docker
from ...backup_base.settings import Problem
from . import cypher

FILE = "/etc/platform-neo4j/settings.json"
FLOCK = "hhqqi"  # struct flock: type, whence, start, length, pid


@dataclasses.dataclass(frozen=True)
class Member:
    """`clients` are the addresses of the backup hosts. `max_pause` is in seconds."""

    root: str
    uid: int
    edition: str
    address: str
    clients: list[str]
    max_pause: float
    password: str = dataclasses.field(repr=False)
    https_port: int = 7473

    @classmethod
    def load(cls, path: str) -> Member:
        with open(path, encoding="utf-8") as stream:
            return cls(**json.load(stream))

    @property
    def data(self) -> pathlib.Path:
        return pathlib.Path(self.root, "data")

    @property
    def work(self) -> pathlib.Path:
        """On the disk of the data, so that a rename moves a graph. Neo4j ignores it."""
        return self.data / ".backup"

    @property
    def ca_file(self) -> str:
        return f"{self.root}/live/tls/trusted/ca.crt"

    def process(self) -> int:
        """The id of the server's process, which holds a lock on its data; 0 where none runs."""
        try:
            with open(self.data / "databases/store_lock", "rb") as file:
                kind, *_range, pid = struct.unpack(FLOCK, fcntl.fcntl(file, fcntl.F_GETLK, struct.pack(FLOCK, fcntl.F_WRLCK, 0, 0, 0, 0)))
        except FileNotFoundError:
            return 0
        return 0 if kind == fcntl.F_UNLCK else max(int(pid), 0)

    def query(self, statement: str, database: str = "neo4j", timeout: float = 30) -> cypher.Answer:
        origin = f"https://{self.address}:{self.https_port}"
        return cypher.query(origin, self.ca_file, self.password, statement, database, timeout)

    def container(self, *arguments: str) -> None:
        """Needs root. Raises Problem."""
        code, out, err = docker.run("compose", "--project-name=neo4j", *arguments)
        if code:
            raise Problem("FAILED", f"docker compose {arguments[0]}: {(err or out).strip()[-800:]}")

    def become(self) -> None:
        """Give up root for good."""
        if os.getuid() != self.uid:
            os.setgroups([])
            os.setgid(self.uid)
            os.setuid(self.uid)

    @contextlib.contextmanager
    def as_owner(self) -> t.Iterator[None]:
        """The server can write to its data directory, so root follows no path in it."""
        before = os.geteuid()
        os.seteuid(self.uid)
        try:
            yield
        finally:
            os.seteuid(before)
