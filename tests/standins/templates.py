# SPDX-License-Identifier: GPL-3.0-or-later
"""Templates of roles, rendered with inventories/prod as a run would render them."""

from __future__ import annotations

import atexit
import contextlib
import functools
import pathlib
import shutil
import tempfile
import types
import typing as t
import unittest.mock

import compiled_templates
from ansible.errors import AnsibleError
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template
from ansible.vars.manager import VariableManager
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import load
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.options import typed_variables
from inventories import copy_example

REPOSITORY = pathlib.Path(__file__).resolve().parents[2]
# Presets read these on their own hosts.
OF_ALL_HOSTS = {"api_admin_password": "admin-password-of-the-api", "platform_ca_passphrase": "passphrase-of-the-ca"}
SECRETS = {
    "redis_admin_password": "admin-password",
    "redis_api_password": "api-password",
    "redis_pipeline_password": "pipeline-password",
    "redis_sentinel_password": "sentinel-password",
    "redis_replication_password": "replication-password",
    "backup_encryption_password": "encryption-password",
    "backup_server_password": "server-password",
    "backup_mongodb_password": "backup-password-of-mongodb",
    "backup_minio_secret_key": "backup-key-of-minio",
    "backup_redis_password": "backup-password",
}

# Roles whose variables another role has by a dependency.
SHARED = {"applier": ["neo4j"], "prometheus_portal": ["prometheus"], "prometheus_grafana": ["prometheus"]}

LOADER = DataLoader()
compiled_templates.keep()


Inventory = tuple[dict[str, list[str]], dict[str, dict[str, t.Any]]]


@functools.cache
def example(hosts: str = "") -> Inventory:
    """Read inventories/prod, with its placeholders filled in. ``hosts`` is another hosts.yml of inventories/."""
    folder = tempfile.mkdtemp(prefix="example-")
    # Its variables read files beside it.
    atexit.register(shutil.rmtree, folder)
    path = copy_example(pathlib.Path(folder), hosts=hosts)
    write_files(path, {"group_vars/all/vault.yml": OF_ALL_HOSTS})
    return inventory(path)


def thirteen_hosts() -> Inventory:
    """Read inventories/prod with thirteen-hosts.yml, for tests that need tiers on separate hosts."""
    return example("thirteen-hosts.yml")


@functools.cache
def inventory(source: pathlib.Path | None = None) -> Inventory:
    """Groups, and the variables of each host. By default those of inventories/prod."""
    if source is None:
        return example()
    manager = InventoryManager(loader=LOADER, sources=[str(source)])
    variables = VariableManager(loader=LOADER, inventory=manager)
    return manager.get_groups_dict(), {str(host): resolved(variables.get_vars(host=host)) for host in manager.get_hosts()}


def resolved(variables: dict[str, t.Any]) -> dict[str, t.Any]:
    """Resolve a host's texts as hostvars does, since plugins read switches such as platform_presets from there."""
    found, templar = dict(variables), Templar(loader=LOADER, variables=variables)
    for name, value in variables.items():
        if isinstance(value, str) and "{{" in value:
            # A text may need the defaults of a role.
            with contextlib.suppress(AnsibleError):
                found[name] = templar.template(value)
    return found


def evaluate(role: str, text: str, of: Inventory | None = None, typed: bool = True, **changes: t.Any) -> t.Any:
    """What a text of the role means on its first member, or the first host where the role is no tier's; `changes` are variables of all hosts.

    Templates get their options `typed`, and tasks get them as they were given.
    """
    groups, hostvars = of or inventory()
    values: dict[str, t.Any] = {"role_path": str(REPOSITORY / "roles" / role)}
    roles = [REPOSITORY / "roles" / name for name in ("platform", *SHARED.get(role, ()), role)]
    for folder in roles:
        for part in ("defaults", "vars"):
            file = folder / part / "main.yml"
            if file.exists():
                # `unsafe` saves a deep copy. Templates do not change the variables that they are given.
                values.update(LOADER.load_from_file(str(file), unsafe=True, trusted_as_template=True) or {})
    values.update({**hostvars[groups.get(role, groups["all"])[0]], **SECRETS, **changes, "tier": role})
    values["hostvars"] = changes.get("hostvars", hostvars)
    if "groups" in changes:
        values["hostvars"] = {host: {**own, "groups": changes["groups"]} for host, own in values["hostvars"].items()}
    # A run keeps the catalog with its inventory. Without one, each use of the catalog would build it again.
    run = types.SimpleNamespace()
    with unittest.mock.patch.object(load, "manager_of", lambda _variables: run):
        values = typed_variables(values, map(str, roles), Templar(loader=LOADER)) if typed else values
        templar = Templar(loader=LOADER, variables=values)
        return templar.template(trust_as_template(text), overrides={"trim_blocks": True})


def render(role: str, path: str, tree: str = "release", **changes: t.Any) -> str:
    """A file of the release of the role's first member, or of another tree of templates."""
    return str(evaluate(role, (REPOSITORY / "roles" / role / "templates" / tree / f"{path}.j2").read_text(encoding="utf-8"), **changes))


def argument(role: str, options: str, name: str, **changes: t.Any) -> t.Any:
    """Returns one of the ``options`` that a role states for a module: `release`, `gate` or `settle`."""
    return evaluate(role, f"{{{{ __{role}_{options}_options['{name}'] }}}}", typed=False, **changes)
