# SPDX-License-Identifier: GPL-3.0-or-later
"""An application that stops first, behind a prefix, is held to its old pages: in the rollout and after it."""

import re

import pytest
import yaml
from plays import write_files

from harness import support, user_project, visitors

pytestmark = [pytest.mark.long, pytest.mark.rare]

SERVER = """import http.server, os
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        is_refused = self.path in os.environ["REFUSED"].split() or os.path.exists("/tmp/refuses-" + self.command)
        self.send_response(404 if is_refused and self.path != "/up" else 200)
        self.end_headers()
    do_POST = do_GET
http.server.ThreadingHTTPServer(("", 8000), Handler).serve_forever()
"""
ENTRY = {"build": "shop", "hosts": "app", "port": 8000, "health": "/up", "strategy": "stop_first", "stop_seconds": 1}


def state(notes, refused, **keys):
    entry = {**ENTRY, "routes": [{"path": "/shop/", "strip": True}], "env": {"REFUSED": refused}, **keys}
    notes.edit(lambda apps: apps.update(shop=entry))
    notes.machine.commit(notes.directory)


def prepare(notes):
    dockerfile = f'FROM {notes.base}\nCOPY shop.py /app/\nCMD ["python", "shop.py"]\n'
    write_files(notes.directory, {"shop/Dockerfile": dockerfile, "shop/shop.py": SERVER})
    state(notes, "/none")


def visited(notes):
    def visit(number):
        return notes.site.visit(*[("/shop/catalog",), ("/shop/pay", user_project.DOMAIN, "POST", "")][number % 2])

    return visitors.traffic(visit, 4)


def test_a_common_page_that_is_removed_needs_the_printed_line(notes):
    assert {notes.site.visit("/shop/catalog")[0] for _visit in range(5)} == {200}
    state(notes, "/catalog")
    shown = notes.refused("playbook", "site")
    assert "GET /catalog: status 404" in shown and notes.site.visit("/shop/catalog")[0] == 200, shown
    state(notes, "/catalog", **yaml.safe_load(re.search(r"changed_pages: \[.*?\]", shown)[0]))
    notes.corrente("deploy", "shop")
    assert notes.site.visit("/shop/catalog")[0] == 404


def test_a_release_that_refuses_a_write_is_rolled_back(notes):
    assert {notes.site.visit("/shop/pay", user_project.DOMAIN, "POST", "")[0] for _visit in range(60)} == {200}
    state(notes, "/catalog /pay")
    with visited(notes):
        shown = notes.refused("deploy", "shop")
    assert "POST /pay" in shown and "was rolled back" in shown, shown


def test_a_release_that_refuses_a_write_after_its_run_is_reported(notes):
    assert {notes.site.visit("/shop/pay", user_project.DOMAIN, "POST", "")[0] for _visit in range(60)} == {200}
    state(notes, "/catalog /another")
    notes.corrente("deploy", "shop")
    notes.site.on_host(f"docker exec {notes.site.container_of('shop')} touch /tmp/refuses-POST")
    with visited(notes):
        support.wait_for("the report", lambda: "shop has refused pages" in notes.run("corrente status")[1], 120, 5)
    notes.corrente("rollback", "shop")
    notes.corrente("status", "shop")
