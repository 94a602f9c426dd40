# SPDX-License-Identifier: GPL-3.0-or-later
"""A Community member is killed, loses its data and is rebuilt, under load. No request fails, and all end equal."""

from __future__ import annotations

import json
import threading
import time
import typing as t
import uuid

import pytest

from harness import load, support

pytestmark = pytest.mark.long

COMPOSE = "docker compose --project-name neo4j"
BASE = "/srv/platform/neo4j"
APPLIER = "$(docker ps -q -f label=novacorrente.tier=applier -f label=com.docker.compose.service=app)"
# It gives a command the secrets of the application.
LAUNCHER = "/.platform/busybox sh /.platform/launch.sh"


@pytest.fixture(scope="module")
def members() -> list[str]:
    return support.group("neo4j")


@pytest.fixture(scope="module")
def token() -> str:
    return load.token()


def applier(host: str, question: str) -> dict[str, t.Any]:
    return dict(json.loads(support.ssh(host, f"docker exec {APPLIER} {LAUNCHER} python3 -m app.applier --{question}")))


def equal(hosts: t.Sequence[str]) -> bool:
    """All members at the newest number, with one digest."""
    if any(applier(host, "lag")["lag"] for host in hosts):
        return False
    digests = [applier(host, "checksum") for host in hosts]
    return all(digest == digests[0] for digest in digests) and digests[0]["nodes"] > 0


def converge(log: str) -> None:
    for tier in ("neo4j", "applier"):
        support.succeed(f"{log}-{tier}", "-e", f"tier={tier}", playbook="playbooks/tier.yml")


def check(traffic: load.Load) -> None:
    assert traffic.failures == [], traffic.failures[:5]
    assert traffic.written > 3 and traffic.reads > 3
    print(f"{traffic.written} insights written, {traffic.reads} reads, none failed")
    code, answer = load.ask(traffic.token, "GET", f"/api/v1/insights/{traffic.name(traffic.written - 1)}")
    assert (code, answer["id"]) == (200, traffic.name(traffic.written - 1))


def test_no_read_and_no_write_fails_while_a_member_is_killed_and_comes_back(members: list[str], token: str) -> None:
    with load.Load(token) as traffic:
        support.ssh(members[0], f"docker kill neo4j-neo4j-1 {APPLIER}")
        time.sleep(10)
        converge("neo4j-killed")
        time.sleep(3)
    check(traffic)
    support.wait_for("equal members", lambda: equal(members), 120, 2)


def test_a_member_that_lost_its_data_builds_itself(members: list[str], token: str) -> None:
    with load.Load(token) as traffic:
        support.ssh(members[0], f"{COMPOSE} kill; rm -rf {BASE}/data/*")
        converge("neo4j-lost")
        took = support.wait_for("a member that follows", lambda: applier(members[0], "lag")["lag"] <= 100, 300, 1)
    check(traffic)
    print(f"following {took:.0f} s after the converge")
    support.wait_for("equal members", lambda: equal(members), 120, 2)


def test_a_member_is_rebuilt_from_the_outbox(members: list[str], token: str) -> None:
    with load.Load(token) as traffic:
        run = support.playbook("neo4j-rebuild", "-e", f"neo4j_rebuild_member={members[0]}", playbook="playbooks/neo4j_rebuild.yml")
        traffic.stop.set()
    assert run.code == 0, run.text[-3000:]
    check(traffic)
    assert support.ssh(members[0], f"ls -d {BASE}/data/.aside 2>/dev/null || true") == ""
    support.wait_for("equal members", lambda: equal(members), 120, 2)


def test_a_member_is_rebuilt_from_a_dump(members: list[str], token: str) -> None:
    target, giver = members[:2]
    asked = ("-e", f"neo4j_rebuild_member={target}", "-e", f"neo4j_rebuild_from={giver}")
    before = applier(giver, "lag")["applied"]
    run = support.playbook("neo4j-dump", *asked, "-e", "neo4j_rebuild_outage=true", playbook="playbooks/neo4j_rebuild.yml")
    assert run.code == 0, run.text[-3000:]
    for host in (target, giver):
        assert support.ssh(host, f"ls -d {BASE}/dump {BASE}/data/.aside 2>/dev/null || true") == ""
        assert applier(host, "lag")["applied"] >= before
    support.wait_for("equal members", lambda: equal(members), 120, 2)
    code, _answer = load.ask(token, "PUT", f"/api/v1/insights/e2e-{uuid.uuid4().hex[:8]}", {"title": "after the dump"})
    assert code == 201


def test_a_planned_restart_of_one_member_takes_less_than_15_seconds(members: list[str]) -> None:
    """What validation announces for a single member (NEO4J_SINGLE)."""
    host = members[0]

    def answers() -> bool:
        greeting = f"timeout 1 openssl s_client -connect {support.address(host)}:7687 </dev/null"
        return "BEGIN CERTIFICATE" in support.ssh(host, greeting, check=False)

    restart = threading.Thread(target=support.ssh, args=(host, "docker restart neo4j-neo4j-1"), kwargs={"timeout": 180})
    restart.start()
    try:
        support.wait_for("the stop", lambda: not answers(), 60, 0.05)
        took = support.wait_for("an answer over Bolt", answers, 120, 0.1)
    finally:
        restart.join(180)
    print(f"no Bolt for {took:.1f} s")
    support.wait_for("a healthy member", lambda: support.all_healthy(host), 120)
    assert took < 15
