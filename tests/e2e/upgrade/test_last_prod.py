# SPDX-License-Identifier: GPL-3.0-or-later
"""inventories/prod of the last release is upgraded under writes, without an edit."""

import shutil

import pytest

from harness import demo, lab_hosts, load, prod_copy, released, rollouts, support

pytestmark = pytest.mark.long

PROD = prod_copy.ProdCopy(support.REPO / ".lab/e2e-last", {"last1": 216, "last2": 217, "last3": 218}, vip=215)
STORES = ("minio", "mongodb", "neo4j", "redis")


def install():
    checkout = released.check_out(released.LAST)
    PROD.create(demo.WITHOUT_STORES)
    overlay = (PROD.inventory / prod_copy.OVERLAY).read_text()
    shutil.rmtree(PROD.inventory / "group_vars")
    shutil.copytree(checkout / "inventories/prod/group_vars", PROD.inventory / "group_vars")
    (PROD.inventory / prod_copy.OVERLAY).write_text(overlay)
    where = {"checkout": checkout, "timeout": rollouts.ALL_TIERS}
    support.succeed("last-released", **where)
    support.succeed("last-released-pipeline", playbook="playbooks/run_pipeline.yml", **where)


@pytest.fixture(autouse=True)
def converged_lab(monkeypatch):
    for name, value in PROD.environment().items():
        monkeypatch.setenv(name, value)
    lab_hosts.shut_down_shared()
    PROD.remove()
    try:
        with support.using(PROD.inventory):
            install()
            yield
    finally:
        if not support.KEEP:
            PROD.remove()


def containers_of_stores():
    return {each["Id"] for _host, each in support.all_containers() if tier_of(each) in STORES}


def tier_of(container):
    return container["Config"]["Labels"].get("novacorrente.tier")


def test_no_request_fails_no_write_is_lost_and_no_store_restarts():
    token, stores = load.token(), containers_of_stores()
    with load.Load(token, pause=1) as clients:
        run = support.succeed("last-upgrade", timeout=rollouts.ALL_TIERS)
    lost = clients.lost()
    print(f"{run.seconds:.0f} s: {len(clients.failures)} of {clients.requests} requests failed")
    print(f"{len(lost)} of {clients.written} acknowledged writes are lost")
    assert clients.written and (clients.failures, lost) == ([], [])
    assert stores and containers_of_stores() == stores
    assert load.ask(token, "GET", "/api/v1/tables/weather?limit=1")[1]["total"] == 1461
    assert support.succeed("last-again").changed() == {}
    support.succeed("last-backup", playbook="playbooks/backup.yml")
    support.succeed("last-status", playbook="playbooks/status.yml")
