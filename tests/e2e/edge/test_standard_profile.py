# SPDX-License-Identifier: GPL-3.0-or-later
"""Wagtail and Gitea behind the edge of a one-host project with the defaults of `init`. The client is not exempt from any limit.

The tests build on each other, in the order of this file.
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import http.client
import os
import shlex
import socket
import ssl
import subprocess

import pytest
import yaml
from plays import write_files
from playwright.sync_api import sync_playwright
from waf_samples import CLEAR_ATTACKS, HTML, ORDINARY, Request

from harness import app_images, support, user_project, visitors
from harness.user_project import DOMAIN

pytestmark = pytest.mark.long

HOSTS = {"waf1": 70}
HOST = f"{support.LAB}-waf1"
GIT = f"git.{DOMAIN}"
PASSWORD = "only-for-this-test-1"
CODE = "<script>alert(1)</script>\nSELECT name FROM users WHERE id = 1 OR 1=1; -- slow\ncat ../../etc/passwd"


@pytest.fixture(scope="module", autouse=True)
def converged_lab() -> None:
    """The lab's own hosts are left alone."""


def deploy(project):
    project.init(project.addresses, "wagtail:7", app="site", port=8000)
    project.edit("group_vars/all/lab.yml", lambda settings: settings.pop("edge_unlimited_networks"))
    project.edit("group_vars/all/apps.yml", lambda content: content["platform_apps"]["site"].update(read_only=False))
    project.play()


@pytest.fixture(scope="module")
def project():
    with user_project.project("standard-profile", 1, names=HOSTS) as made:
        deploy(made)
        yield made


def on_host(command):
    return app_images.run("docker", "exec", HOST, "sh", "-c", command)


def in_application(name, command):
    container = f"$(docker ps --quiet --filter label=novacorrente.app={name} --filter label=com.docker.compose.service=app)"
    return on_host(f"docker exec {container} sh -c {shlex.quote(command)}")


def edge_starts():
    return on_host("docker inspect --format '{{.Id}} {{.State.StartedAt}}' edge-nginx-1 edge-haproxy-1 edge-keepalived-1")


def connect(project, host=DOMAIN):
    connection = http.client.HTTPConnection(host)
    trust = ssl.create_default_context(cafile=project.ca_file())
    connection.sock = trust.wrap_socket(socket.create_connection((project.addresses[0], 443), 60), server_hostname=host)
    return connection


def send(project, request, route="/search/", host=DOMAIN):
    """The status, and whether it is the edge's own answer. Django refuses a POST without its token."""
    with contextlib.closing(connect(project, host)) as connection:
        connection.request(request.method, route + request.path.lstrip("/"), request.body, {"User-Agent": "test", **request.headers})
        answer = connection.getresponse()
        return answer.status, answer.headers["Content-Type"] == "application/problem+json"


@contextlib.contextmanager
def load(project):
    """Requests on new connections, and on one that is kept. None is repeated."""
    kept = [connect(project)]

    def on_kept_connection(_number):
        connection = kept.pop() if kept else connect(project)
        try:
            connection.request("GET", "/search/")
            answer = connection.getresponse()
            body = answer.read().decode()
        except (OSError, http.client.HTTPException) as error:
            return 0, repr(error)
        if not answer.will_close:
            kept.insert(0, connection)
        return answer.status, body

    with visitors.traffic(lambda _number: project.ask(project.addresses[0], "/search/"), 3) as new, visitors.traffic(on_kept_connection, 7) as old:
        yield
    new.assert_none_failed("new connections")
    old.assert_none_failed("kept connections")


