# SPDX-License-Identifier: GPL-3.0-or-later
"""inventories/prod on three new hosts, by the commands and edits of inventories/README.md. The tests run in order."""

import json
import re
import shlex
import shutil
import subprocess
import time
import uuid

import pytest
import yaml
from playwright.sync_api import sync_playwright

from harness import (
    app_images,
    demo,
    known_state,
    lab_hosts,
    listener,
    load,
    observed,
    pages,
    prod_copy,
    rollouts,
    support,
)

pytestmark = pytest.mark.long

INVENTORY = demo.DEMO.inventory
PAGE = pages.section("inventories/README.md", "The first deployment")
DEPLOY, RUN_PIPELINE = re.findall(
    r"(?m)^ +(ansible-playbook .*)$", PAGE.replace("inventories/prod", "inventories/demo")
)
APPLICATION, MAIN = INVENTORY / "group_vars/all/application.yml", INVENTORY / "group_vars/all/main.yml"
PASSWORD = "the password of the second user"
BROKEN = {
    "name": "broken",
    "source": {"uri": "file:///sources/iowa-electricity.csv", "format": "csv"},
    "silver": {"rules": [{"rule": "row_count", "min": 1000}]},
}


def typed(command, given="", succeeds=True):
    environment = support.environment(**demo.DEMO.environment())
    began, output = time.monotonic(), {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
    done = subprocess.run(command, shell=True, cwd=support.REPO, env=environment, input=given, timeout=2400, **output)
    support.OUTPUT.mkdir(exist_ok=True)
    with open(support.OUTPUT / "owner.log", "a") as log:
        log.write(f"$ {command}\n{done.stdout}\n")
    print(f"{time.monotonic() - began:.0f} s: {command}")
    assert (done.returncode == 0) == succeeds, f"{command}: {done.stdout[-4000:]}"
    return support.Run(done.returncode, done.stdout, time.monotonic() - began)


@pytest.fixture(scope="module", autouse=True)
def converged_lab():
    """With E2E_KEEP=1 it takes the hosts of `make demo` as they are."""
    with known_state.DEMO.changing() if not support.KEEP else support.using(INVENTORY), support.using(INVENTORY):
        if not support.KEEP:
            lab_hosts.shut_down_shared()
            demo.DEMO.remove()
            demo.create(demo.WITHOUT_STORES)
            typed(DEPLOY)
            typed(RUN_PIPELINE)
        yield


def log_in(username, password):
    body = json.dumps({"username": username, "password": password}).encode()
    code, _headers, answer = support.fetch("/api/v1/auth/token", {"Content-Type": "application/json"}, body)
    assert code == 200, answer
    return json.loads(answer)["access_token"]


def test_the_pipeline_has_filled_gold():
    token = load.token()
    names = {table["name"] for table in load.ask(token, "GET", "/api/v1/tables")[1]["tables"]}
    assert names == {"weather", "weather_monthly", "electricity", "employment"}
    assert load.ask(token, "GET", "/api/v1/tables/weather?limit=1")[1]["total"] == 1461
    assert support.fetch("/api/v1/tables/weather?limit=1")[0] == 401


def test_a_repeated_query_is_answered_from_the_cache():
    asked = "/api/v1/tables/weather?limit=7", {"Authorization": f"Bearer {load.token()}"}
    assert support.fetch(*asked)[0] == 200
    assert {name.lower(): value for name, value in support.fetch(*asked)[1].items()}["x-cache"].lower() == "hit"


def test_a_second_run_changes_nothing():
    files = [INVENTORY / "group_vars/all" / name for name in ("vault.yml", "images.lock.yml")]
    before = support.started_at(), [file.read_bytes() for file in files]
    assert typed(DEPLOY).changed() == {}
    assert (support.started_at(), [file.read_bytes() for file in files]) == before


@pytest.fixture(scope="module")
def edited():
    """A second user, an alert channel, and a table that breaks its rule."""
    hashed = typed(re.search(r"#   (PYTHONPATH=.*)", APPLICATION.read_text())[1], PASSWORD).text.strip()
    text = re.sub(r"# (api_users:\n)# (.*)\.\.\.", lambda found: found[1] + found[2] + hashed, APPLICATION.read_text())
    APPLICATION.write_text(f"{text.replace('.tables }}', '.tables + [broken] }}')}broken: {json.dumps(BROKEN)}\n")
    MAIN.write_text(MAIN.read_text().replace("# prometheus_channels:", "prometheus_channels:"))
    typed("tools/corrente -e demo secrets set vault_team_chat_url", "http://127.0.0.1:9199/team")
    receiver = f"systemd-run --collect --unit e2e-receiver python3 -c {shlex.quote(observed.RECEIVER)}"
    support.ssh(observed.ops(), f"systemctl stop e2e-receiver; : > /run/e2e-pages; {receiver}")
    typed(DEPLOY)


def test_a_second_user_logs_in_and_sees_a_chart(edited):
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


def test_a_failed_run_reaches_the_alert_channel(edited):
    assert "row_count" in typed(RUN_PIPELINE, succeeds=False).text
    support.wait_for("the alert", lambda: "A run of the pipeline has failed" in json.dumps(observed.pages()), 300, 5)


def served_version():
    return {name.lower(): value for name, value in support.fetch("/health")[1].items()}["x-platform-version"]


def released(command):
    """Returns the tiers that have restarted."""
    before, token = rollouts.running(), load.token()
    readers = load.Load(token, pause=1.5, read_path="/api/v1/tables")
    with listener.Listener(token) as socket, load.Load(token, pause=1.5) as clients, readers:
        typed(command)
    failures = clients.failures + readers.failures + socket.failures
    requests = clients.requests + readers.requests
    print(f"{len(failures)} of {requests} requests failed. The WebSocket moved {socket.moves} times.")
    assert (failures, clients.lost(), readers.lost()) == ([], [], [])
    return {tier for tier, _host in rollouts.restarted_since(before)}


def use_image(name, instruction):
    overlay = INVENTORY / prod_copy.OVERLAY
    settings = yaml.safe_load(overlay.read_text())
    settings["registry_sources"][name] = app_images.changed(name, instruction)
    overlay.write_text(yaml.safe_dump(settings))


def test_a_release_of_the_api_fails_no_request():
    # The version that `make demo` has set would hide the new one.
    (INVENTORY / "group_vars/all/release.yml").unlink(missing_ok=True)
    before = served_version()
    use_image("api", f"LABEL release={uuid.uuid4().hex}")
    assert released(DEPLOY) == {"api", "applier"}
    assert served_version() != before


def test_a_release_of_the_frontend_fails_no_request_and_leaves_the_edge_alone():
    mark = uuid.uuid4().hex
    use_image(
        "frontend", f"USER root\nRUN echo '<!-- {mark} -->' >> /usr/share/nginx/html/index.html\nUSER 10101:10101"
    )
    assert released(DEPLOY) == {"frontend"}
    assert mark.encode() in support.fetch("/")[2]


def test_a_rollback_is_refused_if_the_older_release_does_not_fit_the_data():
    def in_mongodb(call):
        program = (
            "import datetime, os, pymongo; e = os.environ; "
            "pymongo.MongoClient(e['MONGODB_URI'], username=e['MONGODB_USERNAME'], password=e['MONGODB_PASSWORD'], "
            f"tls=True, tlsCAFile=e['MONGODB_CA_FILE']).platform.migrations.{call}"
        )
        typed(f"tools/corrente -e demo exec api -- python3 -c {shlex.quote(program)}")

    contracted = (
        "'schema': 99, 'phase': 'contract', 'state': 'done', 'release': 'newer', 'begun': datetime.datetime.now()"
    )
    in_mongodb(f"insert_one({{'_id': 'e2e', {contracted}}})")
    before = rollouts.running()
    try:
        refused = typed("ansible-playbook playbooks/rollback.yml -i inventories/demo -e tier=api", succeeds=False)
    finally:
        in_mongodb("delete_one({'_id': 'e2e'})")
    assert "the data has 99" in refused.text and rollouts.restarted_since(before) == []


def has_link(token, clients, number):
    code, around = load.ask(token, "GET", f"/api/v1/insights/{clients.name(number)}/neighbours?depth=1")
    return code == 200 and clients.name(number - 1) in {node["id"] for node in around["nodes"]}


@pytest.mark.parametrize("host", list(demo.DEMO.hosts))
def test_insights_and_links_are_written_and_read_while_a_host_is_off(host):
    token = load.token()
    with load.Load(token, pause=0.5) as clients:
        support.cut_power(host)
        try:
            written = clients.written
            seconds = support.wait_for("writes without the host", lambda: clients.written > written + 10, 120)
            during = len(clients.failures)
            with load.Load(token, pause=0.5) as later:
                support.wait_for("more writes", lambda: later.written > 20 or bool(later.failures), 60)
            assert later.failures == []
            support.wait_for("the newest link", lambda: has_link(token, later, later.written - 1), 20)
        finally:
            clients.stop.set()
            support.switch_on(host)
    print(f"Without {host}: ten more insights after {seconds:.0f} s, and {during} requests failed meanwhile.")
    assert (clients.lost(), later.lost()) == ([], [])
    assert [number for number in range(1, clients.written) if not has_link(token, clients, number)] == []
    for tier in ("mongodb", "redis", "neo4j", "minio"):
        assert support.gate(tier, "final", wait=True).code == 0, tier
