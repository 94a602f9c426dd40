# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives the engine the inventory, and has the sessions on its hosts."""

from __future__ import annotations

import concurrent.futures
import contextlib
import contextvars
import os
import typing as t

from ansible.errors import AnsibleError
from ansible.template import Templar
from ansible.utils.vars import load_extra_vars

from ...module_utils._base import tunnel
from .._apps import image
from .._apps.tier import ROLE
from .._base import hosts_off
from .._base.inventory import run_directory
from .._base.values import plain
from .._catalog.sources import ROLES, role_variables
from .._host.fingerprints import Unchanged
from .._rollout.engine import Engine
from .._rollout.inventory import staging
from .._rollout.inventory.inputs import Inputs
from .._rollout.inventory.variables import Facts
from .._rollout.model import Entry, Plan, Values
from .._rollout.run.record import Record
from .._rollout.run.state import Run, selected
from .._rollout.run.survey import Survey
from .._rollout.steps.calls import Call
from .._rollout.steps.context import Unresolved
from . import lock
from .controller import AnyController
from .session import Answer, Channel

# As many hosts at once as the ansible.cfg of a project has.
THREADS = 25

Asked = dict[str, concurrent.futures.Future[Answer]]


def answers_to(asked: Asked) -> dict[str, Answer]:
    return {host: future.result() for host, future in asked.items()}


