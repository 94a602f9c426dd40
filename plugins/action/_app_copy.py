# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action: asks the backup host for release tests, previews and restored services."""

from __future__ import annotations

import dataclasses
import functools
import json
import os
import pathlib
import typing as t

from ansible.errors import AnsibleError

from ansible_collections.novacorrente.platform.plugins.module_utils._base.inert import inert
from ansible_collections.novacorrente.platform.plugins.module_utils._kubernetes.client import ClusterError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory, clusters_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import hosts_off
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import readers as v
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._copies import beside, drills, previews, visits
from ansible_collections.novacorrente.platform.plugins.plugin_utils._copies.inventory import Original
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.action import Result, RolloutAction
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes.releases import Member, api_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning import release_tests
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run import record
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps.calls import Call

IMAGE = v.matching(r"(\w\S*)?", "an image, such as registry.example.org/team/shop:1.4.2")


class ActionModule(RolloutAction):
    def ask(self, do: str, **request: t.Any) -> Result:
        """The answer of platform-copy, or `failed` and `msg`."""
        result = self.execute(Call("_app_copy", {"do": do, "request": json.dumps({"do": do, **request})}))
        if result.get("failed"):
            return {"failed": True, "msg": "The backup host cannot be reached." if result.get("lost") else result["msg"]}
        return dict(result["answer"])

    @functools.cached_property
    def originals(self) -> dict[str, Original]:
        found = {}
        for name in Inventory(self.inputs.raw, self.inputs.templar).applications():
            host = min(self.inputs.catalog[name]["hosts"])
            found[name] = Original(name, host, self.inputs.raw["hostvars"], self._loader, self._templar)
        return found

    def option(self, name: str, read: v.Reader, default: t.Any = "") -> t.Any:
        return previews.option(self.variables, name, read, default)

    def save(self, option: str, content: Result) -> None:
        if file := self.variables.get(option):
            pathlib.Path(file).expanduser().write_text(json.dumps(content, indent=2) + "\n", encoding="utf-8")

    def image_in_cluster(self, original: Original) -> str:
        """Empty for an application on hosts, which the backup host asks itself."""
        remote = self.inputs.catalog[original.name]["remote"]
        if not remote:
            return ""
        cluster = plain(clusters_of(original.applications.inventory)[0])[remote["name"]]
        member = Member(api_of(cluster), cluster, original.name)
        try:
            deployment = member.api.get("Deployment", member.name)
        except ClusterError as error:
            raise AnsibleError(f"Cluster {remote['name']}: {error}") from None
        return str(deployment["spec"]["template"]["spec"]["containers"][0]["image"]) if deployment else ""

    def test(self, due: release_tests.Due, dry: bool = False, image: str = "", old_image: str = "") -> Result:
        original = self.originals[due["app"]]
        old_image = old_image or self.image_in_cluster(original)
        recipes = {"recipe": original.recipe(image), "old": original.recipe(old_image) if old_image else None}
        limits, seen = original.read()["test_release"], []
        for host in self.inputs.managed:
            registered = self.inputs.raw["hostvars"].raw_get(host).get("copy_visits", {})
            seen += registered.get("pages", {}).get(due["app"], [])
        pages = visits.to_ask(original.read(), self.inputs.catalog, self.variables["platform_domain"], seen)
        request = {**due, "limits": limits, "dry": dry, "pages": pages}
        answer = self.ask("test", **recipes, **request)
        if "report" in answer and not dry:
            self._display.display(answer["report"])
        return answer

    def do_visits(self, apps: list[str]) -> Result:
        """The result is registered as `copy_visits`. Only the edge's hosts have pages."""
        if not any(entry["kind"] == "edge" and self.host in entry["hosts"] for entry in self.inputs.catalog.values()):
            return {"pages": {}}
        pages = {}
        for name in apps:
            domain = self.variables["platform_domain"]
            if command := visits.command_for(self.originals[name].read(), self.inputs.catalog, domain):
                answer = self.execute(Call(command=command))
                if answer.get("failed"):
                    self._display.warning(f"The test of {name} lacks the pages visited on {self.host}: {answer['msg']}")
                else:
                    pages[name] = json.loads(answer["stdout"].strip().splitlines()[-1])
        return {"pages": pages}

    def do_candidate(self, app: str, image: str) -> Result:
        """For update.yml, which decides what the `findings` mean."""
        answer = self.test({"app": app, "current": [], "staged": []}, False, image)
        return answer if answer.get("failed") else {"findings": list(answer["findings"].values())}

    def tested_app(self) -> str:
        return str(self.option("test_release_app", v.one_of(*self.originals)))

    def preview_request(self) -> Result:
        """Without its recipe, whose image may not be in the registry yet."""
        action = self.option("preview_action", v.one_of("up", "down", "list"), "list")
        request = {"do": action, "name": "" if action == "list" else self.option("preview_name", previews.NAME)}
        if action == "up":
            settings = previews.settings_of(self.variables)
            apps = {name: original.read_for_preview() for name, original in self.originals.items()}
            wanted = self.option("preview_app", str)
            app, *frontends = previews.chosen(apps, wanted, self.variables["platform_domain"])
            images = self.option("preview_images", v.dict_of(v.one_of(app, *frontends), IMAGE), {})
            if image := self.option("preview_image", IMAGE):
                images[wanted or app] = image
            request.update(app=app, frontends=frontends, images=images, limit=settings.limit)
            request.update(hours=self.option("preview_hours", previews.HOURS, settings.hours))
            request.update(host=f"{request['name']}.{settings.domain}")
        return request

    def do_check(self, of: str) -> Result:
        """Before anything is sent to a host."""
        backup = hosts_off.acting(self.inputs.groups.get("backup", ()))
        if not backup or backup[0] in self.inputs.left_out:
            return {"failed": True, "msg": "Copies run on the first host of the group backup, and this run has none."}
        try:
            {"test": self.tested_app, "preview": self.preview_request}[of]()
        except Problem as problem:
            return {"failed": True, "msg": str(problem)}
        return {}

    def do_test(self) -> Result:
        images = [self.option(name, IMAGE) for name in ("test_release_image", "test_release_from")]
        answer = self.test({"app": self.tested_app(), "current": [], "staged": []}, False, *images)
        if answer.get("failed"):
            return answer
        self.save("test_release_file", answer)
        codes = ", ".join(answer["findings"])
        return {"failed": True, "msg": f"{codes}. docs/guides/test-a-release.md says what helps."} if codes else {}

    def do_before_rollout(self, due: release_tests.Due) -> Result:
        """It never fails. The plan refuses, and so the run ends in order."""
        app, dry = due["app"], self.inputs.run.dry
        if self.variables.get("rollout", {}).get("back_to"):
            tested = release_tests.recalled(self.ask("recall", **due))
        elif self.inputs.flag("test_release_skip"):
            tested = {"note": "not tested, because of test_release_skip", "refusal": ""}
        else:
            try:
                answer = self.test(due, dry)
            except AnsibleError as error:
                answer = {"failed": True, "msg": str(error)}
            tested = release_tests.tested(app, answer, dry)
        record.add(self.host, tests={app: tested})
        return {}

    def do_preview(self) -> Result:
        request = self.preview_request()
        if request["do"] == "up":
            frontends = [self.originals[name] for name in request["frontends"]]
            request["recipe"] = self.originals[request["app"]].preview(request["host"], frontends, request["images"])
        answer = self.ask(**request)
        if not answer.get("failed"):
            self._display.display("\n".join([*previews.table(answer["previews"]), *answer.get("notes", ())]))
            self.save("preview_file", {"previews": answer["previews"]})
        return answer

    def remember_recipes(self, unchanged: t.Collection[str]) -> Result:
        """No change is reported: the recipes follow each release, and only a drill reads them."""
        originals = self.originals
        entries, warnings = drills.entries_of(originals, originals.__getitem__, self.inputs.catalog, unchanged)
        for warning in warnings:
            self._display.warning(warning)
        return self.ask("drill", applications=entries)

    def do_drill(self) -> Result:
        return self.remember_recipes(())

    def do_choose_beside(self, asked: list[str], stores: list[str]) -> Result:
        """The `stores` to restore, and the `services` to start."""
        apps = {name: original.applications.outline(name) for name, original in self.originals.items()}
        try:
            return dataclasses.asdict(beside.choice_of(asked, stores, apps))
        except Problem as problem:
            return {"failed": True, "msg": f"Nothing was restored. {problem}"}

    def start_beside(self, name: str) -> str:
        """What went wrong. The other services and the files are of use without this one."""
        try:
            answer = self.ask("beside", recipe=self.originals[name].recipe_with_own_secrets())
        except AnsibleError as error:
            return str(error)
        if "restored" not in answer:
            return str(answer.get("msg") or "The backup host has another version. Run playbooks/backup_host.yml.")
        return ""

    def do_beside(self, restored: Result, services: list[str], asked: list[str]) -> Result:
        """``restored`` is the answer of `platform-backup beside`. Only a service that was ``asked`` for must start."""
        started = {name: self.start_beside(name) for name in services}
        command = f"corrente -e {os.path.basename(self.variables['inventory_dir'])}"
        self._display.display(inert("\n".join(beside.report(plain(restored), started, self.host, command))))
        if failed := [name for name, problem in started.items() if problem and name in asked]:
            return {"failed": True, "msg": f"The files are restored, but {', '.join(failed)} did not start on them."}
        return {}
