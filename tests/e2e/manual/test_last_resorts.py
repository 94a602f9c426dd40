# SPDX-License-Identifier: GPL-3.0-or-later
"""The pages whose commands take members down, on hosts of their own: a host is removed, a tier is stopped, and a quorum is lost."""

from __future__ import annotations

import contextlib
import time
import typing as t

import pymongo
import pytest
import yaml

from harness import pages, small_platform, support, visitors

pytestmark = pytest.mark.long

HOSTS = {"last1": 71, "last2": 72, "last3": 73, "last4": 74}
ALL = list(HOSTS)
# Three members of Redis have to remain.
GROUPS = {"mongodb": ALL[:3], "redis": ALL, "app": ["last1", "last3"], "edge": ["last1", "last4"], **dict.fromkeys(["registry", "backup", "ops"], ["last1"])}
PLATFORM = small_platform.Platform("last", GROUPS, HOSTS, 106)
NAME = f"{support.LAB}-last"


@pytest.fixture(scope="module", autouse=True)
def converged_lab() -> t.Iterator[None]:
    with PLATFORM.running(platform_accept_risks=["REDIS_EVEN"]):
        yield


@contextlib.contextmanager
def orders() -> t.Iterator[t.Any]:
    login = {"username": "admin", "password": support.secrets()["mongodb_admin_password"], "tls": True, "tlsCAFile": support.ca_file()}
    with pymongo.MongoClient(support.address("last1"), replicaSet="platform", **login) as client:
        yield client.shop.orders


def running(host: str) -> set[str]:
    return {each["Config"]["Labels"]["novacorrente.tier"] for each in support.containers(host) if each["State"]["Running"]}


def test_the_runbook_for_expired_certificates():
    """Its commands, with certificates that are valid."""
    page = "docs/runbooks/certificates-expired.md"
    renew, stop, converge = pages.commands(pages.section(page, "Action"), tier="redis", platform_name=NAME)
    assert pages.run(stop.replace(NAME, "other")).code != 0 and "redis" in running("last2")
    pages.follow(f"{renew}\n{stop}")
    assert running("last2") == {"mongodb"}
    pages.follow(converge)
    pages.follow(pages.section(page, "Verification"))


def test_the_runbook_for_a_lost_quorum():
    page = "docs/runbooks/quorum-lost.md"
    with orders() as collection:
        collection.insert_many([{"order": number} for number in range(100)])
        count = collection.count_documents({})
    # A backup takes what is some seconds old.
    time.sleep(15)
    support.succeed("manual-backup", playbook="playbooks/backup.yml")
    for host in GROUPS["mongodb"][1:]:
        support.ssh(host, "docker ps -aq --filter label=novacorrente.tier=mongodb | xargs docker rm -f && rm -rf /srv/platform/mongodb")
    assert pages.run(*pages.commands(pages.section(page, "Check"))).code != 0
    pages.follow(pages.section(page, "Action"), tier="mongodb", platform_name=NAME)
    pages.follow(pages.section(page, "Verification"))
    with orders() as collection:
        assert collection.count_documents({}) == count
    assert support.ssh("last1", "ls /srv/platform/mongodb/data/.lost/*/WiredTiger")


def test_the_guide_for_removing_a_host():
    text = pages.section("docs/guides/add-or-remove-a-host.md", "Remove a host")
    refused = pages.run(*pages.commands(text, host="last3"))
    assert refused.code != 0 and "still in the groups" in refused.text, refused.text[-3000:]
    children = {group: {"hosts": dict.fromkeys(host for host in hosts if host != "last3")} for group, hosts in GROUPS.items()}
    (PLATFORM.inventory / "hosts.yml").write_text(yaml.safe_dump({"all": {"children": children}}))
    PLATFORM.change(platform_accept_risks=["MONGODB_TOO_FEW_MEMBERS", "MONGODB_EVEN"])
    with visitors.traffic(lambda _number: visitors.ask("/get"), rate=5) as seen:
        pages.follow(text, host="last3")
    print(f"{len(seen.failures)} of {len(seen.answers) + len(seen.failures)} requests failed")
    assert running("last3") == set() and support.ssh("last3", "ls /srv/platform/mongodb/data/WiredTiger")
    with orders() as collection:
        assert len(collection.database.client.admin.command("hello")["hosts"]) == 2
    support.succeed("manual-status", playbook="playbooks/status.yml")
