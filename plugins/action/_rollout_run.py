# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Drives the engine from a playbook, and serves the tasks that the engine hands to Ansible."""

from __future__ import annotations

import typing as t

from ansible import constants

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import failed_commands, hosts_off, run_result
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver import (
    authority,
    inspection,
    playbook,
    roll_call,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.action import Result, RolloutAction
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.connections import InTask
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.escrow import Escrow
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.heartbeat import Heartbeat
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.lock import HEARTBEAT
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.playbook_display import display_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock import holder
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.model import HOST
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run import record
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.state import UNCLEAR
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences import gates
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.turns import outcome
from ansible_collections.novacorrente.platform.plugins.plugin_utils._state import run
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.placeholders import placeholder_report
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.report import for_scripts, refusal_of


class ActionModule(RolloutAction):
    """`advance` drives the engine. The other methods serve the tasks that it hands to Ansible."""

    def do_advance(self, sequence: str, invocation: Result) -> Result:
        """Goes on with a sequence. Returns the variable `rollout`, which says whether the run `waits` for tasks."""
        kept = record.read()
        if not kept.place.phases:
            if not self.inputs.flag("rollout_goes_on"):
                kept = record.Record()
            elif not kept.rollout and "run" in self.variables.get("rollout", {}):
                # A playbook of the user's own has opened the run.
                kept.rollout, kept.has_lock = plain(self.variables["rollout"]), True
        result: Result = {}
        # `corrente` has driven the run up to here, and Ansible has yet to do what it has handed over.
        if run.recall("resumes"):
            run.note("resumes", None)
        elif "failed" in (result := self.drive(sequence, kept, plain(invocation))):
            return result
        self.keep_lock(kept.rollout)
        validated = run.recall("validated") or {}
        if has_findings := validated.pop("is_new", False):
            run.note("validated", validated)
        told = {"waits": bool(kept.place.handed), "has_findings": has_findings, "ending": kept.ending or {}}
        return {**kept.rollout, **result, **told, "result": kept.result}

    def drive(self, sequence: str, kept: record.Record, invocation: Result) -> Result:
        try:
            with playbook.driver_in(self, kept, invocation) as driver:
                driver.run(sequence)
        except Exception:
            # A wrong value can cause any error before validation has passed.
            if kept.is_valid or kept.rollout:
                raise
            validation = inspection.validation_of(self.given, self._loader)
            checked = validation.of_inventory(online=self.inputs.flag("validate_online", True))
            if not checked["error_count"]:
                raise
            return self.refuse(checked)
        record.save(kept)
        if driver.site.validated.get("error_count"):
            return self.refuse(driver.site.validated)
        return {"changed": driver.has_changed, **({"diff": driver.diffs} if driver.diffs else {})}

    def refuse(self, validated: t.Mapping[str, t.Any]) -> Result:
        run_result.note(findings=for_scripts(validated["findings"]))
        self._display.display(f"\n{validated['report']}\n", color=constants.config.get_config_value("COLOR_ERROR"))
        return {"failed": True, "msg": refusal_of(validated)}

    def keep_lock(self, rollout: Result) -> None:
        """Leaves one process behind for a lock that outlives this task."""
        name, seconds = rollout.get("run", ""), self.variables.get("lock_heartbeat", HEARTBEAT)
        is_held = "lock_hosts" in rollout and holder.note_of(name).exists() and not self._task.check_mode
        if is_held and seconds and run.recall("renewed") != name:
            run.note("renewed", name)
            Heartbeat(self, dict(self.inputs.raw)).start(rollout["lock_hosts"], name, float(seconds))

    def do_roll_call(self) -> Result:
        """Validation reports whatever else is wrong with a host."""
        if not placeholder_report(self.inputs.raw):
            with InTask(self) as controller:
                roll_call.find_hosts_off(controller)
        return {}

    def do_ask_gates(self, tiers: t.Sequence[str]) -> Result:
        """Asks the gates of these applications on this host, once."""
        with playbook.driver_in(self, record.Record()) as driver:
            return {"gates": driver.drive(gates.ask_once(driver.site.context(self.host), self.host, tiers))}

    def do_options(self) -> Result:
        refused = self.inputs.refused_options()
        return {"failed": True, "msg": refused} if refused else {}

    def do_state(self, step: str) -> Result:
        """Runs a step of the module state, on the host that the task is delegated to."""
        host, values = self._task.delegate_to, self.variables
        if host in hosts_off.names():
            return {"skipped": True}
        if host:
            root = str(self.inputs.raw["hostvars"][host].get("platform_root", "/srv/platform"))
            return self.action("_state", step=step, host=host, root=root)
        places = {"pki": values["platform_pki_dir"], "verified_backup": values["platform_verified_backup"]}
        places.update(inventory=values["inventory_dir"], hosts=values["platform_state_hosts"])
        passphrase = values.get("platform_ca_passphrase", "")
        return self.action("_state", step=step, platform=values["platform_name"], passphrase=passphrase, **places)

    def do_save_authority(self) -> Result:
        if not self.variables["platform_state_hosts"]:
            return {}
        with playbook.driver_in(self, record.read()) as driver:
            return authority.save(driver.site)

    def do_escrow(self) -> Result:
        """Stores the secrets on the backup hosts of this play."""
        with playbook.driver_in(self, record.read()) as driver:
            return Escrow(driver.site, self.variables["ansible_play_hosts"]).update(with_records=False)

    def do_install_ahead(self, roles: t.Sequence[str], listed: str) -> Result:
        """Begins to install the packages that these roles declare for this host, each in `__<role>_<listed>`."""
        names, idle = [], {}
        for role in roles:
            declared = self.inputs.role(role).value(f"__{role}_{listed}")
            names += declared["names"]
            idle.update(declared.get("idle", {}))
        seconds = int(self.inputs.role("host").value("host_apt_cache_hours")) * 3600
        return self.action("_packages", names=names, idle=idle, background=True, cache_valid_time=seconds)

    def do_live(self) -> Result:
        """Says that the first deployment serves. That of a recovery has no data yet."""
        if not self.inputs.deployed.held:
            with playbook.driver_in(self, record.read()) as driver:
                display_of(driver.site).live(self.variables.get("platform_domain", ""))
        return {}

    def do_record(self, problem: str, stops: bool = False) -> Result:
        """Records a problem of this host. One that ``stops`` the run keeps all turns from beginning."""
        record.add(self.host, problems=[problem], outcomes=[(HOST, UNCLEAR)] if stops else [])
        return {}

    def do_rescue(self, what: str, advice: str = "") -> Result:
        """Records why a task has just failed. The run goes on, and fails at its end."""
        cause = outcome.Failure(failed_commands.in_rescue(self.inputs.raw)).cause
        problem = f"{what}: {cause}\n{advice}".rstrip()
        return {**self.do_record(problem), "msg": problem}
