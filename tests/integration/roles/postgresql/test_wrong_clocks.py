# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups of a real server whose clock jumps. libfaketime moves the clock of its processes, and of no others."""

from __future__ import annotations

import contextlib
import glob
import json
import time

import postgresql_servers as servers
import pytest
from backup_program import part
from postgresql_backups import ask, cluster

LIBRARY = next(iter(glob.glob("/usr/lib/*/faketime/libfaketime.so.1")), "")
# Only the server gets the library. With it, Patroni's own time.sleep() would fail.
PRELOAD = """
import os, subprocess
start = subprocess.Popen.__init__
def preloading(self, words, *more, **options):
    if str(words[0]).endswith("postgres"):
        options["env"] = {**(options.get("env") or os.environ), "LD_PRELOAD": "/faketime.so"}
    start(self, words, *more, **options)
subprocess.Popen.__init__ = preloading
"""
YEAR = 365 * 86400
pytestmark = [
    pytest.mark.servers,
    pytest.mark.rare,
    pytest.mark.skipif(not (servers.IMAGE and LIBRARY), reason="needs POSTGRESQL_TEST_IMAGE and libfaketime"),
]


@pytest.fixture(scope="module")
def platform(tmp_path_factory):
    home = tmp_path_factory.mktemp("postgresql")
    (home / "clock").mkdir(mode=0o755)
    set_clock(home, 0)
    (home / "clock/sitecustomize.py").write_text(PRELOAD)
    environment = {
        "PYTHONPATH": "/clock",
        "FAKETIME_DONT_FAKE_MONOTONIC": "1",
        "FAKETIME_TIMESTAMP_FILE": "/clock/offset",
        "FAKETIME_NO_CACHE": "1",
        "NO_FAKE_STAT": "1",
    }
    volumes = [f"{LIBRARY}:/faketime.so:ro", f"{home}/clock:/clock:ro"]
    with cluster(home, members=1, environment=environment, volumes=volumes) as found:
        yield found


@pytest.fixture
def url(platform):
    found = platform.url("session")
    ask(found, "DROP TABLE IF EXISTS notes", "CREATE TABLE notes (number int)", "INSERT INTO notes VALUES (1)")
    return found


def set_clock(home, seconds):
    (home / "clock/new").write_text(f"+{seconds}\n")
    (home / "clock/new").replace(home / "clock/offset")


@contextlib.contextmanager
def ahead(platform, seconds):
    set_clock(platform.home, seconds)
    try:
        ((shown,),) = platform.sql("SELECT extract(epoch FROM now())::float")
        assert float(shown) > time.time() + seconds - 60
        yield
    finally:
        set_clock(platform.home, 0)


def add(platform, *numbers):
    for number in numbers:
        platform.sql(f"INSERT INTO public.notes VALUES ({number})")


def notes(platform):
    return [number for (number,) in platform.sql("SELECT number FROM public.notes ORDER BY 1")]


@pytest.mark.parametrize("asked", ["a time", "newest of format version 3"])
def test_a_commit_from_a_clock_that_was_ahead_ends_no_restore(platform, backups, url, asked):
    backups.back_up()
    with ahead(platform, 7200):
        add(platform, 2)
    add(platform, *range(3, 11))
    time.sleep(1.1)
    moment = int(time.time())
    add(platform, 11)
    manifest = backups.back_up()
    if "version 3" in asked and manifest.pop("mark", None):
        (backups.set / "manifest.json").write_text(json.dumps(manifest))
        settings = part("backup_base.settings").Settings.load(backups.home / "commands.backup.json")
        assert part("backup.jobs").store(settings, "postgresql", manifest, {"kept": 0}) == []
    platform.sql("DELETE FROM public.notes")
    backups.restore(moment if asked == "a time" else None, "--only=shop")
    assert notes(platform) == list(range(1, 11 if asked == "a time" else 12))
