# SPDX-License-Identifier: GPL-3.0-or-later
"""A platform that a release has converged is converged by this checkout, with the release's inventory and images.

This replaces the lab's hosts and their data. With E2E_ADOPT=1 it takes the lab as it is, which that release must have converged with the lab's images.
"""

from __future__ import annotations

import io
import json
import os
import re
import secrets
import shutil
import typing as t

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets.files import new_vault
from harness import known_state, lab_hosts, load, released, replica_set, rollouts, stores, support

pytestmark = pytest.mark.long

# test_released_project.py and test_last_release.py have the later ones.
RELEASES = ("b96ef1f",)
IMAGES = "group_vars/all/images.yml"
VAULT = "group_vars/all/vault.yml"
ADOPT = os.environ.get("E2E_ADOPT") == "1"
ROWS = 500


class Release:
    """A released commit, with the lab's hosts, secrets and CA."""

    def __init__(self, commit: str) -> None:
        self.commit = commit
        self.checkout = released.check_out(commit)
        self.inventory = self.checkout / "inventories" / "lab"
        (self.checkout / ".lab").symlink_to(support.REPO / ".lab")
        # The release's inventory reads the sample tables from there.
        shutil.copytree(support.REPO / "examples/pipeline/tables", support.REPO / ".lab/sources", dirs_exist_ok=True)
        for folder in ("pki", "reports"):
            (support.INVENTORY / folder).mkdir(exist_ok=True)
        for name in ("generated.yml", "pki", "reports"):
            (self.inventory / name).symlink_to(support.INVENTORY / name)
        self.write_vault()

    def write_vault(self) -> None:
        """A release refuses the secrets that were added after it."""
        known = (support.REPO / "tests/unit/released" / f"{self.commit}.txt").read_text().splitlines()
        secrets = {name: value for name, value in support.secrets().items() if f"variable {name}" in known}
        (self.inventory / VAULT).write_bytes(new_vault(secrets, (support.REPO / ".lab/vault-password").read_bytes().strip()))

    def play(self, log: str, *args: str, playbook: str = "site.yml") -> support.Run:
        return support.succeed(log, *args, playbook=playbook, inventory=self.inventory, checkout=self.checkout, timeout=rollouts.ALL_TIERS)

    def install(self) -> None:
        released.build_images(self.checkout)
        lab_hosts.recreate()
        self.play("upgrade-released")
        self.play("upgrade-released-pipeline", playbook="playbooks/run_pipeline.yml")

    def adopt(self) -> None:
        shutil.copy(support.INVENTORY / IMAGES, self.inventory / IMAGES)
        plan = self.checkout / "plan.json"
        self.play("upgrade-released-plan", "-e", f"plan_file={plan}", playbook="playbooks/plan.yml")
        assert json.loads(plan.read_text())["changes"] == 0, f"{self.commit} has not converged this lab: leave out E2E_ADOPT"


@pytest.fixture(scope="module")
def hosts() -> t.Iterator[None]:
    yield from known_state.NINE.for_session()


@pytest.fixture(scope="module", autouse=True, params=RELEASES)
def converged_lab(request: pytest.FixtureRequest, hosts: None) -> t.Iterator[str]:
    """The nine hosts, converged by the release."""
    if not ADOPT:
        known_state.NINE.select()
        lab_hosts.prepare()
    with known_state.NINE.changing(), support.using(support.LAB_INVENTORY):
        release = Release(request.param)
        release.adopt() if ADOPT else release.install()
        # This checkout may need the newer secrets.
        shutil.copy(support.INVENTORY / VAULT, release.inventory / VAULT)
        with support.using(release.inventory):
            yield release.commit


