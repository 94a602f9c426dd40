# SPDX-License-Identifier: GPL-3.0-or-later
"""The check before a restore on real servers: it changes no data, and refuses what the store would."""

import json
import os
import types

import pytest
from authority import Authority
from backup_host import BackupHost, backed_up
from store_servers import Redis
from volume_hosts import CLIENT, PASSWORD, VolumeHost

pytestmark = pytest.mark.servers


def point(host, do, **request):
    return host.succeed("point", f"--request={json.dumps({'do': do, **request})}")


def test_redis_keeps_its_keys_unless_those_of_the_point_fit(tmp_path):
    server = Redis(tmp_path)
    with backed_up(server) as host:
        for number in range(8):
            server.write(f"old{number}", os.urandom(1 << 19).hex())
        made = point(host, "make", point={"name": "r1", "apps": ["shop"], "data": {"redis": ["3"]}}, seconds=120)
        asked = {"point": made, "aside": {"name": "r2", "apps": ["shop"]}, "resumes": False}
        database = server.connect(server.client.connection_pool.connection_kwargs["port"], 3)
        database.flushdb()
        server.write("new", "small")
        server.client.config_set("maxmemory", server.client.info("memory")["used_memory"] + (3 << 20))
        assert point(host, "try", **asked)["problem"].startswith("NO_ROOM")
        assert point(host, "return", **asked)["unchanged"].startswith("NO_ROOM")
        assert server.read() == {"new": "small"}
        # Keys that the rollback removes make room.
        server.client.config_set("maxmemory", 0)
        for number in range(8):
            server.write(f"new{number}", os.urandom(1 << 19).hex())
        server.client.config_set("maxmemory", server.client.info("memory")["used_memory"] + (3 << 20))
        assert point(host, "try", **asked) == {}


@pytest.mark.skipif(os.geteuid() != 0, reason="the agent needs root for chroot")
def test_the_check_of_volumes(tmp_path):
    authority = Authority(tmp_path)
    with VolumeHost(tmp_path / "member", authority).serving() as member:
        leaf = authority.leaf(*CLIENT)
        server = types.SimpleNamespace(tier="volumes", folder=tmp_path, ca_file=authority.file)
        server.config = {"certificate": leaf.certificate, "key": leaf.key, "agents": {"one": member.address}}
        server.config["apps"], server.login = {"shop": ["one"]}, {"password": "wrong"}
        host, file = BackupHost(server), member.write("own/a", "good")
        host.succeed("run")
        file.write_text("damage")
        assert host.refusal() == "REFUSED"
        server.login = {"password": PASSWORD}
        assert host.refusal("--no-safety-copy", "--to=2020-01-01T00:00:00Z") == "OUT_OF_REACH"
        assert host.refusal("--only=shop/typo") == "NOT_THERE"
        host.succeed("check")
        assert file.read_text() == "damage"
        host.restore()
        assert file.read_text() == "good"
