# SPDX-License-Identifier: GPL-3.0-or-later
"""All of a restore before its first change: it finds the backups, checks them, and puts them beside the live data."""

from __future__ import annotations

import contextlib
import dataclasses
import typing as t

from ...plugins.module_utils._base.locks import locked
from ...plugins.module_utils._base.points import Point
from ...plugins.module_utils._base.times import iso
from ..backup_base.containers import Scratch
from ..backup_base.drivers import optional
from ..backup_base.settings import Failure, Json, Settings, read
from . import points, recovering, report, restore
from .attempts import Attempt
from .jobs import back_up, said, source_of, system_of
from .restore import Found, Restored, damage_of

WITHOUT = "Where it is lost anyway, do without: -e restore_safety_copy=false, or --no-safety-copy."
DAMAGE = "Choose an earlier time or other parts, or take the data as they are: "
DAMAGE += "-e restore_accept_damage=true, or --accept-damage."
Say = t.Callable[[str], None]
# Puts the staged data into place, and may return notes.
Exchange = t.Callable[[], t.Sequence[str] | None]


@dataclasses.dataclass(frozen=True)
class Request:
    """The options of a restore. Without a `moment` or a `point` it takes the newest backup.

    A point brings back exactly what it has, and so removes what is newer. If it names no parts of a store, `only` does.
    """

    tiers: t.Sequence[str]
    moment: float | None = None
    only: str = ""
    safety: bool = True
    accept_damage: bool = False
    recovers: bool = False
    point: Point | None = None

    @property
    def is_named(self) -> bool:
        return self.moment is not None or self.point is not None

    def names_in(self, tier: str) -> list[str]:
        return self.point["data"][tier] if self.point else []


@dataclasses.dataclass
class Staged:
    """`data` has the parts that are replaced by store, and `skipped` the reason for each store that is left alone."""

    attempt: Attempt
    found: dict[str, Found]
    restored: dict[str, Restored]
    skipped: dict[str, str]
    data: dict[str, list[str]] = dataclasses.field(default_factory=dict)
    exchanges: dict[str, list[Exchange]] = dataclasses.field(default_factory=dict)
    # By store, the settings with which its driver has staged it.
    configs: dict[str, Json] = dataclasses.field(default_factory=dict)


def be_silent(_line: str) -> None:
    """For a restore whose progress nobody follows."""


def refuse_options(settings: Settings, tiers: t.Sequence[str], only: str) -> None:
    if only and "neo4j" in tiers:
        advice = "`platform-backup beside neo4j` gives a server to copy parts from."
        raise Failure("WHOLE", f"Nothing was changed. The graph is restored as a whole. {advice}")
    if any(source_of(settings, tier) != tier for tier in tiers):
        advice = "restore that by playbooks/restore.yml, which rebuilds the graph."
        raise Failure("FOLLOWS", f"Nothing was changed. The graph follows from MongoDB: {advice}")


def no_safety(tier: str, problem: str) -> Failure:
    cause = f"What would be replaced could not be backed up first: {problem}."
    return Failure("NO_SAFETY", f"Nothing was changed in {tier}. {cause} {WITHOUT}")


def back_up_live(settings: Settings, tier: str) -> None:
    """Brings the backups up to the present. Raises Failure."""
    # The backup says what is wrong with a store that does not answer.
    with contextlib.suppress(Exception):
        optional(system_of(settings, tier), "pass_second", settings.tiers[tier], settings.ca_file)
    state = back_up(settings, tier)
    if not state["kept"]:
        raise no_safety(tier, state["problem"])


def moments_of(asked: Request, attempt: Attempt, tiers: t.Sequence[str]) -> dict[str, float | None]:
    if asked.point:
        return {tier: asked.point["moments"][tier] for tier in tiers}
    if asked.moment is None:
        return {tier: attempt.moment_of_newest(tier, asked.recovers) for tier in tiers}
    return dict.fromkeys(tiers, asked.moment)


def find_all(settings: Settings, moments: t.Mapping[str, float | None]) -> dict[str, Found]:
    return {tier: restore.find(settings, tier, moment, all_answer=moment is None) for tier, moment in moments.items()}


