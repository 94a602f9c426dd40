# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the turns of a rollout, of its dry run and of its rollback, in their order."""

from __future__ import annotations

import dataclasses
import typing as t

from ....module_utils._gate.contract import BEFORE, FINAL, PREFLIGHT
from ....module_utils._release.model import CHANGED, CURRENT, NEW, RELOAD
from ..._apps.tier import PAGES, ROLE
from ..._catalog.probes import is_new
from ..desired.adoption import images_of
from ..desired.intent import is_recorded
from ..model import (
    BACK,
    CHORE,
    CLUSTER,
    DRY_RUN,
    FORWARD,
    MEMBER,
    MIGRATION,
    OLDER,
    RESTART,
    REVERT,
    START,
    Entry,
    Part,
    PlannedTier,
    Staged,
    Subject,
    Target,
    Turn,
)
from ..planning.members import OUTSIDE, Reported, observer_of
from ..run.place import needs_tasks
from ..run.state import DONE, FAILED, UNCLEAR, Run
from ..steps import steps
from ..steps.steps import Step
from . import migrations, parallel, points, release
from .release import hook

Members = t.Mapping[str, Staged]


def turn(kind: str, tier: str, hosts: t.Iterable[str], taken: t.Sequence[Step], way: str = FORWARD) -> Turn:
    ends = [dataclasses.replace(step, state="expired") for step in taken if isinstance(step, steps.Silence)]
    return Turn(kind, tier, list(hosts), taken, way=way, always=ends)


def chore(tier: str, host: str, taken: t.Sequence[Step], way: str = FORWARD) -> list[Turn]:
    return [turn(CHORE, tier, [host], taken, way=way)] if taken else []


def backups(state: str, entries: t.Iterable[Entry], hurried: bool = False) -> list[Step]:
    """Holds or resumes the backups of those tiers that have any."""
    tiers = [entry["name"] for entry in entries if entry["backup"]["driver"]]
    return [steps.Backups(state=state, of=tiers, hurried=hurried)] if tiers else []


def member_turn(run: Run, tier: str, staged: Members, taken: list[Step], way: str, seen: t.Sequence[str]) -> Turn:
    """Returns the turn that gives the ``staged`` members their releases. This run has updated the ``seen`` before."""
    entry, planned, first = run.catalog[tier], run.plan["tiers"][tier], next(iter(staged.values()))
    members = {}
    for host, told in staged.items():
        members[host] = Target(told["release"], told.get("current") or "", planned["members"][host]["stays"])
    undrain = hook(steps.Undrain, entry, hurried=True, unchecked=True)
    found = dataclasses.replace(
        turn(MEMBER, tier, staged, taken, way),
        members=members,
        prefix=entry["prefix"],
        peers=run.present(tier),
        seen=list(seen),
        unrelated=[rule["code"] for rule in entry["gate"]["findings"] if rule["unrelated"]],
        unavailable=[tier] if planned["unavailable"] and first["state"] != RELOAD else [],
    )
    # It keeps `always`, and so ends what the failed turn has begun.
    back = release.member_steps(entry, first, REVERT)
    revert = dataclasses.replace(found, steps=back, way=REVERT, seen=[*seen, *staged], undrain=undrain)
    compares = any(isinstance(step, steps.Pages) for step in taken)
    replaces = bool(first.get("starts_first")) and first["state"] != RELOAD
    # A release that has failed a comparison gets no further visitor.
    if (compares and replaces) or any(map(steps.is_beside, taken)):
        undrain = hook(steps.Undrain, entry, hurried=True, unchecked=True, old_only=True)
    if (replaces or compares) and entry["role"] == ROLE and steps.Drain.name in entry["hooks"]:
        found = dataclasses.replace(found, withdraw=[release.step(steps.Drain, entry, unchecked=True)])
    return dataclasses.replace(found, undrain=undrain, replaces=replaces, revert=None if way == BACK else revert)


def canary_of(planned: PlannedTier, host: str) -> str:
    if host != planned["canary"]:
        return ""
    return release.PEERS if planned["compared"] else release.LOCAL


def is_down(planned: PlannedTier) -> bool:
    """Tells whether the only member serves nobody. A gate before its change would wait for what only that fixes."""
    return [member.get("broken") for member in planned["members"].values()] == [True]


def has_unwatched(run: Run, tier: str, rolled: t.Container[str]) -> bool:
    """Tells whether a cluster relies on a member that this run or a killed one has started, with no gate after it."""
    others = [run.staged(tier, host) for host in run.catalog[tier]["hosts"] if host not in rolled]
    is_cluster = run.catalog[tier]["kind"] != "application"
    return is_cluster and any(staged.get("state") == NEW or is_unchecked(staged) for staged in others)


