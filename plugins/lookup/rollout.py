# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lookup: the decisions of a rollout, for the collection's playbooks."""

from __future__ import annotations

DOCUMENTATION = r"""
name: rollout
short_description: Ask what a rollout does next, and how it has gone
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Reads the tier catalog and the facts of the hosts, and answers one question about the running rollout. It changes nothing.
  - V(succeeded) and V(problems) are for any playbook. The other questions serve the collection's own playbooks and may change.
options:
  _terms:
    description:
      - The question.
      - V(succeeded) is true while the plan was not refused, no turn has failed and no host has reported a problem in C(rollout_problems).
      - V(problems) lists what will make the run fail at its end.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Clean up only after a good rollout
  ansible.builtin.include_tasks: clean_up.yml
  when: lookup('novacorrente.platform.rollout', 'succeeded')
"""

RETURN = r"""
_list:
  description: One element, the answer.
  type: list
  elements: raw
"""

import dataclasses
import functools
import time
import typing as t

from ansible.errors import AnsibleLookupError
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.lookup import LookupBase

from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import CURRENT, NEW
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import catalog_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import left_out
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Catalog, managed_hosts, on_host
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout import maintenance, members, outcome, plan, rollback, steps, turns
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.members import CERTIFICATE, Values
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.state import Run, concerned, selected


class Variables(t.Mapping[str, t.Any]):
    """The variables of a task, each templated when it is read."""

    def __init__(self, variables: Values, templar: t.Any) -> None:
        self.raw, self.templar = variables, templar

    def __getitem__(self, name: str) -> t.Any:
        return self.templar.template(self.raw[name])

    def __iter__(self) -> t.Iterator[str]:
        return iter(self.raw)

    def __len__(self) -> int:
        return len(self.raw)


class Inputs:
    """What the pure functions need, read from Ansible's variables only when a question asks for it."""

    def __init__(self, variables: Values, templar: t.Any) -> None:
        self.variables = Variables(variables, templar)
        self.host = str(variables.get("inventory_hostname", ""))

    def flag(self, name: str, default: bool = False) -> bool:
        return bool(boolean(self.variables.get(name, default), strict=False))

    @functools.cached_property
    def catalog(self) -> Catalog:
        return catalog_of(self.variables.raw, self.variables.templar)

    @functools.cached_property
    def tiers(self) -> Catalog:
        """A renewal of certificates is about the tiers that have one."""
        found = selected(self.catalog, self.variables.get("rollout_only") or "")
        return {tier: entry for tier, entry in found.items() if entry["certificate"] is not None or not self.flag("rollout_renews")}

    @functools.cached_property
    def run(self) -> Run:
        # There are no hosts yet while a playbook is read.
        hostvars = self.variables.raw.get("hostvars")
        facts = {} if hostvars is None else {host: hostvars[host] for host in self.variables.raw["groups"]["all"]}
        dry = self.flag("ansible_check_mode") or self.flag("plan_only")
        return Run(selected(self.catalog) if facts else {}, facts, self.flag("rollout_renews"), dry)

    @functools.cached_property
    def reported(self) -> members.Reported:
        renewals = {tier: [CERTIFICATE if entry["update"]["renewal"] == "restart" else "reload"] for tier, entry in self.tiers.items()}
        found = members.collected(self.tiers if self.run.facts else {}, self.run.facts, renewals if self.flag("rollout_renews") else {})
        return members.within_limit(found, self.left_out)

    @functools.cached_property
    def left_out(self) -> set[str]:
        return set(left_out(self.variables.raw))

    @property
    def managed(self) -> list[str]:
        return [host for host in managed_hosts(self.catalog, self.variables.raw.get("groups") or {}) if host not in self.left_out]

    def with_standby(self, hosts: t.Container[str]) -> str:
        """A pattern of these hosts and another one: a play that loses each of its hosts ends the run with the lock held."""
        standby = [host for host in self.managed if host not in hosts][:1]
        return ",".join(host for host in self.managed if host in hosts or host in standby) or "nobody"

    @property
    def turn(self) -> Values:
        return t.cast(Values, self.variables["rollout_turn"])

    def failure(self, silent: t.Sequence[str] = ()) -> outcome.Failure:
        told = self.variables
        unreachable = outcome.is_unreachable(self.turn["steps"], told, self.turn.get("prefix", ""))
        return outcome.Failure(told["ansible_failed_result"], told["rollout_switched"], unreachable, bool(told["rollout_renewed"].get("failed")), silent)

    def noted(self, decision: outcome.Decision) -> dict[str, t.Any]:
        """A decision, with the host's facts after it."""
        outcomes = {**self.variables.get("rollout_outcomes", {}), **({self.turn["subject"]: decision.outcome} if decision.outcome else {})}
        fields = {field.name: getattr(decision, field.name) for field in dataclasses.fields(decision)}
        lists = {name: list(value) for name, value in fields.items() if isinstance(value, (list, tuple))}
        times = [*self.variables.get("rollout_times", ()), *turns.timed(self.turn, float(self.variables["rollout_begun"]), time.time())]
        return {**fields, **lists, "outcomes": outcomes, "times": times, "problems": [*self.variables.get("rollout_problems", ()), *decision.problems]}


