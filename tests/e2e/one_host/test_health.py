# SPDX-License-Identifier: GPL-3.0-or-later
"""A failed drill fails all forms of `status` and `doctor`, and the command that they advise leads back to health."""

import concurrent.futures
import json
import re

import pytest
from plays import write_files

pytestmark = pytest.mark.long

FORMS = ("status", "status --full", "doctor")
# It answers 500 without its table, and does not start with another licence than that of production.
PROGRAM = """import http.server, os, sys
import psycopg2


def sql(statement):
    connection = psycopg2.connect(os.environ["DATABASE_URL"])
    try:
        with connection, connection.cursor() as cursor:
            cursor.execute(statement)
    finally:
        connection.close()


class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        try:
            sql("SELECT * FROM items")
            self.send_response(200)
        except psycopg2.Error:
            self.send_response(500)
        self.send_header("Content-Length", "0")
        self.end_headers()


if sys.argv[1:]:
    sql("CREATE TABLE IF NOT EXISTS items ()")
elif not os.environ.get("LICENCE", "licensed").startswith("licensed"):
    sys.exit("The licence is wrong.")
else:
    http.server.ThreadingHTTPServer(("", 8000), Page).serve_forever()
"""


def prepare(notes):
    dockerfile = f'FROM {notes.base}\nCOPY catalog.py /app/\nCMD ["python", "catalog.py"]\n'
    write_files(notes.directory, {"catalog/Dockerfile": dockerfile, "catalog/catalog.py": PROGRAM})
    notes.corrente("secrets", "set", "vault_licence", given=b"licensed-to-the-lab")

    def add(apps):
        for name, more in {"catalog": {}, "licensed": {"secrets": {"LICENCE": "{{ vault_licence }}"}}}.items():
            entry = {"build": "catalog", "hosts": "app", "port": 8000, "routes": [f"/{name}/"], "stop_seconds": 1}
            entry.update(uses=["postgresql"], env={"DATABASE_URL": "${postgresql.url}"})
            apps[name] = {**entry, "before_deploy": "python catalog.py migrate", **more}

    notes.edit(add)


def assert_all_fail(notes, cause):
    """Each form fails and names the cause. Returns the output of `status`."""
    with concurrent.futures.ThreadPoolExecutor() as pool:
        runs = list(pool.map(lambda form: notes.corrente(*form.split(), "--json", status=1), FORMS))
    for form, done in zip(FORMS, runs, strict=True):
        shown = (done.stdout + done.stderr).decode()
        assert re.search(cause, shown) and not json.loads(done.stdout)["ok"], f"{form}: {shown[-4000:]}"
        assert "message_type" not in shown and "Everything is healthy" not in shown, shown[-4000:]
    return (runs[0].stdout + runs[0].stderr).decode()


def follow_advice(notes, shown):
    notes.type(re.search(r"`(corrente .*?)`", shown)[1])
    notes.corrente("status")


def test_a_drill_fails_on_data_that_an_application_cannot_use(notes, backed_up):
    def rename(old, new):
        notes.corrente("db", "shell", "catalog", "postgresql", given=f"ALTER TABLE {old} RENAME TO {new};".encode())

    rename("items", "lost")
    moment = notes.moment()
    rename("lost", "items")
    notes.corrente("backups", "postgresql", "--now")
    cause = "catalog does not work on the restored data: GET /catalog/: status 500"
    shown = notes.refused("playbook", "restore_drill", "-e", f"restore_to={moment}")
    print(shown)
    assert cause in shown and shown.count("does not work") == shown.count(cause), shown
    follow_advice(notes, assert_all_fail(notes, f"The drill of .* has failed: {cause}"))
    report = notes.site.on_host("cat /srv/platform/backup/reports/latest.md")
    print(report)
    assert "catalog answers on the restored data" in report
    assert "licensed was not checked, because its copy did not start" in report
