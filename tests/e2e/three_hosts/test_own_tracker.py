# SPDX-License-Identifier: GPL-3.0-or-later
"""An API with Celery, MongoDB, Redis and Neo4j replaces the deployed example."""

import itertools
import json
import re

import pytest
from own_applications import TRACKER

from harness import demo, observed, own_site, support, visitors

pytestmark = pytest.mark.long


def beats():
    """The processes that have sent ticks, in their order. Two that ran together would take turns."""
    found = [name for name, _ticks in itertools.groupby(own_site.get("/ticks"))]
    assert len(found) == len(set(found))
    return found


def test_the_example_is_replaced():
    version = own_site.write_release("tracker", "tracker")
    advice = own_site.replace_example(TRACKER)
    assert "Delete the group minio" in advice and "leave one host in the group neo4j" in advice
    assert own_site.get("/") == version
    assert not {tier for _host, tier in support.releases()} & {"frontend", "scheduler", "applier", "minio"}
    demo.typed("corrente status")


def test_a_release_with_a_migration_fails_no_request():
    version, before = own_site.write_release("tracker", "tracker"), beats()
    with own_site.writing("/insights") as writes:
        assert "api: recovery point" in demo.typed("corrente deploy").text
    writes.assert_none_failed("a release")
    assert own_site.get("/") == version and len(beats()) == len(before) + 1


def test_it_has_metrics_an_alert_for_failed_tasks_and_a_release_test():
    demo.typed("corrente run worker -- celery -A tasks call tasks.fail")
    assert sum(observed.query("insights_saved_total")) and "Saved%20insights" in observed.read("/consoles/index.html")
    support.wait_for("the alert", lambda: observed.query('ALERTS{alertname="TasksFailing"}'), 180, 5)
    own_site.write_release("tracker", "tracker")
    demo.typed("corrente test-release api")


def test_the_loss_of_the_beat_s_host_loses_no_write_and_doubles_no_tick():
    host, before = "node1", beats()
    with own_site.writing("/insights") as writes:
        support.cut_power(host)
        try:
            assert "beat moves from node1 to node3" in demo.typed("corrente deploy beat").text
        finally:
            support.boot(host)
        support.wait_for("MongoDB there", lambda: "(healthy)" in support.ssh(host, "docker ps -f name=mongo"), 180)
    writes.assert_one_outage("the loss of a host", 3, 60)
    assert len(beats()) > len(before)


def save(name):
    status, body = visitors.ask(f"/insights/{name}", "", "PUT", b"{}", {"Content-Type": "application/json"})
    assert status == 200, body


def advised_command():
    """That of the alert about the graph's host, from the standby's Prometheus."""
    alerts = json.loads(observed.read("/api/v1/alerts", host="node1"))["data"]["alerts"]
    firing = [each for each in alerts if each["labels"]["alertname"] == "GraphHostDown" and each["state"] == "firing"]
    return "".join(re.search(r"(corrente .*)\.$", each["annotations"]["summary"])[1] for each in firing)


def test_the_graph_is_recovered_on_another_host_and_the_old_member_serves_nothing():
    host, running = "node3", "docker ps --quiet --filter label=novacorrente.tier=neo4j"
    demo.typed("corrente deploy")
    assert "answers and has neo4j" in demo.typed("corrente recover --store neo4j --yes", succeeds=False).text
    save("backed-up")
    demo.typed("corrente backups --now")
    save("too-late")
    support.cut_power(host)
    try:
        support.wait_for("the alert", advised_command, 300, 5)
        run = demo.typed(f"{advised_command()} --yes")
        print(f"The graph was recovered in {run.seconds:.0f} s")
        assert "Lost: whatever was written between" in run.text
        save("afterwards")
    finally:
        support.boot(host)
    assert support.ssh(host, running) == ""
    assert "before a recovery on another host" in demo.typed("corrente status", succeeds=False).text
    assert f"neo4j: removed from {host}" in demo.typed("corrente deploy").text
    assert support.ssh(host, f"{running} --all") == ""
    assert "neo4j" in support.ssh(host, "ls /srv/platform/neo4j/data/.lost/*/databases")
    names = set(own_site.get("/insights")["neo4j"])
    assert {"backed-up", "afterwards"} <= names and "too-late" not in names
    assert "Backed up neo4j" in demo.typed("corrente backups --now").text
    demo.typed("corrente status")
    beats()
