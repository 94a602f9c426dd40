# SPDX-License-Identifier: GPL-3.0-or-later
"""The owner's system of c6f5911d, on the roles and on the entries, is upgraded to the presets with its variables."""

import json
import subprocess
import sys

import pytest
import yaml

from harness import lab_hosts, load, rollouts, support
from harness.released_system import ENTRIES, ReleasedSystem

pytestmark = pytest.mark.long

SYSTEMS = {"roles": ReleasedSystem("old", 210, on_roles=True), "entries": ReleasedSystem("ent", 220, on_roles=False)}
PASSWORD = "a password of the second user"
ORIGIN = "https://app.example.org"


def variables():
    command, folder = [sys.executable, "-m", "app.passwords"], support.REPO / "examples/pipeline/source/api"
    hashed = subprocess.run(command, cwd=folder, input=PASSWORD, capture_output=True, text=True, check=True).stdout
    return {
        "api_public_tables": ["weather"],
        "api_token_ttl": 1800,
        "api_cache_ttl": 120,
        "api_cors_origins": [ORIGIN],
        "api_users": {"maria": {"password_hash": hashed.strip(), "roles": ["reader"]}},
        "scheduler_cron": "30 3 * * *",
    }


@pytest.fixture(scope="module", autouse=True, params=SYSTEMS)
def converged_lab(request):
    """With E2E_KEEP=1 the hosts stay, and the next run starts from their snapshot."""
    system = SYSTEMS[request.param]
    lab_hosts.shut_down_shared()
    try:
        if support.KEEP and system.snapshot.version():
            system.snapshot.restore()
        else:
            system.install(variables())
        with support.using(system.inventory):
            support.switch_on(*system.hosts)
            support.wait_for("the table", lambda: support.fetch("/api/v1/tables/weather?limit=1")[0] == 200, 240, 2)
            yield system
    finally:
        lab_hosts.shut_down(system.hosts) if support.KEEP else system.remove()


def table(token):
    return load.ask(token, "GET", "/api/v1/tables/weather?limit=1000&order_by=date")[1]["rows"]


def has_last_link(token, clients):
    code, around = load.ask(token, "GET", f"/api/v1/insights/{clients.name(clients.written - 1)}/neighbours?depth=1")
    return code == 200 and clients.name(clients.written - 2) in {node["id"] for node in around["nodes"]}


def environment_of(app):
    for _host, container in support.all_containers():
        labels = container["Config"]["Labels"]
        if (labels.get("novacorrente.app"), labels.get("com.docker.compose.service")) == (app, "app"):
            return dict(pair.split("=", 1) for pair in container["Config"]["Env"])
    raise AssertionError(f"{app} does not run as an application")


def upgrade(log, token):
    """This client counts the failed requests. With the probe beside it, two processors leave Neo4j no time to start."""
    with load.Load(token, pause=2, read_path="/api/v1/tables") as clients:
        run = support.succeed(log, "-e", "rollout_probe=false", timeout=rollouts.ALL_TIERS)
    print(f"{log}: {run.seconds:.0f} s, {len(clients.failures)} of {clients.requests} requests failed")
    assert (clients.failures, clients.lost()) == ([], [])
    support.wait_for("the last link", lambda: has_last_link(token, clients), 60)


def test_the_data_and_the_variables_are_kept_and_no_request_fails(converged_lab):
    system, token = converged_lab, load.token()
    rows, runs = table(token), load.ask(token, "GET", "/api/v1/runs")[1]["runs"]
    support.wait_for("the graph", lambda: load.ask(token, "GET", "/api/v1/insights/weather/neighbours")[0] == 200, 120)
    with load.Load(token) as earlier:
        pass

    # As docs/guides/upgrade.md says.
    if not system.on_roles:
        (system.inventory / ENTRIES).unlink()
    upgrade(f"{system.name}-upgrade", token)
    if not system.on_roles:
        hosts = yaml.safe_load((system.inventory / "hosts.yml").read_text())
        hosts["all"]["children"]["neo4j"]["hosts"] = dict.fromkeys(system.hosts)
        (system.inventory / "hosts.yml").write_text(yaml.safe_dump(hosts))
        support.inventory.cache_clear()
        upgrade(f"{system.name}-members", token)

    assert rows and table(token) == rows
    assert runs and load.ask(token, "GET", "/api/v1/runs")[1]["runs"] == runs
    assert earlier.lost() == [] and has_last_link(token, earlier)
    login = json.dumps({"username": "maria", "password": PASSWORD}).encode()
    code, _headers, body = support.fetch("/api/v1/auth/token", {"Content-Type": "application/json"}, login)
    assert (code, json.loads(body)["expires_in"]) == (200, 1800)
    code, headers, _body = support.fetch("/api/v1/tables/weather?limit=1", {"Origin": ORIGIN})
    allowed = {name.lower(): value for name, value in headers.items()}["access-control-allow-origin"]
    assert (code, allowed) == (200, ORIGIN)
    assert environment_of("api")["CACHE_TTL_SECONDS"] == "120"
    assert environment_of("scheduler")["PIPELINE_SCHEDULE"] == "30 3 * * *"
    assert {tier for _host, tier in support.releases()} - {"edge", "minio", "redis", "mongodb", "neo4j"} == {
        "api", "worker", "scheduler", "applier",
    }  # fmt: skip
    support.succeed(f"{system.name}-pipeline", playbook="playbooks/run_pipeline.yml")
    assert support.succeed(f"{system.name}-again").changed() == {}
