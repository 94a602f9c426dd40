# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what the pure functions of a rollout need from a task's variables, and only when it is asked for."""

from __future__ import annotations

import functools
import os
import typing as t

from ansible.errors import AnsibleError
from ansible.utils.vars import load_extra_vars

from ....module_utils._host.converged import SERVICES
from ..._apps import relatives
from ..._apps.records import data_names_of
from ..._apps.spec import SHAPING
from ..._base import hosts_off, playbook_options
from ..._base.addresses import addresses
from ..._base.values import plain
from ..._catalog.catalog import managed_hosts
from ..._host import fingerprints
from ..lock import checkout, holder
from ..model import HostStep, Plan, Turn, Values, outside_turns
from ..planning import members, plan, plan_text, rollback, updating
from ..run.state import concerned, selected
from ..steps import calls, steps
from ..turns import by_ansible
from . import staging
from .deployed import Deployed
from .roles import Role
from .variables import Lazy, Variables


class Inputs(Variables):
    def unchanged(self, lenient: bool = False) -> fingerprints.Unchanged:
        """Compares the fingerprints of validation with what it has found on the hosts.

        If it is ``lenient``, the services need no check while their last one is recent.
        """
        checked, wanted, seen = self.raw.get("validate_checked"), {}, {}
        has_fast_path = self.flag("platform_fast_path", True) and not self.variables.get("forget_data")
        if not checked or self.flag("rollout_renews"):
            return fingerprints.Unchanged()
        out_of_line = self.run.out_of_line()
        for host in hosts_off.present(checked["hosts"]) if has_fast_path and not self.left_out else ():
            summary = checked["hosts"][host]
            parts = self.inspected(host).get("unchanged", {})
            seen[host] = {name: part for name, part in parts.items() if name not in out_of_line}
            kept = seen[host].get(SERVICES, {}).get("inputs", "") if lenient else ""
            wanted[host] = fingerprints.host_inputs(checked["inputs"], self.catalog, host, str(summary["pki"]), kept)
        restart, name = self.variables.get("platform_restart", ""), self.variables.get("deploy_app", "")
        only = [name, *relatives.companions(name, self.deployed.applications.outlines)] if name else []
        # The members on a host that is off are compared when it is back.
        catalog = {tier: {**entry, "hosts": hosts_off.present(entry["hosts"])} for tier, entry in self.catalog.items()}
        return fingerprints.skipped(catalog, wanted, seen, restart, only, self.deployed.held)

    def refused_options(self) -> list[str]:
        """Says what was given by `-e` or --limit and cannot work."""
        needed = hosts_off.present(managed_hosts(self.catalog, self.groups))
        missing = sorted(self.left_out.intersection(needed))
        return playbook_options.refused(self.variables, list(selected(self.catalog)), missing)

    @functools.cached_property
    def deployed(self) -> Deployed:
        return Deployed(self)

    @property
    def inventory_directory(self) -> str:
        """A job's platform_inventory_source may be a file, whose directory is then inventory_dir."""
        source = str(self.variables.get("platform_inventory_source") or "")
        return source if os.path.isdir(source) else str(self.variables.get("inventory_dir") or "")

    @property
    def origin(self) -> str:
        return checkout.origin_of(self.inventory_directory)

    def admission(self) -> t.Callable[[Values], dict[str, t.Any]]:
        """checkout.admit for this run. It reads no more variables, so any thread can call it."""
        inventory = self.inventory_directory
        applications, overwrites = list(data_names_of(self.catalog)), self.flag("deploy_overwrite")
        job = {"awx_user_name": self.variables.get("awx_user_name")}
        update = str(self.raw.get("__update", {}).get("image", ""))
        return lambda deployed: checkout.admit(inventory, applications, holder.name(job), overwrites, deployed, update)

    def left_open(self, host: str) -> bool | None:
        """Whether validation has found temporary changes there. None if the host has to be asked."""
        left = self.inspected(host).get("left_open")
        return None if left is None and host in self.concerned else bool(left)

    @property
    def reported(self) -> members.Reported:
        renewals = {}
        for tier, entry in self.tiers.items() if self.flag("rollout_renews") else ():
            renewals[tier] = [members.CERTIFICATE if entry["update"]["renewal"] == "restart" else "reload"]
        found = members.collected(self.tiers if self.run.facts else {}, self.run.facts, renewals)
        return members.without_hosts(members.within_limit(found, self.left_out), self.run.off)

    @property
    def concerned(self) -> list[str]:
        return hosts_off.present(concerned(self.catalog, self.groups, self.variables.get("rollout_only") or ""))

    @functools.cached_property
    def turn(self) -> Turn:
        """The loop's variable has no templates."""
        return Turn.from_dict(plain(self.raw["rollout_planned"]["turn"]))

    @functools.cached_property
    def results(self) -> list[Values]:
        """Those of the earlier steps in this host's turn."""
        return [] if self.raw.get("rollout_do", {}).get("position") == 0 else by_ansible.results_of(self.host)

    @functools.cached_property
    def at(self) -> HostStep:
        """What the engine wants now. The questions before the plan belong to no turn."""
        given = plain(self.raw["rollout_do"])
        if "position" not in given:
            return outside_turns(steps.from_dict(given), self.host)
        if given["position"] != len(self.results):
            raise AnsibleError(f"The step before `{given['title']}` has no result.")
        return next(by_ansible.remaining(self.turn, self.host, self.results))

    def gate(self, tier: str, host: str) -> Values | None:
        """What the tier's gate has answered when that host asked."""
        found = self.run.record.gates.get((tier, host))
        found = found or self.run.facts[host].get(f"{self.catalog[tier]['prefix']}_gate")
        return rollback.without_disk_finding(found) if found and self.run.back_to else found

    def plan(self, *objections: str) -> Plan:
        facts, gates, leaders, everything = self.run.facts, {}, {}, self.reported
        for tier, reported in everything.items():
            if observer := members.observer_of(reported):
                gates[tier] = self.gate(tier, observer)
            leaders[tier] = [host for host in reported if facts[host].get(f"{self.tiers[tier]['prefix']}_leader")]
        zones = Lazy(facts, lambda host: facts[host].get("platform_zone", ""))
        policy = self.variables.get("rollout_policy") or "strict"
        outages = list(self.variables.get("rollout_accept_outages") or ())
        run, failed = self.run, members.failed_hosts(self.tiers, facts, everything)

        # An inventory that states its own waits has them between any two members.
        batches = self.flag("rollout_parallel", True) and bool(self.variables.get("platform_canary_requests"))

        def planned(*refused: str) -> Plan:
            return plan.plan(
                self.tiers,
                everything,
                gates,
                zones=zones,
                leaders=leaders,
                policy=policy,
                dry=run.dry,
                apart=run.apart,
                outages=outages,
                tests=run.record.tests,
                objections=refused,
                failed=failed,
                batches=batches,
            )

        found = planned()
        refused = [*objections, *self.deployed.refusals(found)]
        named = str(self.variables.get("rollout_only") or self.variables.get("deploy_app", ""))
        if named in run.catalog and not run.present(named):
            refused.append(f"{named} runs only on {', '.join(run.off)}, which is off. Bring the host back.")
        if update := self.raw.get("__update"):
            refused += updating.refusals(run, found, update, self.variables.get("platform_update_outages") or ())
        if refused:
            found = planned(*refused)
        return plan_text.with_notes(found, self.deployed.remarks(found))

    def application(self, name: str) -> calls.Application:
        if name not in self.applications:
            keys = {*SHAPING, "drain_seconds", "before_deploy_seconds", "changed_pages"}
            app, hosts = self.deployed.applications.read(name, keys), self.catalog[name]["hosts"]
            found = dict(zip(hosts, self.addresses(hosts), strict=True))
            seconds = app["drain_seconds"], app["before_deploy_seconds"]
            pages = {key: app["test_release"][key] for key in ("exclude", "include")}
            pages["changed"] = app["changed_pages"]
            self.applications[name] = calls.Application(found, *seconds, bool(app["tcp_ports"]), pages)
        return self.applications[name]

    def addresses(self, hosts: t.Sequence[str]) -> list[str]:
        return list(addresses(hosts, self.raw["hostvars"]))

    def role(self, name: str, **variables: object) -> Role:
        """Returns a role of the collection on this host. ``variables`` come before all others."""
        rollout = self.run.record.rollout or self.raw.get("rollout", {})
        overriding = {**load_extra_vars(self.loader), "rollout": rollout, "tier": name, **variables}
        return Role(name, self.loader, self.templar, self.raw, overriding)

    def role_value(self, tier: str, name: str, **variables: object) -> t.Any:
        return self.role(tier, **variables).value(name)

    def app_staging(self, tier: str) -> calls.Call:
        return staging.of_application(self.role("app", tier=tier), tier)

    def job_timer(self, tier: str) -> calls.Call:
        return staging.timer(self.role("app", tier=tier))

    def tier_staging(self, tier: str, variables: Values) -> calls.Call:
        """A release keeps the accounts of removed applications, which the host's own facts list."""
        return staging.of_service(self.role(tier, **self.own_facts(), **variables), tier)

    def own_facts(self) -> dict[str, object]:
        """Returns the variable with the host's facts about its applications, as validation has found them."""
        known = self.inspected(self.host).get("applications")
        return {"ansible_facts": {"ansible_local": {"platform": known}}} if known else {}
