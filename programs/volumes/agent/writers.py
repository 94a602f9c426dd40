# SPDX-License-Identifier: GPL-3.0-or-later
"""Pauses the applications of this host that write to several stores, so that a backup has one moment of them all."""

from __future__ import annotations

import pathlib
import ssl
import typing as t

from ...backup_base.settings import Json, read
from . import containers, freezer, wire
from .host import Host

# Below the agent's state. A stateful application is paused at the same time, with a record of its own.
STATE = "writers"
# Seconds for which the backup host may prepare the stores.
WAITING = 600
TIER = "novacorrente.tier"


def has_several_stores(record: Json, stores: t.Collection[str], is_caller: bool) -> bool:
    """``record`` is live/app.json. A caller keeps data in the volumes of a stateful application."""
    own = {item["tier"] for item in record.get("data", ())} | ({"volumes"} if is_caller else set())
    return len(own.intersection(stores)) > 1


def chosen(host: Host, request: Json) -> list[str]:
    """Returns the applications to pause. A stateful one is a store itself, and is paused for its own copy."""
    found = []
    for app in host.apps:
        member = host.member(app)
        record, is_caller = read(member / "live/app.json") or {}, member.name in request["callers"]
        is_asked = not request["apps"] or member.name in request["apps"]
        if is_asked and app not in host.pauses and has_several_stores(record, request["stores"], is_caller):
            found.append(member.name)
    return found


def pause(host: Host, connection: ssl.SSLSocket, request: Json) -> Json:
    """Names the applications, pauses them at the next message, and resumes them at the one after it.

    Their proxies keep running, and hold the requests meanwhile. Raises Problem.
    """
    apps = chosen(host, request)
    if not apps:
        return {"apps": []}
    wire.send(connection, {"apps": apps})
    connection.settimeout(WAITING)
    wire.receive(connection)
    running = []
    for app in apps:
        running += containers.running(f"label={TIER}={app}", "label=com.docker.compose.service=app")
    try:
        with freezer.paused(containers.controls_of(running), request["seconds"], pathlib.Path(host.state, STATE)):
            wire.send(connection, {})
            wire.receive(connection)
    except TimeoutError:
        return {"held": False}
    return {"held": True}
