# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups, drills and restores of a real MinIO: unusual names and metadata, long listings, and damage."""

from __future__ import annotations

import datetime
import gzip
import io
import os

import pytest
from backup_host import backed_up
from minio.commonconfig import COMPLIANCE, Tags
from minio.objectlockconfig import DAYS, ObjectLockConfig
from minio.sse import SseCustomerKey
from store_servers import MinIO

pytestmark = pytest.mark.servers

BUCKETS = ("shop", "plain")
NAMES = ["a b+c%20&?#~*", "x\uff0fy", "q\u201br", "tab\tx", "line\nx", "c\x01x", " lead ", "back\\slash", "l" * 255]
NAMES += ["\u00e9", "e\u0301", "\U0001f600", "report-v2024-01-02-030405-000.txt", "folder/", "full/", "full/x"]
METADATA = {
    "headers": {"Content-Encoding": "gzip", "Cache-Control": "max-age=3", "Content-Disposition": "inline;  a=b"},
    "like a file's": {"mode": "dark", "uid": "u-1", "mtime": "4000000000"},
    "large": {"key": "v" * 1900},
}


@pytest.fixture
def host(tmp_path):
    with backed_up(MinIO(tmp_path)) as found:
        yield found


def described(client, bucket, name):
    headers = client.stat_object(bucket, name).metadata
    kept = {key: value for key, value in headers.items() if key.lower().startswith(("c", "etag", "x-amz-meta"))}
    return kept, client.get_object_tags(bucket, name)


def test_names_metadata_tags_and_an_object_from_a_clock_that_was_ahead_come_back(host):
    client, data, tags = host.server.client, gzip.compress(b"text"), Tags.new_object_tags()
    names = {name: "" if name.endswith("/") else name for name in NAMES}
    for bucket in BUCKETS:
        for name, value in names.items():
            host.server.write(name, value, bucket)
    tags["a b"] = "c+d"
    for kind, metadata in METADATA.items():
        client.put_object("shop", kind, io.BytesIO(data), len(data), "text/x-page", metadata, tags=tags)
    pages = {kind: described(client, "shop", kind) for kind in METADATA}
    ahead = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=365)
    # MinIO's own replication sets an object's time by this header.
    client._put_object("shop", "ahead", b"text", {"x-minio-source-mtime": f"{ahead:%Y-%m-%dT%H:%M:%SZ}"})
    assert client.stat_object("shop", "ahead").last_modified.date() == ahead.date()
    moment = f"--to={host.back_up()}"
    host.succeed("drill")

    for kind in METADATA:
        client.put_object("shop", kind, io.BytesIO(data), len(data))
    for _ in range(2):
        host.restore(moment, "--no-safety-copy")
        assert {kind: described(client, "shop", kind) for kind in METADATA} == pages
        # The second restore adds no version.
        assert len(list(client.list_objects("shop", "headers", include_version=True))) == 3

    host.recover()
    for kind in METADATA:
        assert described(host.server.client, "shop", kind) == pages[kind]
        host.server.client.remove_object("shop", kind)
    assert [host.server.read(bucket) for bucket in BUCKETS] == [{**names, "ahead": "text"}, names]


@pytest.mark.rare
def test_a_locked_bucket_with_more_versions_than_one_listing_holds(host):
    server, wanted = host.server, {"large": os.urandom(10 << 20).hex()}
    server.client.set_object_lock_config("shop", ObjectLockConfig(COMPLIANCE, 1, DAYS))
    server.write("large", wanted["large"])
    for number in range(700):
        name = f"mar\u00e7o +{number}"
        server.write(name, "first")
        server.write(name, "second")
        if number % 2:
            server.client.remove_object("shop", name)
        else:
            server.write(name, wanted.setdefault(name, str(number)))
    host.back_up()
    written = (host.set / "shop/large").stat().st_ctime_ns
    host.back_up()
    assert (host.set / "shop/large").stat().st_ctime_ns == written
    for name in (*wanted, "new"):
        server.write(name, "damage")
    host.restore()
    assert server.read() == wanted


@pytest.mark.rare
def test_writes_during_a_restore_stay_in_a_bucket_without_versions(host):
    for name in ("damaged", "rewritten"):
        host.server.write(name, "old", "plain")
    host.back_up()
    for name in ("damaged", "rewritten", "stray", "reused"):
        host.server.write(name, "damage", "plain")
    during = dict.fromkeys(["rewritten", "reused", "new"], "during")
    with host.paused("programs.backup.replacement:set_aside:", "restore", "--into-place"):
        for name, value in during.items():
            host.server.write(name, value, "plain")
    assert host.server.read("plain") == {"damaged": "old", **during}


@pytest.mark.rare
def test_a_damaged_object_stops_only_the_restore_of_its_bucket(host):
    def write_all(value):
        for bucket, name in (("shop", "bad"), ("shop", "good"), ("plain", "good")):
            host.server.write(name, value, bucket)

    write_all("old")
    host.back_up()
    file = host.set / "shop/bad"
    written = file.stat().st_mtime_ns
    file.write_text("olt")
    os.utime(file, ns=(written, written))
    host.back_up()
    write_all("live")
    for command in (["drill"], ["restore", "--into-place", "--no-safety-copy"]):
        done = host.run(*command)
        assert done.code == 1 and "shop/bad" in done.errors
    host.restore("--no-safety-copy", "--only=plain")
    assert (host.server.read("plain"), host.server.read()) == ({"good": "old"}, {"good": "live", "bad": "live"})
    host.restore("--no-safety-copy", "--accept-damage")
    assert host.server.read() == {"good": "old", "bad": "live"}


@pytest.mark.rare
def test_an_unreadable_object_does_not_stop_the_backup_of_the_others(host):
    client, key = host.server.client, SseCustomerKey(bytes(32))
    client.put_object("plain", "sealed", io.BytesIO(b"x"), 1, sse=key)
    host.server.write("open", "old", "plain")
    done = host.run("run")
    assert done.code == 1 and "SKIPPED" in done.errors and "plain/sealed" in done.errors
    client.remove_object("plain", "open")
    host.restore()
    assert client.get_object("plain", "open").data == b"old"
    assert client.get_object("plain", "sealed", ssec=key).data == b"x"
