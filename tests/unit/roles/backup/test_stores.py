# SPDX-License-Identifier: GPL-3.0-or-later
"""Whom the queue of Redis and the buckets of MinIO are read from."""

from __future__ import annotations

import contextlib
import pathlib
import types
import typing as t
from unittest import mock

import pytest
from backup_program import NOW, Failure, code, part
from templates import render


def test_a_bucket_that_is_younger_than_the_backup_is_left_as_it_is(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    system, synced = part("minio.backup"), []
    (tmp_path / "manifest.json").write_text('{"buckets": {"old": {}, "ledger": {}}}')
    monkeypatch.setattr(system, "reach", lambda config, _ca_file: (config, NOW))
    monkeypatch.setattr(system, "copy_buckets", lambda *given: synced.extend(given[-1]) or ({}, []))

    def bring(only: str) -> None:
        system.bring({"buckets": ["old", "young"], "ledger": "ledger"}, "", tmp_path, None, {}, only)

    bring("")
    # In a new MinIO a drill would miss the ledger's entries.
    assert synced == ["old", "ledger"]
    assert code(lambda: bring("young")) == "NOT_THERE"


@pytest.mark.parametrize(
    ("replicas", "expected"),
    [
        ({"b": ("up", 100), "c": ("up", 120)}, "c"),  # the master had 110 when it was asked
        ({"b": ("down", 0), "c": ("up", 110)}, "c"),
        ({"b": ("down", 0)}, "BEHIND"),  # the master has to give it all its data
        ({}, "a"),
        ({"b": ("up", 100), "c": ("down", 120)}, "BEHIND"),
    ],
)
def test_whom_the_queue_is_read_from(monkeypatch: pytest.MonkeyPatch, replicas: dict[str, tuple[str, int]], expected: str) -> None:
    class Member:
        def __init__(self, name: str) -> None:
            self.name = name

        def info(self, _section: str) -> dict[str, t.Any]:
            if self.name == "a":
                return {"master_repl_offset": 110}
            return {"master_link_status": replicas[self.name][0], "slave_repl_offset": replicas[self.name][1]}

    redis = part("redis.dumping")
    monkeypatch.setattr(redis, "PATIENCE", 0)
    try:
        found = redis.source(Member("a"), list(map(Member, replicas))).name
    except Failure as exc:
        found = exc.code
    assert found == expected


@pytest.mark.parametrize(("able", "expected"), [({"a", "b"}, ""), ({"b"}, ""), (set(), "GONE")])
def test_buckets_are_read_where_all_drives_can_be_read(monkeypatch: pytest.MonkeyPatch, able: set[str], expected: str) -> None:
    """What a listing lacks would be taken for deleted."""

    def ask(host: str, _port: int, path: str, *_tls: object, **_options: object) -> t.ContextManager[t.Any]:
        status = 503 if path == "/minio/health/cluster/read" and host not in able else 200
        headers = {"Date": "Thu, 17 Dec 2026 14:30:00 GMT"}
        return contextlib.nullcontext(types.SimpleNamespace(status=status, headers=headers))

    minio, found = part("minio.backup"), []
    monkeypatch.setattr(minio.web, "request", ask)
    assert code(lambda: found.append(minio.reach({"members": ["a", "b"]}, "")[0]["endpoint"])) == expected
    assert {endpoint.removeprefix("https://") for endpoint in found} <= able


def test_a_restored_redis_loads_the_modules_of_the_servers():
    modules = ["/modules/rejson.so"]
    assert "loadmodule" not in render("redis", "config/data.conf") + part("redis.backup").scratch_settings({}, "x")
    for text in (render("redis", "config/data.conf", redis_modules=modules), part("redis.backup").scratch_settings({"modules": modules}, "x")):
        assert "loadmodule /modules/rejson.so" in text.splitlines()


@pytest.mark.parametrize(("left", "sent"), [(-1, [0]), (500, [500]), (0, []), (-2, [])])
def test_a_key_that_expires_during_the_copy_does_not_become_permanent(left, sent):
    reader, writer = mock.Mock(), mock.Mock()
    reader.pipeline().execute.return_value = [b"value", left]
    writer.pipeline().execute.return_value = [b"OK"] * len(sent)
    part("redis.copying").copy_batch(reader, writer, [b"lock"])
    assert [call.args[1] for call in writer.pipeline().restore.call_args_list] == sent


@pytest.mark.parametrize(("value", "used"), [(b"\xc2\x00\x00\x10\x00", 2**20), (b"\x0a5000000000", 5 * 10**9), (b"", 0)])
def test_the_memory_that_a_dump_of_redis_needs(tmp_path, value, used):
    (tmp_path / "dump").write_bytes(b"REDIS0012\xfa\x08used-mem" + value + b"\xfa\x08aof-base")
    assert part("redis.backup").used_memory(tmp_path / "dump") == used


def test_no_server_is_started_that_the_memory_cannot_hold():
    assert [code(lambda size=size: part("backup_base.resources").demand_memory(size, "It")) for size in (1, 2**60)] == ["", "NO_MEMORY"]
