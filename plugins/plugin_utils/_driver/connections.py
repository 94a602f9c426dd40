# SPDX-License-Identifier: GPL-3.0-or-later
"""The controller in a playbook's task. It reaches the hosts with Ansible's connections and credentials."""

from __future__ import annotations

import dataclasses
import functools
import os
import sys
import threading
import typing as t

from ansible import constants
from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible.module_utils.parsing.convert_bool import boolean

from .._base import ansible_internals, delegates
from .._base.advice import for_this_user
from .._base.dispatch import addressed
from .._base.module_cache import LOST
from .._catalog.catalog import Catalog
from .._catalog.sources import COLLECTION
from .._rollout.model import Values
from .action import RolloutAction
from .controller import Controller
from .session import Answer, Channel, Session

LOCAL = {"ansible_become": False, "ansible_python_interpreter": sys.executable}
# Ansible's loaders of plugins are not made for threads.
LOADING = threading.Lock()


@dataclasses.dataclass
class TaskInventory:
    loader: t.Any
    hostvars: t.Any
    variable_manager: t.Any
    groups: dict[str, list[str]]
    catalog: Catalog


class Connections:
    """The calls to one host. Without a ``session``, each is an execution of its own, as a task is."""

    def __init__(self, connect: t.Callable[[], delegates.Delegate], session: Session | None) -> None:
        self.connect, self.session = connect, session

    def in_session(self, ask: t.Callable[[Session], Answer]) -> Answer | None:
        """None if the call has not been made."""
        if not (session := self.session):
            return None
        answer = ask(session)
        if "module_cache" in answer or (answer.get("lost") and session.was_refused()):
            self.session = None
            return None
        return answer

    def by_ansible(self, ask: t.Callable[[delegates.Delegate], Answer]) -> Answer:
        try:
            with LOADING:
                delegate = self.connect()
            return ask(delegate)
        except AnsibleConnectionFailure as error:
            return {**LOST, "stderr": str(error)}
        except AnsibleError as error:
            return {"failed": True, "msg": str(error)}

    def command(self, command: str, given: str = "") -> Answer:
        def ask(delegate: delegates.Delegate) -> Answer:
            done = delegate.command(command, given.encode() or None)
            if done.get("lost"):
                return done
            return {"failed": done["rc"] != 0, "rc": done["rc"], "stdout": done["stdout"], "msg": done["stderr"]}

        answer = self.in_session(lambda session: session.command(command, given))
        return self.by_ansible(ask) if answer is None else answer

    def module(self, name: str, arguments: Values, dry: bool = False, secret: bool = False) -> Answer:
        def ask(delegate: delegates.Delegate) -> Answer:
            delegate._task.check_mode = dry
            delegate._task.no_log = delegate._play_context.no_log = secret
            try:
                module, given = addressed(name, arguments)
                answer = delegate.module(f"{COLLECTION}.{module}", given)
            finally:
                delegate.cleanup(force=True)
            return {key: answer[key] for key in answer if not key.startswith(("_ansible", "invocation", "exception"))}

        answer = self.in_session(lambda session: session.module(name, arguments, dry, secret))
        return self.by_ansible(ask) if answer is None else answer

    def preload(self, *names: str) -> None:
        if self.session:
            self.session.preload(*names)

    def close(self) -> None:
        if self.session:
            self.session.close()


def ssh_command(connection: t.Any) -> list[str]:
    """The command with which Ansible logs in. Empty if that needs more than SSH keys and sudo without a password."""
    become = connection.become
    if connection.transport != "ssh" or connection.get_option("password") or connection.get_option("pkcs11_provider"):
        return []
    if become and (become.name != "sudo" or become.get_option("become_user") != "root"):
        return []
    if become.get_option("become_pass") if become else connection.get_option("remote_user") != "root":
        return []
    return ansible_internals.login_command(connection)


class InTask(Controller[TaskInventory]):
    """Actions run in a worker, whose parent lives as long as the playbook."""

    def __init__(self, action: RolloutAction) -> None:
        inputs, hostvars = action.inputs, action.inputs.raw["hostvars"]
        groups = {name: list(hosts) for name, hosts in inputs.groups.items()}
        manager = ansible_internals.variable_manager_of(hostvars)
        inventory = TaskInventory(action._loader, hostvars, manager, groups, inputs.catalog)
        super().__init__(inventory, os.getppid())
        self.action = action
        # With --diff, Ansible has to run the modules.
        self.has_sessions = inputs.flag("platform_module_cache", True) and not action._task.diff

    def variables(self, host: str) -> Values:
        task, hostvars = self.action._task, self.inventory.hostvars
        known = ansible_internals.manager_of({"hostvars": hostvars}).get_host(host)
        return dict(self.inventory.variable_manager.get_vars(play=task.get_play(), host=known, task=task))

    def connect(self, host: str) -> Channel:
        connect = functools.partial(delegates.connected, self.action, host, self.action.inputs.raw, {})
        own = self.inventory.hostvars[host]
        if not self.has_sessions or not boolean(own.get("platform_module_cache", True), strict=False):
            return Connections(connect, None)
        try:
            with LOADING:
                ssh = ssh_command(connect()._connection)
        except AnsibleError:
            # The first call reports it.
            ssh = []
        python = own.get("ansible_python_interpreter") or vars(constants)["INTERPRETER_PYTHON"]
        python = "/usr/bin/python3" if python.startswith("auto") else python
        return Connections(connect, Session.by_ssh(ssh, python) if ssh else None)

    def connect_locally(self, environment: t.Mapping[str, str]) -> Channel:
        def connect() -> delegates.Delegate:
            delegate = delegates.connected(self.action, "localhost", self.action.inputs.raw, LOCAL)
            added = {name: value for name, value in environment.items() if os.environ.get(name) != value}
            delegate._task.environment = [added]
            return delegate

        return Connections(connect, Session.here(environment) if self.has_sessions else None)

    def run_action(self, name: str, arguments: Values, host: str, variables: Values) -> Answer:
        """Runs an action of the collection as a task that is delegated to ``host``, without becoming root there."""
        more = LOCAL if host == "localhost" else {"ansible_become": False}
        delegate = delegates.connected(self.action, host, variables, more)
        return self.action.action_by(delegate, delegate.variables, name, arguments)

    def echo(self, text: str) -> None:
        self.action._display.display("\n".join(map(for_this_user, text.split("\n"))))

    def warn(self, text: str) -> None:
        self.action._display.warning(text.strip().removeprefix("Warning: "))
