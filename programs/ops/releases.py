# SPDX-License-Identifier: GPL-3.0-or-later
"""The current release of an application."""

from __future__ import annotations

import json
import os
import typing as t

from ...plugins.module_utils._desired import stored
from ..ops_base.session import Refusal, docker
from .members import PROXY


def current(root: str, app: str) -> str:
    """Its directory. Not the link, which a rollout may move."""
    folder = os.path.realpath(os.path.join(root, app, "current"))
    if not os.path.isdir(folder):
        raise Refusal(f"{app} is not deployed here. Run `corrente deploy`.")
    return folder


def services_in(file: str) -> dict[str, t.Any]:
    return dict(json.loads(docker("compose", f"--file={file}", "config", "--format=json"))["services"])


def release(root: str, app: str) -> dict[str, t.Any]:
    """What it runs with, by the keys of platform_apps. It has no secret."""
    if stored.Fence(root, app).cause():
        return {"behind": True}
    services = services_in(os.path.join(current(root, app), "compose.yml"))
    own = services["app"]
    return {
        "image": own["image"],
        "env": {name: value.replace("$$", "$") for name, value in own.get("environment", {}).items()},
        "replicas": len(services.keys() - {PROXY}),
        "memory_mib": int(own["mem_limit"]) // 2**20,
        "cpus": own["cpus"],
    }
