# SPDX-License-Identifier: GPL-3.0-or-later
"""What validation says about an application's file, as people write it: each fault once, with its file and line."""

from __future__ import annotations

import re

import pytest
from plays import write_files

from inventories import Inventory

SHOP = "platform_apps:\n  shop:\n    image: registry.example.org/team/shop:1\n    hosts: api\n    port: 8000\n    routes: [/shop/]\n"
JOB = "nightly:\n    image: registry.example.org/team/shop:1\n    hosts: api\n    schedule: '@daily'\n"


@pytest.fixture(scope="module")
def complete(tmp_path_factory):
    inventory = Inventory(tmp_path_factory.mktemp("inventory"))
    assert inventory.run("secrets").returncode == 0
    return inventory


def validate(complete, folder, **files):
    inventory = complete.copy(folder)
    write_files(inventory.path / "group_vars/all", {f"{name}.yml": text for name, text in files.items()})
    return inventory.validate()[1]


def findings(output):
    return re.findall(r"(?ms)^(?:ERROR|WARNING) (\w+).*?(?:file: +\S*/(\S+)|\n\n|\Z)", output)


def test_each_fault_has_one_finding_and_all_come_in_one_run(complete, tmp_path):
    text = SHOP + (
        "    helth: /up\n"
        "    command: python server.py --port $PORT\n"
        "    uses: [s3]\n"
        "    env:\n      VERSION: 1.10\n      EMPTY:\n      CONVERTER: ${converter.url}\n"
        "  converter: {image: shop:1, hosts: API, port: 80}\n"
    )
    output = validate(complete, tmp_path, apps=text + JOB)
    expected = {"APP_KEY_UNKNOWN": 7, "APP_VALUE": 8, "APP_HOSTS": 14, "APP_OUTSIDE": 15, "APP_UNQUOTED": 11}
    assert findings(output) == [(code, f"apps.yml:{line}") for code, line in expected.items()], output


def test_a_duplicate_key_removes_nothing(complete, tmp_path):
    second = f"platform_apps:\n  {JOB}    volumes: {{a: /a}}\n    volumes: {{}}\n    env: {{A: x, A: z}}\n"
    output = validate(complete, tmp_path, apps=SHOP + second, all_first=SHOP.replace("  shop:", "  blog:"))
    assert sorted(findings(output)) == [("APP_DUPLICATE", "apps.yml:13"), *[("APP_DUPLICATE", "apps.yml:7")] * 2, ("APP_KEY_TWICE", "apps.yml:14")], output
    assert all(f"That drops the {what}." in output for what in ("application shop", "application blog", "volume a"))


def test_a_tab_is_named_with_its_file_and_line(complete, tmp_path):
    output = validate(complete, tmp_path, apps=SHOP.replace("    image", "\timage"))
    assert "group_vars/all/apps.yml:3 is not valid YAML: a tab" in output, output


def test_findings_about_services_outside_show_no_password(complete, tmp_path):
    text = SHOP + (
        "    uses:\n      neo4j: {url: 'bolt://graph.example.org', password: hunter2}\n"
        f"  {JOB}    uses:\n      postgresql:\n        url: postgres://me:hunter2/@db.example.org/shop\n"
        "  other: {image: shop:1, hosts: api, uses: {redis: {url: '{{ vault_missing }}'}}}\n"
    )
    output = validate(complete, tmp_path, apps=text)
    expected = [("APP_EXTERNAL_TLS", "apps.yml:8"), ("APP_USES", "apps.yml:15"), ("VARIABLE_TEMPLATE", "apps.yml:16")]
    assert sorted(findings(output)) == expected and "hunter2" not in output, output