def with_gate_times(taken: t.Sequence[Step], lasting: bool, brief: bool) -> list[Step]:
    """Makes the gate before the switch ``lasting``, and the one after it ``brief``."""
    found: list[Step] = []
    for step in taken:
        if lasting and isinstance(step, steps.Gate) and step.phase == BEFORE and not step.reloads:
            found.append(dataclasses.replace(step, lasting=True))
        elif brief and isinstance(step, steps.Gate) and step.awaits == "health":
            found.append(dataclasses.replace(step, brief=True))
        else:
            found.append(step)
    return found


def member_turns(run: Run, tier: str, staged: Members, way: str, together: bool) -> list[Turn]:
    """Returns one turn a member, or one for those that go together or in a batch, and have equal steps."""
    entry, planned = run.catalog[tier], run.plan["tiers"][tier]
    groups: list[tuple[list[Step], dict[str, Staged]]] = []
    # Whether a member has been watched with the release. A reload or a restart shows nothing of a new one.
    is_watched = False
    for host, told in staged.items():
        canary = canary_of(planned, host)
        is_first = way == FORWARD and is_other_release(told) and not (is_watched or told.get("only_scales"))
        compares = is_first and PAGES in entry["hooks"]
        taken = release.member_steps(entry, told, way, together or is_down(planned), canary, compares)
        lasting = not groups and way == FORWARD and has_unwatched(run, tier, staged)
        # An application's earlier release has passed its gates, so a rollback waits only until it is ready.
        returns = way != FORWARD and entry["role"] == ROLE
        brief = not together and (is_watched or returns or (way == FORWARD and canary == release.PEERS))
        taken = with_gate_times(taken, lasting, brief)
        has_room = is_watched and groups and len(groups[-1][1]) < planned.get("batch", 1)
        if (together or has_room) and groups and groups[-1][0] == taken:
            groups[-1][1][host] = told
        else:
            groups.append((taken, {host: told}))
        # A singleton's standby does not run the release.
        is_watched |= is_other_release(told) and not entry["update"]["singleton"]
    seen, found = list(planned["new"]), []
    for taken, members in groups:
        found.append(member_turn(run, tier, members, taken, way, [] if way == BACK else seen))
        seen += members
    return found


def is_other_release(staged: Staged) -> bool:
    return staged.get("state") in (NEW, CHANGED) and staged.get("release") != staged.get("current")


def last_good(staged: Staged) -> str:
    return str(staged["proven"][0]["release"]) if staged.get("proven") else ""


def is_unchecked(staged: Staged) -> bool:
    """Tells whether a killed run has left a member with a release that no final gate has checked."""
    return bool(staged.get("current")) and last_good(staged) != staged["current"]


def migration(run: Run, entry: Entry, phase: str, vital: bool = False, unchecked: bool = False) -> list[Step]:
    """Returns the step for a phase. An application's rollback runs only `plan`, so it leaves the data as they are."""
    hooked = hook(steps.Migrate, entry, migrate=phase, vital=vital, unchecked=unchecked)
    if entry["role"] != ROLE and not entry["remote"]:
        return hooked
    if phase == "expand":
        return [] if run.back_to else hooked
    file = steps.Migrate.name if entry["remote"] else ""
    step = release.step(steps.Migrate, entry, migrate=phase, hook=file, vital=vital, unchecked=unchecked)
    is_due = bool(run.back_to) if phase == "plan" else not run.back_to
    return [step] if is_due and step.key in entry["hooks"] else []


def after_migration(run: Run, entry: Entry) -> list[Step]:
    """Returns the steps that notify an application's services. Even a failed command may have migrated a part."""
    found: list[Step] = []
    for name in entry["uses"] if entry["role"] == ROLE or entry["remote"] else ():
        service = run.catalog.get(name)
        told = steps.AfterMigration(tier=entry["name"], prefix=entry["prefix"], service=name)
        if service and told.name in service["hooks"]:
            found.append(dataclasses.replace(told, role=service["role"], hook=told.name))
        elif service and service["offers"] and service["offers"]["after_migration"]:
            found.append(told)
    return found


