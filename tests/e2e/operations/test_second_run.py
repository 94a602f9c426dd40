# SPDX-License-Identifier: GPL-3.0-or-later
"""A second run changes nothing, restarts nothing, and stays within its budget of module executions."""

from __future__ import annotations

import shlex

import pytest

from harness import replica_set, support

pytestmark = pytest.mark.tidy

BUDGET = 25


def executions_since(host: str, mark: str) -> int:
    """Module executions that the host itself has logged ("Invoked with") since a mark was written to its journal."""
    out = support.ssh(host, f"journalctl --no-pager --output=cat --after-cursor={shlex.quote(mark)} | grep -c 'Invoked with' || true")
    return int(out.strip() or 0)


def cursor(host: str) -> str:
    out = support.ssh(host, "journalctl --no-pager -n 0 --show-cursor | tail -n 1")
    return out.split("-- cursor: ")[1].strip()


@pytest.mark.parametrize("options", [pytest.param([], id="real"), pytest.param(["--check"], id="dry", marks=pytest.mark.long)])
def test_a_second_run_changes_nothing_and_stays_in_budget(options: list[str]):
    before = support.started_at()
    marks = {host: cursor(host) for host in support.hosts()}
    run = support.playbook("second-run", *options, ANSIBLE_STDOUT_CALLBACK="novacorrente.platform.summary")
    assert run.code == 0, run.text[-3000:]
    assert run.changed() == {}
    assert len(run.text.splitlines()) <= 40, run.text
    assert set(run.recap()) >= set(support.hosts())
    assert support.started_at() == before
    counts = {host: executions_since(host, mark) for host, mark in marks.items()}
    print(f"second run: {run.seconds:.1f} s, module executions {counts}")
    assert all(0 < count <= BUDGET for count in counts.values()), counts


@pytest.mark.long
def test_drift_is_repaired_although_unchanged_hosts_are_skipped():
    file, scheduler = "/etc/sysctl.d/60-platform.conf", "docker ps -q --filter label=novacorrente.tier=scheduler"
    first, second, third = support.hosts()
    support.succeed("drift-before")
    assert "Stage the release]" not in support.succeed("drift-none").text
    content = support.ssh(first, f"cat {file} && echo '# by hand' >> {file}")
    support.ssh(second, f"{scheduler} | xargs docker stop")
    support.ssh(third, "nft delete table inet platform")
    with replica_set.client() as client:
        client.admin.command("dropUser", "backup")
        support.succeed("drift", "-e", "rollout_probe=false")
        assert client.admin.command("usersInfo", "backup")["users"]
    assert support.ssh(first, f"cat {file}") == content
    assert support.ssh(second, scheduler).strip()
    assert "policy drop" in support.ssh(third, "nft list table inet platform")
