# SPDX-License-Identifier: GPL-3.0-or-later
"""inventories/kubernetes.yml moves the API and the workers to a cluster, where they scale. Its removal undoes that."""

import concurrent.futures
import time
import uuid

import pytest

from harness import kubernetes_prod as prod
from harness import listener, load, scaling_load, stores, support
from harness.kubernetes_prod import CLUSTER

pytestmark = [pytest.mark.long, pytest.mark.rare]

KINDS = "all,secrets,configmaps,networkpolicies,pdb,scaledobjects,triggerauthentications"


def assert_unnoticed(seen, cuts=0):
    print(seen)
    assert (seen.failures[:10], seen.lost[:10]) == ([], [])
    assert seen.written > 3 and seen.cuts <= cuts


def assert_moved_unnoticed(move):
    """The edge ends the connections of its old configuration after a minute, and the dashboard reconnects."""
    seen = scaling_load.Seen()
    with scaling_load.visitors(seen):
        move()
    assert_unnoticed(seen, cuts=1)


def linked_insights(token):
    first, second = (f"e2e-{uuid.uuid4().hex[:8]}" for _ in range(2))
    for name in (first, second):
        assert load.ask(token, "PUT", f"/api/v1/insights/{name}", {"title": name})[0] == 201
    assert load.ask(token, "PUT", f"/api/v1/insights/{first}/links/next/{second}")[0] == 200
    return first, second


def wait_for_link(token, source, target):
    def is_linked():
        code, answer = load.ask(token, "GET", f"/api/v1/insights/{source}/neighbours")
        return code == 200 and [link["target"] for link in answer["links"]] == [target]

    support.wait_for("the link in the graph", is_linked, 120, 2)


def test_1_they_move_to_the_cluster_under_writes(on_hosts):
    assert_moved_unnoticed(prod.move_to_the_cluster)
    assert prod.on_hosts() == set()
    assert CLUSTER.replicas("api") >= 3 and CLUSTER.replicas("worker") >= 2


def test_2_insights_links_tables_and_the_websocket_work_there(in_cluster):
    token = load.token()
    first, second = linked_insights(token)
    assert load.ask(token, "GET", f"/api/v1/insights/{first}")[1]["title"] == first
    wait_for_link(token, first, second)

    with listener.Listener(token) as socket:
        prod.play("pipeline-in-the-cluster", playbook="playbooks/run_pipeline.yml")
    (run,) = load.ask(token, "GET", "/api/v1/runs?limit=1")[1]["runs"]
    assert run["status"] == "succeeded" and socket.failures == []
    assert any(run["run_id"] in message and "succeeded" in message for message in socket.messages)
    # The workers have read it from one of their `files`.
    assert len(load.ask(token, "GET", "/api/v1/tables/weather?limit=1000&offset=1000")[1]["rows"]) == 461


@pytest.mark.parametrize(
    ("app", "demand"),
    [("api", scaling_load.load_the_api), ("worker", scaling_load.queue_runs)],
    ids=["api", "worker"],
)
def test_3_demand_adds_pods_and_they_go_again(in_cluster, app, demand):
    pods, seen = scaling_load.Pods(), scaling_load.Seen()
    with scaling_load.visitors(seen):
        demand(pods, seen)
    print(pods)
    counts = [ready[app] for _seconds, ready, _event in pods.rows]
    assert max(counts) > counts[-1] == prod.fewest(app)
    assert_unnoticed(seen)


def is_held():
    """Whether the API has no pod, not even one that is stopping, and visitors get the maintenance page."""
    pods = CLUSTER.get("pods", "--selector=app.kubernetes.io/name=api,app.kubernetes.io/component=member")["items"]
    code, _headers, page = support.fetch("/api/v1/tables")
    return not pods and code == 503 and b"maintenance" in page.lower()


def test_4_a_restore_of_mongodb_holds_the_pods_and_brings_them_back(in_cluster):
    token = load.token()
    kept, linked = linked_insights(token)
    moment = stores.back_up()
    assert load.ask(token, "DELETE", f"/api/v1/insights/{kept}")[0] == 204
    later, _other = linked_insights(token)
    before = {app: set(CLUSTER.pods(app, "uid")) for app in prod.SIZES}

    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        restore, was_held = pool.submit(stores.restore, "prod-restore", moment, "mongodb"), False
        while not (was_held or restore.done()):
            was_held = is_held()
            time.sleep(2)
    restore.result()

    assert was_held
    assert [load.ask(token, "GET", f"/api/v1/insights/{name}")[0] for name in (kept, later)] == [200, 404]
    wait_for_link(token, kept, linked)
    assert CLUSTER.replicas("api") >= 3 and before["api"].isdisjoint(CLUSTER.pods("api", "uid"))
    assert CLUSTER.get("hpa", "api")["spec"]["minReplicas"] == 3
    # The workers have no data in MongoDB.
    assert before["worker"] >= set(CLUSTER.pods("worker", "uid")) != set()


def test_5_they_move_back_under_writes():
    if not prod.in_cluster():
        prod.move_to_the_cluster()
    assert_moved_unnoticed(prod.move_to_the_hosts)
    assert prod.on_hosts() == set(prod.SIZES)
    ours = "--selector=app.kubernetes.io/managed-by=novacorrente-platform"
    support.wait_for("the removal of all objects", lambda: not CLUSTER.get(KINDS, ours)["items"], 60, 3)
    firewalls = support.on_all_hosts("nft list table inet platform")
    assert [host for host, rules in firewalls.items() if prod.NODE_ADDRESS in rules] == []
    prod.play("pipeline-on-the-hosts", playbook="playbooks/run_pipeline.yml")
