# SPDX-License-Identifier: GPL-3.0-or-later
"""Rolls back an application with its data, without any I/O. data_work.py has what follows their exchange."""

from __future__ import annotations

import dataclasses
import shlex
import time
import typing as t

from ....module_utils._base.docker import REGISTRIES, ROUTE
from ....module_utils._base.points import Point
from ....module_utils._desired import reconcile
from ....module_utils._desired.model import CLOSING, REPLACING, ROLLBACK, Operation
from ..._backup import holds
from ..._backup.sharing import Group
from ..calls.answers import Printed, ProgramAnswer, ReleaseAnswer
from ..calls.kinds import BackupCommand, Command, Say
from ..calls.requests import Calls, Together, ask
from ..desired import intent, operations
from ..model import Staged
from ..planning.members import Reported
from ..turns import points
from . import with_data
from .data_work import DataWork
from .with_data import Choice, Refusal


def images_of(releases: t.Mapping[str, t.Mapping[str, str]], reported: Reported, host: str) -> list[str]:
    """Returns the images that a host needs for the ``releases``, which are by application and host."""
    found = []
    for app, hosts in releases.items():
        if host in hosts:
            found += (reported[app][host] or {}).get("release_images", {}).get(hosts[host], ())
    return list(dict.fromkeys(found))