@contextlib.contextmanager
def editor(project):
    """Chromium, logged in to Wagtail. No request of its pages may be refused."""
    with sync_playwright() as playwright:
        rules = f"--host-resolver-rules=MAP {DOMAIN} {project.addresses[0]}, MAP * ~NOTFOUND"
        browser = playwright.chromium.launch(executable_path="/usr/bin/chromium", args=["--no-sandbox", "--no-proxy-server", rules])
        page, refused = browser.new_page(base_url=f"https://{DOMAIN}", ignore_https_errors=True), []
        page.set_default_timeout(120_000)
        page.on("response", lambda answer: refused.append(answer.url) if answer.status in (403, 413, 429) else None)
        page.goto("/admin/")
        page.fill("#id_username", "editor")
        page.fill("#id_password", PASSWORD)
        page.click("button[type=submit]")
        page.wait_for_url("**/admin/")
        yield page
        browser.close()
    assert refused == []


def publish(page, slug):
    page.goto("/admin/pages/add/home/article/3/")
    page.fill("#id_title", slug)
    page.fill("#id_html", HTML)
    page.fill("#id_code", CODE)
    page.click("footer [data-w-dropdown-target=toggle]")
    page.click("button[name=action-publish]")
    page.wait_for_url("**/admin/pages/3/")
    page.goto(f"/{slug}/")
    assert (page.inner_text("#code"), page.locator("#html img").count()) == (CODE, 1)


def test_an_editor_publishes_html_and_code_and_uploads_20_mb(project, tmp_path):
    in_application("site", f"DJANGO_SUPERUSER_PASSWORD={PASSWORD} python manage.py createsuperuser --noinput --username editor --email editor@example.org")
    content = os.urandom(20_000_000)
    (tmp_path / "John's CV.pdf").write_bytes(content)
    with editor(project) as page:
        publish(page, "first")
        page.goto("/admin/documents/multiple/add/")
        page.set_input_files("#fileupload", tmp_path / "John's CV.pdf")
        page.wait_for_selector("li.upload-success")
    with contextlib.closing(connect(project)) as connection:
        connection.request("GET", "/documents/1/Johns_CV.pdf")
        assert connection.getresponse().read() == content


def test_ordinary_requests_reach_the_application_and_clear_attacks_do_not(project):
    assert [name for name, request in ORDINARY.items() if send(project, request)[1]] == []
    assert [name for name, (_rule, request) in CLEAR_ATTACKS.items() if send(project, request) != (403, True)] == []
    assert send(project, Request("")) == (200, False)


def test_an_application_with_a_new_host_name_and_a_body_limit_is_added_under_load(project):
    gitea = {"image": "{{ platform_images.git }}", "hosts": "app", "port": 3000, "read_only": False, "routes": [{"host": GIT, "path": "/"}]}
    source = f"oci:{app_images.layout('gitea:1.25')}:image"
    project.edit("group_vars/all/main.yml", lambda settings: settings["registry_sources"].update(git=source))
    project.play("novacorrente.platform.images")
    project.edit("group_vars/all/apps.yml", lambda content: content["platform_apps"].update(git=gitea))
    write_files(project.inventory(), {"group_vars/all/edge.yml": {"edge_max_body_mib": 500}})
    before = edge_starts()
    with load(project):
        run = project.play()
    assert "reload, no restart" in run.text
    assert "out of service" not in run.text
    assert edge_starts() == before
    assert send(project, Request(""), "/api/healthz", GIT) == (200, False)


def test_gitea_takes_a_push_and_gives_a_clone(project, tmp_path):
    in_application("git", f"gitea admin user create --username ana --password {PASSWORD} --email ana@example.org --must-change-password=false")
    options = [f"http.sslCAInfo={project.ca_file()}", f"http.curloptResolve={GIT}:443:{project.addresses[0]}", "user.name=Ana", "user.email=ana@example.org"]
    environment = {"PATH": os.environ["PATH"], "HOME": str(tmp_path)}

    def git(*words):
        subprocess.run(["git", *(word for option in options for word in ("-c", option)), *words], cwd=tmp_path, env=environment, check=True, timeout=300)

    content, url = os.urandom(5_000_000), f"https://ana:{PASSWORD}@{GIT}/ana/notes.git"
    (tmp_path / "large.bin").write_bytes(content)
    git("init", "--initial-branch=main")
    git("add", "large.bin")
    git("commit", "--message=First")
    git("push", url, "main")
    git("clone", url, "copy")
    assert (tmp_path / "copy/large.bin").read_bytes() == content