def change_turns(run: Run, tier: str) -> list[Turn]:
    """Returns the turns that expand the data, start the members that do not run, and update the others."""
    entry, planned = run.catalog[tier], run.plan["tiers"][tier]
    new = {host: run.staged(tier, host) for host in planned["new"]}
    roll = {host: run.staged(tier, host) for host in planned["roll"]}
    way = OLDER if run.back_to else FORWARD
    found = []
    changing = points.migrating_members(run, tier)
    if changing and (expand := migration(run, entry, "expand", vital=True)):
        notices = after_migration(run, entry)
        found.append(Turn(CHORE, tier, changing[:1], [points.LOCK, *expand], part=Part.EXPANSION, always=notices))
    if new:
        # They start together, as a new cluster needs it. Nothing runs there that could be taken down.
        taken = [steps.Lock(), release.switch(entry, way)]
        start = member_turn(run, tier, new, taken, way, [])
        found.append(dataclasses.replace(start, kind=START))
    if roll:
        found += chore(tier, planned["roll"][0], backups("held", [entry]) + hook(steps.ConfigureNew, entry))
        found += member_turns(run, tier, roll, way, planned["together"])
        found += chore(tier, planned["roll"][-1], backups("resumed", [entry]))
    return found


def cluster_turns(run: Run, tier: str, configures: bool) -> list[Turn]:
    """Returns the turns that configure the cluster and, after a change, ask the final gate and migrate the data."""
    entry, planned, answering = run.catalog[tier], run.plan["tiers"][tier], run.answering(tier)
    if not answering:
        return []
    staged = [run.staged(tier, host) for host in answering]
    is_new_set = tier in run.record.announced and run.record.announced[tier] != run.desired.apps[tier].set
    changed = not run.dry and bool(planned["new"] or planned["roll"] or is_new_set or any(map(is_unchecked, staged)))
    # A dry run cannot ask a cluster that does not run yet.
    configures = configures and not (run.dry and staged[0]["state"] == NEW)
    configure = hook(steps.Configure, entry, vital=True) if configures else []
    whole = Turn(CLUSTER, tier, answering[:1], configure, part=Part.WHOLE, peers=run.present(tier), proves=changed)
    # A singleton job has a timer on each of its hosts, since it may move there.
    standbys = answering[1:] if configure and entry["role"] == ROLE else []
    found = [Turn(CHORE, tier, standbys, [steps.Lock(), *configure])] if standbys else []
    if not changed:
        return [*found, whole] if configure else []
    # Members that have each started beside a running one have just passed their own gates, and form no cluster.
    once = planned["starts_first"] and set(planned["roll"]) == set(answering) and not entry["remote"]
    final = hook(steps.Gate, entry, phase=FINAL, once=once)
    found.append(dataclasses.replace(whole, steps=[steps.Lock(), *configure, *final, *missed_comparison(run, tier)]))
    migrate = migration(run, entry, "migrate", vital=True)
    # Members outside --limit may still run the old release.
    if migrate and not run.is_limited(tier):
        found.append(dataclasses.replace(whole, kind=MIGRATION, steps=[points.LOCK, *migrate]))
    return found


def missed_comparison(run: Run, tier: str) -> list[Step]:
    """Returns the steps that compare a release which a killed run has started in place of the old one."""
    entry, planned, host = run.catalog[tier], run.plan["tiers"][tier], run.answering(tier)[0]
    staged = run.staged(tier, host)
    is_left = host not in [*planned["new"], *planned["roll"]] and is_unchecked(staged) and not run.back_to
    if PAGES not in entry["hooks"] or staged.get("starts_first") or not is_left:
        return []
    return [release.step(steps.Pages, entry, state="replayed"), release.step(steps.Pages, entry, state="watched")]


def take_late(run: Run, own: dict[str, list[Turn]]) -> dict[str, list[Turn]]:
    """Lets a service that grows from one member restart that one only when its clients know the new ones.

    Removes those turns from ``own``, and returns them by the client that they come after.
    """
    found: dict[str, list[Turn]] = {}
    tiers = list(own)
    for place, tier in enumerate(tiers):
        entry, planned = run.catalog[tier], run.plan["tiers"][tier]
        old = [host for host in planned["members"] if host not in planned["new"]]
        clients = [name for name in tiers[place + 1 :] if name in entry["clients"] and run.plan["tiers"][name]["roll"]]
        if run.dry or entry["kind"] == "application" or not planned["new"] or not clients:
            continue
        if len(old) == 1 and planned["roll"] == old and run.staged(tier, old[0])["state"] != RELOAD:
            started = 1 + next(number for number, each in enumerate(own[tier]) if each.kind == START)
            found.setdefault(clients[-1], []).extend(own[tier][started:])
            own[tier] = own[tier][:started] + chore(tier, old[0], hook(steps.Configure, entry, vital=True))
    return found