class Site:
    """``options`` stand for the extra variables of a playbook. ``record`` is that of the run's earlier phases."""

    def __init__(self, controller: AnyController, options: Values, record: Record | None = None) -> None:
        self.controller, self.inventory = controller, controller.inventory
        self.hosts: list[str] = self.inventory.groups["all"]
        self.session, self.sessions = controller.session, controller.sessions
        self.threads = concurrent.futures.ThreadPoolExecutor(THREADS)
        self.views: dict[str, Inputs] = {}
        self.rendered: dict[tuple[str, str], list[Call]] = {}
        self.raw: dict[str, Values] = {}
        # The result of validation, once it has been evaluated in this process.
        self.validated: Values = {}
        self.surveyed: Survey | None = None
        # Whether the certificates and services need no check while their last one is recent.
        self.is_lenient = self.is_deployment = False
        # Whether a step has changed settings outside the releases, such as a job's timer.
        self.has_configured = False
        for host in self.hosts if options else ():
            self.register(host, **options)
        self.run = self.new_run(record or Record())
        for host, facts in self.run.record.facts.items():
            self.register(host, **facts)
        flag = self.context(self.hosts[0]).flag
        # In check mode no call changes anything.
        self.checks = flag("ansible_check_mode")
        self.run.apart, self.run.dry = flag("rollout_renews"), self.checks or flag("plan_only")

    def __enter__(self) -> t.Self:
        return self

    def __exit__(self, *_error: object) -> None:
        self.threads.shutdown(wait=False, cancel_futures=True)

    def new_run(self, record: Record) -> Run:
        entries = t.cast(dict[str, Entry], selected(self.inventory.catalog))
        return Run(entries, Facts(self.hosts, record, self.inventory.hostvars), record, off=hosts_off.names())

    # Variables

    def register(self, host: str, **facts: t.Any) -> None:
        """Sets variables of a host, as the keyword `register` of a task does."""
        self.inventory.variable_manager.set_nonpersistent_facts(host, facts)
        self.raw.pop(host, None)
        self.views.clear()
        self.surveyed = None

    def variables(self, host: str, *roles: str) -> dict[str, t.Any]:
        """Returns the variables of a task in ``roles``, as templates."""
        if host not in self.raw:
            self.raw[host] = self.controller.variables(host)
        defaults: dict[str, t.Any] = {}
        own: dict[str, t.Any] = {}
        for role in roles:
            defaults.update(role_variables(self.inventory.loader, os.path.join(ROLES, role)))
            own.update(role_variables(self.inventory.loader, os.path.join(ROLES, role), "vars"))
        given = load_extra_vars(self.inventory.loader)
        return {**defaults, **self.raw[host], **{name: own[name] for name in own.keys() - given.keys()}}

    def inputs(self, host: str, *roles: str, **more: t.Any) -> Inputs:
        variables = {**self.variables(host, "platform", "rollout", *roles), **more}
        found = Inputs(variables, Templar(self.inventory.loader, variables), self.inventory.loader)
        found.run, found.catalog = self.run, self.inventory.catalog
        return found

    def context(self, host: str = "") -> Inputs:
        """Returns the inputs of a host, by default of the first one that the platform manages."""
        if host not in self.views:
            self.views[host] = self.inputs(host or [*self.inputs(self.hosts[0]).managed, *self.hosts][0])
        return self.views[host]

    def value(self, name: str, default: t.Any = None, host: str = "") -> t.Any:
        return plain(self.context(host).variables.get(name, default))

    def of_run(self, *roles: str, **more: t.Any) -> Inputs:
        """Returns inputs with the variable `rollout` as it is now."""
        return self.inputs(self.context().host, *roles, rollout=self.run.record.rollout, **more)

    # For the engine

    def prepare_staging(self, tier: str) -> None:
        """Renders a release ahead, if validation has found its image. Another one has to be pushed first."""
        # The engine's own call reports what is wrong.
        with contextlib.suppress(AnsibleError, Unresolved):
            reference = self.context().deployed.applications.outline(tier)["image"]
            for host in self.run.present(tier) if image.resolved(reference, run_directory()) else ():
                self.rendered[tier, host] = self.staging(tier, host)

    def staging(self, tier: str, host: str) -> list[Call]:
        context = self.context(host)
        if (tier, host) in self.rendered:
            return self.rendered.pop((tier, host))
        if self.run.catalog[tier]["role"] == ROLE:
            return [context.app_staging(tier)]
        return [context.tier_staging(tier, {}), *staging.checks(context.role(tier), tier)]

    def note(self, host: str, facts: Values) -> None:
        """Records facts of a host. The variables of roles read some of them too."""
        self.run.record.apply(host, {"facts": facts})
        self.inventory.variable_manager.set_nonpersistent_facts(host, facts)

    def left_open(self, host: str) -> bool | None:
        return self.context().left_open(host)

    def refused_options(self) -> list[str]:
        return self.context().refused_options()

    def survey(self) -> Survey:
        self.surveyed = self.surveyed or self.context().deployed.survey()
        return self.surveyed

    def unchanged(self) -> Unchanged:
        return self.context().unchanged(self.is_lenient)

    def plan(self, *objections: str) -> Plan:
        return self.of_run().plan(*objections)

    def relatives(self) -> Values:
        return self.context().deployed.groups()

    def engine(self) -> Engine:
        inputs = self.context()
        keepers, tiers = lock.hosts_of(self.inventory), t.cast(dict[str, Entry], inputs.tiers)
        flags = inputs.flag("rollout_probe", True), inputs.flag("rollout_parallel", True)
        hosts = [host for host in inputs.concerned if host in inputs.managed]
        return Engine(self, tiers, hosts, hosts_off.acting(keepers)[0], *flags, keepers, inputs.managed)

    # The hosts

    def own_session(self) -> Channel:
        return self.controller.own_session(self.value("__platform_tunnel_environment", {}))

    def submit(self, work: t.Callable[..., Answer], *arguments: t.Any) -> concurrent.futures.Future[Answer]:
        """Ansible keeps the running task in context variables, which a thread does not inherit."""
        return self.threads.submit(contextvars.copy_context().run, work, *arguments)

    def ask_hosts(self, hosts: t.Iterable[str], ask: t.Callable[[str, Channel], Answer]) -> Asked:
        """Asks those that are on, at the same time, and does not wait."""
        return {host: self.submit(ask, host, self.session(host)) for host in hosts_off.present(hosts)}

    def on_hosts(self, hosts: t.Iterable[str], ask: t.Callable[[str, Channel], Answer]) -> dict[str, Answer]:
        return answers_to(self.ask_hosts(hosts, ask))

    def use_tunnel(self) -> None:
        """From now on this process reaches the platform's addresses as the playbooks do."""
        tunnel.use(self.value("__platform_tunnel", ""))
