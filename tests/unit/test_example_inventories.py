# SPDX-License-Identifier: GPL-3.0-or-later
"""inventories/prod and staging are alike, and older inventories keep working."""

import pytest
from plays import REPOSITORY, write_files

from ansible_collections.novacorrente.platform.plugins.module_utils._host import applications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.apps import check_data
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings


def lines_of(name):
    folder = REPOSITORY / "inventories" / name
    files = [folder / "hosts.yml", *folder.glob("group_vars/**/*.yml")]
    return {(str(file.relative_to(folder)), line) for file in files for line in file.read_text().splitlines()}


def test_staging_differs_from_prod_in_its_name_and_its_router():
    prod, staging = lines_of("prod"), lines_of("staging")
    for differing in (prod - staging, staging - prod):
        settings = sorted(line.partition(":")[0] for _file, line in differing if not line.startswith("#"))
        assert settings == ["edge_virtual_router_id", "platform_name"]


@pytest.mark.parametrize(
    ("stored", "codes"),
    [
        (["api/current"], ["APP_REPLACES_TIER"]),
        (["api/current", "api/live/app.json"], []),
        (["api/data/file", "redis/current"], []),
    ],
)
def test_an_entry_does_not_replace_a_deployed_role(tmp_path, stored, codes):
    write_files(tmp_path, dict.fromkeys(stored, "{}"))
    findings = Findings()
    check_data(findings, {"api": {}}, {"app1": {"applications": applications.report(str(tmp_path))}}, [])
    assert [finding.code for finding in findings.sorted()] == codes


def test_a_preset_replaces_its_role(tmp_path):
    write_files(tmp_path, {"api/current": "{}"})
    findings = Findings()
    answers = {"app1": {"applications": applications.report(str(tmp_path))}}
    check_data(findings, {"api": {"is_preset": True}}, answers, [])
    assert findings.sorted() == []
