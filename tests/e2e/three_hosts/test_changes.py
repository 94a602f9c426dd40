# SPDX-License-Identifier: GPL-3.0-or-later
"""The daily tasks of inventories/README.md, and a new release of every tier, in one rollout under load."""

import json
import re
import shlex
import shutil
import types
import uuid

import pytest
import yaml
from plays import write_files
from playwright.sync_api import sync_playwright

from harness import app_images, demo, leaks, load, observed, prod_copy, rollouts, support

pytestmark = pytest.mark.long

INVENTORY = demo.DEMO.inventory
APPLICATION, MAIN = INVENTORY / "group_vars/all/application.yml", INVENTORY / "group_vars/all/main.yml"
PASSWORD = "the password of the second user"
BROKEN = {
    "name": "broken",
    "source": {"uri": "file:///sources/iowa-electricity.csv", "format": "csv"},
    "silver": {"rules": [{"rule": "row_count", "min": 1000}]},
}
# Each gives its tier another release, which is the same to those who use it. The presets get new images.
SETTINGS = {
    "minio_stale_upload_hours": 169,
    "redis_max_clients": 4001,
    "mongodb_slow_ms": 151,
    "neo4j_tx_log_size": "17m",
    "edge_haproxy_memory_mib": 257,
}
TIERS = {"minio", "redis", "mongodb", "neo4j", "edge", *rollouts.PRESETS}
MARK = uuid.uuid4().hex


def add_user_and_table():
    """As the comments in the file say. The table breaks its rule."""
    hashed = demo.typed(re.search(r"#   (PYTHONPATH=.*)", APPLICATION.read_text())[1], PASSWORD).text.strip()
    text = re.sub(r"# (api_users:\n)# (.*)\.\.\.", lambda found: found[1] + found[2] + hashed, APPLICATION.read_text())
    APPLICATION.write_text(f"{text.replace('.tables }}', '.tables + [broken] }}')}broken: {json.dumps(BROKEN)}\n")


@pytest.fixture(scope="module")
def channel(platform):
    """Each Alertmanager sends to a receiver on its own host."""
    MAIN.write_text(MAIN.read_text().replace("# prometheus_channels:", "prometheus_channels:"))
    demo.typed("corrente secrets set vault_team_chat_url", "http://127.0.0.1:9199/team")
    receiver = f"systemd-run --collect --unit e2e-receiver python3 -c {shlex.quote(observed.RECEIVER)}"
    for host in support.group("prometheus"):
        support.ssh(host, f": > /run/e2e-pages; {receiver}")


def use_new_images():
    overlay = INVENTORY / prod_copy.OVERLAY
    settings = yaml.safe_load(overlay.read_text())
    page = f"USER root\nRUN echo '<!-- {MARK} -->' >> /usr/share/nginx/html/index.html\nUSER 10101:10101"
    for name, instruction in (("api", f"LABEL a={MARK}"), ("pipeline", f"LABEL a={MARK}"), ("frontend", page)):
        settings["registry_sources"][name] = app_images.changed(name, instruction)
    overlay.write_text(yaml.safe_dump(settings))


def kill_a_run_in_the_second_member_of_mongodb():
    with rollouts.rolling("owner-killed", "mongodb", whole=True) as rollout:
        rollout.reach("switch", turn=2)


@pytest.fixture(scope="module")
def rollout(channel, tmp_path_factory):
    """What was seen of it. Its first run is killed."""
    seen = types.SimpleNamespace(before=rollouts.running())
    add_user_and_table()
    use_new_images()
    write_files(INVENTORY, {"group_vars/all/settings.yml": SETTINGS})
    demo.shorten_waits()
    support.secrets.cache_clear()
    with load.Load(load.token(), pause=1.5) as seen.clients:
        kill_a_run_in_the_second_member_of_mongodb()
        with leaks.watching_processes(tmp_path_factory.mktemp("processes")) as seen.processes:
            seen.run = demo.typed(f"{demo.DEPLOY} -vvv --diff")
    yield seen
    support.secrets.cache_clear()


def test_every_tier_is_rolled_and_no_request_fails(rollout):
    """A restart of the edge ends WebSockets. The probe's report says whether they were back in time."""
    clients = rollout.clients
    print(f"{rollout.run.seconds:.0f} s, {len(clients.failures)} of {clients.requests} requests failed")
    assert (clients.failures, clients.lost()) == ([], [])
    now = rollouts.releases()
    assert {tier for tier, _host in now} == TIERS
    assert [member for member, old in rollouts.releases(rollout.before).items() if old & now[member]] == []
    assert MARK.encode() in support.fetch("/")[2]
    rollouts.assert_unnoticed()
    rollouts.assert_nothing_left_open()


