# SPDX-License-Identifier: GPL-3.0-or-later
"""`corrente db`, `backups` and `restore`. The databases of both platforms are on node1."""

import gzip
import json
import os
import re
import shlex
import signal
import time

import pexpect
import pytest
from database_members import eventually

pytestmark = pytest.mark.long

TRAILER = b"-- PostgreSQL database dump complete"
CLIENTS = "docker ps --all --quiet --filter label=novacorrente.db-client"
ALL_ROWS = r"""
SELECT format('SELECT %L, t::text FROM %I t ORDER BY 2', tablename, tablename) FROM pg_tables WHERE schemaname = 'public' ORDER BY 1 \gexec
SELECT sequencename, last_value FROM pg_sequences ORDER BY 1;
SELECT indexname FROM pg_indexes WHERE schemaname = 'public' ORDER BY 1;
"""
ALL_DOCUMENTS = "for name in sorted(db.list_collection_names()): print(name, sorted(db[name].index_information()), *db[name].find().sort('_id'), sep='\\n')"
# The lab's image has no mongosh.
MONGO = """
import pymongo, sys
key = open("/srv/platform/mongodb/current/secrets/keyfile").read().split()[1]
db = pymongo.MongoClient(sys.argv[1], username="__system", password=key, authSource="local", tlsCAFile="/srv/platform/mongodb/live/tls/ca.crt").shop
"""


def sql(shop, text, environment="prod"):
    return shop.corrente("db", "shell", "shop", "postgresql", "--", "-Atq", given=text.encode(), environment=environment).stdout.decode()


def mongo(shop, code, environment="prod"):
    address = shop.project.addresses[0 if environment == "prod" else 2]
    return shop.ssh(shlex.join(["python3", "-c", MONGO + code, address]), environment=environment)


def rows(shop, service, environment="prod"):
    return (sql(shop, ALL_ROWS, environment) if service == "postgresql" else mongo(shop, ALL_DOCUMENTS, environment)).splitlines()


def assert_nothing_is_left(shop):
    eventually(lambda: not shop.ssh(f"{CLIENTS}; pgrep -f 'platform-ru[n] db_' || true").strip(), 30)
    assert not sql(shop, "SELECT datname FROM pg_database WHERE datname ~ '-(import|former)-'")
    assert not shop.ssh("find /srv/platform/journal -name lock.json", host="node2").strip()


@pytest.fixture(autouse=True)
def _data(shop):
    sql(shop, r"DROP TABLE IF EXISTS moved; CREATE TABLE moved AS SELECT n, E'é\n\\.\n''' || random() AS text FROM generate_series(1, 2000) n")
    mongo(shop, "db.moved.drop(); db.moved.insert_many({'name': f'item-{n:04}'} for n in range(2000)); db.moved.create_index('name', unique=True)")


@pytest.mark.parametrize("service", ["postgresql", "mongodb"])
def test_data_moves_to_another_platform_and_back(shop, service, tmp_path):
    original, of_staging = rows(shop, service), rows(shop, service, "staging")
    assert len(original) > 2000 and original != of_staging
    shop.corrente("db", "dump", "shop", service, "-o", tmp_path / "dump")
    shown = shop.corrente("db", "import", "shop", service, "-f", tmp_path / "dump", "--yes", environment="staging").stdout.decode()
    assert rows(shop, service, "staging") == original

    sql(shop, "DELETE FROM moved")
    mongo(shop, "db.moved.rename('other', dropTarget=True)")
    shop.corrente("db", "import", "shop", service, "--yes", given=shop.corrente("db", "dump", "shop", service, "--plain", environment="staging").stdout)
    assert rows(shop, service) == original
    eventually(lambda: shop.get("/")[0] == 200, 30)

    shop.corrente(*re.search(r"db import shop .* --host-file [\w/.-]+", shown)[0].split(), "--yes", environment="staging")
    assert rows(shop, service, "staging") == of_staging
    trail = shop.ssh("journalctl -t platform-audit -o cat")
    assert all(f'"event": "db {verb}", "user": "operator"' in trail for verb in ("shell", "dump", "import"))
    assert_nothing_is_left(shop)


