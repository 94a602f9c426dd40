# SPDX-License-Identifier: GPL-3.0-or-later
"""One PostgreSQL for database_members.Site, with the accounts that the role gives."""

import contextlib
import json

import psycopg2
from database_members import ADDRESS, account, eventually

from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql import settings

START = f"""
initdb --no-sync --username=member --pwfile=/live/password --encoding=UTF8 /data/pg
exec postgres -D /data/pg -h {ADDRESS} -k /tmp --fsync=off --hba_file=/live/hba \
  --ssl=on --ssl_cert_file=/live/tls/crt --ssl_key_file=/live/tls/key
"""
FILES = {
    "live/password": "secret",
    "live/hba": "local all all trust\nhostssl all all all scram-sha-256\n",
    "current/secrets/login.json": json.dumps({"username": "member", "password": "secret"}),
}


def sql(statement, database="postgres", as_app=False):
    login = account(database, "postgresql")[0] if as_app else {"name": "member", "password": "secret"}
    connection = psycopg2.connect(host=ADDRESS, dbname=database, user=login["name"], password=login["password"])
    connection.autocommit = True
    with contextlib.closing(connection), connection.cursor() as cursor:
        cursor.execute(statement)
        return cursor.fetchall() if cursor.description else []


def add_accounts():
    eventually(lambda: sql("SELECT 1"))
    sql("CREATE ROLE postgres SUPERUSER")
    users = [{**account(app, "postgresql")[0], "kind": "owner"} for app in ("shop", "blog")]
    for change in settings.changes(users, {}, {}, str):
        sql(change.statement.removesuffix(" GRANTED BY postgres"))
