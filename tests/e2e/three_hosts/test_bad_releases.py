# SPDX-License-Identifier: GPL-3.0-or-later
"""With the default waits, a bad release of an application with two members never reaches the second one."""

import functools

import pytest
from plays import write_files

from harness import demo, observed, support, visitors

pytestmark = [pytest.mark.long, pytest.mark.rare]

SERVER = """
import http.server, os, threading
FAULT = os.environ["FAULT"]
class Handler(http.server.BaseHTTPRequestHandler):
    def answer(self):
        status = {("writes", "POST"): 500, ("forbidden", "POST"): 403, ("pages", "GET"): 404}.get((FAULT, self.command))
        self.send_response(status if status and self.path != "/up" else 200)
        self.end_headers()
        self.wfile.write(FAULT.encode())
    do_GET = do_POST = answer
if FAULT == "crash":
    threading.Timer(8, os._exit, [1]).start()
http.server.ThreadingHTTPServer(("", 8080), Handler).serve_forever()
"""
ENTRY = {"image": "{{ platform_images.api }}", "hosts": "api", "port": 8080, "health": "/up", "routes": ["/two/"]}


def state(fault):
    entry = {**ENTRY, "entrypoint": ["python3", "-c", SERVER], "env": {"FAULT": fault}}
    write_files(demo.DEMO.inventory, {"group_vars/all/zz_two.yml": {"platform_apps": {"two": entry}}})


def containers():
    return [observed.container(host, "two")["Id"] for host in support.group("api")]


def refused(fault):
    """Returns the output of its deployment, under reads and writes."""
    write, before = functools.partial(visitors.ask, "/two/note", method="POST"), containers()
    with visitors.traffic(lambda _: visitors.ask("/two/"), 4) as reads, visitors.traffic(lambda _: write(), 4):
        state(fault)
        shown = demo.typed("corrente deploy two", succeeds=False).text
    state("none")
    reads.assert_none_failed(f"a release with the fault '{fault}', reads")
    assert "Failed and rolled back" in shown and containers()[1] == before[1], shown
    assert {write() for _request in range(10)} == {(200, "none")}
    return shown


def test_a_good_release_serves_on_both_members():
    state("none")
    demo.typed("corrente deploy")
    assert len(containers()) == 2 and visitors.ask("/two/") == (200, "none")


def test_a_release_that_fails_only_writes_is_rolled_back():
    assert "APP_CANARY_ERRORS" in refused("writes")


def test_a_release_that_answers_404_reaches_no_visitor():
    assert "GET /two/: status 404" in refused("pages")


def test_a_release_that_refuses_only_writes_is_rolled_back():
    assert 'changed_pages: ["/two/note"]' in refused("forbidden")


def test_a_release_that_crashes_after_its_first_checks_is_rolled_back():
    refused("crash")
