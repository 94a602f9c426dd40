# SPDX-License-Identifier: GPL-3.0-or-later
"""A deployment asks its new routes. One HTTPS server on loopback stands for the edge and the applications."""

import http.server
import json
import threading

import pytest
from authority import Authority
from new_projects import new_project
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.module_utils._base import public_names
from ansible_collections.novacorrente.platform.programs.ops import entry, first_visit
from corrente import changes, playbooks
from corrente.errors import Failure
from corrente.inventory import Inventory
from corrente.project import Project
from corrente.remote import Remote

DOMAIN = "shop.example.org"
# By host and path: the status, and where it leads.
PAGES = {
    f"{DOMAIN}/": (302, "/login"),
    f"{DOMAIN}/login": (200, ""),
    f"{DOMAIN}/api/": (404, ""),
    f"{DOMAIN}/outside/": (302, "https://login.example.com/"),
    f"{DOMAIN}/down/": (503, ""),
    f"{DOMAIN}/loop/": (301, f"https://{DOMAIN}/loop/"),
    f"{DOMAIN}/laptop/": (302, "http://ana:secret@localhost:3000/login?token=secret"),
    f"{DOMAIN}/any/": (307, "//0.0.0.0:3000/"),
    f"{DOMAIN}/www/": (301, f"https://www.{DOMAIN}/"),
    f"www.{DOMAIN}/": (400, ""),
}


class Edge(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.asked.append(self.headers["Host"] + self.path)
        status, location = PAGES[self.server.asked[-1]]
        self.send_response(status)
        self.send_header("Location", location)
        self.end_headers()

    def log_message(self, *_arguments):
        """Keeps stderr for the warnings."""


@pytest.fixture
def asked(tmp_path, monkeypatch):
    """The requests that the edge has got."""
    context = Authority(tmp_path).leaf("127.0.0.1").server_context()

    def ask(_remote, _program, verb, **request):
        assert entry.RUN[verb] == "first_visit" and request["address"] == "198.19.255.1"
        return first_visit.first_visit(**{**json.loads(json.dumps(request)), "address": "127.0.0.1"})

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Edge) as server:
        server.socket, server.asked = context.wrap_socket(server.socket, server_side=True), []
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        monkeypatch.setattr(public_names, "PORTS", {"https": server.server_port})
        monkeypatch.setattr(Remote, "ask", ask)
        yield server.asked
        server.shutdown()


@pytest.fixture
def deploy(tmp_path, monkeypatch, capsys):
    """Returns the warnings of a deployment with these routes."""
    inventory = new_project(tmp_path)
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setattr(playbooks, "play", lambda *_words, **_variables: None)

    def run(*routes):
        web = {"image": "shop:1", "hosts": "app", "port": 80, "routes": routes}
        write_files(inventory, {"group_vars/all/apps.yml": {"platform_apps": {"web": web}}})
        changes.Deployment(Inventory(Project(tmp_path, "prod")), "").run(full=True)
        shown = capsys.readouterr()
        assert shown.out.startswith("Deployed.") and len(shown.out.splitlines()) == 2
        return shown.err.splitlines()

    return run


def test_healthy_routes_add_no_line_and_are_asked_until_they_have_answered(asked, deploy):
    routes = ["/", "/api/", "/outside/", "/down/", {"path": "/hidden/", "hidden": True}, {"host": f"*.{DOMAIN}"}]
    assert deploy(*routes) == [] and len(asked) == 5
    assert deploy(*routes) == [] and asked[5:] == [f"{DOMAIN}/down/"]


@pytest.mark.parametrize(
    ("route", "problem", "fix"),
    [
        ({"host": f"www.{DOMAIN}"}, "answers with status 400", f"Add www.{DOMAIN} to its allowed hosts"),
        ("/loop/", "redirects in a loop", "X-Forwarded-Proto"),
        ("/laptop/", "redirects to http://localhost:3000.", f"Set it to https://{DOMAIN}."),
        ("/any/", "redirects to https://0.0.0.0:3000.", "public URL"),
    ],
)
def test_a_route_that_fails_its_visitors_gets_a_warning(asked, deploy, route, problem, fix):
    (warning,) = deploy("/", route)
    assert warning.startswith("Warning: https://") and problem in warning and fix in warning
    assert "secret" not in warning


def test_a_redirect_to_another_name_of_the_site_needs_no_dns(asked, deploy):
    assert len(deploy("/www/", {"host": f"www.{DOMAIN}"})) == 2 and asked.count(f"www.{DOMAIN}/") == 2


def test_a_host_that_cannot_be_asked_fails_no_deployment(deploy, monkeypatch):
    def refuse(*_words, **_request):
        raise Failure("Your login on node1 is not allowed to do this.")

    monkeypatch.setattr(Remote, "ask", refuse)
    assert deploy("/loop/") == []
