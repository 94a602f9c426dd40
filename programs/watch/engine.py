# SPDX-License-Identifier: GPL-3.0-or-later
"""The container engine's API, as far as monitoring needs it."""

from __future__ import annotations

import contextlib
import http.client
import json
import socket
import typing as t
import urllib.parse

from ...plugins.module_utils._base.files import Json

TIER = "novacorrente.tier"
SERVICE = "com.docker.compose.service"
PROJECT = "com.docker.compose.project"
ONE_OFF = "com.docker.compose.oneoff"


class Connection(http.client.HTTPConnection):
    def __init__(self, path: str, timeout: float | None) -> None:
        super().__init__("engine", timeout=timeout)
        self.path = path

    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(self.timeout)
        self.sock.connect(self.path)


class Engine:
    """`label` selects the containers that count: a label's name, or name=value."""

    def __init__(self, path: str = "/run/docker.sock", label: str = TIER) -> None:
        self.path, self.label = path, label

    @contextlib.contextmanager
    def opened(self, method: str, path: str, timeout: float | None = 10, **query: t.Any) -> t.Iterator[http.client.HTTPResponse]:
        """Raises FileNotFoundError for a container that is gone."""
        with contextlib.closing(Connection(self.path, timeout)) as connection:
            connection.request(method, f"{path}?{urllib.parse.urlencode(query)}")
            answer = connection.getresponse()
            if answer.status >= 400:
                raise (FileNotFoundError if answer.status == 404 else OSError)(f"the engine answers {answer.status}: {answer.read(300)!r}")
            yield answer

    def get(self, path: str, **query: t.Any) -> t.Any:
        with self.opened("GET", path, **query) as answer:
            return json.load(answer)

    def listed(self) -> list[Json]:
        return list(self.get("/containers/json", all=1, filters=json.dumps({"label": [self.label]})))

    def members(self) -> list[Json]:
        """The inspected containers of the tiers, without those that run one command."""
        found = []
        for each in self.listed():
            if each["Labels"].get(ONE_OFF, "").lower() != "true":
                with contextlib.suppress(FileNotFoundError):
                    found.append(self.get(f"/containers/{each['Id']}/json"))
        return found

    def restart(self, container: str, seconds: int) -> None:
        with self.opened("POST", f"/containers/{container}/restart", timeout=seconds + 60, t=seconds):
            pass


def label(container: Json, name: str) -> str:
    return str(container["Config"]["Labels"].get(name, ""))
