# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import contextlib
import time
import typing as t

from ansible.errors import AnsibleError

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import ROLE
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import delegates, failed_commands, hosts_off, playbook_options
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.addresses import addresses
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import managed_hosts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver import one_go, playbook, playbook_display, records
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.action import Result, RolloutAction
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls.requests import Calls
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.engine import Engine
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock import roll_call
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run import aftermath, record
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.state import UNCLEAR, selected
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps.calls import Call
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.turns import outcome
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.placeholders import placeholder_report


class ActionModule(RolloutAction):
    """The tasks of a run, in their order. `open`, `plan`, `roll`, `maintain`, `finish` and `close` are its phases."""

    def do_state(self, step: str) -> Result:
        """A step of the module state, on the host that the task is delegated to."""
        host, values = self._task.delegate_to, self.variables
        if host in hosts_off.names():
            return {"skipped": True}
        if host:
            return self.action("state", step=step, host=host, root=self.root_of(host))
        places = {"pki": values["platform_pki_dir"], "verified_backup": values["platform_verified_backup"]}
        places.update(inventory=values["inventory_dir"], hosts=values["platform_state_hosts"])
        passphrase = values.get("platform_ca_passphrase", "")
        return self.action("state", step=step, platform=values["platform_name"], passphrase=passphrase, **places)

    def root_of(self, host: str) -> str:
        return str(self.inputs.raw["hostvars"][host].get("platform_root", "/srv/platform"))

    def do_answer(self) -> Result:
        """Validation reports whatever else is wrong with the host."""
        if placeholder_report(self.inputs.raw):
            return {"answer": {}}
        try:
            answer = delegates.on_host(self, "", dict(self.inputs.raw)).command(roll_call.COMMAND)
        except AnsibleError:
            answer = {}
        return {"answer": {name: answer[name] for name in ("lost", "stdout", "stderr") if name in answer}}

    def do_roll_call(self) -> Result:
        hosts, hostvars = self.variables["ansible_play_hosts"], self.inputs.raw["hostvars"]
        answers = {host: hostvars.raw_get(host)["__roll_call"]["answer"] for host in hosts}
        silent = [host for host in hosts if roll_call.is_off(answers[host])]
        hosts_off.note(roll_call.spared(answers, dict(zip(silent, addresses(silent, hostvars), strict=True))))
        for host in hosts_off.names():
            self._display.warning(roll_call.OFF.format(host=host))
        return {}

    def do_options(self) -> Result:
        inputs = self.inputs
        needed = hosts_off.present(managed_hosts(inputs.catalog, inputs.groups))
        missing = set(needed) - set(self.variables["ansible_play_hosts_all"])
        refused = playbook_options.refused(self.variables, list(selected(inputs.catalog)), sorted(missing))
        return {"failed": True, "msg": refused} if refused else {}

    def do_at_once(self, invocation: Result) -> Result:
        """site.yml as a whole, if the hosts are set up. Wrong options are left to `open`, which reports them."""
        return {} if self.do_options() else one_go.deploy(self, plain(invocation))

    @contextlib.contextmanager
    def phase(self, kept: record.Record) -> t.Iterator[playbook.PhaseDriver]:
        with playbook.driver_in(self, kept) as driver:
            yield driver
            for warning in driver.engine.warnings:
                driver.display.warn(warning)
            record.save(kept)

    def do_open(self) -> Result:
        """Returns the variable `rollout`. If the run cannot begin, the task fails and the lock is free."""
        if refused := self.do_options():
            return refused
        record.clear()
        with self.phase(record.Record()) as driver:
            run, engine = driver.site.run, driver.engine
            run.record.rollout = {}
            if driver.run(engine.open(self.inputs.flag("rollout_deploys"))) and not run.succeeded():
                driver.run(engine.unlock(**aftermath.for_lock_host(run)))
            if not run.succeeded():
                return {"failed": True, "msg": "\n".join(run.problems())}
            deployed = self.inputs.deployed
            known = {"former": deployed.former(), "narrowed": deployed.is_narrowed()}
            run.record.apply("", {**known, "locked": time.time()})
        return run.record.rollout

    def conduct(self, kept: record.Record, phase: t.Callable[[Engine], Calls[None]]) -> Result:
        """Returns the variable `rollout`. The phase has ended unless it has handed turns to Ansible."""
        with self.phase(kept) as driver:
            driver.run(phase(driver.engine))
        return {**kept.rollout, "changed": driver.has_changed, **({"diff": driver.diffs} if driver.diffs else {})}

    def do_stage_first(self) -> Result:
        """Stages the tiers that need no task files, unless an option of ansible-playbook is about tasks."""
        if not one_go.is_possible() or self.variables.get("platform_extra_tiers"):
            return {}
        # A host that has left the run must stay unstaged, so that the plan refuses.
        if set(self.inputs.managed) - set(self.variables["ansible_play_hosts"]):
            return {}
        tiers = [tier for tier, entry in self.inputs.tiers.items() if entry["role"] == ROLE or entry["calls"]]
        return {**self.conduct(record.read(), lambda engine: engine.stage_first(tiers)), "changed": bool(tiers)}

    def do_plan(self) -> Result:
        """A playbook may have added to `rollout`, such as the release set of a rollback."""
        kept = record.read()
        if not kept.place.stages:
            kept.rollout = {name: plain(value) for name, value in self.variables.get("rollout", {}).items()}
            kept.rollout.pop("diff", None)
        return self.conduct(kept, Engine.plan)

    def do_roll(self) -> Result:
        return self.conduct(record.read(), Engine.roll)

    def do_maintain(self) -> Result:
        return self.conduct(record.read(), Engine.maintain)

    def do_resume(self) -> Result:
        return self.conduct(record.read(), Engine.resume)

    def do_finish(self) -> Result:
        return self.conduct(record.read(), Engine.finish)

    def do_close(self) -> Result:
        """Releases the lock, shows the report, and notifies people."""
        with self.phase(record.read()) as driver:
            driver.drive(driver.engine.close())
            ending = records.ending_of(driver)
            playbook_display.show_report(driver)
            if not self._task.check_mode:
                records.publish(driver, ending)
        return dict(ending)

    def do_compare(self) -> Result:
        unchanged = self.inputs.unchanged()
        record.add(self.host, unchanged=vars(unchanged))
        return {"systems": unchanged.systems, "tiers": unchanged.tiers, "services": unchanged.services}

    def do_install_ahead(self, roles: t.Sequence[str], listed: str) -> Result:
        """Begins to install the packages that these roles declare for this host, each in `__<role>_<listed>`."""
        names, idle = [], {}
        for role in roles:
            declared = self.inputs.role(role).value(f"__{role}_{listed}")
            names += declared["names"]
            idle.update(declared.get("idle", {}))
        seconds = int(self.inputs.role("host").value("host_apt_cache_hours")) * 3600
        return self.action("packages", names=names, idle=idle, background=True, cache_valid_time=seconds)

    def do_live(self) -> Result:
        """In the first deployment, which has more to do. That of a recovery has no data yet."""
        if self.inputs.deployed.held:
            return {}
        with playbook.driver_in(self, record.read()) as driver:
            playbook_display.display_of(driver.site).live(self.variables.get("platform_domain", ""))
        return {}

    def do_watched(self) -> Result:
        """The probe has started before the set-up of the hosts, which is therefore the run's first change."""
        first = {"begin": time.time(), "end": time.time(), "tiers": [], "unavailable": []}
        record.add(self.host, prober=self.host, probes_early=True, times=[first])
        return {}

    def do_record(self, problem: str, stops: str = "") -> Result:
        """``stops`` is a subject whose failure keeps all turns from beginning."""
        record.add(self.host, problems=[problem], outcomes={stops: UNCLEAR} if stops else {})
        return {}

    def do_rescue(self, what: str, stops: str = "", advice: str = "") -> Result:
        """Records why a task has just failed. The run goes on, and fails at its end."""
        cause = outcome.Failure(failed_commands.in_rescue(self.inputs.raw)).cause
        problem = f"{what}: {cause}\n{advice}".rstrip()
        return {**self.do_record(problem, stops), "msg": problem}

    def do_converged(self) -> Result:
        """Without this record the next run only takes longer."""
        inputs = self.inputs.run.record.unchanged.record[self.host]
        self.execute(Call("converged", {"inputs": inputs, "root": self.variables["platform_root"]}))
        return {}
