# SPDX-License-Identifier: GPL-3.0-or-later
"""Datasette on one host from `init`, with no `probe`. A registry offers good and bad versions of its image.

Each test goes on from the one before.
"""

import http.server
import json
import re
import secrets
import subprocess
import threading
import time

import entry_page
import pytest
from plays import write_files

from harness import app_images, lab_images, lab_registry, support, user_project, visitors
from harness.app_site import Site
from harness.installed import Installed

pytestmark = pytest.mark.long

HOSTS = {"updates1": 251}
TABLE = "CREATE TABLE IF NOT EXISTS products (id INTEGER PRIMARY KEY, name TEXT, price REAL);"
LINKS = "CREATE TABLE IF NOT EXISTS links (id TEXT PRIMARY KEY);"
ROWS = "INSERT OR IGNORE INTO products VALUES (1, 'tea', 3), (2, 'tea', 4), (7, 'sample', NULL);"
SQL = "import sqlite3, sys; sqlite3.connect('/data/shop.db').executescript({})"
# The first two faults need the real rows: two have one name, and one has no price.
VERSIONS = {
    "page": {"templates/row.html": "{% for row in rows %}{{ row['price'] * 1.2 }}{% endfor %}"},
    "1.0.3": {"migration.sql": f"{TABLE} CREATE UNIQUE INDEX names ON products (name);"},
    "1.0.2": {"templates/index.html": "{{ 1 / 0 }}"},
    "1.0.1": {"migration.sql": f"{TABLE} CREATE INDEX IF NOT EXISTS prices ON products (price);"},
    "1.0.0": {},
    "2.0.0": {},
}
# What a user adds to the entry that init has written.
ENTRY = f"""    health: /-/versions.json
    volumes: {{data: /data}}
    before_deploy: [python, -c, "{SQL.format("open('/migration.sql').read()")}"]
"""


@pytest.fixture(scope="module", autouse=True)
def converged_lab():
    """It has a host of its own."""


