# SPDX-License-Identifier: GPL-3.0-or-later
"""The only member of MongoDB during a move."""

from __future__ import annotations

import contextlib
import pathlib

from pymongo.errors import PyMongoError

from ...plugins.module_utils._mongodb.connections import Servers
from ...plugins.module_utils._mongodb.settings import key_file_keys

PORT = 27017


def takes_writes(member: str, address: str) -> bool:
    """Its replica set still names the old address, and gets the new one here."""
    keys = key_file_keys(pathlib.Path(member, "current/secrets/keyfile").read_text(encoding="utf-8"))
    with contextlib.closing(Servers(f"{member}/live/tls/ca.crt", keys)) as servers:
        node = servers.ask(f"{address}:{PORT}")
        with contextlib.suppress(PyMongoError):
            servers.readdress(node, has_moved=True)
        return node.writable