class Questions(Inputs):
    """Each method `ask_<question>` is one question. Keyword arguments of the lookup are passed on."""

    def ask_all_tiers(self) -> list[str]:
        """Also those that the run is not about."""
        return list(selected(self.catalog))

    def ask_members(self) -> dict[str, list[str]]:
        return {tier: entry["hosts"] for tier, entry in self.tiers.items()}

    def ask_mine(self) -> list[steps.Step]:
        """The run's tiers on this host."""
        return [steps.step("", entry) for entry in on_host(self.tiers, self.host).values()]

    def ask_concerned(self) -> list[str]:
        return concerned(self.catalog, self.variables.raw.get("groups") or {}, self.variables.get("rollout_only") or "")

    def ask_staging(self) -> str:
        return self.with_standby({host for entry in self.tiers.values() for host in entry["hosts"]})

    def ask_closing(self) -> str:
        """The hosts that have records to give or to keep."""
        needed = {*self.ask_concerned(), *self.ask_witnesses(), *(self.variables.raw.get("groups") or {}).get("backup", ())}
        return self.with_standby(needed)

    def ask_preflight(self) -> list[dict[str, t.Any]]:
        """The hooks that the plan needs answers from, each with its host. Leaders matter before a reload too."""
        found = []
        for tier, reported in self.reported.items():
            observer = members.observer_of(reported)
            found += steps.hook(self.tiers[tier], "gate", host=observer, version=(reported[observer] or {}).get("version") or "") if observer else []
            asked = {host: told for host, told in reported.items() if told and host not in self.left_out}
            if any(told["state"] not in (NEW, CURRENT) for told in asked.values()):
                found += [each for host in asked for each in steps.hook(self.tiers[tier], "leader", host=host)]
        return found

    def ask_plan(self) -> dict[str, t.Any]:
        facts, prefix = self.run.facts, {tier: entry["prefix"] for tier, entry in self.tiers.items()}
        observers = {tier: members.observer_of(reported) for tier, reported in self.reported.items()}
        gates = {tier: facts[host].get(f"{prefix[tier]}_gate") for tier, host in observers.items() if host}
        leaders = {tier: [host for host in reported if facts[host].get(f"{prefix[tier]}_leader")] for tier, reported in self.reported.items()}
        zones = {host: told.get("platform_zone", "") for host, told in facts.items()}
        policy, outages = self.variables.get("rollout_policy") or "strict", list(self.variables.get("rollout_accept_outages") or ())
        return plan.plan(self.tiers, self.reported, gates, zones, leaders, policy, self.run.dry, self.run.apart, outages)

    def ask_turns(self, of: str) -> list[turns.Turn]:
        if of == "forward":
            # New certificates are no reason to bring users and indexes to what the inventory asks for.
            return turns.forward(self.run, configures=not self.flag("rollout_renews"), in_parallel=self.flag("rollout_parallel", True))
        walks = {"restaging": turns.restaging, "restaged": turns.restaged, "backward": turns.backward, "rehearsals": turns.dry_runs}
        return {**walks, "hosts": maintenance.host_turns}[of](self.run) if self.run.facts else []

    def ask_hosts(self, of: str) -> str:
        return ",".join(turns.hosts_of(self.ask_turns(of), self.managed)) or "nobody"

    def ask_prober(self) -> str:
        # A host that has left the run has no plan.
        present = [host for host in self.managed if "plan" in self.run.facts.get(host, {}).get("rollout", {})]
        return turns.prober(self.run, present) if self.flag("rollout_probe", True) else ""

    def ask_probed(self) -> bool:
        return self.run.probed

    def ask_due(self) -> bool:
        return turns.is_due(self.run, self.variables["rollout_planned"])

    def ask_unreachable(self) -> bool:
        return outcome.is_unreachable([self.variables["rollout_do"]], self.variables, self.turn.get("prefix", ""))

    def ask_done(self) -> dict[str, t.Any]:
        return self.noted(outcome.after_success(self.turn, self.host, self.variables))

    def ask_suspects(self) -> list[str]:
        return outcome.suspects(self.turn, self.host, self.failure())

    def ask_failed(self, checked: t.Sequence[Values]) -> dict[str, t.Any]:
        silent = [each["item"] for each in checked if each.get("unreachable")]
        return self.noted(outcome.after_failure(self.turn, self.host, self.failure(silent)))

    def ask_watched(self, compared: t.Sequence[str], prefix: str) -> list[dict[str, str]]:
        """The canary and the members that it is compared with. Metrics name the slot too: the old release on the canary's host does not count."""
        hostvars = self.variables.raw["hostvars"]
        releases = {self.host: self.variables["rollout_switched"], **{host: hostvars[host].get(f"{prefix}_release") or {} for host in compared}}
        return [{"name": host, "label": "-".join(filter(None, [host, told.get("slot")]))} for host, told in releases.items()]

    def ask_stopped(self) -> bool:
        return self.run.stopped()

    def ask_succeeded(self) -> bool:
        return self.run.succeeded()

    def ask_problems(self) -> list[str]:
        return self.run.problems()

    def ask_worked(self) -> bool:
        return bool(self.run.outcomes)

    def ask_passed(self, remote: bool = False) -> list[str]:
        return [tier for tier in self.run.passed(self.host) if bool(self.catalog[tier]["remote"]) == remote]

    def ask_remote(self) -> dict[str, list[str]]:
        """The run's tiers that run on no host, by the host that stands for them."""
        remote = [entry for entry in self.tiers.values() if entry["remote"]]
        return {host: [entry["name"] for entry in remote if host in entry["hosts"]] for each in remote for host in each["hosts"]}

    def ask_recall(self) -> str:
        """The role whose recall.yml reads the releases of `rollout_tier`."""
        entry = self.catalog[self.variables["rollout_tier"]]
        return str(entry["role"]) if entry["remote"] else "novacorrente.platform.rollout"

    def ask_witnesses(self) -> list[str]:
        return self.run.witnesses() if self.run.probed else []

    def ask_verdict(self) -> dict[str, t.Any]:
        return self.run.verdict()

    def ask_times(self) -> list[Values]:
        return self.run.times()

    def ask_ending(self, report: Values) -> dict[str, t.Any]:
        return self.run.ending(report)

    def ask_rollback(self) -> dict[str, t.Any]:
        failed_only = self.flag("rollback_failed_only", False)
        named = {**self.variables["rollout"], "back_to": rollback.target(self.reported, failed_only).get("set", "")}
        return {**rollback.rollback_facts(self.tiers, self.reported, self.host, failed_only), "rollout": named}

    def ask_restarts(self) -> dict[str, Values]:
        return maintenance.restart_facts(self.run, self.host)

    def ask_host_plan(self) -> dict[str, t.Any]:
        return maintenance.host_plan(self.run)

    def ask_old_certificates(self) -> list[str]:
        """This host's tiers that keep their certificate, as another change waits there."""
        return [tier for tier, reported in self.reported.items() if (reported.get(self.host) or {}).get("certificate_waits")]

    def ask_behind(self) -> list[str]:
        """This host's tiers that are not at their staged release."""
        return [tier for tier, entry in on_host(self.tiers, self.host).items() if self.variables[f"{entry['prefix']}_release"]["state"] != CURRENT]

    def ask_gates(self, observers: t.Mapping[str, t.Sequence[str]]) -> dict[str, Values]:
        """What each tier's gate answered. `observers` has the tiers by the host that asked."""
        return {tier: self.run.facts[host].get(f"{self.tiers[tier]['prefix']}_gate") or {} for host, tiers in observers.items() for tier in tiers}


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(self, terms: list[t.Any], variables: dict[str, t.Any] | None = None, **kwargs: t.Any) -> list[t.Any]:
        ask = getattr(Questions(variables or {}, self._templar), f"ask_{terms[0]}", None) if len(terms) == 1 else None
        if ask is None:
            raise AnsibleLookupError(f"rollout: the question is {terms!r}; accepted is one question, such as succeeded or problems.")
        return [ask(**kwargs)]
