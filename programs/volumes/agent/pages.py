# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells a drill how an application answers in production."""

from __future__ import annotations

import json
import pathlib
import typing as t

from ....plugins.module_utils._base import https, web
from ....plugins.module_utils._host import serving
from ....plugins.module_utils._host.applications import record_of
from ....plugins.module_utils._pages import asking, single
from ....plugins.module_utils._pages.browser import PAGE
from ....plugins.module_utils._release.model import LABEL_APP, LABEL_RELEASE, LABEL_SERVICE, PROXY
from ...backup_base.settings import Json
from . import containers


def check(member: pathlib.Path, paths: t.Container[str]) -> Json:
    """Requests those of the paths that `status` requests too, and no others. Empty if no release runs."""
    labels = {LABEL_APP: member.name, LABEL_RELEASE: (member / "current").resolve().name, LABEL_SERVICE: PROXY}
    for proxy in containers.running(*(f"label={name}={value}" for name, value in labels.items())):
        ports = json.loads(containers.docker("inspect", "--format={{json .NetworkSettings.Ports}}", proxy)) or {}
        if published := ports.get(serving.PROXY_PORT):
            address, port = published[0]["HostIp"], int(published[0]["HostPort"])
            ask = asking.at(https.Place(address, port, address, ""), web.unverified(), serving.SECONDS)
            pages = [page for page in record_of(str(member)).get("pages", []) if page["tested"]]
            hosts = {page["path"]: page["host"] for page in pages if page["path"] in paths}
            return {"working": [path for path, host in hosts.items() if single.visit(ask, host, path).end == PAGE]}
    return {}
