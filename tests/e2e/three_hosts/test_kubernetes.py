# SPDX-License-Identifier: GPL-3.0-or-later
"""inventories/kubernetes.yml moves the API and the workers to a cluster, where they are released and scale."""

import concurrent.futures
import contextlib
import time
import uuid

import pytest
import yaml
from plays import write_files

from harness import app_images, demo, listener, load, prod_copy, scaling_load, stores, support
from harness import kubernetes_prod as prod
from harness.kubernetes_prod import CLUSTER

pytestmark = pytest.mark.long

CRASHES = """USER root
RUN echo 'raise SystemExit(3)' > "$(python3 -c 'import app; print(app.__path__[0])')/__main__.py"
"""


@pytest.fixture(scope="module", autouse=True)
def cluster(platform):
    prod.start_cluster()


@contextlib.contextmanager
def unnoticed(cuts=0):
    """Yields what the visitors have seen. ``cuts`` WebSockets may end without notice."""
    seen = scaling_load.Seen()
    with scaling_load.visitors(seen):
        yield seen
    print(seen)
    assert (seen.failures[:10], seen.lost[:10]) == ([], [])
    assert seen.written > 3 and seen.cuts <= cuts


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


def test_they_move_to_the_cluster_under_writes():
    """The edge ends the connections of its old configuration after a minute, and the dashboard reconnects."""
    with unnoticed(cuts=1):
        prod.move_to_the_cluster()
    assert prod.on_hosts() == set()
    assert CLUSTER.replicas("api") >= 3 and CLUSTER.replicas("worker") >= 2


def test_insights_links_tables_and_the_websocket_work_there():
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
def test_demand_adds_pods_and_they_go_again(app, demand):
    pods = scaling_load.Pods()
    with unnoticed() as seen:
        demand(pods, seen)
    print(pods)
    counts = [ready[app] for _seconds, ready, _event in pods.rows]
    assert max(counts) > counts[-1] == prod.fewest(app)


def test_a_release_replaces_the_pods():
    before = set(CLUSTER.pods("api", "uid"))
    write_files(prod.INVENTORY, {"group_vars/all/release.yml": {"api_version": uuid.uuid4().hex}})
    with unnoticed():
        demo.typed("corrente deploy api")
    assert CLUSTER.replicas("api") >= 3 and before.isdisjoint(CLUSTER.pods("api", "uid"))


def test_a_release_that_crashes_is_rolled_back():
    def images():
        return {container["image"] for pod in CLUSTER.pods("api", "containers", "spec") for container in pod}

    overlay, before = prod.INVENTORY / prod_copy.OVERLAY, images()
    good = overlay.read_text()
    settings = yaml.safe_load(good)
    settings["registry_sources"]["api"] = app_images.changed("api", CRASHES)
    overlay.write_text(yaml.safe_dump(settings))
    try:
        with unnoticed():
            shown = demo.typed("corrente deploy api", succeeds=False).text
    finally:
        overlay.write_text(good)
    assert "KUBERNETES_CRASH_LOOP" in shown and "rolled back" in shown and images() == before, shown


def test_a_node_pulls_from_the_standby_while_the_first_registry_does_not_answer():
    pod = CLUSTER.get("deployment", "worker")["spec"]["template"]["spec"]
    container = {key: pod["containers"][0][key] for key in ("name", "image", "resources", "securityContext")}
    container.update(imagePullPolicy="Always", command=["python3", "--version"])
    spec = {key: pod[key] for key in ("imagePullSecrets", "securityContext")}
    first = support.address(support.group("registry")[0])
    rule = f"type filter hook output priority 0; ip daddr {first} tcp dport 5000 reject with tcp reset"
    CLUSTER.on(prod.NODE, "nft -f -", f"table ip e2e {{\nchain output {{\n{rule}\n}}\n}}\n")
    try:
        CLUSTER.apply("v1", "Pod", "pulled", spec={**spec, "containers": [container], "restartPolicy": "Never"})
        CLUSTER.kubectl("wait", "pod/pulled", "--for=jsonpath={.status.phase}=Succeeded", "--timeout=120s")
        assert CLUSTER.kubectl("logs", "pulled").startswith("Python 3")
    finally:
        CLUSTER.on(prod.NODE, "nft delete table ip e2e")
        CLUSTER.kubectl("delete", "pod", "pulled", "--ignore-not-found")


def is_held():
    """Whether the API has no pod, not even one that is stopping, and visitors get the maintenance page."""
    pods = CLUSTER.get("pods", "--selector=app.kubernetes.io/name=api,app.kubernetes.io/component=member")["items"]
    code, _headers, page = support.fetch("/api/v1/tables")
    return not pods and code == 503 and b"maintenance" in page.lower()


def test_a_restore_of_mongodb_holds_the_pods_and_brings_them_back():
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
