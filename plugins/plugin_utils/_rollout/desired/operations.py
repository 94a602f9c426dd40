# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes the record of what should run for a restore, a rollback with data or an import, without any I/O."""

from __future__ import annotations

import dataclasses
import typing as t

from ....module_utils._desired import reconcile
from ....module_utils._desired.model import (
    CLOSING,
    IMPORT,
    OPENING,
    REPLACING,
    SAVING,
    STARTING,
    Desired,
    Host,
    Operation,
)
from ..model import Tiers

# Seconds within which the same command takes up an operation whose data are in place, and does not replace them again.
REPEATED = 86400


def joined(*lists: t.Iterable[str]) -> list[str]:
    return list(dict.fromkeys(item for each in lists for item in each))


def overlaps(one: Operation, apps: t.Iterable[str], stores: t.Iterable[str]) -> bool:
    """Tells whether they share an application. A common store counts only if one of the two holds no application."""
    names = set(apps)
    return bool(names & set(one.apps) if names and one.apps else set(stores) & set(one.stores))


def almost_done(desired: Desired, is_same: t.Callable[[Operation], bool], now: float) -> Operation | None:
    """Returns the operation that has replaced its data, and has only to start the applications and open the site."""
    for each in desired.operations:
        is_recent = each.phase == STARTING or abs(now - each.began) < REPEATED
        if each.replaced and each.phase in (STARTING, OPENING) and is_recent and is_same(each):
            return each
    return None


def own(desired: Desired, run: str, phase: str) -> Operation | None:
    return next((each for each in desired.operations if each.run == run and each.phase == phase), None)


def begin(desired: Desired, new: Operation) -> None:
    """Adds an operation. It takes over what earlier ones on the same data have left to do."""
    kept = []
    for old in desired.operations:
        if not overlaps(old, new.apps, new.stores):
            kept.append(old)
            continue
        if old.phase == REPLACING:
            rest = [store for store in old.stores if store not in new.stores]
            if rest != old.stores:
                new.phase, new.derived = REPLACING, joined(new.derived, old.derived)
                if old.kind == new.kind:
                    new.first, new.if_abandoned = old.first, old.if_abandoned
                else:
                    new.report += old.if_abandoned
            if rest:
                kept.append(dataclasses.replace(old, stores=rest))
                continue
        if old.phase != OPENING:
            new.apps, new.pages = joined(new.apps, old.apps), joined(new.pages, old.pages)
            new.restarts, new.report = joined(new.restarts, old.restarts), [*old.report, *new.report]
            new.sets = {**old.sets, **new.sets}
    desired.operations = [*kept, new]


def fence(desired: Desired, operation: Operation) -> None:
    """Begins a new epoch of the data. No member runs on them until a run has started it."""
    operation.phase = SAVING if (operation.kind, operation.phase) == (IMPORT, CLOSING) else REPLACING
    for name in operation.apps:
        if name in desired.apps:
            desired.apps[name].epoch = desired.generation


def go_on(desired: Desired, operation: Operation, catalog: Tiers, has_changed: bool) -> None:
    """Lets the applications start. If the data have changed, those that follow from them have to be rebuilt."""
    operation.phase = STARTING
    if not has_changed:
        operation.restarts = []
        return
    for tier in operation.derived:
        if tier in catalog:
            desired.stale[tier] = list(catalog[tier]["hosts"])
    for name in operation.apps:
        if name in desired.apps:
            desired.apps[name].attempt = ""


def let_visitors_in(operation: Operation, later: t.Container[str]) -> list[str]:
    """Ends the hold of all but the applications that start ``later``. Returns the names that it no longer holds."""
    opened = [name for name in joined(operation.apps, operation.pages) if name not in later]
    operation.apps, operation.pages = [name for name in operation.apps if name in later], []
    operation.restarts = [name for name in operation.restarts if name in later]
    return opened


def keep_holding(desired: Desired, operation: Operation, names: t.Collection[str]) -> Operation:
    """Splits off the applications and pages whose data are not whole."""
    apps = [name for name in operation.apps if name in names]
    pages = [name for name in operation.pages if name in names]
    desired.operations.append(dataclasses.replace(operation, apps=apps, pages=pages, phase=REPLACING))
    operation.apps = [name for name in operation.apps if name not in names]
    operation.pages = [name for name in operation.pages if name not in names]
    return desired.operations[-1]


def resume(desired: Desired, asked: t.Collection[str], catalog: Tiers) -> None:
    """Lets the applications of resume_apps start on the data as they are."""
    for each in list(desired.operations):
        if each.phase != REPLACING or not ("all" in asked or set(asked) & set(each.apps)):
            continue
        if "all" not in asked and set(each.apps) - set(asked):
            keep_holding(desired, each, {*each.apps, *each.pages} - set(asked))
        each.report = [*each.report, *each.if_abandoned]
        go_on(desired, each, catalog, has_changed=True)


def drop_ended(desired: Desired, hosts: t.Mapping[str, Host]) -> None:
    """Forgets the operations that hold nothing any more. A host that was off ends its holds when it learns that."""
    desired.operations = [each for each in desired.operations if reconcile.is_unfinished(each, hosts)]