@pytest.mark.parametrize("service", ["postgresql", "mongodb"])
def test_bad_dumps_leave_the_data(shop, service):
    dump = shop.corrente("db", "dump", "shop", service, "--plain").stdout
    sql(shop, "DELETE FROM moved WHERE n = 1")
    mongo(shop, "db.moved.delete_one({})")
    before = rows(shop, service)
    failing = dump.replace(TRAILER, b"SELECT 1/0;\n" + TRAILER).replace(b'"key":{"name":', b'"key":{"none":')
    for bad in (b"", b"garbage", dump[: len(dump) // 2], gzip.compress(failing)):
        done = shop.corrente("db", "import", "shop", service, "--yes", given=bad, status=None)
        assert done.returncode and b"as it was" in done.stdout + done.stderr
    assert b"Add --yes" in shop.corrente("db", "import", "shop", service, given=dump, status=1).stderr
    assert rows(shop, service) == before
    assert_nothing_is_left(shop)


def assert_no_password_shows(shop):
    (client,) = shop.ssh(CLIENTS).split()
    password = shop.ssh(f"docker exec {client} cat /tmp/.pgpass").strip().rpartition(":")[2]
    shown = shop.machine.succeed("ps", "-eww", "-oargs") + shop.ssh(f"ps -eww -oargs; docker inspect {client}; journalctl -t sudo -t platform-audit")
    assert len(password) == 40 and "psql" in shown and password not in shown


def test_a_shell_in_a_terminal_ends_with_its_connection(shop):
    child = shop.terminal("db", "shell", "shop", "postgresql")
    child.expect("shop=>")
    child.sendline("SELECT pg_sleep(600);")
    assert_no_password_shows(shop)
    child.sendintr()
    child.expect("(?s)canceling statement.*shop=>")
    child.sendline("SELECT session_user;")
    child.expect("app_shop")
    os.killpg(child.pid, signal.SIGKILL)
    assert_nothing_is_left(shop)


def test_an_import_asks_and_ctrl_c_cancels_it(shop, tmp_path):
    dump = shop.corrente("db", "dump", "shop", "postgresql", "--plain").stdout
    (tmp_path / "slow").write_bytes(dump.replace(TRAILER, b"DELETE FROM public.moved; SELECT pg_sleep(601);\n" + TRAILER))
    child = shop.terminal("db", "import", "shop", "postgresql", "-f", tmp_path / "slow")
    child.expect(r"Type (\S+) to confirm")
    child.sendline(child.match[1])
    eventually(lambda: sql(shop, "SET ROLE NONE; SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep' AND datname ~ '-import-'"))
    assert_no_password_shows(shop)
    child.sendintr()
    child.expect(pexpect.EOF)
    assert child.wait() == 130 and sql(shop, "SELECT count(*) FROM moved") == "2000\n"
    assert_nothing_is_left(shop)


@pytest.mark.parametrize("service", ["postgresql", "mongodb"])
def test_a_listed_recovery_point_restores_imported_data(shop, service):
    shop.corrente("backups", service, "--now")
    shop.corrente("db", "import", "shop", service, "--yes", given=shop.corrente("db", "dump", "shop", service).stdout)
    before = rows(shop, service)
    # A backup takes what is some seconds old.
    time.sleep(15)
    point = json.loads(shop.corrente("backups", service, "--now", "--json").stdout)[service]["points"][0]
    assert point["from"].encode() in shop.corrente("backups").stdout
    sql(shop, "DELETE FROM moved")
    mongo(shop, "db.moved.delete_many({})")
    shop.corrente("restore", service, "--only", "shop" if service == "postgresql" else "shop.moved", "--to", point["to"], "--yes")
    assert rows(shop, service) == before
