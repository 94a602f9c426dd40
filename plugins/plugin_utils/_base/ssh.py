# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ssh command for a host, with the settings that Ansible's own connection has, and the keys that it offers.

Private to this collection.
"""

from __future__ import annotations

import os
import shlex
import subprocess
import typing as t

from ansible import constants as C
from ansible import context
from ansible.plugins import loader

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import ansible_internals


def setting(name: str, variables: t.Mapping[str, t.Any]) -> t.Any:
    """An option of the connection plugin ssh: from a host's variables, the command line, the environment or ansible.cfg."""
    plugin = ansible_internals.name_of(loader.connection_loader.get("ssh", class_only=True))
    named = C.config.get_configuration_definitions("connection", plugin)[name].get("vars", ())
    given = {row["name"]: variables[row["name"]] for row in named if row["name"] in variables}
    # Ansible hands -u to a connection as a keyword of the task.
    user = context.CLIARGS.get("remote_user")
    sources = {"variables": given, "keys": {"remote_user": user} if user else {}}
    return C.config.get_config_value(name, plugin_type="connection", plugin_name=plugin, **sources)


def command(variables: t.Mapping[str, t.Any]) -> list[str]:
    """It ends with the host's address."""
    words = [str(setting("ssh_executable", variables))]
    if not setting("host_key_checking", variables):
        words += ["-o", "StrictHostKeyChecking=no"]
    if port := setting("port", variables):
        words += ["-p", str(port)]
    if user := setting("remote_user", variables):
        words += ["-l", str(user)]
    if key := setting("private_key_file", variables):
        words += ["-i", os.path.expanduser(str(key))]
    for name in ("ssh_args", "ssh_common_args", "ssh_extra_args"):
        words += shlex.split(str(setting(name, variables) or ""))
    return [*words, "-o", f"ConnectTimeout={setting('timeout', variables)}", "--", str(setting("host", variables))]


def lines_of(words: list[str]) -> list[str]:
    try:
        done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=30, check=False)
    except (OSError, subprocess.TimeoutExpired):
        return []
    return done.stdout.splitlines() if done.returncode == 0 else []


def agent_keys() -> int:
    return len(lines_of(["ssh-add", "-L"]))


def offers_all_keys(variables: t.Mapping[str, t.Any]) -> bool:
    """Whether ssh tries each key of the agent. No host is contacted."""
    program, *rest = command(variables)
    return "identitiesonly no" in lines_of([program, "-G", *rest])
