# SPDX-License-Identifier: GPL-3.0-or-later
"""What a run knows of the applications: what the hosts run, what the inventory asks for, and which are held."""

from __future__ import annotations

import contextlib
import functools
import typing as t

from ansible.errors import AnsibleError

from ....module_utils._release.model import NEW
from ..._apps import known_clusters, left_data, ownership, relatives
from ..._apps.inventory import Applications, former_clusters, reported_by
from ..._apps.leftovers import fact_of, leftovers, removed
from ..._apps.load import clusters_of
from ..._apps.records import VOLUMES, data_names_of
from ..._backup import sharing
from ..._base.playbook_options import names_in
from ..._catalog.catalog import managed_hosts, on_host, unplaced
from ..._catalog.sources import own_sources
from ..._state import deployed_stores
from ..model import Plan, Values
from ..planning.objections import HELD
from ..run.survey import Survey
from ..sequences import teardown
from .variables import Variables


class Deployed:
    def __init__(self, inputs: Variables) -> None:
        self.inputs = inputs

    @functools.cached_property
    def applications(self) -> Applications:
        return Applications(self.inputs.raw, self.inputs.templar)

    @functools.cached_property
    def reports(self) -> dict[str, Values]:
        return reported_by(self.inputs.raw)

    @functools.cached_property
    def running(self) -> ownership.Running:
        return {host: report["apps"] for host, report in self.reports.items()}

    @property
    def validated(self) -> ownership.Wanted | None:
        """The records that validation has made, if it has run."""
        return t.cast(ownership.Wanted | None, (self.inputs.raw.get("validate_checked") or {}).get("applications"))

    def option(self, name: str) -> list[str]:
        return names_in(self.inputs.variables.get(name))

    def is_resumed(self, name: str) -> bool:
        return bool({name, "all"} & set(self.option("resume_apps")))

    @property
    def held(self) -> list[str]:
        """The applications that have to stay stopped. Before the lock is taken, only validation has asked."""
        if self.inputs.run.record.is_loaded:
            return self.inputs.run.held(self.option("resume_apps"))
        marked = {name for report in self.reports.values() for name in report.get("held", ())}
        return [name for name in self.inputs.catalog if name in marked and not self.is_resumed(name)]

    def survey(self) -> Survey:
        inputs, members = self.inputs, {}
        hostvars, is_limited = inputs.raw["hostvars"], bool(inputs.left_out)
        for host in inputs.managed:
            if "tiers" in (found := inputs.inspected(host).get("applications", {})):
                members[host] = [*found["tiers"], *found.get("apps", ())]
        own = {host: hostvars.raw_get(host) for host in inputs.groups["all"]}
        managed = managed_hosts(inputs.catalog, inputs.groups)
        return Survey(
            members,
            is_first=not is_limited and all(members.get(host) == [] for host in inputs.managed),
            deployed_stores=deployed_stores.read(str(inputs.variables["inventory_dir"])),
            readdressed=[host for host in inputs.managed if inputs.inspected(host).get("former_address")],
            others=[host for host in own if host not in managed and host not in inputs.left_out],
            clusters=[] if is_limited else self.cluster_names(),
            leftovers=leftovers(inputs.catalog, {host: fact_of(own[host]) for host in own}),
            removals=self.removals(own),
            left_stores=self.left_stores(),
            left_in_clusters=[name for host in own for name in own[host].get("__app_kubernetes_removed", ())],
            is_narrowed=self.is_narrowed(),
            former=self.former(),
            clusters_before=self.cluster_lists(has_ended=False),
            clusters_after={} if is_limited else self.cluster_lists(has_ended=True),
        )

    def removals(self, hostvars: t.Mapping[str, Values]) -> list[str]:
        """Returns the applications that a deployment would remove from the hosts and the clusters."""
        records = {name: record for apps in self.running.values() for name, record in apps.items()}
        names = {name for host in hostvars for name in self.running.get(host, ())}
        names.update(row["name"] for own in hostvars.values() for row in own.get("app_kubernetes_left", ()))
        names.update(records.keys() & self.inputs.catalog.keys())
        return removed(self.inputs.catalog, {name: records.get(name, {}) for name in names})

    def left_stores(self) -> dict[str, list[str]]:
        """An inventory that accepts TIER_LEFT wants them to run."""
        inputs, left = self.inputs, {}
        for host in inputs.managed:
            tiers = inputs.inspected(host).get("applications", {}).get("tiers", ())
            wanted = on_host(inputs.catalog, host)
            if names := [name for name in tiers if name not in wanted]:
                left[host] = names
        if not left or "TIER_LEFT" in inputs.variables.get("platform_accept_risks", ()):
            return {}
        return teardown.left_stores(unplaced(own_sources()), inputs.groups, left)

    def stranded(self) -> dict[str, list[str]]:
        """Returns by application the removed stores without which its running release fails."""
        found: dict[str, set[str]] = {}
        for apps in self.running.values():
            for name in apps.keys() & self.option("leave_data"):
                found.setdefault(name, set()).update(set(apps[name].get("uses", ())) - self.inputs.catalog.keys())
        return {name: sorted(stores) for name, stores in found.items() if stores}

    def former(self) -> dict[str, left_data.Former]:
        """The new list of data without an owner, for each host that has another."""
        if self.validated is None:
            return {}
        noted = {host: report.get("former", {}) for host, report in self.reports.items()}
        former = left_data.former_after(noted.values(), self.running, self.validated, self.option("forget_data"))
        return {host: former for host, own in noted.items() if own != former and host in self.inputs.managed}

    def cluster_names(self) -> list[str]:
        """Those of the inventory, and those that only the hosts know."""
        inventory = self.applications.inventory
        return [*clusters_of(inventory)[0], *former_clusters(inventory)]

    def cluster_lists(self, has_ended: bool) -> dict[str, known_clusters.Listed]:
        """The new list of clusters, for each host that needs one."""
        lists = known_clusters.by_host(self.reports)
        if not any(lists.values()) and not any(entry["remote"] for entry in self.inputs.catalog.values()):
            return {}
        final = known_clusters.wanted(clusters_of(self.applications.inventory)[0], self.inputs.catalog)
        return known_clusters.to_write(lists, final, has_ended)

    def is_narrowed(self) -> bool:
        """Whether accounts and firewalls have to be narrowed once the old releases have stopped."""
        uses = {name: entry["uses"] for name, entry in self.inputs.catalog.items()}
        return left_data.is_narrowed(self.running, self.validated or {}, uses)

    def sharing(self) -> dict[str, sharing.Group]:
        """The hosts know the volumes that an image declares."""
        data = {}
        for name in data_names_of(self.inputs.catalog):
            data[name] = list(self.applications.wanted(name, None)["data"])
            for apps in self.running.values():
                data[name] += apps.get(name, {}).get("data", ())
            # A store may have left the inventory with this run.
            kept = [item for item in data[name] if item["tier"] == VOLUMES or item["tier"] in self.inputs.catalog]
            data[name] = [item for item in kept if not self.is_derived(item["tier"])]
        return sharing.groups(self.inputs.catalog, data)

    def groups(self) -> Values:
        """The applications that are one release or have one recovery point, and the `order` that each entry states."""
        catalog = self.inputs.catalog
        has_points = not self.inputs.run.back_to and float(self.inputs.variables["rollout_recovery_point_seconds"])
        found = {"sharing": self.sharing() if has_points else {}}
        if not any("migrate" in catalog[name]["hooks"] for name in data_names_of(catalog)) or self.inputs.run.back_to:
            return {**found, "relatives": [], "orders": {}}
        apps = self.applications.outlines
        marks = {name: self.applications.marks(name) for name in apps}
        orders = {name: app["order"] for name, app in apps.items()}
        return {**found, "relatives": relatives.groups_of(marks), "orders": orders}

    def is_derived(self, name: str) -> bool:
        """Whether the data of a service follow from another tier's."""
        catalog = self.inputs.catalog
        follows = name in catalog and catalog[name]["backup"]["follows"]
        return bool(follows and follows["tier"] in catalog and self.inputs.flag(follows["when"], True))

    def starts_empty(self, name: str) -> bool:
        """Whether no member of a service has ever run. One whose data follow from another tier fills itself."""
        entry = self.inputs.catalog[name]
        if self.is_derived(name):
            return False
        members = [self.inputs.run.staged(name, host) for host in entry["hosts"]]
        return all(member.get("state") == NEW and not member.get("current") for member in members)

    def refusals(self, plan: Plan) -> list[str]:
        """Validation may not have run, and may not have known the volumes that an image declares."""
        changing = [name for name, planned in plan["tiers"].items() if planned["new"] or planned["roll"]]
        run = self.inputs.run
        if run.back_to or run.apart:
            return []
        apps = self.applications.outlines
        empty = [name for name in changing if name not in apps and self.starts_empty(name)]
        # They cannot be staged. One that has got another name is among them, since its image has the old one.
        unbuilt = [name for name in plan["tiers"] if name in apps and apps[name]["build"] and not apps[name]["image"]]
        if not empty and not unbuilt and not apps.keys() & changing:
            return []
        wanted = {name: self.applications.wanted(name, None) for name in apps}
        found = [self.not_built(name, wanted) for name in unbuilt]
        asked = {*self.option("leave_data"), *self.held, *filter(self.is_resumed, apps)}
        found += ownership.emptied(empty, self.running, wanted, asked)
        for name in wanted.keys() & changing:
            # Staging has reported an image that cannot be had.
            with contextlib.suppress(AnsibleError):
                wanted[name] = self.applications.wanted(name, self.applications.image_of(name).volumes)
        for problem, _host in ownership.problems(self.running, wanted, self.option("leave_data")):
            if problem.app in (*changing, *unbuilt):
                found.append(f"{problem.variable} {problem.problem}. {problem.fix}")
        return list(dict.fromkeys(found))

    def not_built(self, name: str, wanted: ownership.Wanted) -> str:
        """The plan of a single application has not asked the hosts which ones they run."""
        former_name = "OLD_NAME"
        for apps in self.running.values():
            for former, old in apps.items():
                if former not in wanted and "data" in old and ownership.successor_of(old, self.running, wanted) == name:
                    former_name = former
        rename = f"change it back and run `corrente rename {former_name} {name}`"
        return f"{name} is not built yet. `corrente deploy` builds it. If you have changed its name, {rename}."

    def remarks(self, plan: Plan) -> list[str]:
        """Why an application stays as it is, or changes although `deploy_app` names another one."""
        remark = "waits for its data." if self.inputs.flag("__recovery_holds") else HELD
        found = [f"{name} {remark}" for name in self.held if name in plan["tiers"]]
        for name, stores in self.stranded().items():
            found.append(f"{name} may fail until its new release serves, because {', '.join(stores)} is removed.")
        only = self.inputs.variables.get("deploy_app", "")
        for name in self.applications.outlines if only else ():
            planned = plan["tiers"].get(name)
            if name == only or not planned or not (planned["new"] or planned["roll"]):
                continue
            if name in relatives.companions(only, self.applications.outlines):
                found.append(f"{name} changes too, because it runs the migration of the code of {only}.")
            else:
                causes = "its routes, services or size, or settings that all applications share, have changed"
                found.append(f"{name} changes too, because it is new or {causes}.")
        return found
