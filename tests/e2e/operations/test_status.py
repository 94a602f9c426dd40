# SPDX-License-Identifier: GPL-3.0-or-later
"""How the platform is, as one table and as JSON, with an exit code for monitoring."""

from __future__ import annotations

import json
import pathlib

import pytest

from harness import observed, rollouts, support
from harness.stores import backed_up

pytestmark = pytest.mark.tidy


def status(tmp_path: pathlib.Path) -> tuple[support.Run, dict]:
    file = tmp_path / "status.json"
    run = support.playbook("status", "-e", f"status_file={file}", playbook="playbooks/status.yml")
    return run, json.loads(file.read_text())


def test_a_healthy_platform_is_well_and_told(tmp_path):
    support.wait_for("all members are healthy", lambda: all(map(support.all_healthy, {*support.group("worker"), *support.group("minio")})), 120)
    # A new platform has its first backups a minute after its first converge.
    saved = support.group("backup")[0], "ls /srv/platform/backup/sets"
    support.wait_for("the first backups", lambda: {f"{tier}.json" for tier in backed_up()} <= {*support.ssh(*saved, check=False).split()}, 240)
    run, report = status(tmp_path)
    assert (run.code, report["ok"]) == (0, True), report["text"]
    assert run.changed() == {}
    members = {(member["tier"], member["host"]) for member in report["members"]}
    assert members == {(tier, host) for tier in report["tiers"] for host in support.group("neo4j" if tier == "applier" else tier)}
    assert {"edge", "minio", "redis", "mongodb", "neo4j", *rollouts.PRESETS} == set(report["tiers"])
    assert all(member["release"] for member in report["members"])
    assert all(member["certificate_days"] > 0 for member in report["members"] if member["tier"] not in ("worker", "scheduler", "applier"))
    assert all(bool(member["last_backup"]) == (member["tier"] in backed_up()) for member in report["members"])
    # Every member's version, and the role of those that have one.
    assert all(member["version"] for member in report["members"])
    roles = {tier: sorted(member["role"] for member in report["members"] if member["tier"] == tier) for tier in ("mongodb", "redis")}
    assert roles["mongodb"] == ["primary", "secondary", "secondary"]
    assert all("master" in role or "replica" in role for role in roles["redis"])
    assert all(gate["margin"] is not None and gate["margin"] >= 1 for tier in ("minio", "mongodb", "redis") for gate in report["tiers"][tier].values())
    assert sorted(report["tiers"]["redis"]) == ["cache", "queue"]
    assert "Everything is healthy." in run.text
    print(f"{run.seconds:.1f} s\n{report['text']}")


@pytest.mark.long
def test_a_member_that_is_down_is_named(tmp_path):
    host = support.group("worker")[0]
    # In which of its slots it runs depends on the rollouts before.
    container = observed.container(host, "worker")["Id"]
    support.ssh(host, f"docker stop -t 1 {container}")
    try:
        run, report = status(tmp_path)
    finally:
        support.ssh(host, f"docker start {container}")
    assert run.code != 0
    assert not report["ok"]
    assert f"worker {host}: app is exited" in report["text"]
    support.wait_for("all is well again", lambda: status(tmp_path)[0].code == 0, 240)
