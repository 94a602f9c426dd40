# SPDX-License-Identifier: GPL-3.0-or-later
"""What the API's users notice of lost databases. The host of MongoDB's primary loses its power: no request fails, and every acknowledged write is there.
The whole graph is away: its own endpoints say so with 503, and no other does.
All hosts lose their power, and come back by themselves."""

from __future__ import annotations

import json
import time

import pytest

from harness import load, observed, replica_set, rollouts, support

pytestmark = pytest.mark.tidy

# A member is missed after 10 s, and elected in some more; the API waits for the next primary (examples/pipeline/source/api/app/mongo.py).
WATCHED = 30


@pytest.mark.long
def test_a_dead_primary_fails_no_request_and_loses_no_write():
    members = support.group("mongodb")
    token = load.token()
    support.wait_for("a healthy set", lambda: replica_set.healthy(members), 60)
    # A request that is under way on a host is lost with it, so this one has neither the edge nor the API.
    (leader,) = {*members} - {*support.group("edge"), *support.group("api")}
    replica_set.elect(leader)
    others = [host for host in members if host != leader]
    with load.Load(token, read_path="/api/v1/insights/{middle}") as traffic:
        time.sleep(3)
        before = traffic.written
        support.cut_power(leader)
        try:
            support.wait_for("another primary", lambda: replica_set.primary(others[0]) in others, WATCHED)
            reached = traffic.written
            support.wait_for("writes after the election", lambda: traffic.written > reached + 3, WATCHED)
            time.sleep(3)
        finally:
            support.switch_on(leader)
        support.wait_for("the old primary is back", lambda: replica_set.healthy(members, others[0]), 180)
    print(f"{traffic.written} insights written ({before} before the power cut) and {traffic.reads} reads; the slowest request took {traffic.slowest:.1f} s")
    assert traffic.failures == [], traffic.failures[:5]
    assert traffic.lost() == []
    assert replica_set.primary(others[0]) in members


def ready(host: str) -> dict:
    """What the API's member on a host says of its dependencies."""
    ask = "import urllib.request; print(urllib.request.urlopen('http://127.0.0.1:8000/ready').read().decode())"
    return json.loads(support.ssh(host, f'docker exec {observed.container(host, "api")["Id"]} python3 -c "{ask}"'))


@pytest.mark.long
def test_a_graph_that_is_down_fails_its_own_endpoints_only():
    members = support.group("neo4j")
    token = load.token()
    name = f"/api/v1/insights/e2e-{time.time_ns():x}"
    assert load.ask(token, "PUT", name, {"title": "before"})[0] == 201
    host = support.group("api")[0]
    try:
        for member in members:
            support.ssh(member, "docker kill neo4j-neo4j-1")
        headers = {"Authorization": f"Bearer {token}"}
        # The API gives up after 14 s at the latest, and the edge repeats the read twice.
        code, answered, body = support.fetch(f"{name}/neighbours?depth=1", headers, timeout=3 * 14 + 5)
        waits = {name.lower(): value for name, value in answered.items()}.get("retry-after", "0")
        assert (code, int(waits) > 0) == (503, True), body
        assert load.ask(token, "PUT", f"{name}-2", {"title": "meanwhile"})[0] == 201
        assert load.ask(token, "GET", name)[0] == 200
        # A link is a write to MongoDB; the graph gets it later.
        assert load.ask(token, "PUT", f"{name}/links/next/{name.rpartition('/')[2]}-2")[0] == 200
        support.wait_for("readiness that names the graph", lambda: ready(host)["status"] == "degraded", 30)
        assert [name for name, state in ready(host)["dependencies"].items() if state["status"] != "up"] == ["neo4j"]
    finally:
        for member in members:
            support.ssh(member, "docker start neo4j-neo4j-1")
    support.wait_for("the link in the graph", lambda: f"{name.rpartition('/')[2]}-2" in str(load.ask(token, "GET", f"{name}/neighbours?depth=1")[1]), 240)
    support.wait_for("healthy members", lambda: all(support.all_healthy(member) for member in members), 240, 1)
    support.wait_for("readiness", lambda: ready(host)["status"] == "ready", 30)


@pytest.mark.long
def test_a_power_cut_of_all_hosts_is_followed_by_a_start_without_help():
    token, name = load.token(), f"/api/v1/insights/e2e-{time.time_ns():x}"
    assert load.ask(token, "PUT", name, {"title": "before the dark"})[0] == 201
    for host in support.hosts():
        support.cut_power(host)
    begin = time.monotonic()
    support.switch_on(*support.hosts())
    support.wait_for("the insight", lambda: load.ask(token, "GET", name)[0] == 200, 120)
    print(f"all is healthy and answers {time.monotonic() - begin:.0f} s after the power came back")
    run = rollouts.converge("cold-start")
    assert run.code == 0, run.text[-4000:]
    assert run.changed() == {}
