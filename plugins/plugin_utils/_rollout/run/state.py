# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells what a run has come to so far, from its record and the facts of its hosts."""

from __future__ import annotations

import dataclasses
import typing as t

from ....module_utils._desired import reconcile
from ....module_utils._desired.model import Desired
from ..._catalog.catalog import Catalog, Groups, managed_hosts, rolled
from ..._catalog.probes import is_new
from ..calls.answers import ProbeAnswer
from ..model import HOST, PROBE, RECORD, Ending, Entry, Json, Outcome, Part, Plan, Rollout, Staged, Subject, Tiers, Values
from ..planning.members import OUTSIDE, SILENT
from .record import Record

DONE: t.Final = "done"
# The member is on an older release again, or has failed and is not back either.
BACK: t.Final = "back"
FAILED: t.Final = "failed"
# A host cannot be reached. A gate cannot tell, or the member could not go yet. These two roll nothing back.
LOST: t.Final = "lost"
UNCLEAR: t.Final = "unclear"


class Verdict(t.TypedDict):
    title: str
    good: bool
    causes: list[str]
    changes: list[str]


def selected(catalog: Catalog, name: str = "") -> Catalog:
    """Returns the tiers that a run is about: one with its parts, or all that have releases."""
    return {tier: entry for tier, entry in rolled(catalog).items() if name in ("", tier, entry.get("part_of"))}


def concerned(catalog: Catalog, groups: Groups, name: str = "") -> list[str]:
    """Returns the hosts that a run connects to. For one application: its own, and the edge's if it has routes."""
    tiers, managed = list(selected(catalog, name).values()), managed_hosts(catalog, groups)
    if not name or not tiers or any(entry["kind"] != "application" for entry in tiers):
        return managed
    tiers += [entry for entry in catalog.values() if entry["kind"] == "edge" and any(each["routes"] for each in tiers)]
    return [host for host in managed if any(host in entry["hosts"] for entry in tiers)]


