# SPDX-License-Identifier: GPL-3.0-or-later
"""A history of the simulation on the owner's system, under writes. It shows that the model is true."""

import re
import uuid

import pytest
import yaml

from harness import app_images, demo, load, observed, prod_copy, rollouts, support

pytestmark = pytest.mark.long

OVERLAY = demo.DEMO.inventory / prod_copy.OVERLAY
HOLDS = "ls /var/lib/platform-applications/held/* /srv/platform/edge/run/api/held-* 2>/dev/null || true"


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


def has_link(token, clients, number):
    code, around = load.ask(token, "GET", f"/api/v1/insights/{clients.name(number)}/neighbours?depth=1")
    return code == 200 and clients.name(number - 1) in {node["id"] for node in around["nodes"]}


def assert_visitors_go_on(token):
    with load.Load(token, pause=0.5) as clients:
        support.wait_for("more writes", lambda: clients.written > 10 or bool(clients.failures), 60)
    assert (clients.failures, clients.lost()) == ([], [])
    support.wait_for("the newest link", lambda: has_link(token, clients, clients.written - 1), 20)
    assert [number for number in range(1, clients.written) if not has_link(token, clients, number)] == []


def test_a_release_that_a_host_has_missed_is_rolled_back_with_its_data_and_that_is_undone():
    """The host is a zone. It has the virtual address, the API and a member of each store."""
    host = next(filter(support.holds_vip, support.group("edge")))
    demo.shorten_waits()
    token, old, settings = load.token(), images(), yaml.safe_load(OVERLAY.read_text())
    settings["registry_sources"]["api"] = app_images.changed("api", f"LABEL a={uuid.uuid4().hex}")
    with load.Load(token, pause=1) as clients:
        support.cut_power(host)
        try:
            written = clients.written
            support.wait_for("writes without the host", lambda: clients.written > written + 5, 120)
            assert_visitors_go_on(token)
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
