# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of hosts in docs/reference/versions.md says what validation counts."""

from __future__ import annotations

import json
import re

import pytest
from plays import HERE, run_playbook, write_files
from size_tables import ASCENDING, WEB, catalog, groups_with, memory, table

from ansible_collections.novacorrente.platform.plugins.module_utils._host.checks import check_memory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog import sizes


def read_row(row):
    """Its groups, the MiB that its least host reports, and the MiB that each size needs."""
    services = [] if row[0] == "none" else row[0].split(", ")
    total = int(row[1].split()[0]) * 1024 * 95 // 100
    return groups_with(services), total, dict(zip(ASCENDING, map(int, row[2:]), strict=True))


@pytest.mark.parametrize("row", table("hosts"), ids=lambda row: row[0])
def test_the_table_of_hosts_is_what_the_descriptors_need(row):
    groups, total, sums = read_row(row)
    entries = catalog(groups, {}).values()
    assert {size: 384 + sum(sizes.needed_mib(entry, size, {}) for entry in entries) for size in ASCENDING} == sums
    assert check_memory(total // 2, sums["tiny"], {}), "half of that host would do"
    assert not check_memory(total, sums[catalog(groups, memory(total))["web"]["size"]], {})


def test_validation_counts_what_the_last_row_says(tmp_path):
    groups, total, sums = read_row(table("hosts")[-1])

    variables = {**HERE, "platform_apps": {"web": WEB}, "platform_host_memory_mib": total, "platform_address": "192.0.2.1"}
    tasks = [
        {"novacorrente.platform._validate": {"online": False, "fail": False}, "register": "checked"},
        {"ansible.builtin.copy": {"content": "{{ checked | to_json }}", "dest": f"{tmp_path}/checked.json"}},
    ]
    inventory = {"all": {"hosts": {"node1": variables}, "children": {name: {"hosts": {"node1": {}}} for name in groups}}}
    write_files(tmp_path, {"hosts.json": inventory, "play.yml": [{"hosts": "all", "gather_facts": False, "tasks": tasks}]})
    code, shown = run_playbook(tmp_path, tmp_path / "play.yml")
    assert code == 0, shown
    checked = json.loads((tmp_path / "checked.json").read_text())
    counted = checked["hosts"]["node1"]["memory_mib"]
    assert counted == sums[catalog(groups, memory(total))["web"]["size"]]
    assert not [each for each in checked["findings"] if re.search(r"memory|cache|heap", each["variable"])]
