# SPDX-License-Identifier: GPL-3.0-or-later
"""Recovery points on real servers. ../postgresql/test_backups.py has those of PostgreSQL."""

import json
import os
import types

import pytest
from authority import Authority
from backup_host import BackupHost, backed_up
from store_servers import MinIO, MongoDB, Redis
from volume_hosts import CLIENT, PASSWORD, VolumeHost

from ansible_collections.novacorrente.platform.plugins.module_utils._base.locks import locked

pytestmark = pytest.mark.servers

# The application's data, then a write to another application's and its count.
STORES = {
    MongoDB: ("shop", lambda one: one.client.blog.a.insert_one({}), lambda one: one.client.blog.a.count_documents({})),
    Redis: ("3", lambda one: one.client.incr("a"), lambda one: int(one.client.get("a"))),
    MinIO: (
        "shop",
        lambda one: one.write(one.read()["one"], bucket="plain"),
        lambda one: len(list(one.client.list_objects("plain"))),
    ),
}


def words(do, **request):
    return "point", f"--request={json.dumps({'do': do, **request})}"


def returning(point, name, resumes=False):
    return words("return", point=point, aside={"name": name, "apps": ["shop"]}, resumes=resumes)


@pytest.mark.parametrize("kind", [Redis, pytest.param(MongoDB, marks=pytest.mark.rare), pytest.param(MinIO, marks=pytest.mark.rare)])
def test_a_killed_return_is_repeated_and_undone(tmp_path, kind):
    server, (name, write_other, count_other) = kind(tmp_path), STORES[kind]
    with backed_up(server) as host:
        host.back_up()
        server.write("one", "before")
        write_other(server)
        asked = {"name": "r1", "apps": ["shop"], "data": {kind.tier: [name]}}
        point = host.succeed(*words("make", point=asked, seconds=120))
        server.write("one", "migrated")
        server.write("two", "added")
        write_other(server)
        print(f"The point of {kind.tier} took {point['time'] - point['began']:.1f} s.")
        with host.paused(f"programs.{kind.tier}.backup:bring:", *returning(point, "r2"), kill=True):
            pass
        undo = host.succeed(*returning(point, "r3", resumes=True))["undo"]
        assert (server.read(), count_other(server), undo["name"]) == ({"one": "before"}, 2, "r2")
        assert "undo" in host.succeed(*returning(undo, "r4"))
        assert server.read() == {"one": "migrated", "two": "added"}


def test_a_point_that_takes_too_long_is_given_up(tmp_path):
    with backed_up(Redis(tmp_path)) as host:
        with locked(host.set.with_suffix(".lock")):
            point = host.succeed(*words("make", point={"data": {"redis": ["3"]}}, seconds=1))
        assert (point["data"], point["problems"]) == ({}, ["redis: it was not ready within 1 s"])
        host.back_up()


def test_a_slow_point_reports_its_work_and_is_listed_once(tmp_path):
    request = words("make", point={"name": "r1", "data": {"redis": ["3"]}}, seconds=120, required=True, interval=1)
    with backed_up(Redis(tmp_path)) as host:
        with locked(host.set.with_suffix(".lock")):
            answers = [host.succeed(*request) for _request in range(2)]
            assert "redis: " in answers[-1]["working"] and host.succeed(*words("list"))["points"] == []
        while "working" in answers[-1] and len(answers) < 100:
            answers.append(host.succeed(*request))
        assert answers[-1]["data"] == {"redis": ["3"]} and host.succeed(*words("list"))["points"] == answers[-1:]
        assert host.succeed(*words("check", point=answers[-1])) == {}


@pytest.mark.parametrize("required", [True, False])
def test_a_copy_that_no_repository_takes_is_no_point(tmp_path, required):
    with backed_up(Redis(tmp_path)) as host:
        host.back_up()
        (config,) = [file for file in tmp_path.rglob("config") if (file.parent / "snapshots").is_dir()]
        config.unlink()
        config.write_text("damaged")
        point = host.succeed(*words("make", point={"data": {"redis": ["3"]}}, seconds=120, required=required))
        assert point["problems"][0].startswith("redis: ")
        # A failed point is listed only if a migration follows it.
        assert host.succeed(*words("list"))["points"] == ([] if required else [point])


@pytest.mark.skipif(os.geteuid() != 0, reason="the agent needs root for chroot")
def test_only_the_volumes_of_the_point_are_read_and_returned(tmp_path):
    authority = Authority(tmp_path)
    with VolumeHost(tmp_path / "member", authority).serving() as member:
        leaf = authority.leaf(*CLIENT)
        server = types.SimpleNamespace(tier="volumes", folder=tmp_path, ca_file=authority.file)
        server.config = {"certificate": leaf.certificate, "key": leaf.key, "agents": {"one": member.address}}
        server.config["apps"], server.login = {"shop": ["one"]}, {"password": PASSWORD}
        host, own, other = BackupHost(server), member.write("own/a", "first"), member.write("other/a", "first")
        host.succeed("run")
        own.write_text("before")
        other.write_text("newer")
        asked = {"name": "r1", "apps": ["shop"], "data": {"volumes": ["shop/own", "shop/unknown"]}}
        point = host.succeed(*words("make", point=asked, seconds=120))
        moved = own.rename(own.with_name("b"))
        print(f"The point of volumes took {point['time'] - point['began']:.1f} s.")
        assert (host.set / "shop/other/one/a").read_text() == "first"
        undo = host.succeed(*returning(point, "r2"))["undo"]
        assert (own.read_text(), moved.exists(), other.read_text()) == ("before", False, "newer")
        host.succeed(*returning(undo, "r3"))
        assert (own.exists(), moved.read_text()) == (False, "before")
