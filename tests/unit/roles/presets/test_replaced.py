# SPDX-License-Identifier: GPL-3.0-or-later
"""What validation says when an owner puts an application of their own into inventories/prod."""

import pytest
from own_applications import FORECAST, TRACKER, edit_hosts, replace_example
from owner_system import IMAGES, SECRETS, System, deployable, digest, reference
from plays import write_files

LOCKED = {name: each for name, each in IMAGES.items() if name not in ("api", "pipeline", "frontend")}
LOCKED |= {name: reference(name) for name in ("postgresql", "app-api", "app-worker", "app-beat", "app-frontend")}
LOGINS = ("platform_app_secret", "postgresql_admin_password", "postgresql_member_password", "backup_postgresql_password")


def replaced(folder, entries):
    path = deployable(folder)
    made = {**SECRETS, **{name: digest(name)[:40] for name in LOGINS}, "platform_images": LOCKED}
    write_files(path, {"group_vars/all/made.yml": made})
    replace_example(path, entries)
    return path


@pytest.mark.parametrize(
    ("entries", "tiers", "codes"),
    [
        (TRACKER, {"api", "worker", "beat", "mongodb", "neo4j", "redis"}, ["NEO4J_SINGLE"]),
        (FORECAST, {"api", "frontend", "postgresql", "redis"}, []),
    ],
    ids=["tracker", "forecast"],
)
def test_the_guide_s_entries_are_valid_and_leave_nothing_of_the_example(tmp_path, entries, tiers, codes):
    path = replaced(tmp_path, entries)
    edit_hosts(path, entries)
    system = System(path)
    assert not system.presets() and [finding.code for finding in system.findings()] == codes
    assert {name for name, entry in system.catalog().items() if entry["kind"] in ("data", "application")} == tiers


def test_the_edits_that_are_missing_are_named(tmp_path):
    fixes = {(each.code, each.variable): each.fix for each in System(replaced(tmp_path, TRACKER)).findings()}
    assert "Delete the group minio from hosts.yml" in fixes["SERVICE_UNUSED", "group minio"]
    assert "such as node3" in fixes["NEO4J_DIRECT_WRITER", "platform_apps.api.uses.neo4j"]


@pytest.mark.parametrize(("risks", "unused"), [([], ["group mongodb", "group neo4j"]), (["SERVICE_UNUSED"], [])])
def test_an_own_api_that_has_no_use_for_neo4j_is_no_error(tmp_path, risks, unused):
    path, api = deployable(tmp_path), {"image": reference("own"), "hosts": "api", "port": 80, "routes": ["/api/"]}
    own = {"platform_apps": {"api": api}, "platform_accept_risks": ["MINIO_TOO_FEW_NODES", *risks]}
    write_files(path, {"group_vars/all/own.yml": own})
    found = sorted((each.code, each.variable) for each in System(path).findings())
    assert found == [("SERVICE_UNUSED", variable) for variable in unused]
