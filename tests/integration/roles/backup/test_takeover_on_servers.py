# SPDX-License-Identifier: GPL-3.0-or-later
"""A standby continues the first backup host's sets. ../postgresql/test_backup_takeover.py has PostgreSQL."""

import contextlib
import json
import os
import socket
import time
import types

import pytest
from authority import Authority
from backup_host import BackupHost, backed_up
from backup_repositories import RepositoryServer, settings_of
from store_servers import MongoDB, Redis
from volume_hosts import CLIENT, PASSWORD, VolumeHost

pytestmark = [pytest.mark.servers, pytest.mark.rare]


def two_hosts(server):
    """The first backup host and the standby, and their restic servers."""
    hosts, repositories = [], []
    for name in ("first", "standby"):
        host = BackupHost(server)
        host.directory = server.folder / name
        host.set = host.directory / "sets" / server.tier
        hosts.append(host)
        repositories.append(RepositoryServer(host.directory, server.authority))
    for host, own in zip(hosts, repositories, strict=True):
        host.more = settings_of(own, repositories)
    return (*hosts, *(each.on for each in repositories))


@contextlib.contextmanager
def address_of_a_host_that_is_off():
    """Linux drops the connections to a port whose queue is full."""
    with socket.create_server(("127.0.0.1", 0), backlog=0) as full, socket.create_connection(full.getsockname()):
        yield f"127.0.0.1:{full.getsockname()[1]}"


@pytest.mark.parametrize("kind", [Redis, MongoDB])
def test_the_first_host_learns_of_a_restore_and_a_point_of_the_standby(tmp_path, kind):
    server = kind(tmp_path)
    first, standby, first_on, standby_on = two_hosts(server)
    with backed_up(server), standby_on():
        with first_on():
            server.write("one", "first")
            moment = first.back_up()
            # An entry that the restore removes.
            with (first.directory / "ledger.jsonl").open("a") as journal:
                journal.write(json.dumps({"tier": kind.tier, "number": 1, "time": time.time()}) + "\n")
        server.write("one", "damaged")
        report = standby.restore("--to", moment)
        assert (server.read(), report["lost"]) == ({"one": "first"}, [])
        assert any("does not answer" in note for note in report["notes"])
        server.write("one", "outage")
        request = {"do": "make", "seconds": 120, "point": {"name": "r1", "apps": ["shop"], "data": {}}}
        standby.succeed("point", f"--request={json.dumps(request)}")
        standby.back_up()
        with first_on():
            server.write("one", "damaged")
            first.restore("--no-safety-copy")
            assert server.read() == {"one": "outage"}
            state = first.succeed("run", "--scheduled")[kind.tier]
            notes = ["A restore has replaced data, so the backups begin again with a full dump."]
            assert (state["kept"], state["notes"], "gap" in state) == (2, notes if kind is MongoDB else [], False)
            assert {point["name"] for point in first.succeed("point")["points"]} == {"r1", report["undo"]}
            assert standby.succeed("run", "--scheduled") == {}
            assert 1 not in [number for number, _time in json.loads((first.set / "manifest.json").read_text())["ledger"]]


@pytest.mark.skipif(os.geteuid() != 0, reason="the agent needs root for chroot")
def test_the_standby_s_snapshot_keeps_the_volumes_of_the_host_that_is_off(tmp_path):
    authority = Authority(tmp_path)
    leaf = authority.leaf(*CLIENT)
    server = types.SimpleNamespace(tier="volumes", folder=tmp_path, ca_file=authority.file, authority=authority)
    first, standby, first_on, standby_on = two_hosts(server)
    one, two = (VolumeHost(tmp_path / name, authority) for name in ("one", "two"))
    with one.serving(), two.serving(), standby_on():
        agents = {"one": one.address, "two": two.address}
        server.config = {"certificate": leaf.certificate, "key": leaf.key, "apps": {"shop": ["one", "two"]}}
        server.config["agents"], server.login = agents, {"password": PASSWORD}
        files = [member.write("files/a", "before") for member in (one, two)]
        with first_on():
            first.succeed("run")
        files[1].write_text("outage")
        with address_of_a_host_that_is_off() as agents["one"]:
            state = standby.succeed("run")["volumes"]
        assert state["notes"][0].startswith("one does not answer") and "shop/files" in state["notes"][0]
        agents["one"] = one.address
        for file in files:
            file.write_text("damaged")
        with first_on():
            first.restore("--no-safety-copy")
            assert [file.read_text() for file in files] == ["before", "outage"]
            assert first.succeed("run")["volumes"]["notes"] == []
