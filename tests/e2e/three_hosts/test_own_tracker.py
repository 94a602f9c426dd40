# SPDX-License-Identifier: GPL-3.0-or-later
"""An API with Celery, MongoDB, Redis and Neo4j replaces the deployed example."""

import itertools

import pytest
from own_applications import TRACKER

from harness import demo, observed, own_site, support

pytestmark = [pytest.mark.long, pytest.mark.rare]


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
    assert not {tier for _host, tier in support.releases()} & {"frontend", "scheduler", "applier"}
    demo.typed("corrente status")


def test_a_release_with_a_migration_fails_no_request():
    version, before = own_site.write_release("tracker", "tracker"), beats()
    with own_site.writing("/insights") as writes:
        assert "recovery point" in demo.typed("corrente deploy").text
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
