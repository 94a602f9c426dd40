# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets an action work on other hosts than its task's, with Ansible's own connections and credentials.

Private to this collection.
"""

from __future__ import annotations

import os
import typing as t

from ansible import constants
from ansible.errors import AnsibleConnectionFailure
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action import ActionBase

from . import ansible_internals
from .module_cache import LOST

Answer = dict[str, t.Any]


class Delegate(ActionBase):
    """As a task with `delegate_to`. A lost connection is an answer."""

    variables: dict[str, t.Any]

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> Answer:
        raise NotImplementedError

    def module(self, name: str, arguments: t.Mapping[str, t.Any]) -> Answer:
        try:
            return dict(self._execute_module(name, dict(arguments), task_vars=self.variables))
        except AnsibleConnectionFailure:
            return dict(LOST)

    def command(self, command: str, given: bytes | None = None) -> Answer:
        """The answer has `rc` and `stdout`, or the connection's error as `stderr`."""
        try:
            return dict(self._low_level_execute_command(command, in_data=given, executable="/bin/sh"))
        except AnsibleConnectionFailure as error:
            return {**LOST, "stderr": str(error)}


def connection_of(action: t.Any, variables: t.Mapping[str, t.Any], context: t.Any) -> t.Any:
    """Does what Ansible's executor does before a task. It connects at its first use."""
    templar, loader = action._templar.copy_with_new_env(available_variables=variables), action._shared_loader_obj

    def chosen(variable: str, keyword: t.Any) -> t.Any:
        return keyword if variables.get(variable) is None else templar.template(variables[variable])

    task = action._task
    name = chosen("ansible_connection", task.connection)
    owner = {"task_uuid": ansible_internals.id_of(task), "ansible_playbook_pid": str(os.getppid())}
    connection = loader.connection_loader.get(name, context, **owner)
    plugins = {"connection": connection, "shell": ansible_internals.shell_of(connection)}
    if boolean(chosen("ansible_become", bool(task.become))):
        plugins["become"] = loader.become_loader.get(chosen("ansible_become_method", task.become_method))
    connection.set_become_plugin(plugins.get("become"))
    keys = {**task.dump_attrs(), "timeout": context.timeout}
    del keys["retries"]
    # The passwords that were typed, or that AWX has given.
    keys.update({key: getattr(context, key) for key in ("password", "become_pass") if getattr(context, key)})
    for kind, plugin in plugins.items():
        known = constants.config.get_plugin_vars(kind, ansible_internals.name_of(plugin))
        names = [name for name in known if name in variables]
        plugin.set_options(task_keys=keys, var_options={name: templar.template(variables[name]) for name in names})
    return connection


def on_host(action: t.Any, host: str, task_vars: dict[str, t.Any]) -> Delegate:
    """An empty ``host`` is that of the task."""
    if host not in ("", action._task.delegate_to or task_vars["inventory_hostname"]):
        return connected(action, host, task_vars, {})
    return delegate_of(action, action._task, action._connection, action._play_context, task_vars)


def connected(action: t.Any, host: str, task_vars: t.Mapping[str, t.Any], more: t.Mapping[str, t.Any]) -> Delegate:
    """With a task and a connection of its own. ``more`` comes before the host's variables."""
    hostvars = task_vars["hostvars"]
    own = hostvars.raw_get(host) if host in hostvars else {"inventory_hostname": host}
    variables = {**own, "hostvars": hostvars, **more}
    task, context = action._task.copy(exclude_tasks=True), action._play_context.copy()
    task.delegate_to = host
    given = {**task_vars, "ansible_delegated_vars": {host: variables}}
    return delegate_of(action, task, connection_of(action, variables, context), context, given)


def delegate_of(action: t.Any, task: t.Any, connection: t.Any, context: t.Any, variables: Answer) -> Delegate:
    found = Delegate(task, connection, context, action._loader, action._templar, action._shared_loader_obj)
    found.variables = variables
    return found
