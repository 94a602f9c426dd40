# SPDX-License-Identifier: GPL-3.0-or-later
"""inventories/prod and staging run the entries that the demo tests, and older inventories keep working."""

import pytest
import yaml
from plays import REPOSITORY, write_files

from ansible_collections.novacorrente.platform.plugins.module_utils._host import applications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.apps import check_data
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings


def without_settings(file):
    entries = yaml.safe_load((REPOSITORY / file).read_text())["platform_apps"]
    del entries["api"]["memory_mib"], entries["worker"]["memory_mib"], entries["worker"]["files"]
    entries["scheduler"]["env"].update(PIPELINE_SCHEDULE="", PIPELINE_TIMEZONE="")
    return entries


@pytest.mark.parametrize("name", ["prod", "staging"])
def test_the_entries_are_the_examples(name):
    own = without_settings(f"inventories/{name}/group_vars/all/apps.yml")
    assert own == without_settings("examples/pipeline/apps.yml")


@pytest.mark.parametrize("path", ["pipeline/sources.example.yml", "api/Dockerfile", "api/common", "frontend"])
def test_the_old_paths_lead_to_the_source(path):
    assert (REPOSITORY / "inventories/prod/../../apps" / path).samefile(REPOSITORY / "examples/pipeline/source" / path)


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
