# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the applications on a host serve. The engine knows only that their containers run.

Private to this collection.
"""

from __future__ import annotations

import functools
import http.client
import json
import os
import socket
import typing as t

from .._base import web
from .._base.parallel import together
from .._release.model import LABEL_APP, LABEL_PROJECT, LABEL_SERVICE, PROXY
from .applications import record_of

PROXY_PORT, READY = "8443/tcp", "/.platform/ready"
# In a container while its boot.sh waits.
WAITING = "dev/shm/platform-waiting"
SECONDS = 10
# In place of a status.
SILENT, CLOSED = 0, 1

Json = t.Mapping[str, t.Any]


class Fault(t.NamedTuple):
    """``state`` replaces "healthy" in a table, and ``text`` is a sentence."""

    app: str
    state: str
    text: str


def label(container: Json, name: str) -> str:
    return str(container["Config"]["Labels"].get(name, ""))


def status_of(address: str, port: int, page: Json) -> int:
    """The body is not read, since it may have no end."""
    headers = {"Host": page["host"], "X-Forwarded-Proto": "https", "User-Agent": "novacorrente-check", "Accept": "*/*"}
    try:
        with web.request(address, port, page["path"], web.unverified(), headers, timeout=SECONDS) as answer:
            return answer.status
    except socket.timeout:
        return SILENT
    except web.FAILURES:
        return CLOSED


def evaluate(app: str, replicas: t.Mapping[str, Json], answers: t.Sequence[tuple[Json, int]]) -> Fault | None:
    """``replicas`` is what the proxy says of each container. ``answers`` has each page with its status. Pure."""
    for name, replica in sorted(replicas.items()):
        if not replica["ready"] and not replica["health"]["passed"]:
            status = replica["health"].get("status")
            cause = f"answers {status} on the path of the key health" if status else "does not answer on its port"
            return Fault(app, "not ready", f"The container {name} of {app} {cause}.")
    for page, status in answers:
        asked = f"GET {page['host']}{page['path']}"
        # A route's own path need not be a page. It may not know GET, or hold the request open.
        if status >= 500 and (status != http.client.NOT_IMPLEMENTED or page["tested"]):
            return Fault(app, f"answers {status}", f"{app} answers {status} to {asked}.")
        if status in (SILENT, CLOSED) and page["tested"]:
            return Fault(app, "no answer", f"{app} gives no answer to {asked} within {SECONDS} s.")
    for name, replica in sorted(replicas.items()):
        if not replica["ready"]:
            return Fault(app, "not ready", f"The container {name} of {app} has not passed the smoke test.")
    return None


def fault_behind(root: str, proxy: Json) -> Fault | None:
    app, published = label(proxy, LABEL_APP), proxy["NetworkSettings"]["Ports"][PROXY_PORT][0]
    address, port = published["HostIp"], int(published["HostPort"])
    try:
        said = json.loads(web.fetch(address, port, READY, web.unverified(), accepted=(200, 503), timeout=SECONDS))
    except web.FAILURES:
        return Fault(app, "no answer", f"The proxy of {app} does not answer.")
    pages = record_of(os.path.join(root, app)).get("pages", [])
    asked = {number: functools.partial(status_of, address, port, page) for number, page in enumerate(pages)}
    statuses = together(asked, limit=4)
    return evaluate(app, said["replicas"], [(pages[number], status) for number, status in statuses.items()])


def faults(root: str, containers: t.Iterable[Json]) -> dict[str, Fault]:
    """By Compose project. ``containers`` are as `docker inspect` shows them."""
    waiting, asked = {}, {}
    for container in containers:
        app, project, state = label(container, LABEL_APP), label(container, LABEL_PROJECT), container["State"]
        if not app or state["Status"] != "running":
            continue
        if os.path.lexists(f"/proc/{state['Pid']}/root/{WAITING}"):
            waiting[project] = Fault(app, "waiting", f"{app} waits for a service after the boot. Its log names it.")
        elif label(container, LABEL_SERVICE) == PROXY and (container["NetworkSettings"]["Ports"] or {}).get(PROXY_PORT):
            asked[project] = functools.partial(fault_behind, root, container)
    found = together({project: ask for project, ask in asked.items() if project not in waiting})
    return {**{project: fault for project, fault in found.items() if fault}, **waiting}
