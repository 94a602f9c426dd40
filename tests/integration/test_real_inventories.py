# SPDX-License-Identifier: GPL-3.0-or-later
"""Playbooks on inventories as people write them. Validation runs offline, and no host is contacted."""

from __future__ import annotations

import json
import re

import pytest
from plays import HERE, run_playbook, write_files
from written_inventories import BRACES, as_ini, ordinary_inventory, staging

from inventories import found

AS_TEXT = {"api_cache_mib": "128", "api_drain_seconds": "10", "host_upgrade_hour": "4", "neo4j_memory_mib": "2048", "host_upgrades": "false"}


@pytest.fixture(scope="module")
def ordinary(tmp_path_factory):
    return ordinary_inventory(tmp_path_factory.mktemp("ordinary"))


def test_ordinary_input_is_accepted(ordinary):
    code, output = ordinary.validate(*(f"-e{name}={value}" for name, value in AS_TEXT.items()))
    assert code == 0 and "Validation: 0 errors" in output, output


@pytest.fixture(scope="module")
def refused(tmp_path_factory):
    files = {
        "hosts.ini": "\ufeff# Staging\n" + as_ini(str),
        "more.yml": "all:\n  hosts:\n    node1: {ansible_host: 192.0.2.11\n",
        "group_vars/scheduler.yml": {"scheduler_cron": "@daily"},
        "group_vars/minio.yml": {"minio_memory_limit": 2048},
        "group_vars/all/zz_case.yml": {
            "platform_registry": "registry.example.org",
            "host_ssh_networks": ["vpn.example.org"],
            "edge_trusted_proxies": ["192.0.2.1; include /etc/passwd"],
            "vault_prometheus_password": "Hx7Wq2Kd9vBtRm4LpZs8",
        },
    }
    vault = f"""
api_admin_password: '{BRACES}'
neo4j_password: 'Hn3{{%Tc8RwQ5yLb2VgMd6Ka'
mongodb_api_password: 'Pw4nYc7{{#Gt6Jr#}}Vb9Xd2Ls5Qe'
mongodb_admin_password: '{{{{Ru8Fk3Nz6Tm1Bw4Cy}}}}'
vault_redis_admin_password: 'Ej5Uo9Ai2{{{{ 6*7 }}}}Sg3Dv7Mh'
redis_admin_password: "{{{{ vault_redis_admin_password }}}}"
vault_api_secret_key: change-me
api_secret_key: "{{{{ vault_api_secret_key }}}}"
vault_redis_replication_password: 'Zq7Hx"uW2Kd9vBtRm4Lp'
redis_replication_password: "{{{{ vault_redis_replication_password }}}}"
prometheus_password: "{{{{ vault_prometheus_password }}}}"
"""
    code, output = staging(tmp_path_factory.mktemp("refused"), files, vault).validate()
    assert code != 0
    return output


@pytest.mark.parametrize(
    ("code", "variable"),
    [
        ("HOST_NAME_INVALID", "inventory_hostname"),
        ("INVENTORY_UNPARSED", "inventory"),
        *(("VARIABLE_VALUE", name) for name in ("scheduler_cron", "minio_memory_limit", "platform_registry", "host_ssh_networks", "edge_trusted_proxies")),
        *(("SECRET_TEMPLATE", f"{name}_password") for name in ("api_admin", "neo4j", "mongodb_api", "mongodb_admin", "vault_redis_admin")),
        ("SECRET_WEAK", "api_secret_key"),
        ("SECRET_FORMAT", "redis_replication_password"),
        ("SECRET_PLAIN", "vault_prometheus_password"),
    ],
)
def test_wrong_input_is_refused_with_its_variable(refused, code, variable):
    assert re.search(rf"^(ERROR|WARNING) {code}\b.*\n.*\n  variable: {variable}$", refused, re.MULTILINE), refused


def test_a_refusal_says_how_to_fix_it_and_shows_no_part_of_a_secret(refused):
    assert "!unsafe" in refused and "byte order mark" in refused and "VARIABLE_TEMPLATE" not in found(refused), refused
    assert re.findall("Zq7|uW2K|Xse5|Hn3|Tc8R|Pw4n|Gt6J|Ru8F|Ej5U|Sg3D|Hx7W|change-me", refused) == []


@pytest.mark.parametrize(("playbook", "hosts"), [("validate", "all:\n  hosts:\n    a: {b: c\n"), ("backup", None)])
def test_an_inventory_without_hosts_is_an_error(tmp_path, playbook, hosts):
    write_files(tmp_path, {} if hosts is None else {"hosts.yml": hosts})
    code, output = run_playbook(tmp_path, f"playbooks/{playbook}.yml", "-i", tmp_path / "hosts.yml")
    cause = "is not valid YAML. Line 4 does not fit" if hosts else "is missing, has no hosts or cannot be parsed"
    assert code != 0 and cause in output, output


@pytest.mark.parametrize(("hosts", "apps", "told"), [(1001, 0, "has 1001 hosts. Accepted are at most 1000"), (1, 201, "accepted: a dictionary of at most 200")])
def test_more_than_the_limits_is_refused(tmp_path, hosts, apps, told):
    variables = {"platform_apps": {f"app{number}": {} for number in range(apps)}}
    write_files(tmp_path, {"hosts.json": {"all": {"hosts": {f"h{number}": {} for number in range(hosts)}, "vars": variables}}})
    code, output = run_playbook(tmp_path, "playbooks/plan.yml")
    assert code != 0 and told in output, output


def test_a_role_gets_text_from_the_command_line_in_the_type_of_its_option(tmp_path):
    options = {"own_count": {"type": "int"}, "own_on": {"type": "bool"}}
    files = {
        "hosts.json": {"all": {"hosts": {"here": HERE}}},
        "roles/own/meta/argument_specs.yml": {"argument_specs": {"main": {"options": options}}},
        "roles/own/tasks/main.yml": [{"novacorrente.platform.files": {}}],
        f"roles/own/templates/files{tmp_path}/made.j2": "{{ [own_count * 2, own_on] | to_json }}\n",
        "play.yml": [{"hosts": "all", "gather_facts": False, "roles": ["own"]}],
    }
    write_files(tmp_path, files)
    code, output = run_playbook(tmp_path, tmp_path / "play.yml", "--check", "--diff", "-e", "own_count=21 own_on=no")
    assert code == 0 and f"+{json.dumps([42, False])}" in output, output
