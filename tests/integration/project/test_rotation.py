# SPDX-License-Identifier: GPL-3.0-or-later
"""A change of secrets: real Redis, and the playbook. A play that records its variables stands in for a deployment."""

from __future__ import annotations

import contextlib
import json
import pathlib
import re
import shutil
import subprocess
import typing as t

import pytest
import redis
from plays import HERE, REPOSITORY, write_files
from ports import free_ports
from projects import Machine
from templates import render

from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets import files as secret_files
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets import rotation

OLD = {name: f"old-{name}" for name in ("platform_ca_passphrase", "mongodb_keyfile", "mongodb_api_password", "neo4j_password", *rotation.REDIS_USERS)}
PASSWORD = "a password of thirty characters"


@pytest.mark.servers
def test_redis_takes_the_logins_of_the_steps_before_and_after(tmp_path: pathlib.Path) -> None:
    new = {name: f"new-{name}" for name in rotation.REDIS_USERS}
    steps = [OLD, *({**OLD, **rotation.variables(step, 0)} for step in rotation.steps(OLD, new, lambda _seed: {}))]
    (port,) = free_ports(1)
    acl = tmp_path / "users.acl"

    def accepted(values: dict[str, t.Any]) -> set[str]:
        users = set()
        for user, password in rotation.redis_passwords(values, rotation.REDIS_USERS, lambda _seed: {}).items():
            with contextlib.suppress(redis.AuthenticationError), redis.Redis(port=port, username="health", password="any", protocol=2, retry=None) as client:
                client.auth(password, user)
                users.add(user)
        return users

    seen = []
    for number, values in enumerate(steps):
        # The probe has an account of its own only without the example application. Redis 7.0 has no CLIENT SETINFO, which start.sh removes too.
        users = {"__redis_users": ["api", "pipeline", "platform-probe"]}
        acl.write_text(render("redis", "secrets/cache.acl", **values, **users).replace(" +client|setinfo", ""))
        with subprocess.Popen(
            ["redis-server", "--bind", "127.0.0.1", "--port", str(port), "--aclfile", acl, "--save", ""], stdout=subprocess.PIPE, text=True
        ) as server:
            try:
                assert server.stdout and any("Ready to accept" in line for line in server.stdout)
                seen += [accepted(other) for other in steps[max(number - 1, 0) : number + 2]]
                old_works = accepted(OLD)
            finally:
                server.kill()
    assert all(users == seen[0] for users in seen) and {"admin", "sentinel", "replication", "api", "platform-probe"} <= seen[0]
    assert old_works == set()


NAMES = ("redis_admin_password", "redis_second_passwords", "mongodb_keyfile", "platform_app_secret", "platform_logins", "platform_other_logins")
SITE = [
    {
        "hosts": "all",
        "gather_facts": False,
        "tasks": [
            {
                "ansible.builtin.shell": {"cmd": 'cat >> "$HOME/runs" && test "$(wc -l < "$HOME/runs")" != 2', "stdin": "{{ seen | to_json }}"},
                "vars": {"seen": {name: f"{{{{ hostvars[inventory_hostname].{name} | default('') }}}}" for name in NAMES}},
                "no_log": True,
            }
        ],
    }
]


@pytest.mark.servers
@pytest.mark.parametrize("store", ["whole", pytest.param("singly", marks=pytest.mark.rare), pytest.param("sops", marks=pytest.mark.rare)])
def test_one_command_walks_the_steps_and_resumes(tmp_path: pathlib.Path, store: str) -> None:
    machine, inventory = Machine(tmp_path), tmp_path / "project/prod"
    old = {**OLD, "redis_admin_password": "old-Zq7-admin", "other": "kept"}
    app = {"image": "example.org/shop:1", "hosts": "redis", "uses": ["redis"]}
    groups = {"redis": {"hosts": {"a": HERE}}, "mongodb": {"hosts": {"a": {}}}}
    write_files(
        machine.project, {"prod/hosts.yml": {"all": {"children": groups, "vars": {"platform_apps": {"shop": app}}}}, "site.yml": SITE, "password": PASSWORD}
    )
    for name in ("rotate_secrets.yml", "internal/secret_step.yml", "internal/begin.yml", "internal/tasks/load.yml"):
        write_files(machine.project, {name: (REPOSITORY / "playbooks" / name).read_text()})
    write_files(machine.project, {"internal/deploy.yml": SITE})
    machine.environment.update(ANSIBLE_VAULT_IDENTITY_LIST="platform@password", PLATFORM_VAULT_PASSWORD_FILE=f"{machine.project}/password")
    if store == "sops":
        if not shutil.which("sops"):
            pytest.skip("needs the program sops")
        key = subprocess.run(["age-keygen"], capture_output=True, text=True, check=True).stdout
        machine.environment.update(SOPS_AGE_KEY=key, ANSIBLE_VARS_ENABLED="host_group_vars,community.sops.sops")
        file, content = secret_files.SOPS_FILE, secret_files.new_sops(old, re.findall(r"age1\w+", key)[0])
    else:
        file, content = secret_files.VAULT_FILE, secret_files.new_vault(old, PASSWORD.encode())
    write_files(inventory, {file: content.decode()})
    if store == "singly":
        machine.succeed("ansible-playbook", "novacorrente.platform.secrets", "-i", "prod", "-e", "secrets_singly=true")
    rotate = ("ansible-playbook", "rotate_secrets.yml", "-i", "prod", "-vv")
    asked = ("-e", "rotate_secrets=redis_admin_password,mongodb_keyfile,platform_app_secret")

    before = (inventory / file).read_bytes()
    for words, told in ((["--check"], "--check, --tags or --skip-tags"), (["-e", "platform_logins=b"], "platform_logins has another value for a")):
        code, shown = machine.run(*rotate, *asked, *words)
        assert code != 0 and told in shown and (inventory / file).read_bytes() == before, shown

    code, first = machine.run(*rotate, *asked)
    assert code != 0 and (tmp_path / "runs").exists(), first
    second = machine.succeed(*rotate)
    machine.succeed("ansible-playbook", "site.yml", "-i", "prod")
    accept, use, repeated, refuse, remove, *_idle, after = map(json.loads, (tmp_path / "runs").read_text().splitlines())
    new = after["redis_admin_password"]
    assert use == repeated and use["redis_admin_password"] == accept[rotation.SECOND]["admin"] == new != old["redis_admin_password"]
    assert set(use[rotation.SECOND]) == {"admin", "platform-probe", "app_shop"} and use[rotation.SECOND]["admin"] == old["redis_admin_password"]
    assert (accept["platform_logins"], refuse[rotation.SECOND], remove["platform_other_logins"]) == ("a", {}, "removed")
    assert after == {**refuse, rotation.SECOND: ""}
    stored = (inventory / file).read_text()
    # With the hyphen, since the file's base64 can hold the three letters by chance.
    assert not re.search(f"Zq7-|{new}|_secret_rotation", stored) and not re.search(f"Zq7|{new}", first + second)
    assert stored.startswith("$ANSIBLE_VAULT") == (store == "whole")
