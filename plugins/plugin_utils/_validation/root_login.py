# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuses a login as root, which the role host closes, and says how to get a user with sudo."""

from __future__ import annotations

import os
import shlex
import typing as t

from ansible import context
from ansible.errors import AnsibleError

from .._base import ssh
from .._base.values import Hosts, Values
from .._catalog.sources import ROLES
from .findings import Findings

SCRIPTS = ("install_python.sh", "create_user.sh")
USER = "deploy"


def stated_login(values: Values) -> str:
    """Returns the user that Ansible names. Empty if it leaves the choice to SSH."""
    named = values.get("ansible_ssh_user") or values.get("ansible_user") or context.CLIARGS.get("remote_user")
    return str(named or ssh.setting("remote_user", {}) or "")


def logs_in_as_root(action: t.Any) -> bool:
    """Asks the host of an action, without sudo and Python, which a new server may lack."""
    if action._connection.transport.rpartition(".")[2] == "local":
        return False
    try:
        answer = action._low_level_execute_command('echo "login:$USER"', sudoable=False)
    except AnsibleError:
        return False
    return "login:root" in answer["stdout"].split()


def destination(host: str, values: Values) -> str:
    address, port = values.get("ansible_host") or host, values.get("ansible_port")
    return shlex.quote(f"ssh://root@{address}:{port}" if port else f"root@{address}")


def advice_for(hosts: Hosts) -> str:
    """Gives a command that runs the scripts of `corrente init` on these hosts."""
    paths = []
    for name in SCRIPTS:
        path = os.path.realpath(os.path.join(ROLES, "init", "files", "host", name))
        relative = os.path.relpath(path)
        paths.append(shlex.quote(path if relative.startswith("..") else relative))
    logins = " ".join(destination(host, values) for host, values in sorted(hosts.items()))
    command = f'for login in {logins}; do cat {" ".join(paths)} | ssh "$login" sh -s {USER}; done'
    return (
        f"This installs sudo and Python, and creates the user {USER} with root's SSH keys: `{command}`. "
        f"Then set `ansible_user: {USER}` in the inventory, or remove that variable and run with `-u {USER}`."
    )


def is_caused_by_root(error: str, action: t.Any) -> bool:
    """Whether a task before validation has failed because the server has only root, and no sudo."""
    return "sudo" in error and logs_in_as_root(action)


def refusal(hosts: Hosts) -> str:
    """The message for such a task."""
    return f"The login is root, which is refused. {advice_for(hosts)}"


def refuse_root(findings: Findings, hosts: Hosts) -> None:
    """``hosts`` are those whose login is root, each with the variables of its connection."""
    if hosts:
        findings.add(
            "ROOT_LOGIN",
            "The login is root, which is refused: the deployment closes root's SSH login, and would lock you out.",
            hosts,
            variable="ansible_user",
            value="root",
            accepted="another user, with an SSH key and sudo",
            fix=advice_for(hosts),
        )


def check_logins(findings: Findings, hosts: Hosts) -> None:
    refuse_root(findings, {host: values for host, values in hosts.items() if stated_login(values) == "root"})