@dataclasses.dataclass(kw_only=True)
class DataRollback(DataWork):
    """Returns ``app`` and those that share its data to the recovery point ``point``, by default the last one.

    The run's `result` says whether the restore `goes_on` without a connection.
    """

    app: str
    point: str
    sharing: t.Mapping[str, Group]
    # What their members have reported.
    reported: dict[str, dict[str, Staged | None]] = dataclasses.field(default_factory=dict)

    # Choosing

    @property
    def unfinished(self) -> Operation | None:
        """Returns an earlier operation that still holds the application."""
        for each in self.run.desired.operations:
            if self.app in each.apps and reconcile.is_unfinished(each, self.run.record.observed):
                return each
        return None

    @property
    def was_held(self) -> bool:
        """Tells whether an earlier run may have left the data half replaced. Format version 5 left only its marks."""
        return self.app in self.run.held(())

    def almost_done(self) -> Operation | None:
        def is_same(each: Operation) -> bool:
            is_named = self.point in ("", each.point, each.point.rpartition("-")[2])
            # The site may have opened, so that it holds only workers and jobs.
            return each.kind == ROLLBACK and self.app in (*each.apps, *each.sets) and is_named

        return operations.almost_done(self.run.desired, is_same, self.run.rollout.get("started") or time.time())

    def choose(self) -> Calls[Choice]:
        """Changes nothing. Raises Refusal."""
        if not self.backup_host:
            raise Refusal("The inventory has no group backup, so there are no recovery points.")
        if self.app not in self.sharing:
            names = ", ".join(self.sharing) or "there is none"
            accepted = f"Accepted is an application with data on the platform: {names}."
            raise Refusal(f"rollback_app (APP) is {self.app!r}. {accepted}")
        if not self.run.record.is_loaded:
            yield from self.reconciler.load({}, dry=True)
        group, name, earlier = self.sharing[self.app], self.point, self.unfinished
        if ending := self.almost_done():
            names = ", ".join(operations.joined(ending.sets, ending.apps))
            text = f"The data of {names} are back at {ending.point}. This ends that rollback."
            releases: dict[str, dict[str, str]] = {app: {} for app in ending.sets}
            return Choice(point={"name": ending.point}, sets=ending.sets, releases=releases, done=False, text=text)
        if earlier and earlier.kind != ROLLBACK and earlier.phase == REPLACING:
            command = self.reconciler.command(earlier.command)
            self.run.record.advice = [earlier.command]
            raise Refusal(f"The {earlier.kind} of the data of {self.app} has not ended. End it first, by `{command}`.")
        known = (yield from self.ask_for_points("list"))["points"]
        if earlier and earlier.kind == ROLLBACK and earlier.phase in (CLOSING, REPLACING):
            name = name or earlier.point
        elif self.was_held and not name:
            own = [each for each in known if self.app in each["apps"]]
            name = own[0].get("returned_to", "") if own else ""
        yield from self.read_members(group["apps"])
        reported = with_data.without_hosts(self.reported, self.run.off)
        choice = with_data.choose(self.app, group, known, reported, self.run.desired, name)
        if not choice["done"]:
            yield from self.ask_for_points("check", point=choice["point"])
        return choice

    def read_members(self, apps: t.Sequence[str]) -> Calls[None]:
        catalog = holds.with_stand_in(self.stores.catalog, self.hosts)
        self.reported = {app: dict.fromkeys(catalog[app]["hosts"]) for app in apps}

        def read(host: str) -> Calls[None]:
            for app in [app for app in apps if host in self.reported[app]]:
                answer = ReleaseAnswer((yield self.engine.reading(app, host)))
                if answer.failed:
                    self.engine.warnings.append(f"{app} on {host}: {answer.message}")
                else:
                    self.reported[app][host] = answer.staged

        yield Together([read(host) for host in self.hosts])

    def ask_for_points(self, do: str, **request: object) -> Calls[Printed]:
        """Raises Refusal."""
        call = BackupCommand(points.command(do, **request), host=self.backup_host, reads=True)
        answer = (yield from ask(call)).printed
        if "problem" in answer:
            raise Refusal(f"No recovery point can be used: {answer['problem']}")
        return answer

    # Replacing the data

    def replace(self) -> Calls[None]:
        self.run.record.result["goes_on"] = False
        try:
            choice = yield from self.choose()
        except Refusal as cause:
            self.engine.problem(f"Nothing was changed. {cause}")
            return
        if choice["done"]:
            self.engine.problem(choice["text"])
            return
        yield Say(lines=choice["text"].splitlines(), plain=True)
        platform = self.reconciler.settings["platform_name"]
        if self.in_check_mode or self.stores.options.confirm != platform:
            advice = f"To roll back, run this with -e restore_confirm={platform} and without --check."
            self.engine.problem(f"Nothing was changed. {advice}")
        elif ending := self.almost_done():
            yield from self.take_up(ending)
        else:
            yield from self.check_and_return(choice)

    def check_and_return(self, choice: Choice) -> Calls[None]:
        was_held, point = self.was_held, choice["point"]
        yield Together([self.pull_images(choice, host) for host in self.hosts])
        # Applications that an interrupted rollback holds have no visitors to spare.
        if self.run.succeeded() and self.stores.options.check and not was_held:
            yield self.end_drills()
            answer, problem = yield from self.prepare(self.command_for("try", choice, self.name), point["data"])
            if answer.failed:
                problem = answer.printed.get("problem") or problem
            if problem:
                self.engine.problem(f"Nothing was stopped or changed. {problem}")
        if not self.run.succeeded():
            return
        command = ["rollback", self.app, "--with-data", "--point", point["name"]]
        new = self.operation(ROLLBACK, command, list(point["data"]), self.sharing[self.app]["apps"], "")
        new.point, new.restarts = point["name"], []
        undo = self.reconciler.command([*command[:-1], self.name])
        new.if_abandoned = ["An unfinished rollback may have set writes aside. To get them back:", f"  {undo}"]
        if begun := (yield from self.begin(new)):
            yield from self.return_data(choice, begun.first, was_held)

    def pull_images(self, choice: Choice, host: str) -> Calls[None]:
        """Pulls the images that the old releases need to start on the restored data. A cluster pulls its own."""
        catalog = self.stores.catalog
        releases = {app: hosts for app, hosts in choice["releases"].items() if not catalog[app]["remote"]}
        for image in images_of(releases, self.reported, host):
            name = shlex.quote(image)
            pull = f"test ! -e {REGISTRIES} || {ROUTE} {name}; docker pull -q {name}"
            command = f"docker image inspect {name} >/dev/null 2>&1 || {{ {pull}; }}"
            answer = yield from ask(Command(command, host=host))
            if answer.failed:
                cause = (answer.output.strip() or answer.message.strip()).rpartition("\n")[2]
                self.engine.problem(f"Nothing was changed. {host} cannot get {image}: {cause}")
                return

    def command_for(self, do: str, choice: Choice, first: str, resumes: bool = False) -> str:
        """Has the backup host work on the chosen point. What it sets aside gets the name of the ``first`` run."""
        group, sets = self.sharing[self.app], with_data.sets_now(self.reported, self.run.desired)
        aside = Point(name=self.name, apps=group["apps"], data=group["data"], sets=sets, coming={})
        # After an attempt of format version 5, only the backup host knows the first run.
        if first != self.name or not resumes:
            aside["undo"] = first
        return points.command(do, point=choice["point"], aside=aside, resumes=resumes)

    def return_data(self, choice: Choice, first: str, was_held: bool) -> Calls[None]:
        """Sets the newer writes aside, and restores the point."""
        yield self.end_drills()
        returning = self.command_for("return", choice, first, was_held)
        answer = ProgramAnswer((yield self.with_logins(returning, choice["point"]["data"])))
        told = answer.printed
        draft, own = self.replacing()
        if "undo" in told:
            own.replaced, own.sets = True, dict(choice["sets"])
            undo, command = told["undo"], self.reconciler.command
            own.report += with_data.way_back(self.app, choice["point"], undo, told["days"], command)
            own.report += self.stores.plan(own.stores, "")["notes"]
            for name in draft.apps.keys() & own.sets:
                intent.return_to(draft.apps[name], own.sets[name], self.engine.platform.context(self.hosts[0]).origin)
        else:
            self.engine.problem(f"The data were not rolled back: {told.get('unchanged') or told['problem']}")
        if answer.lost:
            self.run.record.result["goes_on"] = True
            repair = self.reconciler.command(["playbook", "repair", "-e", f"repair_lock={self.name}"])
            again = f"Then run `{self.reconciler.command(own.command)}`."
            self.engine.problem(f"The restore may go on, so the lock stays. `{repair}` releases it. {again}")
        # This run has not touched the data, but an earlier one may have.
        if own.replaced or ("unchanged" in told and not was_held):
            operations.go_on(draft, own, self.run.catalog, has_changed=own.replaced)
            if (yield from self.reconciler.write(draft)) and not own.replaced:
                self.engine.problem("The applications keep their releases and data.")
