# SPDX-License-Identifier: GPL-3.0-or-later
"""The owner's system loses a host, and drills its restores."""

import json

import pytest

from harness import demo, lab_hosts, load, stores, support

pytestmark = [pytest.mark.long, pytest.mark.tidy]


def has_link(token, clients, number):
    code, around = load.ask(token, "GET", f"/api/v1/insights/{clients.name(number)}/neighbours?depth=1")
    return code == 200 and clients.name(number - 1) in {node["id"] for node in around["nodes"]}


def test_insights_and_links_are_written_and_read_while_a_host_is_off():
    """The host has the virtual address, and a member of each store."""
    token, host = load.token(), next(filter(support.holds_vip, support.group("edge")))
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


def test_a_drill_restores_every_store():
    demo.typed("corrente backups --now")
    demo.typed("corrente playbook restore_drill")
    report = json.loads(support.ssh(stores.keeper(), "ls /srv/platform/backup/reports/*.json | tail -n 1 | xargs cat"))
    assert (set(report["systems"]), report["wrong"]) == (stores.backed_up(), [])
    assert report["systems"]["minio"]["tables"] > 0 and "graph" in report["systems"]["mongodb"]["phases"]


@pytest.mark.rare
def test_a_reboot_of_a_host_with_data_fails_no_request():
    host, before = support.group("mongodb")[0], support.started_at()
    with lab_hosts.coming_back(host), load.Load(load.token(), pause=1) as clients:
        demo.typed(f"corrente playbook maintenance -e maintenance_hosts={host} -e maintenance_reboot=true")
    assert (clients.failures, clients.lost()) == ([], [])
    after = support.started_at()
    assert {name.partition("/")[0] for name in before if before[name] != after.get(name)} == {host}