def test_blocking_is_switched_on_with_the_proposed_exclusions_and_rolled_back(project, tmp_path):
    def propose():
        project.play("novacorrente.platform.waf_exclusions", "-e", f"waf_exclusions_file={tmp_path}/proposed.yml")
        return yaml.safe_load((tmp_path / "proposed.yml").read_text())

    # Two rounds, as the guide says: an exclusion can uncover another field.
    project.edit("group_vars/all/edge.yml", lambda settings: settings.update(propose()))
    project.play()
    with editor(project) as page:
        publish(page, "again")
    proposed = propose()
    assert ["ARGS:code"] in [each.get("targets") for each in proposed["edge_waf_exclusions"]]
    project.edit("group_vars/all/edge.yml", lambda settings: settings.update(proposed, edge_waf_mode="block"))
    attack = Request("", "POST", b"q=1%27+OR+%271%27%3D%271", {"Content-Type": "application/x-www-form-urlencoded"})
    before = edge_starts()
    with load(project):
        project.play()
        assert send(project, attack) == (403, True)
        with editor(project) as page:
            publish(page, "second")
        run = project.play("novacorrente.platform.rollback", "-e", "rollback_tier=edge")
    assert "out of service" not in run.text
    assert not send(project, attack)[1]
    assert edge_starts() == before


def roll_edge(project, *words):
    return project.machine.run("ansible-playbook", "novacorrente.platform.tier", "-i", "inventories/prod", "-e", "tier=edge", *words, timeout=900)


def test_a_configuration_that_is_refused_or_fails_its_gate_does_not_stay(project):
    before = edge_starts(), on_host("readlink /srv/platform/edge/loaded/config")
    # nginx does not know the first curve. It accepts the second, which the gate's client does not offer.
    for curve, said in (("unknown", "nothing was changed"), ("secp256k1", "was rolled back to release")):
        code, shown = roll_edge(project, "-e", f'{{"edge_tls_curves": ["{curve}"], "rollout_gate_deadline": 5, "rollout_probe": false}}')
        assert code != 0 and said in shown, shown[-3000:]
        assert (edge_starts(), on_host("readlink /srv/platform/edge/loaded/config")) == before
        assert send(project, Request("")) == (200, False)


def test_after_a_killed_reload_and_a_power_cut_the_site_serves_and_the_next_run_reloads(project):
    change = ("-e", '{"edge_max_body_mib": 2, "rollout_probe": false}')
    # The script and the module that has started it.
    kill = """for try in $(seq 3000); do [ -e /srv/platform/edge/run/api/closing ] && break; sleep 0.1; done
        script=$(grep -las 'config/scripts/reload[.]py' /proc/[0-9]*/cmdline | cut -d/ -f3)
        kill -9 $(awk '/^PPid/ {print $2}' /proc/$script/status) $script"""
    with concurrent.futures.ThreadPoolExecutor() as pool:
        killed = pool.submit(on_host, kill)
        # The run itself lives on, and rolls back.
        code, shown = roll_edge(project, *change)
        killed.result()
    assert code != 0, shown[-3000:]
    app_images.run("docker", "restart", "--time=0", HOST)
    support.wait_for("the site after the power cut", lambda: project.ask(project.addresses[0], "/search/")[0] == 200, 300)
    support.wait_for("healthy containers", lambda: not on_host("docker ps --quiet --filter health=starting"), 300)
    before = edge_starts()
    code, shown = roll_edge(project, *change)
    assert code == 0, shown[-3000:]
    assert edge_starts() == before
    assert send(project, Request("", "POST", None, {"Content-Length": "3000000"})) == (413, True)
    assert "Nothing to change" in roll_edge(project, *change)[1]
