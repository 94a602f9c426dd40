# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action: the steps of playbooks/update.yml. All but `read` are delegated to the lock host."""

from __future__ import annotations

import collections
import dataclasses
import os
import pathlib
import typing as t

from ansible.errors import AnsibleActionFail

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import ImageError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.playbook_options import names_in
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import ROLES, role_variables
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.action import Result, RolloutAction
from ansible_collections.novacorrente.platform.plugins.plugin_utils._image_scan import programs
from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring import notifications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning import updating
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps.calls import Call
from ansible_collections.novacorrente.platform.plugins.plugin_utils._updates import change, offers
from ansible_collections.novacorrente.platform.plugins.plugin_utils._updates.search import Search, search


class ActionModule(RolloutAction):
    @property
    def inventory(self) -> Inventory:
        variables = {**role_variables(self._loader, os.path.join(ROLES, "registry")), **self.inputs.raw}
        return Inventory(variables, self._templar.copy_with_new_env(available_variables=variables))

    @property
    def update(self) -> change.Update:
        return change.Update(**plain(self.inputs.raw["__update"]))

    def store(self, key: str, **result: t.Any) -> str:
        """Returns what went wrong."""
        root = self.inputs.raw["hostvars"][self._task.delegate_to].get("platform_root", "/srv/platform")
        answer = self.execute(Call("_image_update", {"root": root, "store": {key: result}}))
        return f"The result of {key} is not stored: {answer['msg']}" if answer.get("failed") else ""

    def notify(self, event: str, text: str) -> bool:
        """Nobody watches an update, so the channels that do not want rollouts hear of it too."""
        self._display.display(text)
        channels = [{**each, "rollouts": True} for each in self.variables.get("prometheus_channels") or ()]
        variables = collections.ChainMap({"prometheus_channels": channels}, t.cast(Result, self.variables))
        if failure := notifications.send(variables, "update", event, text, f"update {event}"):
            self._display.warning(failure)
        return not failure

    def announce(self, offer: offers.Offer, series: list[str]) -> None:
        tags = ", ".join(offer.beyond[each] for each in series)
        verb = "is" if len(series) == 1 else "are"
        if self.notify("available", f"{offer.entry.name} {tags} {verb} available, outside its policy."):
            for each in series:
                self.store(offer.key(each), state=offers.ANNOUNCED)

    def conclude(self, state: str, text: str, **more: t.Any) -> None:
        update = self.update
        self.notify(state, f"{update.title} {text}")
        key = f"{update.name} {update.reference}"
        if failure := self.store(key, state=state, update=dataclasses.asdict(update), **more):
            self._display.warning(failure)

    def do_read(self) -> Result:
        return self.execute(Call("_image_update", {"root": self.variables["platform_root"]}))

    def do_find(self) -> Result:
        """Returns the `variables` of the next update, and whether it can be `scanned`."""
        if self.inputs.left_out:
            raise AnsibleActionFail("An update needs all hosts. Leave out --limit.")
        answers = [plain(self.inputs.raw["hostvars"].raw_get(host)["update_read"]) for host in self.inputs.managed]
        only, retry = names_in(self.variables.get("update_only")), self.inputs.flag("update_retry")
        try:
            found = search(self.inventory, answers, only, retry)
            self._display.display("\n".join(offers.table(found.found)))
            for offer, series in () if self._task.check_mode else found.unannounced:
                self.announce(offer, series)
            if found.due and not self._task.check_mode:
                return self.begin(found, found.due)
        except (ImageError, Problem, OSError) as error:
            raise AnsibleActionFail(str(error)) from None
        return {"failed": bool(found.errors), "msg": " ".join(found.errors), "variables": {}}

    def begin(self, found: Search, due: offers.Offer) -> Result:
        if names := ", ".join(found.undeployed(due.entry)):
            raise AnsibleActionFail(f"The hosts run other images of {names} than this checkout names. Deploy it first.")
        key, is_resumed = due.key(due.chosen), bool(offers.unrecorded(due.entry, found.results))
        if file := self.variables.get("update_file"):
            pathlib.Path(file).expanduser().write_text(f"{key}\n", encoding="utf-8")
        if is_resumed:
            update = change.for_entry(change.Update(**found.results[key]["update"]), due.entry)
        else:
            # If the build fails, the next run begins with another image.
            self.store(key, state=offers.BEGUN)
            update = change.prepared(due.entry, due.chosen, self.inventory)
            if failure := self.store(key, state=offers.BEGUN, update=dataclasses.asdict(update)):
                raise AnsibleActionFail(failure)
        self._display.display(f"{'Finishing' if is_resumed else 'Trying'} the update {update.title}.")
        absent = [] if self.inputs.flag("image_scan_gate") else programs.missing(signatures=False)
        if absent:
            self._display.warning(f"The image is not scanned, since the controller lacks {', '.join(absent)}.")
        variables = {**change.variables_for(update, self.inventory), "__update": dataclasses.asdict(update)}
        variables["__update_images"] = found.images(due.entry, update)
        # A copy has only one of them, and the others need its migration.
        migrating = [app for app in update.apps if self.inventory.application(app, ()).get("before_deploy")]
        tested = (migrating or update.apps) if self.inputs.groups.get("backup") and not is_resumed else []
        return {"variables": variables, "scanned": not (absent or is_resumed), "tested": tested}

    def do_reject(self, step: str, findings: list[str]) -> Result:
        cause = f"its {step} has failed: {'; '.join(findings[:3])}"
        self.conclude(offers.FAILED, f"is skipped, because {cause}", cause=cause)
        return {"failed": True, "msg": "Nothing was changed."}

    def do_roll(self) -> Result:
        """Before the rollout, since a run that is killed after its migration stores no result."""
        update = self.update
        key = f"{update.name} {update.reference} rollout"
        failure = self.store(key, state=offers.ROLLED, update=dataclasses.asdict(update))
        return {"failed": True, "msg": f"Nothing was changed. {failure}"} if failure else {}

    def do_end(self) -> Result:
        """While the rollout has its lock. It never fails, so that the lock is released."""
        run = self.inputs.run
        outages = updating.outages_of(run.plan, self.variables["platform_update_outages"])
        if updating.has_failed(run):
            cause = f"{offers.ROLLOUT_FAILED}: " + "".join(run.verdict()["causes"][:1])
            self.conclude(offers.FAILED, f"is skipped, because {cause}", cause=cause)
        elif outages and not updating.other_changes(run, run.plan, self.inputs.raw["__update"]):
            cause = updating.outage_text(outages)
            self.conclude(offers.WAITING, f"waits, because {cause}.", cause=cause, outages=outages)
        elif run.succeeded():
            try:
                files = ", ".join(map(os.path.relpath, change.record(self.update, self.inventory)))
            except (ImageError, OSError) as error:
                files = ""
                self._display.warning(f"The inventory cannot be written: {error}")
            is_kept = files and not os.environ.get("AWX_PRIVATE_DATA_DIR")
            advice = f"It is written to {files}." if is_kept else "Run `corrente update` to write it into the project."
            self.conclude(offers.DEPLOYED, f"is deployed. {advice}")
            return {"changed": True}
        return {}
