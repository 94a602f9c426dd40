# SPDX-License-Identifier: GPL-3.0-or-later
"""The verbs of a working day."""

import contextlib
import gzip
import json
import os
import re
import secrets
import signal
import socket
import ssl
import subprocess
import urllib.error
import urllib.parse
import urllib.request
import uuid

import pexpect
import psycopg2
import pytest
import redis
from plays import write_files

from harness import pages, support, visitors
from harness.installed import WITHOUT_PLAYBOOKS

pytestmark = pytest.mark.long

WAITS = ("python", "-uc", "import os, time; print(os.environ['DATABASE_URL']); time.sleep(987)")
LEFTOVERS = "docker ps -aq -f name=platform-run; pgrep -fa 'sleep[(]987|platform-ru[n] '; true"
VALUES = {"ODD": "hush {{ 1 }} ${A} ${postgresql.url} '\"\\ é\ntwo\n\n", "GREETING": "{{ a }} ${B} $C", "UMASK": "027"}
TRAILER = b"-- PostgreSQL database dump complete"


@pytest.mark.parametrize("verb", ["run", "exec"])
def test_arguments_streams_and_the_exit_status_pass_through(notes, verb):
    words = ["a b", "it's", '"q"', "$HOME", "`id`", "", "*", "a\nb", "-e", "--", "ç", "{{ x }}", secrets.token_hex(4)]
    program = "import json, sys; sys.stdout.buffer.write(sys.stdin.buffer.read()); json.dump(sys.argv[1:], sys.stderr)"
    data = bytes(range(256)) + b"\n~.\n" + os.urandom(3_000_000)
    done = notes.corrente(verb, "web", "--", "python", "-c", f"{program}; sys.exit(42)", *words, given=data, status=42)
    assert (json.loads(done.stderr), done.stdout) == (words, data)
    entry = json.loads(notes.site.on_host("journalctl -t platform-audit --facility=authpriv -o cat -n 1"))
    assert (entry["event"], entry["user"], entry["command"][3:]) == (verb, "operator", words)


@pytest.mark.parametrize(("verb", "end"), [("run", "Ctrl-C"), ("exec", "lost connection")])
def test_no_process_list_has_a_secret_and_an_interruption_leaves_nothing(notes, verb, end):
    with notes.started(verb, "web", "--", *WAITS) as process:
        password = process.stdout.readline().decode().split(":")[2].partition("@")[0]
        assert len(password) > 15 and notes.site.on_host(LEFTOVERS)
        assert password not in subprocess.check_output(["ps", "-eww", "-o", "args"], text=True, errors="replace")
        assert password not in notes.site.on_host("ps -eww -o args; docker inspect $(docker ps -q)")
        if end == "Ctrl-C":
            os.killpg(process.pid, signal.SIGINT)
        else:
            notes.site.on_host("pkill -9 -u operator sshd")
        assert process.wait(30) == (130 if end == "Ctrl-C" else 255)
    support.wait_for("the clean-up", lambda: notes.site.on_host(LEFTOVERS) == "", 60, 1)


def test_a_shell_in_a_terminal_cancels_a_query(notes):
    child = notes.terminal("db", "shell", "web", "postgresql")
    child.expect("web=>")
    child.sendline("SELECT pg_sleep(600);")
    waits = b"SET ROLE NONE; SELECT wait_event FROM pg_stat_activity;"
    support.wait_for("the query", lambda: "PgSleep" in notes.sql(waits), 30)
    child.sendintr()
    child.expect("(?s)canceling statement.*web=>")
    child.sendeof()
    child.expect(pexpect.EOF)


def test_logs_show_visitors_and_services_and_no_checks(notes):
    def seen_at_the_edge():
        return notes.corrente("logs", "edge", "--since=5m", "--grep=seen-at-the-edge").stdout

    notes.site.visit("/other/seen-at-the-edge")
    support.wait_for("the edge's line", seen_at_the_edge, 20, 1)
    lines = [json.loads(line) for line in notes.corrente("logs", "other", "--json").stdout.splitlines()]
    assert lines == sorted(lines, key=lambda line: line["time"]) and "seen-at-the-edge" in str(lines)
    assert "node1/server" in notes.said("logs", "postgresql")
    assert len(notes.corrente("logs", "prometheus", "-n", "3").stdout.splitlines()) == 3


def test_the_tunnel_reaches_the_entry_page_and_ends_with_a_killed_command(notes):
    with notes.started("open", "--no-browser") as process:
        url = process.stdout.readline().decode().strip()
        trust = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=notes.project.ca_file()))
        with pytest.raises(urllib.error.HTTPError, match="401"):
            urllib.request.build_opener(trust, urllib.request.ProxyHandler({})).open(url, timeout=30)
        process.kill()

    def is_closed():
        with socket.socket() as client:
            return client.connect_ex(("127.0.0.1", urllib.parse.urlsplit(url).port)) != 0

    support.wait_for("the tunnel's end", is_closed, 20, 1)


def test_a_desktop_client_reads_through_the_tunnel_and_its_login_ends_with_it(notes):
    line = pages.command("docs/guides/dump-and-import.md", "db tunnel").replace(" shop ", " web postgresql ")
    with notes.started(*line.split()[1:]) as process:
        url = process.stdout.readline().decode().strip()
        with contextlib.closing(psycopg2.connect(url)) as connection, connection.cursor() as cursor:
            connection.autocommit = True
            cursor.execute("SELECT count(*) FROM notes")
            assert cursor.fetchone()[0] > 0
            cursor.execute("SET default_transaction_read_only = off")
            with pytest.raises(psycopg2.errors.InsufficientPrivilege):
                cursor.execute("DELETE FROM notes")
        with pytest.raises(psycopg2.OperationalError, match="permission denied for database"):
            psycopg2.connect(url.replace("/web?", "/other?"))
        process.kill()
    support.wait_for("the login's end", lambda: "tunnel-reader" not in notes.sql(b"TABLE pg_roles"), 30, 1)
    with notes.started("db", "tunnel", "web", "redis") as process:
        url = process.stdout.readline().decode().strip()
        with redis.Redis.from_url(url, ssl_ca_certs=str(notes.project.ca_file())) as client:
            assert client.set("through-the-tunnel", 1) and client.delete("through-the-tunnel")
        process.kill()


