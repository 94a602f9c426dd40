# SPDX-License-Identifier: GPL-3.0-or-later
"""A release test and a preview work on a copy of the data, which can do no harm to production."""

import base64
import json
import shlex

import pytest

from harness import pages, visitors
from harness.user_project import DOMAIN

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("backed_up")]

GUIDE, MAIL_PASSWORD, LOGIN = (
    "docs/guides/test-a-release.md",
    "the password of the real mail server",
    "a password for previews",
)
PREVIEW = "new-cart.preview.example.net"
FRONTEND = "new-cart--dashboard.preview.example.net"
DASHBOARD = {
    "build": ".",
    "hosts": "app",
    "port": 8000,
    "command": "python -m http.server --directory /pages",
    "routes": [{"host": f"dashboard.{DOMAIN}"}],
    "env": {"API": f"https://{DOMAIN}"},
    "files": {"/pages/app.js": json.dumps(f"https://{DOMAIN}")},
    "stop_seconds": 1,
}
MASK = """python -c "import notes; notes.sql('UPDATE notes SET name = md5(name)')\""""
# It runs after the migration, and fails it.
ISOLATED = """
def reaches(*address):
    import socket
    try:
        socket.create_connection(address, 2).close()
    except OSError:
        return False
    return True


if __name__ == "__main__":
    assert not any(reaches("{address}", port) for port in (22, 443, 5432, 6433, 6380))
    assert os.environ["MAIL_PASSWORD"] not in ("", "{password}") and os.listdir("/files")
    sql("DELETE FROM notes")
"""
ROWS = """
import os, psycopg2
cursor = psycopg2.connect(os.environ["DATABASE_URL"]).cursor()
cursor.execute("TABLE notes")
print(*cursor)
"""


def prepare(notes):
    given = pages.settings(GUIDE, "platform_preview_domain")
    assert given.pop("platform_apps")["shop"].keys() == {"copies"}
    notes.site.write(previews=given)
    notes.edit(lambda apps: apps["web"].update(copies={"mask": MASK}))
    notes.edit(lambda apps: apps.update(dashboard=DASHBOARD))
    notes.corrente("secrets", "set", "vault_preview_password", given=LOGIN.encode())
    notes.corrente("secrets", "set", "MAIL_PASSWORD", "--app", "web", given=MAIL_PASSWORD.encode())


def basic(password=LOGIN):
    return "Basic " + base64.b64encode(f"team:{password}".encode()).decode()


def visit(notes, password=LOGIN):
    return notes.site.visit("/", headers={"Host": PREVIEW, "Authorization": basic(password)})[0]


def call_from_frontend(notes):
    """Logs in, and calls the address that the frontend's script has, with a token."""
    login = notes.site.ask("/.preview/login/", headers={"Host": FRONTEND, "Authorization": basic()})
    headers = {"Host": FRONTEND, "Cookie": login.headers["Set-Cookie"].partition(";")[0], "Authorization": "Bearer a"}
    address = json.loads(notes.site.visit("/app.js", headers=headers)[1])
    assert address.startswith(f"https://{FRONTEND}/")
    return notes.site.visit(f"{address.partition(FRONTEND)[2]}/healthcheck", headers=headers)


def test_a_preview_has_masked_data_behind_a_login_until_it_is_removed(notes):
    assert f"https://{PREVIEW}/" in notes.type(pages.command(GUIDE, "preview up"))
    assert (visit(notes), visit(notes, "wrong")) == (200, 401)
    assert call_from_frontend(notes) == (200, "OK")
    inside = "docker exec copy-preview-new-cart-app-new /.platform/busybox sh /.platform/launch.sh python -c"
    rows = notes.site.on_host(f"{inside} {shlex.quote(ROWS)}")
    assert rows.strip() and notes.acknowledged and not any(note in rows for note in notes.acknowledged)
    assert notes.lost() == set()
    notes.type(pages.command(GUIDE, "preview down"))
    assert visit(notes) == 404 and notes.site.on_host("docker ps -aqf name=copy-") == ""


def test_a_release_test_reaches_neither_production_nor_its_secrets(notes):
    before = notes.containers()
    notes.commit(more=ISOLATED.format(address=notes.site.address, password=MAIL_PASSWORD))
    with visitors.traffic(notes.read, 2) as reads:
        shown = notes.said("test-release", "web")
    # That migration is made to fail in production, and the following tests deploy.
    notes.commit()
    reads.assert_none_failed("a release test")
    assert "succeeded" in shown and (notes.lost(), notes.containers()) == (set(), before)
