# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the pages of an application in a drill with those of production."""

from __future__ import annotations

import contextlib
import functools
import http.client
import os
import pathlib
import socket
import typing as t

from ...plugins.module_utils._host.page_ends import End, end_of
from ..backup_base.settings import Failure, Json, Settings
from . import drill_verdict, pages, recipe


def connection_to(path: pathlib.Path) -> http.client.HTTPConnection:
    """Connects to a release in a copy. The whole path may be longer than the address of a socket can be."""
    connection = http.client.HTTPConnection("release.invalid")
    with contextlib.ExitStack() as stack, socket.socket(socket.AF_UNIX) as opened:
        folder = os.open(path.parent, os.O_PATH)
        stack.callback(os.close, folder)
        opened.settimeout(pages.TIMEOUT)
        opened.connect(f"/proc/self/fd/{folder}/{path.name}")
        connection.sock = opened.dup()
    return connection


def in_production(settings: Settings, app: str, paths: list[str]) -> dict[str, End]:
    """Returns how the paths end in production. It is empty if no host says, as one of an older version does not."""
    try:
        found = recipe.ask_hosts(settings, app, "pages", paths=paths)
    except Failure:
        return {}
    return {path: End(*end) for path, end in found.get("ends", {}).items()}


def problem_of(settings: Settings, app: str, release: pathlib.Path, requests: t.Iterable[Json]) -> str:
    """Names the pages that work in production and not at the socket ``release``. Empty if there are none."""
    connect = functools.partial(connection_to, release)
    ends = {request["path"]: end_of(connect, request["host"], request["path"]) for request in requests}
    doubtful = [path for path, end in ends.items() if not end.is_good]
    return drill_verdict.lost_pages(ends, in_production(settings, app, doubtful)) if doubtful else ""
