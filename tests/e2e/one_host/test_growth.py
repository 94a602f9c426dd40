# SPDX-License-Identifier: GPL-3.0-or-later
"""docs/guides/add-or-remove-a-host.md: one host grows to three, of which any one may then be off."""

import contextlib
import datetime

import pytest
from plays import write_files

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
            assert f"{host} is off" in notes.said("deploy")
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


@contextlib.contextmanager
def split(notes, host):
    """The host and the two others cannot reach each other."""
    others = ", ".join(address for name, address in zip(HOSTS, notes.project.addresses, strict=True) if name != host)
    chains = "".join(
        f"chain {hook} {{ type filter hook {hook} priority -300; ip {end} {{ {others} }} drop; }};"
        for hook, end in (("prerouting", "saddr"), ("postrouting", "daddr"))
    )
    on(host, f"nft 'table ip split {{ {chains} }}'")
    try:
        yield
    finally:
        on(host, "nft delete table ip split")


@pytest.mark.rare
def test_of_two_controllers_on_the_sides_of_a_split_only_one_changes_something(notes):
    def controller(person, unreachable):
        found = notes.clone(person)
        for name in unreachable:
            no_way = {"ansible_ssh_extra_args": "-oProxyCommand=false -oControlPath=none"}
            write_files(found.project.inventory(), {f"host_vars/{name}.yml": no_way})
        return found

    notes.machine.commit(notes.directory)
    ana, ben = controller("ana", ["node1", "node2"]), controller("ben", ["node3"])
    before = on("node3", "docker ps -qf label=novacorrente.app")
    with split(notes, "node3"):
        assert "2 of the" in ana.refused("rollback", "web")
        assert "2 of the" in ana.refused("playbook", "repair")
        use_edge_of(notes, "node1")
        newest = ben.commit()
        ben.corrente("deploy")
        assert on("node3", "docker ps -qf label=novacorrente.app") == before
    seconds = support.wait_for("the stop of the old release", lambda: not grown.versions("node3"), 90)
    print(f"node3 stopped its old release {seconds:.0f} s after the split had ended")
    (ben.project.inventory() / "host_vars/node3.yml").unlink()
    catch_up(ben, "node3", newest)
