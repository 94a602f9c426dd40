# SPDX-License-Identifier: GPL-3.0-or-later
"""Two histories of the simulation on the owner's system, under writes. They show that the model is true."""

import concurrent.futures
import re
import uuid

import pytest
import yaml

from harness import app_images, demo, load, observed, pages, prod_copy, rollouts, stores, support

pytestmark = pytest.mark.long

OVERLAY = demo.DEMO.inventory / prod_copy.OVERLAY
LAB = yaml.safe_load((support.LAB_INVENTORY / "group_vars/all/lab.yml").read_text())
WAITS = {name: LAB[name] for name in ("platform_canary_seconds", "rollout_gate_healthy_time", "rollout_gate_interval")}
HOLDS = "ls /var/lib/platform-applications/held/* /srv/platform/edge/run/api/held-* 2>/dev/null || true"


@pytest.fixture(scope="module")
def host(platform):
    """It has the API, the edge and a member of each store."""
    OVERLAY.write_text(yaml.safe_dump({**yaml.safe_load(OVERLAY.read_text()), **WAITS}))
    demo.typed("corrente deploy")
    return support.group("api")[-1]


def images():
    """Of the applications that run the API's image, on all their hosts."""
    members = [(host, "api") for host in support.group("api")] + [(host, "applier") for host in support.group("neo4j")]
    return {observed.container(host, tier)["Config"]["Image"].partition("@")[2] for host, tier in members}


def assert_open_and_healthy():
    assert not any(support.on_all_hosts(HOLDS).values()) and support.fetch("/api/v1/health")[0] != 503
    demo.typed("corrente status")
    with load.without_failure():
        pass
    rollouts.assert_nothing_left_open()


def advised():
    return re.search(r"To fix that, run `(.*?)`", demo.typed("corrente status", succeeds=False).text)[1]


def test_a_release_that_a_host_has_missed_is_rolled_back_with_its_data_and_that_is_undone(host):
    token, old, settings = load.token(), images(), yaml.safe_load(OVERLAY.read_text())
    settings["registry_sources"]["api"] = app_images.changed("api", f"LABEL a={uuid.uuid4().hex}")
    with load.Load(token, pause=1) as clients:
        support.cut_power(host)
        try:
            written = clients.written
            support.wait_for("writes without the host", lambda: clients.written > written + 5, 120)
            OVERLAY.write_text(yaml.safe_dump(settings))
            assert "recovery point" in demo.typed("corrente deploy").text
        finally:
            support.boot(host)
        support.wait_for(
            "MongoDB on the host", lambda: "(healthy)" in support.ssh(host, "docker ps -f name=mongo"), 180
        )
        assert "recovery point" not in demo.typed(advised()).text
        new = images()
        rolled_back = demo.typed("corrente rollback api --with-data --yes")
    set_aside = clients.lost()
    assert len(new) == 1 and new != old == images() and set_aside
    assert_open_and_healthy()

    with load.Load(token, pause=1):
        undone = demo.typed(re.search(r"corrente -e \S+ rollback api .*", rolled_back.text)[0] + " --yes")
    print(f"{len(set_aside)} writes were set aside in {rolled_back.seconds:.0f} s, and back in {undone.seconds:.0f} s.")
    assert images() == new and clients.lost() == []
    around = load.ask(token, "GET", f"/api/v1/insights/{set_aside[-1]}/neighbours?depth=1")[1]
    assert set_aside[-2] in {node["id"] for node in around["nodes"]}
    assert_open_and_healthy()


def test_a_host_that_is_lost_during_the_runbook_s_restore_holds_nothing_after_its_return(host):
    token, path = load.token(), "/api/v1/insights/deleted-by-mistake"
    assert load.ask(token, "PUT", path, {"title": "kept"})[0] in (200, 201)
    moment = stores.back_up()
    assert load.ask(token, "DELETE", path)[0] == 204 and load.ask(token, "GET", path)[0] == 404
    restore = pages.command("docs/runbooks/restore.md", "platform.outbox", time=moment) + " --yes"
    with concurrent.futures.ThreadPoolExecutor(1) as pool, load.Load(token, pause=1):
        first = pool.submit(demo.typed, f"{restore} || true")
        support.wait_for("the hold", lambda: "held-api" in support.ssh(host, HOLDS), 300)
        support.cut_power(host)
        try:
            first.result()
            demo.typed(restore)
        finally:
            support.boot(host)
    support.wait_for("the end of the hold on the host", lambda: not support.ssh(host, HOLDS), 60)
    assert load.ask(token, "GET", path)[1]["title"] == "kept"
    support.wait_for("MongoDB on the host", lambda: "(healthy)" in support.ssh(host, "docker ps -f name=mongo"), 180)
    demo.typed(advised())
    assert_open_and_healthy()
    assert "Everything is healthy." in demo.typed("corrente status --full").text