def test_doctor_passes_and_names_the_fix_of_a_wrong_login(notes):
    shown = notes.said("doctor")
    assert "pass validation" in shown and f"Set its A record to {notes.site.address}" in shown
    assert "ssh-add" in notes.refused("doctor", "-u", "nobody")


def test_blocked_names_the_rule_and_the_exclusion(notes):
    request = uuid.uuid4().hex
    assert notes.site.visit("/search?q=%3Cscript%3Eprivate", headers={"X-Request-ID": request})[0] == 403
    shown = notes.said("blocked", request)
    assert "path: /search, rules: [100], targets: ['ARGS:q']," in shown and "private" not in shown


def test_a_dump_is_imported_and_a_bad_one_changes_nothing(notes):
    def sql(statement):
        return notes.corrente("db", "shell", "other", "postgresql", "--", "-Atqc", statement).stdout

    def as_in_the_guide(having):
        return pages.command("docs/guides/dump-and-import.md", having).replace(" shop ", " other postgresql ")

    # The platform's own checks add rows to the application's table.
    sql("CREATE TABLE kept AS SELECT 'dumped' AS word")
    notes.type(as_in_the_guide("db dump shop -o"))
    plain = notes.corrente("db", "dump", "other", "postgresql", "--plain").stdout
    sql("UPDATE kept SET word = 'later'")
    for bad in (plain[: len(plain) // 2], gzip.compress(plain.replace(TRAILER, b"SELECT 1/0;\n" + TRAILER))):
        assert "as it was" in notes.refused("db", "import", "other", "postgresql", "--yes", given=bad)
    assert sql("TABLE kept") == b"later\n"
    notes.type(as_in_the_guide("db import shop -f") + " --yes")
    (notes.directory / "shop.dump").unlink()
    assert sql("TABLE kept") == b"dumped\n" and notes.count(0)[0] == 200


def test_an_import_under_writes_and_its_undo_lose_no_write(notes):
    """The worker shares the database of web. The ballast makes the saved copy take a moment."""
    dump = notes.corrente("db", "dump", "web", "postgresql").stdout
    notes.sql(b"CREATE TABLE ballast AS SELECT md5(n::text) FROM generate_series(1, 500000) n")
    earlier, notes.acknowledged = notes.acknowledged, set()
    with visitors.traffic(notes.write, 4) as writes, visitors.traffic(notes.count, 1) as others:
        shown = notes.said("db", "import", "web", "postgresql", "--yes", given=dump)
    imported = set(notes.stored()["rows"])
    with visitors.traffic(notes.read, 4) as reads:
        notes.type(re.search(r"To undo that, run: (corrente .*\.dump)", shown)[1] + " --yes")
    undone = set(notes.stored()["rows"])
    notes.sql(b"DROP TABLE ballast")
    written, notes.acknowledged = notes.acknowledged, earlier
    failed = [line for line in writes.failures + reads.failures if line.split()[3] != "503"]
    lost = written - imported - undone
    print(f"{len(lost)} of {len(written)} acknowledged writes are in neither state, and {len(failed)} requests failed")
    print(f"{len(writes.failures)} writes got no 200\n{shown}")
    assert (lost, failed) == (set(), [])
    assert written - imported and written - undone
    others.assert_none_failed("the other application")


def test_scale_adds_a_container_and_a_refused_one_edits_nothing(notes):
    apps = notes.project.inventory() / "group_vars/all/apps.yml"
    entries = apps.read_text()
    assert "replicas" in notes.refused("scale", "web", "33") and apps.read_text() == entries
    with notes.unnoticed("scale"):
        notes.corrente("scale", "web", "2")
    assert "Nothing to change" in notes.said("playbook", "plan")
    (member,) = json.loads(notes.corrente("status", "web", "--json").stdout)["members"]
    assert member["containers"] == 2 and apps.read_text().replace("    replicas: 2\n", "") == entries


def test_secrets_and_variables_arrive_unchanged_and_are_shown_nowhere(notes):
    notes.corrente("secrets", "set", "ODD", "--app", "other", given=VALUES["ODD"].encode())
    lines = "".join(f"{name}='{VALUES[name]}'\n" for name in ("GREETING", "UMASK"))
    write_files(notes.machine.home, {".env": lines})
    notes.corrente("env", "import", notes.machine.home / ".env", "--app", "other")
    shown = notes.said("deploy", "other")
    assert {name: notes.site.python("other", f"import os; print(repr(os.environ['{name}']))") for name in VALUES} == {
        name: repr(value) for name, value in VALUES.items()
    }
    assert "hush" not in shown + notes.site.on_host("docker inspect $(docker ps -q)")
    assert notes.machine.run("grep", "-rIl", "hush", "inventories") == (1, "")


def test_a_restart_replaces_only_the_containers_of_its_tier(notes):
    before = {name: notes.site.container_of(name) for name in ("web", "other")}
    with notes.unnoticed("a restart"):
        shown = notes.said("restart", "other", **WITHOUT_PLAYBOOKS)
    assert "Restarted in" in shown, shown
    assert [name for name in before if notes.site.container_of(name) != before[name]] == ["other"]
