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

import typing as t

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import CURRENT
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import failed_commands, hosts_off
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import with_hostvars
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import on_host
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.inventory.inputs import Inputs
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.model import Plan, Turn, Values
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning import maintenance, release_tests, rollback
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.place import Tasks
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences import set_up
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps import calls, measured_canary
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps.steps import Step
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.turns import by_ansible, outcome, release, turns


class Questions(Inputs):
    """Each method `ask_<question>` is one question. Keyword arguments of the lookup are passed on."""

    def with_standby(self, hosts: t.Container[str]) -> str:
        """A pattern of these hosts and another one: a play that loses all its hosts ends the run with the lock held."""
        standby = [host for host in self.managed if host not in hosts][:1]
        return ",".join(host for host in self.managed if host in hosts or host in standby) or "nobody"

    def ask_members(self) -> dict[str, list[str]]:
        return {tier: entry["hosts"] for tier, entry in self.tiers.items()}

    def ask_mine(self) -> list[Values]:
        """The run's tiers on this host."""
        mine = [entry for entry in self.run.hosted(self.host) if entry["name"] in self.tiers]
        return [release.step(Step, entry).as_dict() for entry in mine]

    def ask_concerned(self) -> list[str]:
        return self.concerned

    def ask_with_standby(self, hosts: t.Sequence[str]) -> str:
        return self.with_standby(hosts) if hosts else "nobody"

    def ask_services_unchanged(self) -> bool:
        return self.run.record.unchanged.services

    def ask_drilling(self) -> str:
        """The hosts that may drill, if releases have changed in a run that skips the backups."""
        is_due = self.ask_services_unchanged() and self.run.outcomes and self.run.succeeded() and not self.run.dry
        return ",".join(hosts_off.present(self.groups.get("backup", ())) if is_due else ()) or "nobody"

    def ask_renews_lock(self) -> bool:
        return not self.run.dry and self.ask_staging() != "nobody"

    def is_to_stage(self, tier: str) -> bool:
        return tier not in self.run.record.unchanged.tiers

    def ask_staging(self) -> str:
        hosts: list[str] = []
        for tier, entry in self.tiers.items():
            hosts += entry["hosts"] if self.is_to_stage(tier) else []
        return self.ask_with_standby(hosts)

    def ask_to_stage(self) -> list[Values]:
        return [step for step in self.ask_mine() if self.is_to_stage(step["tier"])]

    def ask_has_passed(self) -> bool:
        """Whether there are releases to record as last known good."""
        return bool(self.run.record.announced) or any(self.run.passed(host) for host in self.managed)

    def ask_readdressed(self) -> str:
        return ",".join(self.deployed.survey().readdressed if self.run.facts else ()) or "nobody"

    def ask_preflight(self) -> Values:
        """By host, the steps with task files whose answers the plan needs."""
        return by_ansible.questions(self.run.catalog, self.reported)

    def ask_tests(self) -> t.Sequence[Values]:
        is_wanted = any(entry["update"]["tested"] for entry in self.tiers.values())
        return release_tests.due(self.tiers, self.reported) if is_wanted else []

    def ask_work(self) -> list[Values]:
        """What the engine has handed to Ansible, as playbooks/internal/tasks/work.yml reads it."""
        tasks = [work for work in self.run.record.place.handed if isinstance(work, Tasks)]
        found: list[Values] = [{"name": each.name, "hosts": each.hosts, **each.options} for each in tasks]
        return found or [{"name": "turns", "hosts": self.managed, "turns": self.ask_handed()}]

    def ask_handed(self) -> list[Values]:
        return [by_ansible.together_as_json(work) for work in self.run.record.place.handed if isinstance(work, list)]

    def ask_is_new_host(self) -> bool:
        is_set_up = self.host in self.run.record.unchanged.systems
        return not (self.run.dry or self.run.apart or is_set_up) and self.host in self.deployed.survey().empty

    def ask_is_first(self) -> bool:
        return not (self.run.dry or self.run.apart) and self.deployed.survey().is_first

    def ask_first_hosts(self) -> str:
        return ",".join(self.managed) if self.run.facts and self.managed and self.ask_is_first() else "nobody"

    def ask_probes_early(self) -> bool:
        """Whether hosts are about to be set up while an edge serves visitors."""
        return self.flag("rollout_probe", True) and set_up.is_watched(self.run, self.deployed.survey(), self.managed)

    def is_due(self) -> bool:
        planned = self.raw["rollout_planned"]["turns"].values()
        return all(turns.is_due(self.run, Turn.from_dict(turn)) for turn in planned)

    def ask_steps(self, resumes: bool) -> list[Values]:
        """What this host has to do in the turn, or in the rest of it, if nothing fails."""
        planned = self.raw["rollout_planned"]
        if not resumes and (self.host not in planned["turns"] or not self.is_due()):
            return []
        results = by_ansible.results_of(self.host) if resumes else []
        return by_ansible.items_of(self.turn, self.host, results, planned["title"], planned["shared"])

    def ask_question(self) -> Values:
        return calls.question(self.at, self)

    def ask_release(self) -> Values:
        return calls.release_of(self.at, self.run)

    def ask_old_slot(self) -> str:
        return calls.old_slot(self.at, self.run)

    def ask_seen(self) -> list[str]:
        return list(self.at.turn.seen)

    def ask_is_measured(self) -> bool:
        return measured_canary.is_measured(self.at.step.tier, self)

    def ask_succeeded(self) -> bool:
        return self.run.succeeded()

    def ask_unrestricted(self) -> list[str]:
        return set_up.unrestricted(self.run)

    def ask_former(self) -> Values:
        return self.deployed.former()

    def ask_clusters(self) -> list[str]:
        return self.deployed.cluster_names()

    def ask_cluster_lists(self, has_ended: bool) -> Values:
        """A run that has failed or has a limit may have left applications in a cluster."""
        if not self.run.facts or (has_ended and (self.raw.get("ansible_limit") or not self.run.succeeded())):
            return {}
        return self.deployed.cluster_lists(has_ended)

    def ask_narrowed(self) -> bool:
        return self.deployed.is_narrowed()

    def ask_is_holding(self) -> bool:
        """Whether a host has a hold that a deployment may have to end."""
        record = self.run.record
        return bool(record.desired.operations) or any(seen.marks or seen.pages for seen in record.observed.values())

    def ask_problems(self) -> list[str]:
        return self.run.problems()

    def ask_cause(self) -> str:
        """In a rescue, why the task has failed."""
        return outcome.Failure(failed_commands.in_rescue(self.raw)).cause

    def ask_escrows(self) -> bool:
        """Whether the run has changed something, and the platform has an escrow."""
        hosts = self.groups.get("backup", ()) if self.run.outcomes else ()
        return any(self.run.facts[host].get("backup_escrow_recipient") for host in hosts)

    def ask_remote(self) -> dict[str, list[str]]:
        """The run's tiers that run on no host, by the host that stands for them."""
        remote = [entry for entry in self.tiers.values() if entry["remote"]]
        return {host: [entry["name"] for entry in remote if host in entry["hosts"]] for each in remote for host in each["hosts"]}

    def ask_recall(self) -> str:
        """The role whose recall.yml reads the releases of `rollout_tier`."""
        entry = self.catalog[self.variables["rollout_tier"]]
        return str(entry["role"]) if entry["remote"] else "novacorrente.platform.rollout"

    def ask_rollback(self) -> dict[str, t.Any]:
        asked = self.flag("rollback_failed_only", False), str(self.variables.get("rollback_to") or "")
        reported, desired = self.reported, self.run.desired
        chosen, named = rollback.choose(reported, desired, *asked)
        facts = rollback.member_facts(self.tiers, reported, desired, chosen, self.host)
        return {**facts, "rollout": {**self.variables["rollout"], **named}}

    def ask_restarts(self) -> dict[str, Values]:
        return maintenance.restart_facts(self.run, self.host)

    def ask_host_plan(self) -> Plan:
        return maintenance.host_plan(self.run)

    def ask_old_certificates(self) -> list[str]:
        """This host's tiers that keep their certificate, as another change waits there."""
        return [tier for tier, reported in self.reported.items() if (reported.get(self.host) or {}).get("certificate_waits")]

    def ask_behind(self) -> list[str]:
        """This host's tiers that are not at their staged release."""
        return [tier for tier, entry in on_host(self.tiers, self.host).items() if self.variables[f"{entry['prefix']}_release"]["state"] != CURRENT]

    def ask_gates(self, observers: t.Mapping[str, t.Sequence[str]]) -> dict[str, Values]:
        """What each tier's gate answered. `observers` has the tiers by the host that asked."""
        found = {}
        for host, tiers in observers.items():
            found.update({tier: self.gate(tier, host) or {} for tier in tiers})
        return found


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(self, terms: list[t.Any], variables: dict[str, t.Any] | None = None, **kwargs: t.Any) -> list[t.Any]:
        given = with_hostvars(variables, self._loader) if variables and "groups" in variables else variables or {}
        ask = getattr(Questions(given, self._templar), f"ask_{terms[0]}", None) if len(terms) == 1 else None
        if ask is None:
            raise AnsibleLookupError(f"rollout: the question is {terms!r}; accepted is one question, such as succeeded or problems.")
        return [ask(**kwargs)]
