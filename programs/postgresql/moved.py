# SPDX-License-Identifier: GPL-3.0-or-later
"""The only member of PostgreSQL during a move."""

from __future__ import annotations

import base64
import json
import ssl
import typing as t

from ...plugins.module_utils._base import web

# They start before the others, and stop after them: Patroni gives up its leader lock in etcd when it stops.
BASE = ("etcd",)
PATRONI_PORT, ETCD_PORT = 8008, 2379
# Each member writes its key again when it starts. In ASCII, "0" follows "/".
MEMBER_KEYS = {"key": b"/service/platform/members/", "range_end": b"/service/platform/members0"}


def ask(member: str, address: str, port: int, path: str, body: str | None = None) -> dict[str, t.Any]:
    """Empty unless the answer has the status 200."""
    trust = ssl.create_default_context(cafile=f"{member}/live/tls/ca.crt")
    trust.load_cert_chain(f"{member}/live/tls/tls.crt", f"{member}/live/tls/private/tls.key")
    try:
        return dict(json.loads(web.fetch(address, port, path, trust, body=body)))
    except web.FAILURES:
        return {}


def prepare_base(member: str, address: str) -> bool:
    """Whether etcd has forgotten the former address. Patroni would look there for a member of its name, for 12 s."""
    listed = ask(member, address, ETCD_PORT, "/v3/cluster/member/list", "{}").get("members", ())
    if not any(f"https://{address}:{ETCD_PORT}" in each.get("clientURLs", ()) for each in listed):
        return False
    keys = {name: base64.b64encode(key).decode() for name, key in MEMBER_KEYS.items()}
    return bool(ask(member, address, ETCD_PORT, "/v3/kv/deleterange", json.dumps(keys)))


def takes_writes(member: str, address: str) -> bool:
    return ask(member, address, PATRONI_PORT, "/primary").get("role") == "primary"
