# SPDX-License-Identifier: GPL-3.0-or-later
"""Rolls out what the inventory says, over SSH where that reaches all that the run needs."""

from __future__ import annotations

import importlib
import json
import os
import pathlib
import tempfile
import threading
import typing as t

import click

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import run_result
from corrente import builds, new_routes, playbooks, summary
from corrente.confirmation import confirm_removal
from corrente.direct import defects
from corrente.direct.children import Children
from corrente.edits import Entries
from corrente.errors import Failure, Invalid, Stale
from corrente.inventory import Inventory
from corrente.project import Project
from corrente.text import inert


class Deployment:
    """``options`` are those of site.yml. ``advice`` is for a failure."""

    def __init__(self, inventory: Inventory, advice: str, **options: t.Any) -> None:
        self.inventory, self.project, self.advice, self.options = inventory, inventory.project, advice, options
        self.app, self.is_valid = options.get("deploy_app", ""), False
        # Those of the builds, for the first attempt.
        self.children: Children | None = None

    def build(self, rebuild: bool) -> None:
        """Builds the images that have changed. The sessions on the hosts and the probe start meanwhile."""
        children = self.children = click.get_current_context().with_resource(Children(self.inventory))

        def meanwhile() -> None:
            children.start_early()
            threading.Thread(target=importlib.import_module, args=["corrente.direct.driving"], daemon=True).start()

        builds.build(children, self.app or None, rebuild, bool(self.options.get("deploy_overwrite")), meanwhile)
        self.inventory = children.inventory

    def run(self, full: bool, before_playbook: t.Callable[[], None] = lambda: None) -> None:
        """A ``full`` one begins in site.yml, which compares more. It asks before it removes an application.

        Raises Failure.
        """
        with run_result.collecting() as path:
            while True:
                try:
                    self.attempt(full, before_playbook)
                    return
                except Failure as error:
                    noted = run_result.read(path)
                    if not (names := noted.get("unconfirmed")):
                        if noted.get("is_advised") and error.advice == self.advice:
                            raise Failure(error.cause, "", error.status) from None
                        raise
                    # Nothing was rolled out, so an edit is undone like one that validation refuses.
                    self.is_valid = False
                    if not os.isatty(0):
                        raise
                confirm_removal(names)
                run_result.note(is_advised=False, unconfirmed=[], failed_tasks=[])
                self.options["remove_apps"] = ",".join(names)

    def attempt(self, full: bool, before_playbook: t.Callable[[], None]) -> None:
        way_out = self.project.command(" ".join(filter(None, ["deploy", self.app, "--full"])))
        children, self.children = self.children or Children(self.inventory), None
        with defects.reported(way_out), children:
            if not (full or begins_in_playbook(children, "site")):
                has_routes_changed = self.directly(children)
            else:
                before_playbook()
                self.is_valid = has_routes_changed = True
                playbooks.play(self.project, "site", advice=self.advice, **self.options)
                self.say_deployed()
        for warning in new_routes.warnings(self.inventory, self.app) if has_routes_changed else ():
            click.echo(inert(warning), err=True)

    def directly(self, children: Children) -> bool:
        """Returns whether routes may have changed."""
        children.start_early()
        from corrente.direct import driving, ending

        with driving.DirectRun(children, "deploy", self.options) as run:
            try:
                run.drive("deployment", self.advice)
            finally:
                self.is_valid = run.record.is_valid
            if run.is_handed_over:
                self.say_deployed()
                return True
            ending.end(run.driver, self.advice, "Deployed")
            return any(run.site.run.catalog[tier]["kind"] == "edge" for tier in ending.changing(run.site))

    def say_deployed(self) -> None:
        click.echo("\n".join(["Deployed.", *summary.deployed(self.inventory, self.app)]))


def begins_in_playbook(children: Children, playbook: str) -> bool:
    if reason := children.needs_playbook():
        click.echo(f"Running {playbook}.yml, because {reason}.", err=True)
    return bool(reason)


def operate(project: Project, verb: t.Literal["plan", "restart"], playbook: str, **variables: t.Any) -> None:
    """``variables`` are those of the ``playbook`` that does the same."""
    options = [f"-e {name}={value}" for name, value in variables.items()]
    way_out, tier = project.command(" ".join(["playbook", playbook, *options])), variables.get("tier", "")
    with defects.reported(way_out), Children(Inventory(project)) as children:
        if begins_in_playbook(children, playbook):
            playbooks.play(project, playbook, **variables)
            return
        children.start_early(probes=verb != "plan")
        from corrente.direct import driving, ending

        given = {"rollout_only" if name == "tier" else name: value for name, value in variables.items()}
        given["plan_only"] = verb == "plan"
        with driving.DirectRun(children, f"{verb} {tier}".strip(), given) as run:
            run.drive("quick plan" if verb == "plan" else "rolling update")
            if run.is_handed_over:
                return
            if verb == "restart":
                ending.end(run.driver, "", "Restarted")
                return
            children.echo("\n".join(run.site.run.plan["table"]))
            if problems := run.site.run.problems():
                raise Failure("\n".join(problems), "", 2)


def plan_by_playbook(project: Project, advice: str, **variables: t.Any) -> dict[str, t.Any]:
    with tempfile.TemporaryDirectory() as folder:
        file = pathlib.Path(folder, "plan.json")
        playbooks.play(project, "plan", quiet=True, advice=advice, plan_file=str(file), **variables)
        return dict(json.loads(file.read_bytes()))


def check_deployed(project: Project) -> None:
    """A change of hosts is no time for a release that no gate has seen. Raises Failure."""
    plan = plan_by_playbook(project, "Nothing was changed.")
    if plan["changes"]:
        cause = f"The project differs from what runs, so nothing was changed.\n{plan['text']}"
        raise Failure(cause, f"Run {project.command('deploy')} first.")


def apply(
    project: Project,
    entries: Entries,
    app: str,
    prepare: t.Callable[[], object] | None = None,
    full: bool = False,
    **variables: t.Any,
) -> None:
    """Writes an edit, and rolls it out. One that validation refuses is undone. After that some hosts may have it."""
    file = os.path.relpath(entries.path, project.root)
    advice = f"{file} keeps the change. Undo it there, or fix the cause and run {project.command('deploy')}."
    undone, deployment = f"Nothing was changed, and {file} is as it was.", None

    def validate() -> None:
        allowed = {name: value for name, value in variables.items() if name in ("leave_data", "__validate_as_deployed")}
        playbooks.play(project, "validate", quiet=True, advice=undone, __needs_all_hosts=False, **allowed)

    entries.save()
    try:
        if prepare:
            prepare()
        deployment = Deployment(Inventory(project), advice, deploy_app=app, **variables)
        deployment.run(full, validate)
    except BaseException as error:
        if isinstance(error, Stale) or not (deployment and deployment.is_valid):
            entries.restore()
            if isinstance(error, Invalid):
                raise Failure(error.report, undone, error.status) from None
            if isinstance(error, Failure) and error.advice == advice:
                raise Failure(error.cause, undone, error.status) from None
        raise
    click.echo(f"The change is in {file}. Commit it.")
