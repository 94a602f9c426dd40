# SPDX-License-Identifier: GPL-3.0-or-later
"""Has all that the collection needs of Ansible beyond the interface of its plugins.

These names may change with any version. tests/integration/plugins/test_ansible_internals.py uses each of them.
"""

from __future__ import annotations

import os
import re
import typing as t

from ansible._internal._datatag._tags import Origin
from ansible.plugins.vars import host_group_vars
from ansible.release import __version__


def refusal(version: str = __version__) -> str:
    """Says why a version of ansible-core cannot be used. Ansible only warns of what meta/runtime.yml excludes."""
    # After a task with run_once, each host has the facts of the one that answered last (ansible/ansible#87148).
    if re.match(r"2\.21\.[0-5](?!\d)", version):
        return f"ansible-core {version} mixes up the facts of hosts. Install 2.21.6 or newer, or 2.19 or 2.20."
    return ""


def origin_of(value: object) -> Origin | None:
    """Returns the `path`, `line_num` and `col_num` at which a value was written."""
    return Origin.get_tag(value)


def loader_of(templar: t.Any) -> t.Any:
    """Returns the run's loader of files, which can open its vaults."""
    return templar._engine._loader


def vault_of(loader: t.Any) -> t.Any:
    return loader._vault


def forget_files(loader: t.Any, paths: t.Container[str]) -> None:
    """Makes Ansible read these variable files again, and look for new ones. `refresh_inventory` does neither."""
    host_group_vars.FOUND.clear()
    host_group_vars.NAK.clear()
    for path in list(loader._FILE_CACHE):
        if os.path.realpath(path) in paths:
            del loader._FILE_CACHE[path]


def manager_of(variables: t.Mapping[str, t.Any]) -> t.Any:
    """Returns the InventoryManager behind `hostvars`, or None."""
    return getattr(variables.get("hostvars"), "_inventory", None)


def parsed_sources(manager: t.Any) -> set[str]:
    """Returns the files that an InventoryManager has read."""
    return set(manager._inventory.processed_sources)


def variable_manager_of(hostvars: t.Any) -> t.Any:
    return getattr(hostvars, "_variable_manager", None)


def set_by_tasks(hostvars: t.Any) -> tuple[t.Mapping[str, t.Any], t.Mapping[str, t.Any]]:
    """Returns by host the variables that tasks have registered or set, and those that they have included."""
    manager = variable_manager_of(hostvars)
    return (manager._nonpersistent_fact_cache, manager._vars_cache) if manager else ({}, {})


def role_paths(task: t.Any) -> list[str]:
    """Returns the directories of the dependencies of a task's role, and last its own. Empty outside a role."""
    roles = [*task._role.get_all_dependencies(), task._role] if task._role else []
    return [str(role._role_path) for role in roles]


def id_of(task: t.Any) -> str:
    return str(task._uuid)


def name_of(plugin: t.Any) -> str:
    """Returns the name under which a plugin's options are configured."""
    return str(plugin._load_name)


def shell_of(connection: t.Any) -> t.Any:
    return connection._shell


def login_command(connection: t.Any) -> list[str]:
    """Returns the command with which a connection of the plugin ssh logs in."""
    connection.host = connection.get_option("host")
    words = connection._build_command(connection.get_option("ssh_executable"), "ssh", connection.host)
    return [os.fsdecode(word) for word in words]
