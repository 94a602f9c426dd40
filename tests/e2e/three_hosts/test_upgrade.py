# SPDX-License-Identifier: GPL-3.0-or-later
"""inventories/prod of the last release is upgraded under writes, without an edit."""

import pytest

from harness import load, rollouts, support

pytestmark = [pytest.mark.long, pytest.mark.last_release]

STORES = ("minio", "mongodb", "neo4j", "redis")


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
