# SPDX-License-Identifier: GPL-3.0-or-later
"""The container engine's API, as far as monitoring needs it."""

from __future__ import annotations

import contextlib
import json
import typing as t
import urllib.parse

from ...plugins.module_utils._base import docker
from ...plugins.module_utils._base.files import Json

TIER, APP, RELEASE = "novacorrente.tier", "novacorrente.app", "novacorrente.release"
SERVICE = "com.docker.compose.service"
PROJECT = "com.docker.compose.project"
ONE_OFF = "com.docker.compose.oneoff"


class Engine:
    """`label` selects the containers that count: a label's name, or name=value."""

    def __init__(self, path: str = docker.SOCKET, label: str = TIER) -> None:
        self.path, self.label = path, label

    def opened(self, method: str, path: str, timeout: float | None = 10, **query: t.Any) -> t.ContextManager[t.Any]:
        return docker.request(method, f"{path}?{urllib.parse.urlencode(query)}", self.path, timeout)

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

    def stop(self, container: str, seconds: int = 0) -> None:
        """By default it gets its own time to stop. The engine then does not start it at the next boot either."""
        with contextlib.suppress(FileNotFoundError):
            inspected = self.get(f"/containers/{container}/json")
            seconds = seconds or inspected["Config"].get("StopTimeout") or 10
            if inspected["State"]["Running"]:
                with self.opened("POST", f"/containers/{container}/stop", timeout=seconds + 60, t=seconds):
                    pass


def label(container: Json, name: str) -> str:
    return str(container["Config"]["Labels"].get(name, ""))
