# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the record of what should run with what is observed. Pure.

Runs, the healer, the boot and `status` all decide by it. A platform is healthy when it finds nothing to do.
Private to this collection.
"""

from __future__ import annotations

import dataclasses
import typing as t

from .._base.files import Json
from .._release.model import same_containers
from .model import ACTIVE, CLOSING, OPENING, REPLACING, STANDBY, App, Desired, Host, Member, Operation, ReleaseSet

# A member has to start, to stop, or to go. The members of an application have to get one release.
START, FENCE, REMOVE, UNIFY = "start", "fence", "remove", "unify"
# A hold has to begin or to end on a host. One that the record does not know waits for a person.
CLOSE, OPEN, RESUME = "close", "open", "resume"
# An operation has to be repeated. Derived data have to be rebuilt.
FINISH, REBUILD = "finish", "rebuild"
# A singleton needs another host.
MOVE = "move"

MISSED_ROLLOUT, MISSED_RESTORE = "has missed a rollout", "was not started after a restore of its data"
MOVED = "was moved off this host, or removed"
REPLACED = "has the data from before a recovery on another host"
NOT_YET_HERE, STILL_HERE = "is in the inventory, and does not run", "runs, although the inventory has it elsewhere"

# By tier, its hosts.
Placement = t.Mapping[str, t.Sequence[str]]


@dataclasses.dataclass(frozen=True)
class Action:
    """Something that is left to do. ``command`` has the words after `corrente` that do it."""

    kind: str
    name: str
    host: str
    cause: str
    command: tuple[str, ...] = ("deploy",)
    # The member is stopped because the record does not allow its release.
    is_fenced: bool = False


def has(one: ReleaseSet, host: str, release: str) -> bool:
    return host in one.releases and same_containers(one.releases[host], release)


def why_fenced(app: App | None, host: str, release: str, started: float) -> str:
    """Returns why a release must not run on a host, or nothing. A run has last ``started`` it at that generation."""
    # That run knew at least what this copy of the record does.
    if app is None or not release or started >= app.changed:
        return ""
    is_coming = any(has(each, host, release) for each in app.coming)
    if host in app.left and not is_coming:
        return MOVED
    # The host may have been renamed.
    if host not in app.hosts and not is_coming:
        return ""
    if started < app.epoch:
        return MISSED_RESTORE
    return "" if any(has(each, host, release) for each in app.allowed) else MISSED_ROLLOUT


def replaced_on(desired: Desired, host: str) -> list[str]:
    """Returns the stores whose member on a host must not run."""
    return [tier for tier, hosts in desired.replaced.items() if host in hosts]


def fenced_releases(app: App, host: str, member: Member) -> dict[str, str]:
    """Returns the causes by release, for the current one and those that run."""
    causes = {}
    for release in (member.current, *member.running):
        if cause := why_fenced(app, host, release, member.started.get(release, 0)):
            causes[release] = cause
    return causes


def common_set(app: App, running: t.Mapping[str, t.Collection[str]]) -> ReleaseSet | None:
    """Returns the set that has all these releases, which are by host."""
    for one in app.allowed:
        if all(has(one, host, release) for host, releases in running.items() for release in releases):
            return one
    return None


def of_members(name: str, app: App, hosts: t.Mapping[str, Host]) -> list[Action]:
    found, serving = [], {}
    command = ("rollback", name) if app.returning_to else ("deploy",)
    for host, seen in hosts.items():
        member = seen.members.get(name, Member())
        fenced = fenced_releases(app, host, member)
        serving[host] = [release for release in member.running if release not in fenced]
        if causes := [fenced[release] for release in member.running if release in fenced]:
            found.append(Action(FENCE, name, host, f"{causes[0]}, and still runs"))
        elif host in app.hosts and member.current in fenced and not member.running:
            found.append(Action(START, name, host, f"{fenced[member.current]}, so it is stopped", is_fenced=True))
        elif member.switching and (member.running or host in app.hosts):
            found.append(Action(UNIFY, name, host, "is in the middle of a switch", command))
        elif host in app.hosts and not member.is_up:
            found.append(Action(START, name, host, "is not healthy" if member.running else "does not run"))
    common = common_set(app, serving)
    if any(serving.values()) and (not common or any(serving.get(host) for host in common.pending)):
        found.append(Action(UNIFY, name, "", "has two releases", command))
    return found


def of_singleton(name: str, app: App, hosts: t.Mapping[str, Host]) -> list[Action]:
    """Returns what keeps a singleton from running exactly once. A member that is stopped has an action of its own."""
    found = [] if app.active else [Action(MOVE, name, "", "runs on no host")]
    for host, seen in hosts.items():
        member = seen.members.get(name, Member())
        if member.running and host == app.active and member.role != ACTIVE:
            found.append(Action(START, name, host, "is a standby, and should be active"))
        elif member.running and host != app.active and member.role != STANDBY:
            found.append(Action(FENCE, name, host, "is active, and should be a standby"))
    return found


def of_holds(desired: Desired, host: str, seen: Host, closes: bool = False) -> list[Action]:
    """Only the run that begins a hold ``closes`` in its first phase, so one that died there closes nothing later."""
    found: list[Action] = []
    kept: set[str] = set()
    for each in desired.operations:
        if each.phase != OPENING:
            kept.update(each.apps, each.pages)
        if each.phase != OPENING and (closes or each.phase != CLOSING):
            lacking = set(each.apps) - seen.marks.keys()
            if seen.has_edge:
                lacking |= set(each.pages) - seen.pages.keys()
            found += [Action(CLOSE, name, host, "is not held yet", tuple(each.command)) for name in sorted(lacking)]
    for name in sorted({*seen.marks, *seen.pages} - kept):
        if name in seen.unrecorded:
            command = ("playbook", "site", "-e", "resume_apps=all")
            found.append(Action(RESUME, name, host, "is held by a recovery or restore that has not ended", command))
        else:
            found.append(Action(OPEN, name, host, "is still held"))
    return found


def is_unfinished(operation: Operation, hosts: t.Mapping[str, Host]) -> bool:
    """An operation that holds nothing and has no data half replaced needs no repetition."""
    closed = {name for seen in hosts.values() for name, own in (*seen.marks.items(), *seen.pages.items()) if own}
    return operation.phase == REPLACING or bool(closed & {*operation.apps, *operation.pages})


def reconcile(desired: Desired, hosts: t.Mapping[str, Host]) -> list[Action]:
    """Returns what is left to do on the ``hosts`` that answer, in the order in which it has to be done."""
    found: list[Action] = []
    waiting: set[str] = set()
    for each in desired.operations:
        if is_unfinished(each, hosts):
            waiting.update(each.apps, each.pages, each.derived)
            cause = "has not ended" + (", and the data may be half replaced" if each.phase == REPLACING else "")
            cause += f". It holds {', '.join(each.apps)}" if each.apps else ""
            found.append(Action(FINISH, f"The {each.kind} of {', '.join(each.stores)}", "", cause, tuple(each.command)))
    later = []
    for host, seen in hosts.items():
        later += [action for action in of_holds(desired, host, seen) if action.kind != CLOSE]
        for tier, stale in desired.stale.items():
            if host in stale:
                later.append(Action(REBUILD, tier, host, "has data from before a restore"))
        later += [Action(REMOVE, tier, host, REPLACED) for tier in replaced_on(desired, host)]
    held = {action.name for action in later if action.kind == RESUME}
    for name, app in desired.apps.items():
        if name not in held:
            later += of_members(name, app, hosts)
            later += of_singleton(name, app, hosts) if app.singleton else []
    later.sort(key=lambda action: action.command == ("deploy",))
    return found + [action for action in later if action.name not in waiting]


def sentences(actions: t.Iterable[Action]) -> list[str]:
    """Returns one sentence for all hosts on which the same is wrong."""
    places: dict[tuple[str, str], list[str]] = {}
    for action in actions:
        places.setdefault((action.name, action.cause), []).extend(filter(None, [action.host]))
    found = []
    for (name, cause), hosts in places.items():
        found.append(f"{name} on {', '.join(hosts)} {cause}." if hosts else f"{name} {cause}.")
    return found


def in_words(actions: t.Sequence[Action], command: t.Callable[[t.Sequence[str]], str]) -> list[str]:
    """Returns what is wrong, and then what helps. ``command`` makes a command of `corrente` from its words."""
    commands = ", and then ".join(f"`{command(words)}`" for words in advice(actions))
    return [*sentences(actions), f"To fix that, run {commands}."] if actions else []


def advice(actions: t.Iterable[Action]) -> list[tuple[str, ...]]:
    """Returns the commands that help, in their order."""
    return list(dict.fromkeys(action.command for action in actions))


def with_inventory(desired: Desired, hosts: t.Mapping[str, Host], placed: Placement) -> list[Action]:
    """As `reconcile`, where the inventory may have ``placed`` an application on other hosts than it runs on."""
    found = [each for each in reconcile(desired, hosts) if each.kind != START or each.host in placed.get(each.name, ())]
    for name, app in desired.apps.items():
        for host in [host for host in placed.get(name, ()) if host in hosts and host not in app.hosts]:
            if not hosts[host].members.get(name, Member()).is_up:
                found.append(Action(START, name, host, NOT_YET_HERE))
        for host in [host for host in app.hosts if host in hosts and host not in placed.get(name, app.hosts)]:
            if hosts[host].members.get(name, Member()).running:
                found.append(Action(REMOVE, name, host, STILL_HERE))
        if app.active and app.active not in hosts and hosts.keys() & placed.get(name, ()):
            found.append(Action(MOVE, name, "", f"has to move, because its host {app.active} does not answer"))
    return found


def from_reports(reports: t.Mapping[str, Json], placed: Placement) -> list[Action]:
    """Returns what is left to do, from each host's answer to `status`. The newest copy of the record counts."""
    known = {host: report for host, report in reports.items() if report}
    copies = [Desired.of(report["desired"]) for report in known.values()]
    desired = max(copies, key=lambda each: each.generation, default=Desired())
    return with_inventory(desired, {host: Host.of(report["observed"]) for host, report in known.items()}, placed)