def load_all(
    settings: Settings,
    asked: Request,
    found: t.Mapping[str, Found],
    scratch: Scratch,
    say: Say = be_silent,
) -> dict[str, Restored]:
    """Loads the backups into temporary servers. Raises Failure if they cannot be loaded, or are damaged."""
    restored, findings = {}, []
    for tier, one in found.items():
        say(f"{tier}: fetching, loading and checking {report.size(one.copies[0][1].size)}")
        moment = asked.point["moments"][tier] if asked.point else asked.moment
        position = (asked.point or {}).get("positions", {}).get(tier, ())
        restored[tier] = restore.bring_back(settings, tier, one._replace(position=position), moment, scratch)
        for finding in damage_of(restored[tier], ",".join(asked.names_in(tier)) or asked.only):
            findings.append(f"{tier} at {iso(restored[tier].report['moment'])}: {finding}")
    if findings and not asked.accept_damage:
        raise Failure("WRONG", f"Nothing was changed in the platform. {'; '.join(findings)}. {DAMAGE}")
    return restored


def names_held(settings: Settings, tier: str, one: Restored, names: t.Sequence[str]) -> list[str]:
    """Returns those that the backup has. A bucket or a volume may be younger."""
    held = optional(system_of(settings, tier), "names_of", read(one.home / "manifest.json")) if names else None
    for name in names:
        if held is not None and name not in held:
            one.report.setdefault("notes", []).append(f"{name} stays as it is, because the backup lacks it")
    return [name for name in names if held is None or name in held]


def stage(
    stack: contextlib.ExitStack,
    settings: Settings,
    asked: Request,
    ready: Staged,
    tier: str,
    login: Json,
) -> None:
    """Puts a store's backup beside its live data, and notes in ``ready`` what exchanges them. Raises Failure."""
    one = ready.restored[tier]
    system, names = system_of(settings, tier), names_held(settings, tier, one, asked.names_in(tier))
    selections = names if asked.names_in(tier) else [asked.only]
    if not selections:
        ready.skipped[tier] = f"the backup has none of {', '.join(asked.names_in(tier))}"
        del ready.found[tier], ready.restored[tier]
        return
    if names and not getattr(system, "ONE_AT_A_TIME", False):
        selections = [",".join(names)]
    config = {**settings.tiers[tier], "recovery": asked.recovers, "exact": bool(names)}
    config.update(removes=asked.point is not None, lock=settings.set_of(tier).with_suffix(".lock"))
    ready.data[tier], ready.configs[tier] = names, config
    try:
        with restore.timed(one.report["phases"], "stage"):
            given = config, settings.ca_file, one.home, one.revived, login
            ready.exchanges[tier] = [stack.enter_context(system.staged(*given, only)) for only in selections]
    except Failure:
        raise
    except Exception as exc:  # each client has its own errors, as for a wrong password
        raise Failure("REFUSED", f"{tier} does not take the restore: {said(exc)}") from exc


@contextlib.contextmanager
def staged(
    settings: Settings,
    asked: Request,
    logins: t.Mapping[str, Json],
    name: str = "",
    say: Say = be_silent,
) -> t.Iterator[Staged]:
    """``name`` is that of the run which first tried this restore. Raises Failure, and has then changed nothing."""
    refuse_options(settings, asked.tiers, asked.only)
    with contextlib.ExitStack() as stack:
        stack.enter_context(locked(settings.directory / "restore.lock"))
        stack.enter_context(restore.room(settings))
        scratch = stack.enter_context(restore.scratch_in(settings))
        skipped = recovering.begin(settings, asked.tiers) if asked.recovers else {}
        tiers = [tier for tier in asked.tiers if tier not in skipped]
        attempt = Attempt(settings, asked.only, asked.is_named, "" if asked.recovers else name)
        if asked.recovers:
            # The newest backup of these is good, whatever became of an earlier restore.
            attempt.complete([tier for tier in tiers if not attempt.is_partial(tier)])
        for tier in tiers:
            # The moment may be in the part of the log that has no backup yet.
            if asked.safety and asked.is_named and getattr(system_of(settings, tier), "REPLAYS", True):
                back_up_live(settings, tier)
        if asked.point:
            points.check(settings, {**asked.point, "data": {tier: asked.names_in(tier) for tier in tiers}})
        moments = moments_of(asked, attempt, tiers)
        found = find_all(settings, moments)
        # If this is killed, the newest backup may soon be one of the damage. A repetition takes the same as now.
        if not asked.is_named:
            attempt.note_checked(found)
        try:
            ready = Staged(attempt, found, load_all(settings, asked, found, scratch, say), skipped)
            for tier in list(found):
                say(f"{tier}: putting the restored data beside the live ones")
                stage(stack, settings, asked, ready, tier, logins[tier])
        except Failure:
            # What an earlier run has chosen stays, since its backup of the live data may be the newest.
            attempt.forget_checked([tier for tier in tiers if moments[tier] is None])
            raise
        yield ready
