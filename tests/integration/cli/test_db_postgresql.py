# SPDX-License-Identifier: GPL-3.0-or-later
"""`corrente db` against a real PostgreSQL, with the rights that the role gives."""

import contextlib
import json
import os
import pty
import re
import select
import shlex
import signal

import psycopg2
import pytest
from database_members import ADDRESS, Site, account, eventually
from postgresql_member import FILES, START, add_accounts, sql

pytestmark = pytest.mark.servers

DATA = r"""
CREATE EXTENSION citext; CREATE SCHEMA "other; one";
CREATE FUNCTION zero() RETURNS int BEGIN ATOMIC SELECT 0; END;
CREATE FUNCTION fine(int) RETURNS bool LANGUAGE plpgsql AS $$ BEGIN RETURN $1 > zero();
GRANT ALL ON item TO PUBLIC;
END $$;
CREATE TABLE item (id serial PRIMARY KEY, name citext, raw bytea);
INSERT INTO item (name, raw) SELECT E'é''\\.\nDROP DATABASE blog;\n\\connect x ' || n, '\x00ff'
  FROM generate_series(1, 300) n;
CREATE TABLE "other; one".part (id int REFERENCES item); INSERT INTO "other; one".part VALUES (7);
CREATE MATERIALIZED VIEW total AS SELECT count(*) FROM item;
GRANT SELECT ON item TO app_shop; SELECT lo_from_bytea(4711, 'large');
"""
CONTENT = """
SELECT item::text, nextval_is.last_value, lo_get(4711)::text, (TABLE total), pg_get_functiondef('fine'::regproc)
FROM item, item_id_seq nextval_is ORDER BY id
"""
SLEEPING = "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'"
TRAILER = b"-- PostgreSQL database dump complete"


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    site = Site(tmp_path_factory.mktemp("postgresql"))
    with site.server("postgresql", START, FILES) as site.container:
        add_accounts()
        for app in ("shop", "blog"):
            sql("CREATE EXTENSION pgstattuple", app)
        sql("ALTER DATABASE blog SET work_mem = '7MB'")
        sql(DATA, "shop", as_app=True)
        yield site


@pytest.fixture(autouse=True)
def _nothing_is_left(site):
    sql("CREATE TABLE IF NOT EXISTS former AS SELECT 1", "blog", as_app=True)
    yield
    assert not sql("SELECT datname FROM pg_database WHERE datname ~ '-'") and not site.clients()


def pg_dump(site, *options):
    return site.run("docker", "exec", site.container, "pg_dump", "-h/tmp", "-Umember", *options, "shop").stdout


@pytest.mark.parametrize("options", ["-Fc", "-Z1 --create --clean", "--clean --inserts --use-set-session-auth"])
def test_a_dump_of_another_owner_replaces_all_data(site, options):
    rights = sql("SELECT datacl, datdba FROM pg_database WHERE datname = 'blog'")
    with contextlib.closing(psycopg2.connect(host=ADDRESS, dbname="blog", user="member", password="secret")) as busy:
        busy.cursor().execute("SELECT * FROM former")
        site.load("blog", "postgresql", pg_dump(site, *options.split()))
    assert sql(CONTENT, "blog", as_app=True) == sql(CONTENT, "shop")
    assert sql("SELECT to_regclass('former'), current_setting('work_mem')", "blog") == [(None, "7MB")]
    assert sql("SELECT datacl, datdba FROM pg_database WHERE datname = 'blog'") == rights


def ending_with(statement):
    return lambda dump: dump.replace(TRAILER, statement + b"\n" + TRAILER)


@pytest.mark.parametrize(
    ("form", "damage", "message"),
    [
        ("-Fc", lambda dump: dump[:-200], b"pg_restore failed"),
        ("-Fp", lambda dump: dump[: len(dump) // 2], b"truncated"),
        ("-Fp", ending_with(b"COMMIT; SELECT 1/0;"), b"division by zero"),
        ("-Fp", ending_with(b"BEGIN;"), b"transaction"),
        ("-Fp", ending_with(b"CREATE EXTENSION pageinspect SCHEMA public;"), b"blog.uses.postgresql.extensions"),
    ],
)
def test_a_bad_dump_changes_nothing(site, form, damage, message):
    said = site.load("blog", "postgresql", damage(pg_dump(site, form)), status=1).stderr
    assert message in said
    assert sql("TABLE former", "blog") == [(1,)]


def test_dump_import_and_undo(site):
    sql("CREATE TABLE checked (id int CHECK (fine(id))); INSERT INTO checked VALUES (1)", "shop", as_app=True)
    site.corrente("db", "dump", "shop", "postgresql", "-o", "a b.dump")
    sql("DROP TABLE checked", "shop")
    assert (site.machine.project / "a b.dump").stat().st_mode & 0o777 == 0o600
    shown = site.corrente("db", "import", "blog", "postgresql", "-f", "a b.dump", "--yes").stdout.decode()
    assert sql("SELECT id, to_regclass('former') FROM checked", "blog") == [(1, None)]
    site.corrente(*shlex.split(re.search(r"run: corrente (.*\.dump)", shown)[1]), "--yes")
    assert sql("TABLE former", "blog") == [(1,)]
    events = {json.loads(line)["event"] for line in (site.home / "bin/platform-run.audit").read_text().splitlines()}
    assert events >= {"db dump", "db import", "db imported"}


def test_ctrl_c_cancels_an_import_and_releases_the_lock(site):
    (site.home / "slow").write_bytes(ending_with(b"SELECT pg_sleep(600);")(pg_dump(site)))
    with site.start("db", "import", "blog", "postgresql", "-yf", site.home / "slow", start_new_session=True) as process:
        eventually(lambda: process.poll() or sql(SLEEPING))
        locks = [path for path in (site.home / "srv").rglob("*lock*") if path.is_file() and path.stat().st_size]
        os.killpg(process.pid, signal.SIGINT)
        shown, _errors = process.communicate()
    assert process.returncode == 130 and b"as it was" in shown
    assert locks and not any(path.exists() for path in locks)
    assert sql("TABLE former", "blog") == [(1,)]


def test_the_shell_takes_input_and_arguments_and_passes_on_its_status(site):
    given = b"SELECT session_user, :'v'; SELECT 1/0;"
    done = site.corrente("db", "shell", "shop", "postgresql", "--", "-At", "-vv=a '$b", given=given, status=3)
    assert done.stdout == b"app_shop|a '$b\n"


def test_a_shell_in_a_terminal_shows_no_password_and_ends_with_the_command(site):
    ours, theirs = pty.openpty()
    with site.start("db", "shell", "shop", "postgresql", stdin=theirs, stdout=theirs, stderr=theirs) as process:
        try:
            shown = b""
            while b"shop=>" not in shown:
                assert select.select([ours], [], [], 180)[0], shown
                shown += os.read(ours, 4096)
            os.write(ours, b"SELECT pg_sleep(600);\r")
            eventually(lambda: sql(SLEEPING))
            shown += site.run("ps", "-eww", "-oargs").stdout + site.run("docker", "inspect", *site.clients()).stdout
        finally:
            process.kill()
    assert account("shop", "postgresql")[0]["password"].encode() not in shown
    eventually(lambda: not site.clients() and not sql(SLEEPING))
