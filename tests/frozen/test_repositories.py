# SPDX-License-Identifier: GPL-3.0-or-later
"""Today's backup program restores the repository of each format into real servers.

It needs POSTGRESQL_TEST_IMAGE, and the images for `from store_servers import MinIO, MongoDB, Neo4j, Redis`.
"""

import contextlib
import json
import os
import shutil

import postgresql_servers
import pytest
from backup_program import settings_in
from frozen_formats import COMMITS, restore_latest, unpacked
from frozen_stores import MOMENTS_SINCE, PACKS, Stores, content, tiers_of

from ansible_collections.novacorrente.platform.plugins.module_utils._base.times import iso

pytestmark = [
    pytest.mark.servers,
    pytest.mark.skipif(not postgresql_servers.IMAGE or os.geteuid(), reason="needs POSTGRESQL_TEST_IMAGE and root"),
]
REPLACE = "--into-place", "--no-safety-copy"


@pytest.fixture(scope="module")
def servers(tmp_path_factory):
    folder = tmp_path_factory.mktemp("stores")
    with contextlib.ExitStack() as stack:
        stack.callback(shutil.rmtree, folder, ignore_errors=True)
        stores = Stores(folder, stack)
        (stores.member.home / "stopped").touch()
        yield stores


@pytest.fixture(scope="module", params=COMMITS)
def stores(request, servers):
    """The backup host has the repository and the records of one format. The servers have other content."""
    for name in ("first", "backup"):
        shutil.rmtree(servers.folder / name, ignore_errors=True)
    servers.number = request.param
    unpacked(servers.number, "repository", servers.folder)
    for earlier in chosen(servers)["packs"]:
        unpacked(earlier, "repository", servers.folder, PACKS)
    return servers


def chosen(stores):
    return json.loads((stores.folder / "chosen.json").read_text())


def test_each_store_is_restored_to_a_time_or_a_recovery_point(stores):
    tiers, name = tiers_of(stores.number), chosen(stores)["point"]
    if name:
        (point,) = [each for each in stores.point("list")["points"] if each["name"] == name]
        moment = f"--point={json.dumps(point)}"
    else:
        moment = f"--to={iso(chosen(stores)['time'])}"
    reports = stores.ask("restore", *tiers, moment, *REPLACE)
    assert {tier: stores.read(tier) for tier in tiers} == dict.fromkeys(tiers, content(stores.number, "chosen"))
    assert {tier: report["wrong"] + report["lost"] for tier, report in reports.items()} == {tier: [] for tier in tiers}


def test_the_backups_of_each_store_are_listed(stores):
    listed = stores.ask("points")
    assert sorted(listed) == sorted(tiers_of(stores.number))
    assert all(len(store["spans"]) >= 3 and not store["problems"] for store in listed.values()), listed
    if stores.number >= MOMENTS_SINCE:
        stores.run("reach", "--together")


def test_the_last_backup_is_the_newest_until_this_version_adds_one(stores):
    stores.run("restore", "redis", *REPLACE)
    assert stores.read("redis") == content(stores.number, "last")
    stores.servers["redis"].write("changed", "today")
    # The oldest format with all databases stands for the others, since a backup of them takes long.
    tiers = tiers_of(stores.number) if stores.number == 2 else ["redis"]
    for tier in tiers:
        # A snapshot is a copy of the directory in which the next backup goes on.
        password = settings_in(stores.folder).secret(tier)
        restore_latest(stores.folder / "first" / tier, password, stores.directory / "sets" / tier)
    stores.run("run", *tiers)
    stores.servers["redis"].write("changed", "damage")
    stores.run("restore", "redis", *REPLACE)
    assert stores.read("redis")["changed"] == "today"
