# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the inventory of a job of AWX read as it does from the shell.

A job gets a script outside the project, with all keys sorted. Paths that begin at inventory_dir would lead nowhere, and
another order of keys or hosts would be another release. The values stay those of the job.

Private to this collection.
"""

from __future__ import annotations

import functools
import os
import shlex
import typing as t

from ansible.inventory.manager import InventoryManager
from ansible.plugins.loader import vars_loader
from ansible.utils.vars import load_extra_vars

from .._base import ssh

# In the inventory's directory.
HOST_KEYS = ".known_hosts"


def in_order_of(value: t.Any, written: t.Any) -> t.Any:
    """Keys and equal numbers are taken from ``written``. They know their file, where 1.10 is not 1.1."""
    if isinstance(value, dict) and isinstance(written, dict):
        ordered, rest = {}, dict(value)
        for key, item in written.items():
            if str(key) in rest:
                ordered[key] = in_order_of(rest.pop(str(key)), item)
        return ordered | rest
    if isinstance(value, list) and isinstance(written, list) and len(value) == len(written):
        return list(map(in_order_of, value, written))
    return written if isinstance(written, (int, float)) and repr(written) == repr(value) else value


def sort_like(members: list[t.Any], written: t.Sequence[t.Any]) -> None:
    """Sort hosts or groups in place. Those that were added in AWX come last."""
    places = {each.name: place for place, each in enumerate(written)}
    members.sort(key=lambda each: (places.get(each.name, len(places)), each.name))


@functools.cache
def trust_host_keys(path: str) -> None:
    """Add a file of host keys to those that SSH reads. A job's container has none of its own."""
    if os.path.isfile(path):
        option = shlex.quote(f'GlobalKnownHostsFile=/etc/ssh/ssh_known_hosts "{path}"')
        os.environ["ANSIBLE_SSH_ARGS"] = f"{ssh.setting('ssh_args', {})} -o {option}"


@functools.cache
def restore_order(job: t.Any, source: str, directory: str, loader: t.Any) -> None:
    project, files = InventoryManager(loader, [source]), vars_loader.get("ansible.builtin.host_group_vars")
    for own, original in ((job.groups, project.groups), (job.hosts, project.hosts)):
        for name in own.keys() & original.keys():
            written = original[name].vars | files.get_vars(loader, directory, [original[name]])
            own[name].vars = in_order_of(own[name].vars, written)
        members = list(own.values())
        sort_like(members, list(original.values()))
        own.clear()
        own.update({each.name: each for each in members})
    # AWX lists a host in `all` itself only if it is in no other group.
    for host in project.groups["all"].hosts:
        if host.name in job.hosts:
            job.groups["all"].add_host(job.hosts[host.name])
    for name in job.groups.keys() & project.groups.keys():
        sort_like(job.groups[name].hosts, project.groups[name].hosts)
        sort_like(job.groups[name].child_groups, project.groups[name].child_groups)
        job.groups[name].clear_hosts_cache()
    job.reconcile_inventory()


def align_with_project(job: t.Any, loader: t.Any) -> None:
    """For the main process. ``job`` is Ansible's inventory, which is None until a play has had hosts."""
    variables = load_extra_vars(loader)
    source = str(variables.get("platform_inventory_source", ""))
    if "AWX_PRIVATE_DATA_DIR" not in os.environ or not os.path.exists(source):
        return
    source = os.path.abspath(source)
    directory = source if os.path.isdir(source) else os.path.dirname(source)
    variables.setdefault("inventory_dir", directory)
    trust_host_keys(os.path.join(directory, HOST_KEYS))
    if job is not None:
        restore_order(job, source, directory, loader)
