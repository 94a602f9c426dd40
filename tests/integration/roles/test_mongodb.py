# SPDX-License-Identifier: GPL-3.0-or-later
"""A real server takes the configuration of the role mongodb."""

from __future__ import annotations

import contextlib
import pathlib
import typing as t

import pytest
from authority import Authority
from mongodb_role import KEY, render
from mongodb_servers import Member, wait_for


@pytest.mark.servers
@pytest.mark.parametrize("changes", [{}, {"mongodb_oplog_min_hours": 24, "mongodb_parameters": {"cursorTimeoutMillis": 60000, "ttlMonitorEnabled": True}}])
def test_the_server_takes_the_configuration(tmp_path: pathlib.Path, changes: dict[str, t.Any]) -> None:
    authority = Authority(tmp_path)
    member = Member(tmp_path, authority, "platform")
    member.keyfile.write_text(render("secrets/keyfile"))
    text = render("config/mongod.conf", **changes)
    files = {"/run/secrets/keyfile": member.keyfile, "/live/tls/private/mongod.pem": member.pem, "/live/tls/ca.crt": authority.file}
    for there, here in {"192.0.2.11": "127.0.0.1", "27017": member.port, "/data/db": tmp_path / "db", **files}.items():
        text = text.replace(there, str(here))
    member.config.write_text(text)
    wanted = {"enableLocalhostAuthBypass": False, "shutdownTimeoutMillisForSignaledShutdown": 5000, **changes.get("mongodb_parameters", {})}
    with contextlib.closing(member.start()), member.client("__system", KEY, authSource="local", authMechanism="SCRAM-SHA-256") as client:
        options = wait_for(lambda: client.admin.command("getCmdLineOpts"), "the server starts")["parsed"]
        parameters = client.admin.command("getParameter", **dict.fromkeys(wanted, 1))
    assert (options["net"]["tls"]["mode"], options["security"]["authorization"]) == ("requireTLS", "enabled")
    assert options["storage"].get("oplogMinRetentionHours") == changes.get("mongodb_oplog_min_hours")
    assert {name: parameters[name] for name in wanted} == wanted
