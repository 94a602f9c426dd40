# SPDX-License-Identifier: GPL-3.0-or-later
"""docs/guides/add-or-remove-a-host.md: one host grows to three, of which any one may then be off."""

import datetime
import re

import pytest

from harness import grown, lab_hosts, support, visitors
from harness.grown import HOSTS, on

pytestmark = pytest.mark.long

HEALTHY = "Everything is healthy."


def test_it_grows_under_writes_and_an_application_with_a_volume_stays(notes):
    grown.prepare(notes)
    redis = on("node1", "docker ps -qf name=redis-queue")
    shown = grown.grow(notes, "Grow")
    assert "other stays on node1" in shown and f"an A record for each of {', '.join(notes.project.addresses)}" in shown
    assert on("node1", "docker exec postgresql-server-1 patronictl list").count("streaming") == 2
    assert on("node1", "docker ps -qf name=redis-queue") == redis
    assert [host for host in HOSTS if on(host, "docker ps -qf label=novacorrente.app=other")] == ["node1"]
    assert [notes.site.ask("/", address=address).status for address in notes.project.addresses] == [200] * 3


def use_edge_of(notes, host):
    """As a browser does when the address of another A record does not answer."""
    notes.site.address = notes.project.addresses[list(HOSTS).index(host)]
    support.wait_for("writes", lambda: all(notes.write(0)[0] == 200 for _try in range(5)), 120)


def is_healthy(notes):
    """A backup may have failed while the host was off. Its advice is followed for the next check."""
    shown = notes.run("corrente status --full")[1]
    if "`corrente backups --now`" in shown:
        notes.run("corrente backups --now")
    return HEALTHY in shown


def catch_up(notes, host, wanted):
    notes.corrente("deploy")
    assert [grown.versions(host, app) for app in ("web", "worker")] == [{wanted}] * 2
    support.wait_for("health", lambda: is_healthy(notes), 180, 5)
    notes.assert_none_lost(f"the return of {host}")


def test_with_a_host_off_one_can_deploy_roll_back_and_back_up_and_is_alerted(notes):
    """The host returns with a release that a rollback has withdrawn meanwhile."""
    host, *others = HOSTS
    (good,) = grown.versions(host)
    withdrawn = notes.commit()
    notes.corrente("deploy")
    with visitors.traffic(notes.write, 2):
        lab_hosts.cut_power([HOSTS[host]])
        use_edge_of(notes, others[0])
    try:
        with notes.visited() as (reads, writes):
            for app in ("web", "worker"):
                notes.corrente("rollback", app)
            assert [grown.versions(other) for other in others] == [{good}] * 2
            newest = notes.commit()
            # The site has a volume on that host, which no recovery point can have.
            code, refusal = notes.run("corrente deploy")
            assert code != 0 and [grown.versions(other) for other in others] == [{good}] * 2
            assert f"{host} is off" in notes.type(re.findall(r"`(corrente .* --skip-recovery-point)`", refusal)[0])
        reads.assert_none_failed(f"without {host}, reads")
        writes.assert_none_failed(f"without {host}, writes")
        assert [grown.versions(other) for other in others] == [{newest}] * 2
        assert "Backed up postgresql" in notes.said("backups", "--now")
        logs = notes.run("corrente logs web")[1]
        assert all(other in logs for other in others), logs
        support.wait_for("the alert", lambda: host in grown.hosts_announced_as_down(others), 240, 3)
    finally:
        switched_on = datetime.datetime.now(datetime.UTC).isoformat()
        lab_hosts.docker("start", f"{support.LAB}-{HOSTS[host]}")
    notes.site.address = notes.project.addresses[list(HOSTS).index(host)]
    support.wait_for("its edge", lambda: notes.site.visit("/healthcheck")[0] == 200, 240)
    started = on(host, "docker inspect -f '{{.State.StartedAt}}' $(docker ps -aqf name=^web- -f name=^worker-)")
    assert started and max(started.split()) < switched_on, f"{withdrawn} has run again"
    grown.receive_alerts(host)
    catch_up(notes, host, newest)