@dataclasses.dataclass
class Run:
    """Answers questions about a run. ``facts`` has the variables of all hosts. A ``dry`` run changes nothing.

    With ``apart`` a failure concerns its own tier only. The run goes on without the hosts that are ``off``.
    """

    catalog: Tiers
    facts: t.Mapping[str, Values]
    record: Record
    apart: bool = False
    dry: bool = False
    off: t.Sequence[str] = ()

    @property
    def rollout(self) -> Rollout:
        return t.cast(Rollout, self.record.rollout)

    @property
    def plan(self) -> Plan:
        return self.rollout.get("plan", Plan(changes=0, refused=[], left=[], tiers={}, text="", table=[]))

    @property
    def back_to(self) -> str:
        """Returns the release set that rollback.yml leads to."""
        return str(self.rollout.get("back_to", ""))

    @property
    def back_sets(self) -> t.Mapping[str, str]:
        """Returns by tier, the set that the rollback leads to."""
        return self.rollout.get("back_sets", {})

    @property
    def desired(self) -> Desired:
        return self.record.desired

    @property
    def outcomes(self) -> dict[tuple[Subject, str], Outcome]:
        """Returns the outcomes by subject and host. A turn that was begun and never ended has lost its host."""
        ended = t.cast("dict[tuple[Subject, str], Outcome]", self.record.outcomes)
        return {**ended, **dict.fromkeys(self.abandoned, LOST)}

    @property
    def abandoned(self) -> list[tuple[Subject, str]]:
        return list(self.record.begun)

    def silent(self) -> set[str]:
        """Returns the hosts that are off, and those of members that did not answer while they were staged."""
        found = set(self.off)
        for planned in self.plan["tiers"].values():
            found.update(host for host, member in planned["members"].items() if member["state"] == SILENT)
        return found

    def listed(self, host: str, fact: str) -> t.Sequence[str]:
        return self.facts[host].get(fact) or ()

    def added(self, fact: str) -> list[str]:
        """Returns the sentences that playbooks and hooks have added to a fact of any host."""
        return [sentence for host in self.facts for sentence in self.listed(host, fact)]

    def staged(self, tier: str, host: str) -> Staged:
        return t.cast(Staged, self.facts[host].get(f"{self.catalog[tier]['prefix']}_release") or {})

    def hosted(self, host: str) -> list[Entry]:
        return [entry for entry in self.catalog.values() if host in entry["hosts"]]

    def present(self, tier: str) -> list[str]:
        return [host for host in self.catalog[tier]["hosts"] if host not in self.off]

    def edges(self) -> list[str]:
        """Returns the hosts of the edge that are not off."""
        return [host for name, entry in self.catalog.items() if entry["kind"] == "edge" for host in self.present(name)]

    def left_behind(self, tier: str) -> list[str]:
        """Returns the members that stay stopped during a rollback, because they lack its release."""
        members = {host: self.staged(tier, host) for host in self.present(tier)} if self.back_to else {}
        return [host for host, told in members.items() if told.get("state") == OUTSIDE]

    def answering(self, tier: str) -> list[str]:
        return [host for host, member in self.plan["tiers"][tier]["members"].items() if member["state"] not in (SILENT, OUTSIDE)]

    @property
    def has_lock(self) -> bool:
        return self.record.has_lock

    def is_limited(self, tier: str) -> bool:
        """Tells whether members of the tier stay as they are, because of --limit or because their host is off."""
        return any(member["state"] == OUTSIDE for member in self.plan["tiers"][tier]["members"].values())

    def ends(self, tier: str = "") -> set[Outcome]:
        """Returns the outcomes that count for a tier, or all of them."""
        alone = tier and (self.apart or tier in self.restaged)
        own = {subject for subject, _host in self.outcomes if subject.updated == tier} | {PROBE, RECORD}
        return {outcome for (subject, _host), outcome in self.outcomes.items() if not alone or subject in own}

    @property
    def new_applications(self) -> list[str]:
        return [tier for tier, planned in self.plan["tiers"].items() if self.catalog[tier]["kind"] == "application" and is_new(planned)]

    def held_up(self) -> list[str]:
        """Returns the edge, if only new applications have failed and its other changes depend on no other tier."""
        failed = {subject.updated for (subject, _host), outcome in self.outcomes.items() if outcome != DONE}
        if self.apart or self.dry or not failed or not failed <= set(self.new_applications):
            return []
        found = []
        for tier, planned in self.plan["tiers"].items():
            entry = self.catalog[tier]
            if entry["backend"] and (planned["new"] or planned["roll"]) and tier not in self.new_applications:
                # It keeps its old release, which may need its old routes.
                return []
            if entry["remote"] and not entry["backend"] and tier in self.new_applications:
                # It may be moving to a gateway, and the edge has to keep its routes to the old place.
                return []
            if "without_routes" in entry["hooks"] and planned["roll"] and not planned["new"]:
                found.append(tier)
        return found

    @property
    def restaged(self) -> list[str]:
        """Returns the tiers that the hook without_routes has staged again. Only their own failures stop them."""
        tiers = [tier for tier, planned in self.plan["tiers"].items() if planned["roll"] and "without_routes" in self.catalog[tier]["hooks"]]
        return [tier for tier in tiers if all(self.facts[host].get("rollout_restaged") for host in self.plan["tiers"][tier]["roll"])]

    def stopped(self, tier: str = "") -> bool:
        """Tells whether nothing more may be begun."""
        return bool(self.plan["refused"] or self.ends(tier) - {DONE})

    def rolls_back(self, tier: str = "") -> bool:
        return bool(self.ends(tier) & {BACK, FAILED}) or self.lacks_migration(tier)

    def relatives(self, tier: str) -> list[str]:
        """Returns the other applications that are one release with this one."""
        return [name for group in self.record.relatives if tier in group for name in group if name != tier]

    def lacks_migration(self, tier: str) -> bool:
        """Tells whether the migration of a relative has failed. This one has come first only if `order` says so."""
        failed = {subject for (subject, _host), outcome in self.outcomes.items() if outcome == UNCLEAR}
        return any(Subject(name, Part.EXPANSION) in failed for name in self.relatives(tier))

    def problems(self) -> list[str]:
        """Returns everything that makes the run fail."""
        told = [*self.added("rollout_problems"), *self.record.problems]
        named = [(each.tier if each.part is Part.EXPANSION else each, host) for each, host in self.abandoned]
        lost = [f"{name}: {host} cannot be reached any more." for name, host in named]
        return list(dict.fromkeys([*told, *lost, *self.plan["refused"], *self.plan["left"], *self.not_applied()]))

    def not_applied(self) -> list[str]:
        """Returns the planned changes whose turn never came, since the run had stopped."""
        if self.apart or self.dry or not self.ends() - {DONE}:
            return []
        found, begun = [], {subject for subject, _host in self.outcomes}
        for tier, planned in self.plan["tiers"].items():
            hosts = [*planned["new"], *planned["roll"]]
            if tier in self.restaged:
                unrouted = ", ".join(name for name in self.new_applications if self.catalog[name]["routes"])
                found += [f"Not applied: the routes of {unrouted}. A new application gets its routes in a run that succeeds."] if unrouted else []
            elif hosts and HOST not in begun and all(subject.updated != tier for subject in begun):
                changes = "; ".join(dict.fromkeys(planned["members"][host]["why"] or planned["members"][host]["state"] for host in hosts))
                found.append(f"Not applied: {tier} on {', '.join(hosts)}. {self.why_left(tier)}\n{changes}")
        return found

    def why_left(self, tier: str) -> str:
        if tier in self.held_up():
            names = ", ".join(self.new_applications)
            return f"Without the routes of {names} it could drop a route that works now. Fix the new application or remove its entry, and run site.yml again."
        return "The run stopped before its turn."

    def notes(self) -> list[str]:
        """Returns what steps have to say that is no problem, such as the evidence of a canary."""
        return [*self.record.notes, *self.added("rollout_notes")]

    def succeeded(self) -> bool:
        return not self.stopped() and not self.problems()

    def has_rolled_out(self) -> bool:
        """Tells whether all members have been updated and have passed, whatever has failed after that."""
        return self.ends() == {DONE} and not self.plan["refused"] and all(map(self.has_passed, self.plan["tiers"]))

    def passed(self, host: str) -> list[str]:
        """Returns the tiers whose release on a host becomes the last known good one, also if a host was lost later."""
        done = [subject for (subject, _host), outcome in self.outcomes.items() if outcome == DONE]
        good = {subject.tier for subject in done if subject.part is Part.WHOLE}
        younger = self.listed(host, "rollout_younger")
        kept = [tier for tier in self.plan["tiers"] if not self.rolls_back(tier if tier in self.restaged else "")]
        kept = [tier for tier in kept if not self.lacks_migration(tier)]
        return [tier for tier in kept if tier in good and host in self.answering(tier) and tier not in younger]

    def has_passed(self, tier: str) -> bool:
        """Tells whether a tier's members have passed their final gate, or have needed no turn."""
        if any(subject.updated == tier for subject, _host in self.outcomes):
            return any(tier in self.passed(host) for host in self.answering(tier))
        planned = self.plan["tiers"][tier]
        return not (planned["new"] or planned["roll"] or self.stopped(tier))

    def held(self, resumed: t.Collection[str]) -> list[str]:
        """Returns the applications that have to stay stopped, unless they are ``resumed``."""
        marked = {*self.desired.held, *(name for host in self.record.observed.values() for name in host.unrecorded)}
        return [name for name in self.catalog if name in marked and name not in resumed and "all" not in resumed]

    def out_of_line(self) -> set[str]:
        """Returns the applications that a deployment has to look at, even if the inventory has not changed."""
        apps, hosts = self.desired.apps, self.record.observed
        found = {name for name, app in apps.items() if app.coming or reconcile.of_members(name, app, hosts)}
        for host, seen in hosts.items():
            members = {name: member for name, member in seen.members.items() if name in apps}
            found |= {name for name in members if reconcile.fenced_releases(apps[name], host, members[name])}
        return found - set(self.held(())) - set(self.record.unchanged.alone)

    def good_set(self, tier: str) -> str:
        """Returns the name under which a member records the release that has passed."""
        return self.record.announced.get(tier) or self.back_sets.get(tier) or self.back_to or self.rollout["run"]

    def witnesses(self) -> list[str]:
        """Returns the hosts whose journals belong in the report: changed members, and the edge that drains them."""
        changed = [host for planned in self.plan["tiers"].values() for host in (*planned["new"], *planned["roll"])]
        return list(dict.fromkeys(changed + [host for entry in self.catalog.values() if entry["kind"] == "edge" for host in entry["hosts"]]))

    def verdict(self) -> Verdict:
        """Returns what heads the report: the outcome, the first line of each cause, and what was to change."""
        ends, back = self.ends(), bool(self.back_to)
        if self.succeeded():
            title = "Rolled back as asked" if back else "Succeeded"
        elif self.has_rolled_out():
            title = "All members were updated, with a problem"
        else:
            title = "Failed, and not all of it was rolled back" if FAILED in ends else "Failed and rolled back" if BACK in ends else "Stopped before its end"
        changes = [line for line in self.plan["text"].splitlines() if not line.startswith(" ")] + self.notes()
        return {"title": title, "good": self.succeeded(), "causes": [problem.partition("\n")[0] for problem in self.problems()], "changes": changes}

    def ending(self, report: Json) -> Ending:
        """Returns what people are notified of. `report` is the probe's."""
        probe = ProbeAnswer(report)
        findings = [*self.problems(), *probe.exceeded]
        if findings and self.record.done:
            findings.insert(0, f"{self.record.done} What follows has failed after that.")
        asked_back = bool(self.back_to) and not findings
        blind = [f"Not measured from the beginning: {title}" for title in probe.blind]
        # The first line of each finding: the others come from logs, and may hold what is not for everybody.
        lines = [finding.partition("\n")[0] for finding in findings]
        return {
            "findings": findings,
            "event": "rolled_back" if BACK in self.ends() or asked_back else "failed" if findings else "succeeded",
            "text": "\n".join(lines or [self.plan["text"], *self.notes(), *self.record.left, *blind, *probe.noticed]),
            "notifies": bool(findings or self.plan["changes"]),
        }
