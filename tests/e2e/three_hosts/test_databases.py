# SPDX-License-Identifier: GPL-3.0-or-later
"""`corrente db` finds the primary among several members."""

import contextlib
import re
import shlex
import subprocess
import urllib.parse

import pymongo
import pytest

from harness import demo, load, support

pytestmark = pytest.mark.long

PATH = "/api/v1/insights/"


def in_shell(host, script):
    return demo.typed(f"corrente db shell api mongodb --host {host} -- --quiet --eval {shlex.quote(script)}").text


@contextlib.contextmanager
def tunnel(service):
    """Yields the first line that the command prints."""
    words = ["timeout", "180", support.REPO / "tools/corrente", "-e", "demo", "db", "tunnel", "api", service]
    streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "text": True}
    with subprocess.Popen(words, cwd=support.REPO, env=support.environment(), **streams) as process:
        try:
            yield process.stdout.readline().strip()
        finally:
            process.terminate()


def test_a_shell_on_each_member_writes_to_the_primary():
    hosts = support.group("mongodb")
    for host in hosts:
        in_shell(host, f"db.e2e.replaceOne({{_id: '{host}'}}, {{}}, {{upsert: true}})")
        assert "OK" in demo.typed(f"corrente db shell api redis --host {host} -- set e2e {host}").text
    assert in_shell(hosts[0], "db.e2e.countDocuments()").split()[-1] == str(len(hosts))


def test_a_desktop_client_writes_through_the_tunnel():
    with tunnel("mongodb") as url, pymongo.MongoClient(url) as client:
        assert urllib.parse.urlsplit(url).hostname in ("localhost", "127.0.0.1")
        assert client.get_default_database().e2e.delete_many({}).deleted_count == len(support.group("mongodb"))


def test_a_dump_is_imported_and_the_graph_follows(tmp_path):
    token = load.token()
    with load.Load(token, pause=0.1) as dumped:
        pass
    demo.typed(f"corrente db dump api mongodb -o {tmp_path}/api.dump")
    assert load.ask(token, "DELETE", PATH + dumped.name(1))[0] == 204
    assert load.ask(token, "PUT", PATH + "after-the-dump", {"title": "later"})[0] == 201
    shown = demo.typed(f"corrente db import api mongodb -f {tmp_path}/api.dump --yes").text
    assert re.search(r"To undo that, run: corrente .*db import", shown), shown
    assert dumped.lost() == [] and load.ask(token, "GET", PATH + "after-the-dump")[0] == 404
    code, around = load.ask(token, "GET", f"{PATH}{dumped.name(0)}/neighbours")
    assert (code, [link["target"] for link in around["links"]]) == (200, [dumped.name(1)])
