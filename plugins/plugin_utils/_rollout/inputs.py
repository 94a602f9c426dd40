# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what the pure functions of a rollout need from a task's variables, and only when it is asked for.

Private to this collection.
"""

from __future__ import annotations

import collections
import dataclasses
import functools
import typing as t

from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import relatives
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.inventory import Applications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import catalog_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.spec import SHAPING
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.addresses import addresses, ipv4
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import left_out
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Catalog, managed_hosts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._host import fingerprints
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout import calls, members, outcome, plan, record
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.deployed import Deployed
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.model import MAINTENANCE, Plan, Step, Turn, Values
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.state import Run, concerned, selected


class Lazy(t.Mapping[str, t.Any]):
    """Each value is read once, at its first use."""

    def __init__(self, names: t.Collection[str], read: t.Callable[[str], t.Any]) -> None:
        self.names, self.read = names, functools.cache(read)

    def __getitem__(self, name: str) -> t.Any:
        return self.read(name)

    def __contains__(self, name: object) -> bool:
        return name in self.names

    def __iter__(self) -> t.Iterator[str]:
        return iter(self.names)

    def __len__(self) -> int:
        return len(self.names)


class Inputs:
    def __init__(self, variables: Values, templar: t.Any) -> None:
        self.raw, self.templar = variables, templar
        self.variables = Lazy(variables, lambda name: templar.template(variables[name]))
        self.host = str(variables.get("inventory_hostname", ""))
        self.groups = variables.get("groups") or {}

    def flag(self, name: str, default: bool = False) -> bool:
        return bool(boolean(self.variables.get(name, default), strict=False))

    @functools.cached_property
    def catalog(self) -> Catalog:
        return catalog_of(self.raw, self.templar)

    @functools.cached_property
    def tiers(self) -> Catalog:
        """A renewal of certificates is about the tiers that have one."""
        found = selected(self.catalog, self.variables.get("rollout_only") or "")
        if self.flag("rollout_renews"):
            return {tier: entry for tier, entry in found.items() if entry["certificate"] is not None}
        return found

    @functools.cached_property
    def run(self) -> Run:
        # There are no hosts yet while a playbook is read.
        hostvars, kept = self.raw.get("hostvars"), record.read()

        def facts_of(host: str) -> Values:
            return collections.ChainMap(kept.unchanged.staged.get(host, {}), self.raw["hostvars"][host])

        facts = {} if hostvars is None else Lazy(self.groups["all"], facts_of)
        dry = self.flag("ansible_check_mode") or self.flag("plan_only")
        return Run(selected(self.catalog) if facts else {}, facts, kept, self.flag("rollout_renews"), dry)

    def unchanged(self) -> fingerprints.Unchanged:
        """Compares the fingerprints of validation with what it has found on the hosts."""
        checked, wanted, seen = self.raw.get("validate_checked"), {}, {}
        has_fast_path = self.flag("platform_fast_path", True) and not self.variables.get("forget_data")
        if not checked or self.flag("rollout_renews"):
            return fingerprints.Unchanged()
        for host, summary in checked["hosts"].items() if has_fast_path and not self.left_out else ():
            wanted[host] = fingerprints.host_inputs(checked["inputs"], self.catalog, host, str(summary["pki"]))
            seen[host] = self.inspected(host).get("unchanged", {})
        restart, name = self.variables.get("platform_restart", ""), self.variables.get("deploy_app", "")
        only = [name, *relatives.companions(name, self.deployed.applications.outlines)] if name else []
        return fingerprints.skipped(self.catalog, wanted, seen, restart, only, self.deployed.held)

    @functools.cached_property
    def deployed(self) -> Deployed:
        return Deployed(self)

    def inspected(self, host: str) -> Values:
        """What validation has found on a host. A result has no templates."""
        return t.cast(Values, self.raw["hostvars"].raw_get(host).get("validate_asked", {}))

    def left_open(self, host: str) -> bool | None:
        """Whether a dead rollout has left temporary changes there. None if the host has to be asked."""
        # What validation saw is old if a rollout has died since.
        left = self.raw["rollout"]["taken_over"] or self.inspected(host).get("left_open")
        return None if left is None and host in self.concerned else bool(left)

    @functools.cached_property
    def reported(self) -> members.Reported:
        renewals = {}
        for tier, entry in self.tiers.items() if self.flag("rollout_renews") else ():
            renewals[tier] = [members.CERTIFICATE if entry["update"]["renewal"] == "restart" else "reload"]
        found = members.collected(self.tiers if self.run.facts else {}, self.run.facts, renewals)
        return members.within_limit(found, self.left_out)

    @functools.cached_property
    def left_out(self) -> set[str]:
        return set(left_out(self.raw))

    @functools.cached_property
    def managed(self) -> list[str]:
        return [host for host in managed_hosts(self.catalog, self.groups) if host not in self.left_out]

    @property
    def concerned(self) -> list[str]:
        return concerned(self.catalog, self.groups, self.variables.get("rollout_only") or "")

    @functools.cached_property
    def turn(self) -> Turn:
        return Turn.from_dict(self.variables["rollout_turn"])

    @functools.cached_property
    def step(self) -> Step:
        """Steps that run in parallel have their tier from the turn."""
        given = self.variables["rollout_do"]
        if "tier" in given:
            return Step(**given)
        return dataclasses.replace(Step(**given), tier=self.turn.tier, prefix=self.turn.prefix)

    def gate(self, tier: str, host: str) -> Values | None:
        """What the tier's gate has answered when that host asked."""
        found = self.run.record.gates.get((tier, host))
        return found or self.run.facts[host].get(f"{self.catalog[tier]['prefix']}_gate")

    def plan(self) -> Plan:
        facts, gates, leaders = self.run.facts, {}, {}
        for tier, reported in self.reported.items():
            if observer := members.observer_of(reported):
                gates[tier] = self.gate(tier, observer)
            leaders[tier] = [host for host in reported if facts[host].get(f"{self.tiers[tier]['prefix']}_leader")]
        zones = Lazy(facts, lambda host: facts[host].get("platform_zone", ""))
        policy = self.variables.get("rollout_policy") or "strict"
        outages = list(self.variables.get("rollout_accept_outages") or ())
        run = self.run

        def planned(*refused: str) -> Plan:
            given = (self.tiers, self.reported, gates, zones, leaders, policy)
            return plan.plan(*given, run.dry, run.apart, outages, run.record.tests, refused)

        found = planned()
        if refused := self.deployed.refusals(found):
            found = planned(*refused)
        found["table"] += self.deployed.remarks(found)
        return found

    def failure(self, silent: t.Sequence[str] = ()) -> outcome.Failure:
        result, switched = self.variables["ansible_failed_result"], self.variables["rollout_switched"]
        failure = outcome.Failure(result)
        lost = any(answer.get("lost") for answer in failure.answers)
        lost = lost or outcome.is_unreachable(self.turn.steps, self.variables)
        # The first step of a turn replaces the result of the switch before it.
        begins = bool(switched.get("begins"))
        return outcome.Failure(result, {} if begins else switched, lost, begins and switched["failed"], silent)

    def step_calls(self) -> list[calls.Call]:
        step = self.step
        if step.hook == "retire":
            return [calls.retire(step, self.variables)]
        if step.hook != "backups":
            return calls.application(step, self.application(), self.variables)
        if not self.groups.get("backup") or self.groups["backup"][0] in self.run.record.silent:
            return []
        host = self.groups["backup"][0]
        root = self.run.facts[host].get("platform_root", "/srv/platform")
        directory = self.run.facts[host].get("backup_directory", f"{root}/backup")
        seconds = 0 if step.hurried or self.run.back_to else self.variables["__rollout_backup_seconds"]
        return [calls.backups(step, host, directory, seconds)]

    def application(self) -> calls.Application:
        entry = self.catalog[self.step.tier]
        app = Applications(self.raw, self.templar).read(entry["name"], {*SHAPING, "drain_seconds"})
        # A host that did not answer is left as it is, if the policy allows that.
        silent = self.run.silent()
        peers = [host for host in entry["hosts"] if host != self.host and host not in silent]
        edges = []
        for other in self.catalog.values():
            if other["kind"] == "edge" and entry["backend"]:
                edges += other["hosts"]
        beside = self.step.hook in ("drain", "undrain") and self.turn.kind != MAINTENANCE
        beside = beside and (self.step.old_only or self.variables["platform_release"]["starts_first"])
        return calls.Application(
            entry,
            self.host,
            ipv4(str(self.variables["platform_address"])),
            dict(zip(peers, addresses(peers, self.raw["hostvars"]), strict=True)),
            edges,
            self.step.slot or (self.variables["rollout_old_slot"] if beside else ""),
            app["drain_seconds"],
            bool(entry["clients"] or app["tcp_ports"]),
        )
