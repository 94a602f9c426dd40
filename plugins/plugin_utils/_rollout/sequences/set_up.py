# SPDX-License-Identifier: GPL-3.0-or-later
"""Has the phases that set up hosts and services. Ansible runs their roles, if more than applications has changed."""

from __future__ import annotations

import dataclasses
import json
import typing as t

from ..._base.playbook_options import names_in
from ..calls import kinds
from ..calls.requests import Calls, Together, ask
from ..engine import Engine, Phase
from ..run.place import Tasks, Work
from ..run.state import Run
from ..run.survey import Survey
from .surroundings import Surroundings

LISTS = "/var/lib/platform-applications"
WRITE = "umask 022 && mkdir -p {folder} && cd {folder} && cat >{name}.new && sync {name}.new && mv {name}.new {name}"


@dataclasses.dataclass
class SetUp:
    engine: Engine

    @property
    def run(self) -> Run:
        return self.engine.run

    @property
    def survey(self) -> Survey:
        return self.engine.platform.survey()

    @property
    def hosts(self) -> t.Sequence[str]:
        return self.engine.everybody

    @property
    def changed(self) -> list[str]:
        """Returns the hosts whose system differs from that of the last run that succeeded."""
        return [host for host in self.hosts if host not in self.run.record.unchanged.systems]

    @property
    def machines(self) -> list[str]:
        """Returns those of the changed hosts where more has changed than the applications."""
        return [host for host in self.changed if host not in self.run.record.unchanged.machines]

    @property
    def is_due(self) -> bool:
        """Tells whether a host has changed, or the certificates and services have to be checked."""
        return not self.run.record.unchanged.services

    @property
    def runs_roles(self) -> bool:
        """Tells whether more is due than `surroundings` does. What an application gives up also needs the roles."""
        survey, is_special = self.survey, self.run.dry or self.run.apart or self.engine.shows_differences
        has_more = self.machines or survey.readdressed or survey.former or survey.is_narrowed or survey.clusters
        return self.is_due and bool(is_special or has_more)

    @property
    def surroundings(self) -> Surroundings:
        return Surroundings(self.engine, self.changed)

    @property
    def is_first(self) -> bool:
        return self.survey.is_first and not self.run.dry and not self.run.apart

    # Before the lock

    def check_images(self) -> list[Work]:
        """Stops the run where a new image is vulnerable or unsigned."""
        return [Tasks("image_gate", self.hosts, "Scanning new images")] if self.engine.flag("image_scan_gate") else []

    def ask_clusters(self) -> list[Work]:
        """Finds the applications that will be removed from clusters. Firewalls stay open for their pods until then."""
        if self.engine.only or not (clusters := self.survey.clusters):
            return []
        return [Tasks("ask_clusters", self.hosts[:1], "Asking the clusters", {"clusters": clusters})]

    # Before the rollout

    def confirm_removals(self) -> Calls[None]:
        """Ends a run that would remove an application, or only its routes, unless `remove_apps` names it."""
        if self.engine.only and not any(entry["kind"] == "edge" for entry in self.engine.tiers.values()):
            return
        confirmed = names_in(self.engine.settings.get("remove_apps"))
        # By the record, one without hosts has never served, or was removed while a host was off.
        idle = [name for name, app in self.run.desired.apps.items() if not app.hosts]
        if not (names := [name for name in self.survey.removals if name not in (*confirmed, *idle)]):
            return
        listed = ",".join(sorted({*names, *set(confirmed).intersection(self.survey.removals)}))
        command = self.engine.reconciler.command(["deploy", "--remove", listed])
        cause = f"The inventory no longer has {', '.join(names)}."
        how = f"run `{command}`. For a playbook, CI or AWX, set `remove_apps: {listed}` in the inventory or by -e."
        if self.run.dry:
            self.engine.warnings.append(f"{cause} A deployment has to confirm the removal: {how}")
            return
        self.run.record.unconfirmed, self.run.record.is_advised = listed.split(","), True
        advice = f"If that is a mistake, restore the entries. To confirm the removal, which keeps the data, {how}"
        self.engine.problem(f"{cause} No application was changed or removed.\n{advice}")
        yield from self.engine.end_if_failed()

    def record_lists(self) -> Calls[None]:
        """Tells each host which data have lost their application, and which clusters are about to get one."""
        yield from self.write("former.json", self.survey.former)
        yield from self.write("clusters.json", self.survey.clusters_before)

    def write(self, name: str, by_host: t.Mapping[str, object]) -> Calls[None]:
        """Leaves a host that does not answer to the plan."""

        def on_host(host: str) -> Calls[None]:
            command = WRITE.format(folder=LISTS, name=name)
            answer = yield from ask(kinds.Command(command, host=host, given=json.dumps(by_host[host])))
            if answer.is_error:
                self.engine.problem(f"{LISTS}/{name} on {host}: {answer.message}")

        yield Together([on_host(host) for host in by_host if host in self.hosts])

    def phases(self, defers_monitoring: bool = False) -> list[Phase]:
        """Provides what the tiers need. A deployment ``defers_monitoring`` while there is nothing to monitor."""

        def configure() -> Calls[list[Work]]:
            return self.configure(monitors=not (defers_monitoring and self.is_first))

        return [self.compare, self.watch, self.issue_certificates, configure]

    def compare(self) -> list[Work]:
        self.run.record.unchanged = self.engine.platform.unchanged()
        return []

    def watch(self) -> Calls[None]:
        """Starts the probe if hosts change while an edge serves. If that fails, it is started again after the plan."""
        if not self.engine.probes or not is_watched(self.run, self.survey, self.hosts):
            return
        if not (yield from ask(kinds.Probe(do="start"))).failed:
            now = (yield from ask(kinds.Probe(do="baseline", hosts_change=bool(self.machines)))).time
            self.run.record.prober = self.hosts[0]
            self.run.record.times.append({"begin": now, "end": now, "tiers": [], "unavailable": []})

    def issue_certificates(self) -> Calls[list[Work]]:
        """Lets a new host install its packages meanwhile. A service's new certificate needs the roles after all."""
        if self.is_due and not self.runs_roles:
            yield from self.surroundings.issue_certificates()
            self.compare()
        found: list[Work] = []
        if moved := self.survey.readdressed:
            found.append(Tasks("address", moved, "Following a change of address"))
        if self.runs_roles:
            changed = ", ".join(self.changed)
            purpose = f"Setting up {changed}" if changed else "Checking the certificates and services"
            new = [host for host in self.changed if host in self.survey.empty and not self.run.dry]
            found.append(Tasks("certificates", self.hosts, purpose, {"new": [] if self.run.apart else new}))
        return found

    def configure(self, monitors: bool) -> Calls[list[Work]]:
        """Compares again, since a new certificate changes a host. Without a change it only pushes images."""
        if self.runs_roles:
            self.compare()
        if self.runs_roles:
            options = {"changed": self.changed, "systems": [] if self.run.apart else self.changed, "monitors": monitors}
            return [Tasks("hosts", self.hosts, options={**options, "machines": self.machines})]
        if self.is_due:
            yield from self.surroundings.before_rollout()
        elif (answer := (yield from ask(kinds.PushImages()))).failed:
            self.engine.problem(f"Nothing was changed. {answer.message}")
            yield from self.engine.end_if_failed()
        return []

    def read_facts(self) -> list[Work]:
        """Asks all hosts which applications they have, for a plan. Validation may have shown that none is left over."""
        if self.engine.only or not self.changed:
            return []
        return [Tasks("facts", [*self.hosts, *self.survey.others], "Looking for removed applications")]

    def ask_other_hosts(self) -> list[Work]:
        """Reads the facts of the hosts in no tier. The last application of one may have been removed."""
        return [Tasks("facts", others)] if self.is_due and (others := self.survey.others) else []

    def announce_leftovers(self) -> Calls[None]:
        lines = []
        for host, left in self.survey.leftovers.items():
            names = ", ".join(sorted({*left["members"], *left["jobs"]}))
            lines.append(f"{names}: removed from {host}. The data stay.")
        if lines:
            yield kinds.Say(lines=lines, plain=True)

    def install_other_packages(self) -> list[Work]:
        """Uses the time in which the first members start. Staging needs all processors, and the gates mostly wait."""
        return [Tasks("packages_rest", self.hosts)] if self.is_first else []

    # After the rollout

    def finish_clusters(self) -> list[Work]:
        """Restricts pods to the edge, which is updated after them, and removes the applications that are left over."""
        if not self.survey.clusters or not self.run.succeeded():
            return []
        return [Tasks("finish_clusters", self.hosts[:1], options={"unrestricted": unrestricted(self.run)})]

    def remove_leftovers(self) -> list[Work]:
        """Waits for the rollout's success: the edge has dropped the routes by then, and no rollback needs them."""
        survey = self.survey
        if not self.run.succeeded() or not (survey.leftovers or survey.left_in_clusters or survey.is_narrowed):
            return []
        names = [*(name for left in survey.leftovers.values() for name in left["members"]), *survey.left_in_clusters]
        gone = [name for name in dict.fromkeys(names) if name not in self.run.catalog]
        # Each firewall may have a rule for them.
        hosts = list(dict.fromkeys([*self.hosts, *survey.leftovers]))
        providers = []
        for name, entry in self.run.catalog.items() if gone or survey.is_narrowed else ():
            if entry["offers"] and "settle" in entry["hooks"]:
                providers.append({"name": name, "role": entry["role"], "host": entry["hosts"][0]})
        options = {"left": survey.leftovers, "gone": gone, "providers": providers}
        return [Tasks("remove_apps", hosts, "Removing applications and their rights", options)]

    def remove_stores(self) -> Calls[None]:
        """Removes the members of stores that have left. While a host has one, every run sets up all hosts."""

        def on_host(host: str, names: t.Sequence[str]) -> Calls[None]:
            for name in names:
                answer = yield from ask(kinds.RemoveMember(tier=name, root=self.engine.root_of(host), host=host))
                if answer.failed:
                    self.engine.warnings.append(f"{name} was not removed from {host}: {answer.message}")
                elif answer.changed:
                    yield kinds.Say(lines=[f"{name}: removed from {host}. The data stay."], plain=True)

        if self.run.succeeded() and not self.run.dry:
            yield Together([on_host(host, names) for host, names in self.survey.left_stores.items()])

    def forget_clusters(self) -> Calls[None]:
        """Keeps the list after a failure, which may have left applications in a cluster."""
        if self.run.succeeded():
            yield from self.write("clusters.json", self.survey.clusters_after)

    def provide_services(self) -> Calls[list[Work]]:
        """Provides what needs the tiers: public certificates are ordered through the edge, and backups log in."""
        if not self.runs_roles:
            if self.is_due:
                yield from self.surroundings.after_rollout()
            return []
        options = {"changed": self.changed, "is_first": self.is_first, "succeeded": self.run.succeeded()}
        return [Tasks("services", self.hosts, options=options)]


def is_watched(run: Run, survey: Survey, hosts: t.Iterable[str]) -> bool:
    """Tells whether some of the hosts are about to be set up while an edge serves visitors."""
    edges = [name for name, entry in run.catalog.items() if entry["kind"] == "edge"]
    serves = any(map(survey.has_member, edges)) and not survey.readdressed
    return serves and not run.dry and not run.apart and not set(hosts) <= set(run.record.unchanged.systems)


def unrestricted(run: Run) -> list[str]:
    """Returns the applications whose pods can be restricted to the edge, now that all its members are updated."""
    remote = {name: entry["hosts"][0] for name, entry in run.catalog.items() if entry["remote"]}
    if not remote or run.dry or run.silent() or not run.succeeded():
        return []
    return [name for name, host in remote.items() if run.staged(name, host).get("unrestricted")]