def starts_anew(run: Run, tier: str, own: t.Sequence[Turn]) -> bool:
    """Tells whether no member of a tier runs, and the engine can take all its turns by itself."""
    return is_new(run.plan["tiers"][tier]) and not any(map(needs_tasks, own))


def loses_an_image(staged: Staged) -> bool:
    """Tells whether a member's new release has fewer images than the one that runs."""
    return len(images_of(staged, staged["release"])) < len(images_of(staged, staged.get("current", "")))


def in_order(run: Run) -> list[str]:
    """Returns the tiers of the plan. A part that leaves the release of its service starts before that is updated.

    Otherwise nobody would do the part's work between the two.
    """
    planned = run.plan["tiers"]
    found = list(planned)
    for tier in planned:
        service = run.catalog[tier]["part_of"]
        rolled = planned[service]["roll"] if service in planned else []
        if any(host in rolled and loses_an_image(run.staged(service, host)) for host in planned[tier]["new"]):
            found.remove(tier)
            found.insert(found.index(service), tier)
    return found


def forward(
    run: Run,
    configures: bool = True,
    in_parallel: bool = True,
    compares_all: bool = True,
) -> list[parallel.Turns]:
    """Returns all turns of the plan. A dry run only shows what it would configure.

    Without ``compares_all``, only the clusters that this run has staged are configured.
    """
    if run.stopped() and not (run.apart or run.dry):
        return []
    own, unchanged = {}, run.record.unchanged
    for tier in in_order(run):
        own[tier] = [] if run.dry else change_turns(run, tier)
        # A job's timer is among the files that the inspection has seen, and is no part of a release.
        # The users of a database have to be compared.
        is_same = unchanged.services and tier in unchanged.tiers
        inspected = run.catalog[tier]["role"] == ROLE and bool(is_same or run.back_to)
        # A cluster that lacks a member is configured only if its settings have changed.
        is_whole = run.present(tier) == list(run.catalog[tier]["hosts"])
        waits = tier in unchanged.tiers and not (is_whole and compares_all)
        own[tier] += cluster_turns(run, tier, configures and not inspected and not waits)
    groups, new = [[tier] for tier in own], set()
    if in_parallel and not run.apart:
        new = {tier for tier in own if starts_anew(run, tier, own[tier])}
        groups = parallel.independent((run.catalog[tier] for tier in own), new)
    early, late, found = migrations.take_early(run, own), take_late(run, own), []
    for group in groups:
        found += [[each] for tier in group for each in early.get(tier, ())]
        if new.issuperset(group):
            found += parallel.side_by_side(own[tier] for tier in group)
        else:
            found += parallel.arranged(run, {tier: own[tier] for tier in group})
        found += [[each] for tier in group for each in late.get(tier, ())]
    return points.with_points(run, found)


def restaging(run: Run) -> list[Turn]:
    """Returns the turns that stage the edge without new routes, so that a failed new application holds up nothing."""
    found = []
    for tier in run.held_up():
        taken = [steps.Lock(), *hook(steps.Restage, run.catalog[tier], unrouted=run.new_applications)]
        found.append(turn(CHORE, tier, run.plan["tiers"][tier]["roll"], taken, way=BACK))
    return found


def restaged(run: Run) -> list[Turn]:
    """Returns the turns of the members that still differ after `restaging`."""
    found = []
    for tier in run.restaged:
        planned = run.plan["tiers"][tier]
        roll = {host: run.staged(tier, host) for host in planned["roll"] if run.staged(tier, host)["state"] != CURRENT}
        if roll:
            found += member_turns(run, tier, roll, FORWARD, planned["together"])
            found += cluster_turns(run, tier, configures=False)
    return found


def to_roll_back(run: Run, tier: str) -> dict[str, Staged]:
    """Returns the members that this run or a killed one has updated, the newest first, with their earlier releases."""
    found: dict[str, Staged] = {}
    for host in reversed(dict.fromkeys([*run.plan["tiers"][tier]["roll"], *run.catalog[tier]["hosts"]])):
        staged = run.staged(tier, host)
        earlier = DONE if staged.get("state") == CURRENT or staged.get("unfinished") else ""
        before = last_good(staged) or staged.get("current")
        # An application that moves to a cluster is still in the record, with releases that only the hosts have.
        if is_recorded(run.catalog[tier]) and (app := run.desired.apps.get(tier)) and app.current:
            # A member that lacks the set is stopped afterwards.
            before = app.current.releases.get(host)
        if run.outcomes.get((Subject(tier), host), earlier) == DONE and before and before != staged["release"]:
            found[host] = {**staged, "state": CHANGED, "release": before}
    return found