class Data:
    """Something in each store, under a name of its own."""

    def __init__(self) -> None:
        self.name = f"upgrade-{secrets.token_hex(4)}"
        with replica_set.client() as client:
            client["upgrade_test"][self.name].insert_many({"_id": number} for number in range(ROWS))
        stores.own_store().put_object("bronze", f"e2e/{self.name}", io.BytesIO(self.name.encode()), len(self.name))
        assert stores.queue(f"SET {self.name} kept EX 86400")[-1] == "OK"

    def found(self) -> dict[str, bool]:
        with replica_set.client() as client:
            rows = client["upgrade_test"][self.name].count_documents({})
        objects = stores.own_store()
        return {
            "mongodb": rows == ROWS,
            "minio": [objects.get_object("bronze", str(one.object_name)).read() for one in objects.list_objects("bronze", f"e2e/{self.name}")]
            == [self.name.encode()],
            "redis": "kept" in stores.queue(f"GET {self.name}"),
        }

    def remove(self) -> None:
        with replica_set.client() as client:
            client["upgrade_test"][self.name].delete_many({})
        stores.own_store().remove_object("bronze", f"e2e/{self.name}")
        stores.queue(f"DEL {self.name}")


def table(token: str) -> list[dict[str, t.Any]]:
    code, answer = load.ask(token, "GET", "/api/v1/tables/weather?limit=1000&order_by=date")
    assert code == 200 and answer["rows"], answer
    return answer["rows"]


def assert_there(traffic: load.Load) -> None:
    """Every acknowledged insight is in MongoDB, and the last link in the graph."""
    token = load.token()
    assert [number for number in range(traffic.written) if load.ask(token, "GET", f"/api/v1/insights/{traffic.name(number)}")[0] != 200] == []
    neighbours = f"/api/v1/insights/{traffic.name(traffic.written - 1)}/neighbours?depth=1"
    support.wait_for("the last link in the graph", lambda: repr(traffic.name(traffic.written - 2)) in repr(load.ask(token, "GET", neighbours)[1]), 120)


def snapshots() -> set[str]:
    """Short ids of the snapshots in the repositories of all backup hosts."""
    command = "find /srv/platform/backup/repositories -path '*/snapshots/*' -type f -printf '%f\\n'"
    return {name[:8] for host in support.group("backup") for name in support.ssh(host, command).split()}


def test_an_upgrade_fails_no_request_loses_no_data_and_the_old_backup_restores():
    with load.Load(load.token()) as earlier:
        pass
    data, rows = Data(), table(load.token())
    # Otherwise a timer adds snapshots after the list is taken. The upgrade starts the timers again.
    for host in support.group("backup"):
        support.ssh(host, "systemctl stop 'platform-backup*.timer'")
    moment = stores.back_up()
    old_snapshots, before = snapshots(), rollouts.running()
    everywhere = dict.fromkeys(("mongodb", "minio", "redis"), True)

    # This client counts the failed requests. With the probe beside it, two slow processors leave Neo4j no time to start.
    with load.Load(load.token(), pause=1) as traffic:
        run = support.succeed("upgrade", "-e", "rollout_probe=false", timeout=rollouts.ALL_TIERS)
    print(f"upgrade: {run.seconds:.0f} s, {len(traffic.failures)} failed of {traffic.written} insights and {traffic.reads} reads")
    restarted = rollouts.restarted_since(before)
    print(f"restarted: {restarted}")
    assert traffic.failures == [], traffic.failures[:5]
    assert (data.found(), table(load.token())) == (everywhere, rows)
    assert_there(earlier)
    assert_there(traffic)
    assert support.succeed("upgrade-again").changed() == {}

    data.remove()
    assert data.found() == dict.fromkeys(everywhere, False)
    run = stores.restore("upgrade-restore", moment, *everywhere)
    used = set(re.findall(r"from snapshot ([0-9a-f]{8})", run.text))
    assert len(used) == len(everywhere) and used <= old_snapshots, f"the restore has used {used}, which the release has not all made"
    assert (data.found(), table(load.token())) == (everywhere, rows)
    assert_there(earlier)
    data.remove()
    with replica_set.client() as client:
        client.drop_database("upgrade_test")