class Chat(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.server.messages.append(json.loads(self.rfile.read(int(self.headers["Content-Length"])))["text"])
        self.send_response(200)
        self.end_headers()


class Shop(Installed):
    def __init__(self, project, registry, messages):
        super().__init__(project, {"prod": "wheel"})
        self.site, self.registry, self.messages = Site(project, HOSTS, project.addresses[0]), registry, messages
        self.apps = project.inventory() / "group_vars/all/apps.yml"
        self.variables["no_proxy"] = "*"
        registry.trust(self.machine.home)

    def publish(self, name, base, files):
        folder, tag = self.machine.home / name.replace(":", "-"), f"novacorrente-lab/e2e-update-{name}"
        if not (folder / "image.tar").exists():
            write_files(folder, {"Dockerfile": f"FROM {base}\nCOPY files/ /", "files/version": name})
            write_files(folder / "files", files)
            app_images.run("docker", "build", f"--tag={tag}", str(folder))
            app_images.run("docker", "save", f"--output={folder}/image.tar", tag)
            app_images.run("docker", "rmi", tag)
        self.registry.publish(name, f"docker-archive:{folder}/image.tar")

    def offer(self, *tags):
        for tag in tags:
            self.publish(f"shop:{tag}", app_images.build("datasette:1"), {"migration.sql": TABLE, **VERSIONS[tag]})

    def init(self, chat):
        sources = {**user_project.sources(), "haproxy": f"{self.registry.address}/haproxy:3.0"}
        write_files(self.machine.home, {"answers.yml": {"init_sources": sources}})
        where = f"--hosts=operator@{self.site.address}", f"--domain={user_project.DOMAIN}"
        image = f"--image={self.registry.address}/shop:1.0.0"
        self.corrente("init", *where, image, f"--answers={self.machine.home}/answers.yml")
        self.apps.write_text(self.apps.read_text() + ENTRY)
        channels = {"prometheus_channels": [{"name": "team", "chat": chat}], "edge_logged_parameters": ["_sort"]}
        self.site.write(own={**self.registry.variables, **channels})

    def said(self, *words, **options):
        done = self.corrente(*words, **options)
        return (done.stdout + done.stderr).decode()

    def version(self):
        return self.said("exec", "web", "--", "cat", "/version")

    def visited(self):
        return visitors.traffic(lambda _number: self.site.visit("/shop.json"), 2)


@pytest.fixture(scope="module")
def shop():
    with (
        user_project.project("updates", 1, "", HOSTS, resumable=True) as project,
        lab_registry.started(252) as registry,
        http.server.HTTPServer(("127.0.0.1", 9198), Chat) as chat,
    ):
        chat.messages = []
        threading.Thread(target=chat.serve_forever, daemon=True).start()
        made = Shop(project, registry, chat.messages)
        made.offer("1.0.0")
        registry.publish("haproxy:3.0", lab_images.sources("haproxy")["haproxy"])
        if not project.inventory().exists():
            made.init("http://127.0.0.1:9198/")
        yield made
        chat.shutdown()


def test_nothing_is_newer_after_the_first_deployment(shop):
    shop.corrente("deploy")
    shop.corrente("exec", "web", "--", "python", "-c", SQL.format("sys.argv[1]"), ROWS)
    shop.corrente("backups", "--now")
    assert shop.said("update").count("up to date") == shop.said("playbook", "update").count("up to date") == 2


def test_a_page_that_visitors_use_stops_a_release_and_their_tokens_stay_at_the_edge(shop):
    token = secrets.token_urlsafe(24)
    row = f"INSERT INTO links VALUES ('{token}');"
    shop.corrente("exec", "web", "--", "python", "-c", SQL.format("sys.argv[1]"), f"{LINKS} {row}")
    paths = ["/shop/products/7", "/shop/products/1", f"/shop/products/7?_key={token}", f"/shop/links/{token}"]
    for path in [*paths, f"/shop/products?_sort=price&_key={token}"]:
        assert shop.site.visit(path, headers={"Cookie": f"session={token}"})[0] == 200, path
    shop.corrente("exec", "web", "--", "python", "-c", SQL.format("sys.argv[1]"), "DROP TABLE links; VACUUM;")
    shop.offer("page")
    received = f"docker logs {shop.site.container_of('web')} 2>&1 | grep -c /shop/products"
    before = shop.site.on_host(received)
    with shop.visited() as seen:
        said = shop.said("test-release", "web", "--tag", "page", status=2)
    print(said)
    seen.assert_none_failed("a release test")
    assert "PAGE_FAILED" in said and "GET /shop/products/7: status 200 -> 500" in said and "RELEASE_FAILED" not in said
    assert shop.site.on_host(received) == before
    # The stored result has every request that the copy got.
    asked = shop.site.on_host("cat /srv/platform/backup/release-tests/web.json")
    assert "/shop/products?_sort=price" in asked and "/shop/products/1" not in asked and token not in said + asked
    assert subprocess.run(["grep", "-rqFe", token, shop.directory]).returncode == 1


def test_only_the_good_version_is_deployed_and_each_other_is_reported_once(shop):
    shop.offer("1.0.1", "1.0.2", "1.0.3", "2.0.0")
    before = shop.apps.read_text()
    assert "2.0.0 is outside the policy" in shop.said("update", "--check")
    assert (shop.apps.read_text(), shop.messages) == (before, [])
    with shop.visited() as seen:
        print(shop.said("update", status=2))
        print(shop.said("update"))
    seen.assert_none_failed("the updates")
    assert shop.version() == "shop:1.0.1" and "/shop:1.0.1@sha256:" in shop.apps.read_text()
    expected = {"2.0.0": "is available", "1.0.3": "before_deploy", "1.0.2": "status 500", "1.0.1": "is deployed"}
    for (tag, text), message in zip(expected.items(), shop.messages, strict=True):
        assert f"web {tag}" in message and text in message


def test_a_job_whose_checkout_lacks_the_update_cannot_undo_it(shop):
    shop.offer("1.0.1")
    recorded = shop.apps.read_text()
    shop.apps.write_text(re.sub(r"1\.0\.1@sha256:\w+", "1.0.0", recorded))
    assert "An update deployed" in shop.said("deploy", status=2, CI="true")
    shop.corrente("update")
    assert shop.apps.read_text() == recorded and shop.version() == "shop:1.0.1"


def test_the_entry_page_shows_the_update_and_the_errors_of_a_bad_release(shop):
    shop.offer("1.0.1", "page")
    recorded, began = shop.apps.read_text(), time.time()
    with visitors.traffic(lambda _number: shop.site.visit("/shop/products/7"), 2):
        assert shop.corrente("deploy", "web", "--tag", "page", status=None).returncode
    shop.apps.write_text(recorded)
    password = shop.site.on_host("cat /etc/prometheus/platform/password")
    with shop.started("open", "--no-browser") as tunnel, entry_page.chromium() as browser:
        url = tunnel.stdout.readline().decode().strip()
        with entry_page.logged_in(browser, url, "platform", password) as page:
            support.wait_for("the release", lambda: "release page" in page.goto(url).text(), 60, 3)
            # A good release causes a few retries too.
            retries = "haproxy_backend_redispatch_warnings_total"
            asked = {"query": f"{retries} > {retries} @ {began}"}
            assert page.request.get("/api/v1/query", params=asked).json()["data"]["result"]
            for width in (360, 1280):
                page.set_viewport_size({"width": width, "height": 800})
                assert all(any(entry_page.peaks(page, title)) for title in ("Requests", "Errors", "Latency"))
                page.screenshot(path=support.OUTPUT / f"entry-page-{width}.png", full_page=True)
                assert entry_page.fits(page)
            assert entry_page.marks(page, "Errors")[0] == "page rolled back"
            assert "1.0.1 succeeded" in entry_page.marks(page, "Errors")
            assert page.locator("[data-name=Version]").first.inner_text().strip() == "1.0.1"
            assert "The last rollout rolled back." in page.locator("#status").inner_text()


def test_an_image_of_the_platform_waits_until_its_outage_is_accepted(shop):
    lock = shop.project.inventory() / "group_vars/all/images.lock.yml"
    before, running = lock.read_text(), "docker exec $(docker ps -qf name=edge.*haproxy) cat /version || true"
    shop.offer("1.0.1")
    shop.publish("haproxy:3.0", "novacorrente-lab/haproxy:latest", {})
    with shop.visited() as seen:
        shop.corrente("update", status=2)
    seen.assert_none_failed("an update that waits")
    assert "would interrupt edge" in shop.said("update")
    assert (lock.read_text(), shop.site.on_host(running)) == (before, "")
    shop.site.write(outages={"platform_update_outages": ["edge"]})
    shop.corrente("update")
    assert lock.read_text() != before and shop.site.on_host(running) == "haproxy:3.0"
