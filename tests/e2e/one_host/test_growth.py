# SPDX-License-Identifier: GPL-3.0-or-later
"""docs/guides/add-or-remove-a-host.md: the databases grow to three hosts, and then survive their first."""

import pytest

from harness import one_host, pages, support, visitors

pytestmark = pytest.mark.long

GUIDE = "docs/guides/add-or-remove-a-host.md"


def test_the_databases_grow_and_keep_their_data(notes):
    def add(inventory):
        example = pages.settings(GUIDE, "node2")["all"]
        for name, address in zip(("node2", "node3"), addresses, strict=True):
            inventory["all"]["hosts"][name] = {**example["hosts"][name], "ansible_host": address}
        # The applications have a volume, so they stay on their host.
        for group in ("postgresql", "redis"):
            inventory["all"]["children"][group] = example["children"]["postgresql"]

    addresses, redis = one_host.add_spare_hosts(notes, 2).values(), "docker ps -qf name=redis-queue"
    before = notes.site.on_host(redis)
    notes.project.edit("hosts.yml", add)
    for line in pages.commands(pages.section(GUIDE, "Add a host"), "corrente"):
        notes.type(line)
    assert notes.site.on_host("docker exec postgresql-server-1 patronictl list").count("streaming") == 2
    assert "min_slaves_good_slaves:2" in notes.said("db", "shell", "web", "redis", "--", "INFO", "replication")
    assert notes.site.on_host(redis) == before
    with notes.unnoticed("after the growth"):
        pass


def test_no_acknowledged_write_is_lost_when_the_primaries_are_killed(notes):
    """The host also has the edge and the applications, so only its members of the databases are stopped."""
    members = "$(docker ps -qf label=novacorrente.tier=postgresql) $(docker ps -qf label=novacorrente.tier=redis)"
    with visitors.traffic(notes.write, 1):
        notes.site.on_host(f"systemctl stop platform-watch-healer; docker kill {members}")
        written = len(notes.acknowledged)
        seconds = support.wait_for("writes without them", lambda: len(notes.acknowledged) > written + 10, 180)
    print(f"Ten more notes after {seconds:.0f} s")
    notes.assert_none_lost("a failover")