def test_no_secret_is_in_the_verbose_log_or_in_a_process_list(rollout):
    assert "ansible-playbook" in rollout.processes["processes of this machine"]
    assert leaks.search({"the log": rollout.run.text, **rollout.processes}) == {}


def log_in(username, password):
    body = json.dumps({"username": username, "password": password}).encode()
    code, _headers, answer = support.fetch("/api/v1/auth/token", {"Content-Type": "application/json"}, body)
    assert code == 200, answer
    return json.loads(answer)["access_token"]


def test_a_second_user_logs_in_and_sees_a_chart(rollout):
    options = [
        "--no-sandbox",
        "--disable-gpu",
        "--disable-quic",
        "--disable-background-networking",
        "--no-proxy-server",
    ]
    options += ["--disable-component-update", f"--host-resolver-rules=MAP {support.domain()} {support.vip()}"]
    with sync_playwright() as play:
        browser = play.chromium.launch(executable_path=shutil.which("chromium"), args=options)
        # Chromium has no switch to trust a CA file.
        page = browser.new_context(ignore_https_errors=True, viewport={"width": 1280, "height": 900}).new_page()
        page.goto(f"https://{support.domain()}/")
        page.get_by_label("User name").fill("maria")
        page.get_by_label("Password").fill(PASSWORD)
        page.locator("form.login button[type=submit]").click()
        page.locator("[data-testid=chart] svg path").first.wait_for(state="attached", timeout=60_000)
        assert int(page.get_by_test_id("chart").get_attribute("data-points")) >= 12
        page.screenshot(path=str(support.OUTPUT / "owner-dashboard.png"), full_page=True)
        browser.close()
    assert load.ask(log_in("maria", PASSWORD), "PUT", "/api/v1/insights/by-a-reader", {"title": "no"})[0] == 403


def test_a_failed_run_reaches_the_alert_channel(rollout):
    assert "row_count" in demo.typed(demo.RUN_PIPELINE, succeeds=False).text
    APPLICATION.write_text(APPLICATION.read_text().replace(".tables + [broken] }}", ".tables }}"))
    support.wait_for("the alert", lambda: "A run of the pipeline has failed" in json.dumps(observed.pages()), 300, 5)


def test_a_rollback_is_refused_if_the_older_release_does_not_fit_the_data(rollout):
    def in_mongodb(call):
        program = (
            "import datetime, os, pymongo; e = os.environ; "
            "pymongo.MongoClient(e['MONGODB_URI'], username=e['MONGODB_USERNAME'], password=e['MONGODB_PASSWORD'], "
            f"tls=True, tlsCAFile=e['MONGODB_CA_FILE']).platform.migrations.{call}"
        )
        demo.typed(f"corrente exec api -- python3 -c {shlex.quote(program)}")

    contracted = (
        "'schema': 99, 'phase': 'contract', 'state': 'done', 'release': 'newer', 'begun': datetime.datetime.now()"
    )
    in_mongodb(f"insert_one({{'_id': 'e2e', {contracted}}})")
    before = rollouts.running()
    try:
        refused = demo.typed("corrente playbook rollback -e tier=api", succeeds=False)
    finally:
        in_mongodb("delete_one({'_id': 'e2e'})")
    assert "the data has 99" in refused.text and rollouts.restarted_since(before) == []


def test_without_the_host_of_the_services_one_can_deploy_roll_back_and_back_up_and_is_alerted(channel):
    host, standby, mark = *support.group("prometheus"), uuid.uuid4().hex
    assert [host] == support.group("registry")[:1] == support.group("backup")[:1]
    demo.typed("corrente deploy")
    overlay, token = INVENTORY / prod_copy.OVERLAY, load.token()
    settings = yaml.safe_load(overlay.read_text())
    settings["registry_sources"]["pipeline"] = app_images.changed("pipeline", f"LABEL a={mark}")

    def release():
        return observed.container("node2", "worker")["Config"]["Labels"]["novacorrente.release"]

    before = release()

    with load.Load(token, pause=1.5) as clients:
        support.cut_power(host)
        try:
            written = clients.written
            support.wait_for("writes without the host", lambda: clients.written > written + 5, 120)
            failed = len(clients.failures)
            overlay.write_text(yaml.safe_dump(settings))
            assert f"{host} is off" in demo.typed(demo.DEPLOY).text and release() != before
            demo.typed("corrente playbook rollback -e tier=worker")
            assert release() == before
            assert "Backed up mongodb" in demo.typed("corrente backups --now").text
            support.wait_for("the alert", lambda: "HostDown" in support.ssh(standby, "cat /run/e2e-pages"), 240, 3)
            assert clients.failures[failed:] == []
        finally:
            support.boot(host)
    demo.typed(demo.DEPLOY)
    assert "Everything is healthy." in demo.typed("corrente status --full").text and clients.lost() == []