def backward(run: Run) -> list[Turn]:
    """Returns what follows if a turn did not end well: diagnostics, the rollback, and the end of held backups."""
    found: list[Turn] = []
    for tier in reversed([] if run.dry else list(run.plan["tiers"])):
        entry, planned = run.catalog[tier], run.plan["tiers"][tier]
        own = Subject(tier), Subject(tier, Part.WHOLE)
        ends = {subject.part: end for (subject, _host), end in run.outcomes.items() if subject in own}
        if ends.get(Part.WHOLE) in (FAILED, UNCLEAR):
            # Any member may be the cause.
            found.append(turn(CHORE, tier, run.answering(tier), [release.step(steps.Diagnose, entry)], way=BACK))
        going = {}
        for host, staged in to_roll_back(run, tier).items() if run.rolls_back(tier) else ():
            if why := planned["members"][host]["stays"]:
                says = f"{tier} on {host} keeps its release: {why}"
                found.append(Turn(CHORE, tier, [host], [], way=BACK, says=says))
            else:
                going[host] = staged
        if going:
            # The members serve a release that is known to be bad, so no backup is worth waiting for.
            found += chore(tier, next(iter(going)), backups("held", [entry], hurried=True), BACK)
            found += member_turns(run, tier, going, BACK, planned["at_once"])
        if going or (planned["roll"] and ends and Part.WHOLE not in ends):
            found += chore(tier, [*going, *planned["roll"]][0], backups("resumed", [entry]), BACK)
    return found


def questions(catalog: t.Mapping[str, Entry], reported: Reported) -> dict[str, list[Step]]:
    """Returns by host, the steps whose answers the plan needs. Leaders matter before a reload too."""
    found: dict[str, list[Step]] = {}
    for tier, members in reported.items():
        entry = catalog[tier]
        if observer := observer_of(members):
            version = (members[observer] or {}).get("version") or ""
            gate = hook(steps.Gate, entry, phase=PREFLIGHT, version=version, unchecked=True)
            found.setdefault(observer, []).extend(gate)
        states = {host: told["state"] for host, told in members.items() if told and told["state"] != OUTSIDE}
        for host in states if set(states.values()) - {NEW, CURRENT} else ():
            found.setdefault(host, []).extend(hook(steps.FindLeader, entry, unchecked=True))
    return {host: asked for host, asked in found.items() if asked}


def tries_drain(run: Run, tier: str, host: str) -> bool:
    planned = run.plan["tiers"][tier]
    if run.staged(tier, host)["state"] == RELOAD or planned["together"] or is_down(planned):
        return False
    if not planned["starts_first"]:
        return True
    # If such a drain fails, both releases still serve. So it is tried first only if a migration comes before it.
    matters = run.dry or (not run.back_to and "migrate" in run.catalog[tier]["hooks"])
    # All members are drained by the same balancers, so one dry run shows it.
    return matters and host == planned["roll"][-1]


def dry_runs(run: Run) -> list[Turn]:
    """Returns what members will have to do later, as far as it can be tried without a change."""
    found = []
    for tier, planned in ({} if run.plan["refused"] else run.plan["tiers"]).items():
        entry = run.catalog[tier]
        for host in planned["roll"]:
            taken = hook(steps.Drain, entry, dry=True, unchecked=True) if tries_drain(run, tier, host) else []
            # A dry run has not staged the release that would have to be asked.
            if host == planned["roll"][0] and is_other_release(run.staged(tier, host)) and not run.dry:
                taken += migration(run, entry, "plan", unchecked=True)
            if taken:
                found.append(turn(DRY_RUN, tier, [host], taken))
    return found


def prober(run: Run, everybody: t.Sequence[str]) -> str:
    """Returns the host in whose name the probe runs. Empty if there is nothing to watch."""
    tiers = run.plan["tiers"].values()
    # Nobody can miss what does not run yet.
    if run.dry or run.plan["refused"] or not any(planned["roll"] for planned in tiers):
        return ""
    return min(everybody, key=lambda host: host in run.silent(), default="")


def is_due(run: Run, planned: Turn) -> bool:
    """Tells whether a turn is still taken when its time has come. A rollback goes on after any failure."""
    return planned.goes_back or planned.kind in (DRY_RUN, RESTART) or run.dry or not run.stopped(planned.tier)
