# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What Ansible has read as the inventory: its sources, and the hosts that `--limit` leaves.

Private to this collection.
"""

from __future__ import annotations

import os
import typing as t

from ansible import constants, context
from ansible.errors import AnsibleError
from ansible.inventory.manager import InventoryManager
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import ansible_internals
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.places import HIDDEN, parsed_by_mistake
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.yaml_faults import fault_in

# Far above real use. Each host takes a process on the controller for each task.
MAX_HOSTS, MAX_APPLICATIONS = 1000, 200
# Set by `corrente` for a playbook that goes on with its run.
RUN_DIRECTORY = "PLATFORM_RUN_DIRECTORY"
SOURCE_EXTENSIONS = (".yml", ".yaml", ".toml")


def run_directory() -> str:
    """The temporary directory that all tasks of a run share, and that Ansible removes at its end. Asking the configuration would make another one."""
    return os.environ.get(RUN_DIRECTORY) or str(vars(constants)["DEFAULT_LOCAL_TMP"])


def syntax_error(loader: t.Any, paths: t.Iterable[str]) -> str:
    """Names the first of these files that is no valid YAML, and the cause. It shows no line, which may be secret."""
    for path in paths:
        try:
            fault = fault_in(str(loader.get_text_file_contents(path)))
        except (AnsibleError, OSError):
            continue
        if fault:
            relative = os.path.relpath(path)
            return f"{path if relative.startswith('..') else relative} is not valid YAML. {fault}"
    return ""


def source_files(sources: t.Iterable[str]) -> list[str]:
    """Lists the sources that are files, and the inventories in those that are directories."""
    files = []
    for source in sources:
        if os.path.isdir(source):
            names = [name for name in sorted(os.listdir(source)) if name.endswith(SOURCE_EXTENSIONS)]
            files += [os.path.join(source, name) for name in names if not name.startswith(".")]
        else:
            files.append(source)
    return files


def source_error(loader: t.Any, sources: t.Iterable[str]) -> str:
    """Does what `syntax_error` does, for the inventories in YAML among these sources."""
    return syntax_error(loader, [path for path in source_files(sources) if path.endswith((".yml", ".yaml"))])


def check_size(variables: t.Mapping[str, t.Any], loader: t.Any) -> None:
    """Ansible only warns of an inventory without hosts, and ends with status 0."""
    count = len(variables["groups"]["all"])
    if not count and not any(context.CLIARGS.get(name) for name in ("syntax", "listtasks", "listtags")):
        if error := source_error(loader, variables.get("ansible_inventory_sources") or ()):
            raise AnsibleError(error)
        sources = ", ".join(variables.get("ansible_inventory_sources") or ()) or "none"
        raise AnsibleError(f"The inventory ({sources}) is missing, has no hosts or cannot be parsed. Check the path after -i, and the warnings above.")
    for folder in parsed_by_mistake(variables.get("ansible_inventory_sources") or (), vars(constants)["INVENTORY_IGNORE_PATTERNS"]):
        hidden = os.path.join(os.path.dirname(folder), HIDDEN, os.path.basename(folder))
        raise AnsibleError(f"Ansible reads the files in {folder} as hosts. Move them into {hidden}, or hide the directory by ignore_patterns in ansible.cfg.")
    if count > MAX_HOSTS:
        raise AnsibleError(f"The inventory has {count} hosts. Accepted are at most {MAX_HOSTS}: give each platform an inventory of its own.")


def inventory_files(directories: t.Iterable[str]) -> list[str]:
    """Variable files beside an inventory, in group_vars and host_vars."""
    files = []
    for directory in directories:
        for kind in ("group_vars", "host_vars"):
            for base, _folders, names in os.walk(os.path.join(directory, kind)):
                files += [os.path.join(base, name) for name in sorted(names) if os.path.splitext(name)[1] in ("", ".yml", ".yaml", ".json")]
    return files


def name_faulty_file(variables: t.Mapping[str, t.Any], loader: t.Any) -> None:
    """Raises AnsibleError with the file and line of a syntax error. Ansible's own error names the playbook."""
    sources = variables.get("ansible_inventory_sources") or ()
    if error := syntax_error(loader, inventory_files(source if os.path.isdir(source) else os.path.dirname(source) for source in sources)):
        raise AnsibleError(error) from None


def with_hostvars(variables: t.Mapping[str, t.Any], loader: t.Any) -> t.Mapping[str, t.Any]:
    """Ansible has no `hostvars` for --list-hosts, and before the first play that has hosts."""
    if "hostvars" in variables:
        return variables
    inventory = InventoryManager(loader, variables.get("ansible_inventory_sources"))
    return {**variables, "hostvars": HostVars(inventory, VariableManager(loader, inventory), loader)}


def left_out(variables: t.Mapping[str, t.Any]) -> list[str]:
    """The hosts that --limit excludes. It does not narrow `groups`."""
    manager = ansible_internals.manager_of(variables)
    if manager is None or not variables.get("ansible_limit"):
        return []
    inside = {host.name for host in manager.get_hosts("all", ignore_restrictions=True)}
    return [host for host in variables["groups"]["all"] if host not in inside]


def unparsed_sources(variables: t.Mapping[str, t.Any]) -> list[str]:
    """Inventory files that Ansible has passed over with a warning, because another source had hosts."""
    manager = ansible_internals.manager_of(variables)
    if manager is None:
        return []
    parsed = ansible_internals.parsed_sources(manager)
    return [file for file in source_files(variables.get("ansible_inventory_sources") or ()) if file not in parsed]
