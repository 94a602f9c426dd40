# SPDX-License-Identifier: GPL-3.0-or-later
"""States a deployment, and the shorter runs that have some of its phases.

`corrente`, the playbooks and the simulation all run these lists. A phase decides for itself whether it has work.
"""

from __future__ import annotations

import typing as t

from ..engine import Engine, Phase, at_once
from .ending import Ending
from .migration import migrate
from .replaced import Replaced
from .set_up import SetUp
from .validation import Validation


def deployment(engine: Engine, recovered: t.Sequence[str] = (), guards: t.Sequence[Phase] = ()) -> list[Phase]:
    """Brings the hosts and all members to what the inventory describes.

    A recovery names its ``recovered`` stores. The ``guards`` may end the run when the hosts are set up.
    """
    set_up, ending = SetUp(engine), Ending(engine)
    return [
        *Validation(engine, deploys=True).phases(),
        set_up.check_images,
        set_up.ask_clusters,
        *opening(engine, deploys=True),
        set_up.confirm_removals,
        *Replaced(engine).phases(recovered),
        set_up.record_lists,
        *set_up.phases(defers_monitoring=True),
        set_up.ask_other_hosts,
        # Only now does the run know what the hosts in no tier have.
        set_up.confirm_removals,
        *guards,
        set_up.announce_leftovers,
        engine.stage,
        set_up.install_other_packages,
        *engine.planning(),
        *engine.rolling(),
        engine.resume,
        set_up.finish_clusters,
        set_up.remove_leftovers,
        set_up.remove_stores,
        set_up.forget_clusters,
        set_up.provide_services,
        *ending.phases(deploys=True),
    ]


def one_tier(engine: Engine, guards: t.Sequence[Phase] = ()) -> list[Phase]:
    """Rolls out the tier `rollout_only` on hosts that are set up."""
    set_up = SetUp(engine)
    rollout: list[Phase] = [set_up.confirm_removals, *guards, engine.stage, *engine.planning(), *engine.rolling()]
    return [set_up.check_images, *opening(engine, deploys=True), *rollout, *Ending(engine).phases()]


def rollback(engine: Engine) -> list[Phase]:
    """Returns to a kept release set, by default the last known good one that differs from what runs."""
    rollout: list[Phase] = [engine.recall, engine.ask_hooks, *engine.deciding(), *engine.rolling()]
    ending = Ending(engine)
    return [*opening(engine), *rollout, *ending.recording(), lambda: at_once([engine.recall_tests(), ending.close()])]


def plan(engine: Engine, inspects: bool = False) -> list[Phase]:
    """Shows what a deployment would change. If it ``inspects`` the hosts first, it skips what has not changed."""
    set_up, checks = SetUp(engine), Validation(engine)
    reading: list[Phase] = [*checks.inspecting(), set_up.compare] if inspects else [checks.load_authority]
    leftovers: list[Phase] = [set_up.read_facts, set_up.announce_leftovers, set_up.ask_clusters]
    rollout = [engine.stage, *engine.planning(), engine.end_if_failed]
    return [*reading, engine.check_options, *leftovers, *rollout]


def opening(engine: Engine, deploys: bool = False) -> list[Phase]:
    """Takes the lock, and migrates. The CA is loaded under the lock, since another run may have changed it."""
    checks = Validation(engine)
    locking: list[Phase] = [lambda: engine.open(deploys), lambda: migrate(engine)]
    return [checks.begin, engine.check_options, *locking, checks.load_authority]


def move(engine: Engine, has_moved: bool) -> list[Phase]:
    """Locks the new server of a move and sets it up. The role move then switches, and a deployment follows."""
    set_up = [] if has_moved else SetUp(engine).phases()
    return [*opening(engine, deploys=True), *set_up, engine.end_if_failed]


def renewal(engine: Engine) -> list[Phase]:
    """Issues the certificates that are due, and hands them to the members."""
    return [*opening(engine), *SetUp(engine).phases(), engine.stage, *engine.planning(), *engine.rolling()]
