# SPDX-License-Identifier: GPL-3.0-or-later
"""docs/guides/update-images.md with Datasette, of which a registry offers good and bad versions."""

import contextlib
import http.server
import json
import re
import threading

import pytest
from plays import write_files

from harness import app_images, lab_registry, one_host, pages, visitors
from harness.user_project import DOMAIN

pytestmark = pytest.mark.long

TABLE = "CREATE TABLE IF NOT EXISTS products (id INTEGER PRIMARY KEY, name TEXT, price REAL);"
ROWS = "INSERT OR IGNORE INTO products VALUES (1, 'tea', 3), (2, 'tea', 4);"
MIGRATE = "import sqlite3; sqlite3.connect('/data/shop.db').executescript(open('/migration.sql').read())"
# The migration of each version. That of 1.0.2 fails only on the real rows, since two have one name.
VERSIONS = {
    "1.0.0": f"{TABLE} {ROWS}",
    "1.0.1": f"{TABLE} CREATE INDEX IF NOT EXISTS prices ON products (price);",
    "1.0.2": f"{TABLE} CREATE UNIQUE INDEX names ON products (name);",
    "2.0.0": TABLE,
}
ENTRY = {
    "hosts": "app",
    "port": 8080,
    "health": "/-/versions.json",
    "routes": [{"host": f"data.{DOMAIN}"}],
    "volumes": {"data": "/data"},
    "before_deploy": ["python", "-c", MIGRATE],
}
CHECK, UPDATE = pages.commands(pages.section("docs/guides/update-images.md"))[:2]
# What the team's channel gets.
MESSAGES = []


class Chat(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        MESSAGES.append(json.loads(self.rfile.read(int(self.headers["Content-Length"])))["text"])
        self.send_response(200)
        self.end_headers()


def offer(notes, registry, *tags):
    for tag in tags:
        folder = notes.machine.home / "offers" / tag
        dockerfile = f"FROM {app_images.build('datasette:1')}\nCOPY migration.sql version /"
        write_files(folder, {"Dockerfile": dockerfile, "version": tag, "migration.sql": VERSIONS[tag]})
        app_images.run("docker", "build", f"--tag=novacorrente-lab/e2e-update:{tag}", str(folder))
        registry.publish(f"catalog:{tag}", f"oci:{app_images.layout_of(f'novacorrente-lab/e2e-update:{tag}')}:image")


@contextlib.contextmanager
def prepare(notes):
    """The oldest version is deployed, and all others are offered."""
    with lab_registry.started(one_host.PROVIDER) as registry, http.server.HTTPServer(("127.0.0.1", 0), Chat) as chat:
        threading.Thread(target=chat.serve_forever, daemon=True).start()
        registry.trust(notes.machine.home)
        notes.variables["no_proxy"] = "*"
        offer(notes, registry, *VERSIONS)
        channels = [{"name": "team", "chat": f"http://127.0.0.1:{chat.server_port}/"}]
        # Scanners that this machine may have would fetch their advisories from the internet.
        notes.site.write(own={**registry.variables, "prometheus_channels": channels, "image_scan_ignored": ["*"]})
        notes.edit(lambda apps: apps.update(catalog={"image": f"{registry.address}/catalog:1.0.0", **ENTRY}))
        yield
        chat.shutdown()


def entries(notes):
    return notes.project.inventory() / "group_vars/all/apps.yml"


def test_only_the_good_version_is_deployed_and_each_other_is_reported_once(notes, backed_up):
    MESSAGES.clear()
    before = entries(notes).read_text()
    assert "2.0.0 is outside the policy" in notes.type(CHECK)
    assert (entries(notes).read_text(), MESSAGES) == (before, [])
    with visitors.traffic(lambda _number: notes.site.visit("/shop.json", f"data.{DOMAIN}"), 2) as seen:
        assert notes.run(UPDATE)[0] == 2
    seen.assert_none_failed("the updates")
    assert notes.site.run_in("catalog", "cat", "/version") == (0, "1.0.1")
    assert "/catalog:1.0.1@sha256:" in entries(notes).read_text()
    notes.type(UPDATE)
    expected = {"2.0.0": "is available", "1.0.2": "before_deploy", "1.0.1": "is deployed"}
    for (tag, text), message in zip(expected.items(), MESSAGES, strict=True):
        assert f"catalog {tag}" in message and text in message


def test_a_job_whose_checkout_lacks_the_update_cannot_undo_it(notes):
    updated = entries(notes).read_text()
    entries(notes).write_text(re.sub(r"1\.0\.1@sha256:\w+", "1.0.0", updated))
    try:
        assert "An update deployed" in notes.refused("deploy", CI="true")
    finally:
        entries(notes).write_text(updated)
