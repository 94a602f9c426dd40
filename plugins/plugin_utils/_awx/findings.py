# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds what keeps an inventory from working in a job of AWX. Each finding says how to fix it.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import os
import pathlib
import shlex
import typing as t

from ansible.errors import AnsibleError
from ansible.inventory.helpers import get_group_vars, sort_groups
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import is_encrypted
from ansible.plugins.loader import vars_loader

from .._base.git import git
from .._base.inventory import inventory_files
from .._base.ssh import lines_of
from .._base.values import is_on
from .job_inventory import HOST_KEYS
from .objects import source_path
from .settings import Values


@dataclasses.dataclass
class Findings:
    """With an error no job can work. With a warning, that depends on how AWX and the network are set up."""

    errors: list[str] = dataclasses.field(default_factory=list)
    warnings: list[str] = dataclasses.field(default_factory=list)


def unreadable_secrets(directory: str) -> t.Iterator[str]:
    for path in inventory_files([directory]):
        if ".sops." in os.path.basename(path):
            yield f"{path} is encrypted with SOPS, which AWX cannot import. Move its values to Ansible Vault."
        elif is_encrypted(pathlib.Path(path).read_bytes()):
            other = "" if path.endswith("group_vars/all/vault.yml") else f" -e secrets_file={os.path.abspath(path)}"
            fix = f"ansible-playbook playbooks/secrets.yml -i {directory} -e secrets_singly=true{other}"
            yield f"{path} is encrypted as a whole, and AWX imports it without the password. Run: {fix}"


def variables_by_host(source: str, directory: str) -> dict[str, Values]:
    """Read the inventory as AWX does, without the vault's password. Templates stay text."""
    loader, found = DataLoader(), {}
    files = vars_loader.get("ansible.builtin.host_group_vars")
    for name, host in InventoryManager(loader, [os.path.abspath(source)]).hosts.items():
        groups = sort_groups(host.get_groups())
        of_groups = get_group_vars(groups) | files.get_vars(loader, os.path.abspath(directory), groups)
        found[name] = of_groups | host.vars | files.get_vars(loader, os.path.abspath(directory), [host])
    return found


def check_settings(found: Findings, source: str, hosts: t.Mapping[str, Values], environment: Values) -> None:
    def lacks(*names: str) -> bool:
        return not any(variables.get(name) for variables in hosts.values() for name in names)

    def is_off(*names: str) -> bool:
        return not all(any(is_on(variables, name) for name in names) for variables in hosts.values())

    is_stated = any("platform_state_hosts" in variables for variables in hosts.values())
    if is_stated and lacks("platform_state_hosts", "platform_pki_dir"):
        fix = "Remove platform_state_hosts, and deploy once from this machine."
        found.warnings.append(f"{source} keeps the private CA on the controller, and a job has no such files. {fix}")
    if is_off("ansible_host_key_checking", "ansible_ssh_host_key_checking"):
        found.warnings.append(f"Jobs of {source} would not check SSH host keys. Set ansible_host_key_checking: true.")
    if not all(is_on(variables, "platform_ssh_tunnel", default=True) for variables in hosts.values()):
        fix = "List AWX's execution nodes in platform_operations_networks, or set platform_ssh_tunnel: true."
        found.warnings.append(f"Jobs of {source} connect to the databases directly. {fix}")
    for name, instead in (("ansible_user", "ssh_user"), ("ansible_ssh_private_key_file", "ssh_key")):
        if not lacks(name):
            fix = f"Remove it. Jobs get {instead} of awx_environments."
            found.warnings.append(f"{source} sets {name}, which overrides the credential of a job. {fix}")
    if not (lacks("platform_kubernetes") or environment["kubernetes_url"] or environment["credentials"]):
        fix = "Give the environment kubernetes_url, kubernetes_token and kubernetes_ca"
        other = "or for several clusters name a credential that sets KUBECONFIG in credentials"
        found.warnings.append(f"{source} uses Kubernetes, and its jobs have no login there. {fix}, {other}.")


def check_host_keys(found: Findings, directory: str, hosts: t.Mapping[str, Values]) -> None:
    path, commands = os.path.join(directory, HOST_KEYS), []
    for name, variables in hosts.items():
        address, port = str(variables.get("ansible_host", name)), str(variables.get("ansible_port", 22))
        entry = address if port == "22" else f"[{address}]:{port}"
        if variables.get("ansible_connection") == "local" or "{{" in entry:
            continue
        if not lines_of(["ssh-keygen", "-F", entry, "-f", path]):
            commands.append(f"ssh-keygen -F {shlex.quote(entry)} >> {shlex.quote(path)}")
    if commands:
        cause = f"{path} lacks host keys, so jobs cannot log in. Copy those that this machine trusts, and commit it."
        found.warnings.append(f"{cause} Run: {'; '.join(commands)}")


def check_committed(found: Findings, directory: str) -> None:
    names = git(directory, "diff", "--name-only", "--relative", "HEAD", "--", ".").splitlines()
    names += git(directory, "ls-files", "--others", "--exclude-standard").splitlines()
    if names:
        fix = "Commit and push them, and sync the project in AWX."
        found.warnings.append(f"{directory} has changes that jobs will not see: {', '.join(names[:5])}. {fix}")


def findings_of(environments: t.Iterable[Values]) -> Findings:
    """Check each environment's inventory, in the project that is the current directory."""
    found = Findings()
    for environment in environments:
        source = source_path(environment)
        directory = source if os.path.isdir(source) else os.path.dirname(source) or "."
        if not os.path.exists(source):
            found.warnings.append(f"{source} is not here, and was not checked. Run this in the project's directory.")
            continue
        if unreadable := list(unreadable_secrets(directory)):
            found.errors += unreadable
            continue
        try:
            hosts = variables_by_host(source, directory)
            check_settings(found, source, hosts, environment)
            check_host_keys(found, directory, hosts)
        except AnsibleError:
            # Ansible's message may quote a line with a secret.
            fix = f"This shows why: ansible-inventory -i {source} --graph"
            found.warnings.append(f"{source} cannot be read without the vault's password, and was not checked. {fix}")
        check_committed(found, directory)
    return found
