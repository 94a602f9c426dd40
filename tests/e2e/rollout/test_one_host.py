# SPDX-License-Identifier: GPL-3.0-or-later
"""The canary and the report on one host: a project from `init` with its defaults, and a client that the edge does not exempt from its limits."""

from __future__ import annotations

import contextlib
import http.server
import json
import subprocess
import threading
import time

import pytest
from plays import write_files

from harness import app_images, lab_hosts, support, user_project, visitors

pytestmark = pytest.mark.long

HOST = "canary1"
# Its page / answers 500, and /health and /simple/ work.
FAILING = "pypiserver:failing-pages"
GOOD, CRASHING = "pypiserver:2.3.2", "pypiserver:crashing"
NAMES = {GOOD: "good", FAILING: "failing", CRASHING: "crashing"}


@pytest.fixture(scope="module", autouse=True)
def converged_lab() -> None:
    """The lab's own hosts are left alone."""


class Site:
    """One application at /, whose probe lists only /health."""

    name = "web"

    def __init__(self, project):
        self.project, self.releases = project, int(time.time())

        def add_images(variables):
            for image, name in NAMES.items():
                variables["registry_sources"][name] = f"oci:{app_images.layout(image)}:image"

        project.edit("group_vars/all/main.yml", add_images)
        project.play("playbooks/images.yml")

    def describe(self, image, others=None, **keys):
        """Each call makes a new release."""
        self.releases += 1
        web = {**self.entry(image), "routes": ["/"], "probe": ["/health"], "env": {"NUMBER": str(self.releases)}, **keys}
        self.project.edit("group_vars/all/apps.yml", lambda content: content.update(platform_apps={self.name: web, **(others or {})}))

    @staticmethod
    def entry(image):
        return {"image": f"{{{{ platform_images['{NAMES[image]}'] }}}}", "hosts": "app", "port": 8080, "health": "/health"}

    @contextlib.contextmanager
    def running(self, log, *words):
        machine, path = self.project.machine, support.OUTPUT / f"one-host-{log}.log"
        command = ["ansible-playbook", *(words or ("playbooks/rolling_update.yml", "-e", f"tier={self.name}")), "-i", "inventories/prod"]
        with path.open("w") as out:
            options = {"stdin": subprocess.DEVNULL, "stdout": out, "stderr": subprocess.STDOUT, "start_new_session": True}
            process = subprocess.Popen(command, cwd=machine.project, env=machine.variables(), **options)
        try:
            yield process, path
        finally:
            if process.poll() is None:
                support.kill(process)

    def run(self, log, *words):
        with self.running(log, *words) as (process, path):
            return process.wait(user_project.SECONDS), path.read_text()

    def visitors(self, path):
        return visitors.traffic(lambda _number: self.project.ask(self.project.addresses[0], path), rate=2)

    def report(self):
        return json.loads(max(self.project.inventory().glob(".platform/reports/*/report.json")).read_text())

    def kinds(self):
        return {kind["kind"]: kind for kind in self.report()["kinds"]}

    def status(self, path):
        return self.project.ask(self.project.addresses[0], path)[0]


def on_host(command):
    return lab_hosts.docker("exec", f"{support.LAB}-{HOST}", "sh", "-c", command)


def reach_canary(process, path):
    support.wait_for("the canary", lambda: process.poll() is not None or "): canary" in path.read_text(), 600, 0.2)
    assert process.poll() is None, path.read_text()


@pytest.fixture(scope="module")
def site():
    with user_project.project("one-host", 1, names={HOST: 80}) as project:
        project.init(project.addresses, GOOD, port=8080, app=Site.name, services=["redis"])
        (project.inventory() / "group_vars/all/lab.yml").unlink(missing_ok=True)
        made = Site(project)
        made.describe(GOOD)
        project.play()
        yield made


@contextlib.contextmanager
def notifications():
    """A URL on the loopback, and the events that it has received."""
    events = []

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            events.append(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
            self.send_response(204)
            self.end_headers()

    with http.server.HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}/", events
        server.shutdown()


