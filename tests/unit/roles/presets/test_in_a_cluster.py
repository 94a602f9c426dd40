# SPDX-License-Identifier: GPL-3.0-or-later
"""What inventories/kubernetes.yml makes of inventories/prod."""

import base64
import json

import pytest
from owner_system import CLUSTER_NETWORK, NODES, PRESETS, kubernetes_file, prod
from plays import REPOSITORY

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import ApplicationError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog import firewall


@pytest.fixture(scope="module")
def system(tmp_path_factory):
    return prod(tmp_path_factory.mktemp("cluster"), kubernetes_file())


@pytest.fixture(scope="module")
def releases(system):
    return {name: system.in_cluster(name) for name in ("api", "worker")}


def spec_of(release, kind):
    return next(item for item in release["objects"] if item["kind"] == kind)["spec"]


def container_of(release):
    return spec_of(release, "Deployment")["template"]["spec"]["containers"][0]


def test_only_the_api_and_the_workers_move(system, tmp_path):
    catalog, on_hosts = system.catalog(), prod(tmp_path)
    assert [name for name, entry in catalog.items() if entry["remote"]] == ["api", "worker"]
    assert list(catalog) == list(on_hosts.catalog())
    for name in set(PRESETS) - {"api", "worker"}:
        assert system.files(name) == on_hosts.files(name), name


def test_the_api_has_the_replicas_resources_and_probes_of_the_file(releases):
    container, scaler = container_of(releases["api"]), spec_of(releases["api"], "HorizontalPodAutoscaler")
    assert (spec_of(releases["api"], "Deployment")["replicas"], scaler["minReplicas"]) == (3, 3)
    assert [metric["containerResource"]["name"] for metric in scaler["metrics"]] == ["cpu"]
    assert container["resources"]["requests"] == {"cpu": "500m", "memory": "512Mi"}
    assert container["resources"]["limits"] == {"cpu": "2000m", "memory": "2048Mi"}
    probes = [container[f"{kind}Probe"] for kind in ("startup", "readiness", "liveness")]
    asked = [(probe["httpGet"]["path"], probe["periodSeconds"]) for probe in probes]
    assert asked == [("/ready", 1), ("/health", 5), ("/health", 10)]


def test_the_api_has_its_stores_and_migrations_and_trusts_the_proxy_in_its_pod(releases):
    env = {each["name"]: each.get("value") for each in container_of(releases["api"])["env"]}
    assert env["NEO4J_URIS"].count("bolt+s://") == env["MONGODB_URI"].count(":27017") == 3
    assert "127.0.0.1" in env["FORWARDED_ALLOW_IPS"].split(",")
    phases = {"before_deploy": "expand", "after_deploy": "migrate", "before_rollback": "plan"}
    for key, phase in {**phases, "after_restore": "migrate"}.items():
        command = releases["api"][key]["template"]["spec"]["containers"][0]["command"]
        assert command == ["python3", "-m", "app.migrations", phase]


def test_keda_watches_the_list_in_which_the_api_queues_runs(system, releases):
    (trigger,) = spec_of(releases["worker"], "ScaledObject")["triggers"]
    database = str(system.member("api").uses["redis"]["number"])
    watched = [trigger["metadata"][key] for key in ("sentinelMaster", "databaseIndex", "listName")]
    assert watched == ["queue", database, "rq:queue:pipeline"]
    assert f"user {trigger['metadata']['username']} on" in system.render("redis", "secrets/sentinel.acl")


def test_a_worker_has_its_tables_and_their_files(releases):
    mounts = {each["mountPath"]: each.get("subPath") for each in container_of(releases["worker"])["volumeMounts"]}
    stored = releases["worker"]["objects"][0]["data"][f"mounted.{mounts['/sources/seattle-weather.csv']}"]
    assert base64.b64decode(stored) == (REPOSITORY / "examples/pipeline/tables/seattle-weather.csv").read_bytes()
    assert "/etc/pipeline/sources.yml" in mounts and "smoke-test.yml" in json.dumps(releases["worker"]["smoke_test"])


def test_the_edge_sends_requests_to_the_nodes_and_every_store_admits_the_pods(system):
    config = system.render("edge", "config/haproxy/haproxy.cfg")
    backend = config.partition("\nbackend app_api\n")[2].partition("\nbackend ")[0]
    assert [line.split()[2].partition(":")[0] for line in backend.splitlines() if " server prod-" in line] == NODES
    assert ":8001" not in backend
    network = firewall.Network(system.catalog(), system.groups, str, lambda _host: ())
    rules = [rule for rule in firewall.host_rules(network, "node1", {}) if CLUSTER_NETWORK in rule["sources"]]
    assert {port for rule in rules for port in rule["ports"]} == {5000, 6379, 6380, 7687, 9000, 26379, 27017}


@pytest.mark.parametrize(
    ("variables", "said"),
    [
        ({"api_kubernetes": {"cluster": "pord"}}, r"platform_apps.api.kubernetes .* is no cluster"),
        ({"worker_kubernetes": {"cluster": "prod", "autoscale": {"min": 2}}}, r"worker.kubernetes.autoscale.max"),
        ({"api_kubernetes": {"cluster": "{{ missing }}"}}, r"'missing' is undefined"),
    ],
)
def test_a_wrong_value_is_refused(tmp_path, variables, said):
    with pytest.raises(ApplicationError, match=said):
        prod(tmp_path, kubernetes_file(), **variables).catalog()