def test_a_release_that_fails_on_an_unlisted_page_is_rolled_back(site):
    site.describe(FAILING)
    with site.visitors("/") as traffic:
        code, shown = site.run("unlisted")
    traffic.assert_none_failed("a release that fails on an unlisted page")
    assert code != 0 and "APP_CANARY_ERRORS" in shown and "GET /: " in shown, shown
    assert site.report()["outcome"]["title"] == "Failed and rolled back"
    assert on_host("ls /srv/platform/journal/open") == ""


def test_a_run_that_is_killed_during_the_canary_is_finished_by_the_next(site):
    site.describe(FAILING)
    with site.running("killed") as (process, path):
        reach_canary(process, path)
    with site.visitors("/") as traffic:
        code, shown = site.run("after-killed")
    traffic.assert_none_failed("the run after a killed canary")
    assert code != 0 and "APP_CANARY_ERRORS" in shown and "was rolled back" in shown, shown
    assert len(on_host(f"docker ps --quiet --filter label=novacorrente.tier={site.name}").split()) == 2, "the application and its proxy"


def test_a_site_without_visitors_deploys_and_what_was_broken_before_fails_no_later_run(site):
    site.describe(FAILING)
    code, shown = site.run("no-visitors")
    assert code == 0 and "No visitor reached the new release" in shown, shown
    assert site.status("/") == 500

    site.describe(FAILING)
    with site.visitors("/"):
        code, shown = site.run("fails-in-both")
    assert code == 0 and "failed on pages that fail in the old release too" in shown, shown

    site.describe(GOOD, probe=["/health", "/"])
    code, shown = site.run("fix")
    kind = site.kinds()[site.name]
    assert (code, kind["failed"], site.status("/")) == (0, 0, 200), shown
    assert kind["earlier"] > 0 and "failed before the first change" in shown


def test_a_run_in_which_requests_fail_unannounced_does_not_report_success(site):
    site.describe(GOOD)
    with notifications() as (url, events):
        words = ("playbooks/rolling_update.yml", "-e", f"tier={site.name}", "-e", f"platform_alert_url={url}")
        with site.running("unannounced", *words) as (process, path):
            reach_canary(process, path)
            on_host("docker stop --time 1 edge-nginx-1; sleep 3; docker start edge-nginx-1")
            code = process.wait(user_project.SECONDS)
    shown, report = path.read_text(), site.report()
    print(report["exceeded"])
    assert code != 0 and "0 were allowed" in shown and "Succeeded" not in shown and "Within its budget" not in shown, shown
    assert (report["ok"], report["outcome"]["good"], [each["event"] for each in events]) == (False, False, ["started", "failed"])


@pytest.mark.parametrize(("tier", "affected"), [("edge", Site.name), ("redis", "redis")])
def test_an_outage_that_the_plan_announces_is_allowed_for(site, tier, affected):
    code, shown = site.run(f"announced-{tier}", "playbooks/rolling_update.yml", "-e", f"tier={tier}", "-e", f"platform_restart={tier}")
    kinds = site.kinds()
    print(kinds[affected]["noticed"])
    assert code == 0 and "out of service during each restart" in shown, shown
    assert [name for name, kind in kinds.items() if kind["failed"]] == [affected]
    assert kinds[affected]["announced"] == kinds[affected]["failed"]


def test_a_new_application_that_crashes_takes_no_requests_and_the_run_says_what_is_left(site):
    def add(blog):
        site.project.edit("group_vars/all/apps.yml", lambda content: content["platform_apps"].update(blog=blog))

    # Its route is a page of the application that runs.
    add({**Site.entry(CRASHING), "routes": ["/simple/"]})
    write_files(site.project.inventory(), {"group_vars/all/limits.yml": {"edge_request_rate": 60}})
    with site.visitors("/simple/") as traffic:
        code, shown = site.run("new-crashes", "site.yml")
    traffic.assert_none_failed("a new application that crashes")
    assert code != 0 and "Not applied: the routes of blog" in shown and "Not applied: edge" not in shown, shown
    assert "rate=60r/s" in on_host("cat /srv/platform/edge/current/config/nginx/nginx.conf")
    assert "blog" not in site.kinds() and "blog: not probed" in shown

    add({**Site.entry(GOOD), "routes": ["/simple/"]})
    code, shown = site.run("new-fixed", "site.yml")
    assert code == 0 and "Not applied" not in shown and site.status("/simple/") == 200, shown
