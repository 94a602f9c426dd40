# SPDX-License-Identifier: GPL-3.0-or-later
"""The way back, the same for a drill and for the real thing: snapshot, directory, throw-away servers, comparison, and only then into the platform."""

from __future__ import annotations

import contextlib
import json
import math
import pathlib
import shutil
import subprocess
import time
import typing as t

from . import ledger
from .containers import Revived, Scratch
from .drivers import is_selected
from .jobs import back_up, backed_up, has_ledger, recovery, source_of, store_rest, system_of
from .repository import Repository, Snapshot, choose, iso
from .settings import Failure, Json, Settings, demand_space, locked, read, size, write

WITHOUT = "Where it is lost anyway, do without: -e restore_safety_copy=false, or --no-safety-copy."
DAMAGE = "Choose an earlier time or other parts, or take the data as they are: -e restore_accept_damage=true, or --accept-damage."
UNCHANGED = ("NOT_THERE", "NO_ROOM", "NO_SAFETY")  # failures by which a system says that nothing of it was replaced
STAYING = "restored-beside"  # the network of the servers that stay, and the timer that ends them
REPEATED = 86400.0  # seconds for which a restore that was interrupted is taken up where somebody asks for the newest backup
KEY = pathlib.Path("/run") / STAYING  # their password: in memory, and gone with the next start of the host, as they are


class Restored(t.NamedTuple):
    """A system that was brought back beside the platform, and what is to be said of it."""

    home: pathlib.Path
    revived: Revived
    report: Json


@contextlib.contextmanager
def timed(phases: dict[str, float], name: str) -> t.Iterator[None]:
    began = time.monotonic()
    yield
    phases[name] = round(time.monotonic() - began, 1)


@contextlib.contextmanager
def room(settings: Settings) -> t.Iterator[None]:
    """Where restored sets lie while somebody works on them: as many bytes as all data have, which nothing may leave there."""
    shutil.rmtree(settings.directory / "restored", ignore_errors=True)  # of a run that was killed
    try:
        yield
    finally:
        shutil.rmtree(settings.directory / "restored", ignore_errors=True)


def scratch_in(settings: Settings) -> Scratch:
    """The throw-away servers of a drill or a restore. Their key lies beside the data: a drill's service may write nowhere else."""
    return Scratch(settings.directory / "restored" / "key")


def tidy(settings: Settings) -> None:
    """Remove what a drill or a restore has left that was killed."""
    with locked(settings.directory / "restore.lock"):
        left = [folder for folder in (settings.directory / "restored", settings.directory / "self-test") if folder.exists()]
        if left:
            scratch_in(settings).remove()
        for folder in left:
            shutil.rmtree(folder, ignore_errors=True)
        if not KEY.exists():  # a restart of the host has ended the servers that stay, and their timer
            shutil.rmtree(settings.directory / STAYING, ignore_errors=True)
        # Of a recovery that failed once all data were back, as over the graph. This runs where backups go on again, and the next loss is another one.
        back = recovery(settings).values()
        if back and None not in back and max(back) < time.time() - REPEATED:
            (settings.directory / "recovery.json").unlink()


Copies = list[tuple[Repository, Snapshot]]


def everywhere(settings: Settings, tier: str) -> tuple[Copies, list[Failure]]:
    """All snapshots of the system, and what is wrong with repositories that do not tell theirs. Raises Failure where none tells any."""
    copies: Copies = []
    problems = []
    for path in settings.repositories:
        repository = Repository(settings, tier, path)
        try:
            copies += [(repository, snapshot) for snapshot in repository.snapshots()]
        except Failure as exc:
            problems.append(exc)
    if problems and not copies:
        raise problems[0]
    return copies, problems


def find(settings: Settings, tier: str, moment: float | None, all_answer: bool = False) -> Copies:
    """The system's newest snapshot, or the one by which it comes to the given moment, in each repository that has it. This host's own is the first.

    Where it is the newest of all that is wanted, all repositories have to answer: one that is silent may have a newer one. Raises Failure.
    """
    copies, problems = everywhere(settings, tier)
    silent = [problem for problem in problems if problem.code != "NO_REPOSITORY"]
    if silent and all_answer:
        newest = iso(max(snapshot.end for _repository, snapshot in copies))
        raise Failure(
            "UNSURE", f"{silent[0]} There may be a newer backup of {tier} than {newest}. Bring the repository back, or restore {tier} by itself to that time."
        )
    chosen = choose([snapshot for _repository, snapshot in copies], moment, system_of(settings, tier).REPLAYS)
    alike = [(repository, snapshot) for repository, snapshot in copies if (snapshot.begin, snapshot.end) == (chosen.begin, chosen.end)]
    # After MongoDB's clock was ahead, all backups end at the same second until it is that late. Copies of the last one are younger than the one before it.
    source = next(repository for repository, snapshot in alike if snapshot is chosen)
    before = max((snapshot.time for repository, snapshot in alike if repository is source and snapshot.time < chosen.time), default=0.0)
    return [(repository, snapshot) for repository, snapshot in alike if snapshot.time > before]


def fetch(copies: Copies, home: pathlib.Path) -> tuple[Snapshot, list[str]]:
    """Restore the first copy that is whole into a new directory; also says what is wrong with those before it. Raises Failure where none is whole."""
    (repository, snapshot), *others = copies
    shutil.rmtree(home, ignore_errors=True)
    home.mkdir(parents=True, mode=0o700)
    demand_space(home, snapshot.size, "The restore")
    try:
        repository.restore(snapshot, home)
        # Whoever may add a snapshot could lead what reads and writes here to any other file of this host.
        strange = next((path for path in home.rglob("*") if path.is_symlink() or not (path.is_file() or path.is_dir())), None)
        if strange:
            raise Failure("FORGED", f"Snapshot {snapshot.id[:8]} has {strange.relative_to(home)}, which is neither a file nor a directory.")
    except Failure as exc:
        if not others:
            raise
        found, problems = fetch(others, home)
        return found, [f"a copy cannot be used: {exc}", *problems]
    return snapshot, []


def bring_back(settings: Settings, tier: str, copies: Copies, moment: float | None, scratch: Scratch) -> Restored:
    """Restore one system into a throw-away server and compare it with its manifest and the ledger."""
    system, home = system_of(settings, tier), settings.directory / "restored" / tier
    phases: dict[str, float] = {}
    with timed(phases, "fetch"):
        snapshot, damaged = fetch(copies, home)
        manifest = read(home / "manifest.json")
        if manifest is None:
            raise Failure("TRUNCATED", f"Snapshot {snapshot.id[:8]} of {tier} has no manifest.")
    with timed(phases, "check"):
        system.check(home, manifest)
    # Where nothing is replayed, the snapshot's own moment is the one.
    until = min(moment, manifest["to"]) if moment is not None else manifest["to"]
    with timed(phases, "load"):
        revived = system.revive(scratch, settings.tiers[tier], home, manifest, moment if moment is not None and moment <= manifest["to"] else None)
    numbers = ledger.numbers(settings.secret("ledger"), revived.ledger)
    report = {
        "snapshot": snapshot.id[:8], "moment": until, "phases": phases, "seconds": round(sum(phases.values()), 1), "wrong": revived.wrong,
        # What a drill complains of, and no restore has to stop for.
        "lost": [*damaged, *revived.repaired] + (ledger.findings(manifest["ledger"], numbers, until) if has_ledger(tier) else []),
        "newest": numbers[-1] * 60 if numbers else None if has_ledger(tier) else until, "bytes": size(home), "notes": list(revived.notes),
    }  # fmt: skip
    return Restored(home, revived, report)


def damage_of(one: Restored, only: str) -> list[str]:
    """What is wrong with the restored data, as far as it concerns the parts that `only` names."""
    return [*one.report["wrong"], *(finding for part, finding in one.revived.damaged.items() if is_selected(part, only))]


def replace(settings: Settings, tier: str, one: Restored, login: Json, only: str, context: Json) -> None:
    """Put one system's restored data into the platform."""
    system, lock = system_of(settings, tier), settings.set_of(tier).with_suffix(".lock")
    with contextlib.ExitStack() as stack:
        if not getattr(system, "BACKS_UP_DURING_RESTORE", False):
            stack.enter_context(locked(lock))  # no backup of what is half replaced
        if not only:
            stack.enter_context(ledger.Journal(settings).suspended(tier, one.report["moment"]))
        with timed(one.report["phases"], "bring"):
            notes = system.bring({**settings.tiers[tier], **context, "lock": lock}, settings.ca_file, one.home, one.revived, login, only)
        one.report.setdefault("notes", []).extend(notes or ())


def safety_copy(settings: Settings, tier: str) -> None:
    state = back_up(settings, tier)
    if not state["kept"]:
        raise Failure("NO_SAFETY", f"Nothing was changed in {tier}. What would be replaced could not be backed up first: {state['problem']}. {WITHOUT}")


def note_recovered(settings: Settings, tier: str) -> None:
    write(settings.directory / "recovery.json", json.dumps({**recovery(settings), tier: time.time()}))


def never_backed_up(settings: Settings, tier: str) -> bool:
    """Whether every repository answers that it has no backup of this system."""
    for path in settings.repositories:
        try:
            if Repository(settings, tier, path).snapshots():
                return False
        except Failure as exc:
            if exc.code != "NO_REPOSITORY":
                return False
    return True


def predates(settings: Settings, tier: str) -> bool:
    """Whether the backups are from before this system had any. Without a backup of another one, the repositories are more likely the wrong ones."""
    return never_backed_up(settings, tier) and not all(never_backed_up(settings, other) for other in backed_up(settings))


def begin_recovery(settings: Settings, tiers: t.Sequence[str]) -> dict[str, str]:
    """The systems that a recovery leaves alone, each with the reason. People have written to one that an earlier attempt has brought back."""
    skipped = {}
    for tier in tiers:
        if when := recovery(settings).get(tier):
            skipped[tier] = f"left as it is: the recovery has brought it back at {iso(when)}"
        elif getattr(system_of(settings, tier), "MAY_HAVE_NO_BACKUP", False) and predates(settings, tier):
            skipped[tier] = f"no repository has a backup of {tier}, so nothing was restored"
            note_recovered(settings, tier)
        else:
            # A backup host that has survived has the log up to the loss.
            home = settings.set_of(tier)
            with locked(home.with_suffix(".lock")), contextlib.suppress(Failure):
                store_rest(settings, tier, read(home.with_suffix(".json")) or {})
    return skipped


def refuse_damage(restored: t.Mapping[str, Restored], only: str) -> None:
    findings = []
    for tier, one in restored.items():
        findings += [f"{tier} at {iso(one.report['moment'])}: {finding}" for finding in damage_of(one, only)]
    if findings:
        raise Failure("WRONG", f"Nothing was changed in the platform. {'; '.join(findings)}. {DAMAGE}")


def how_to_repeat(settings: Settings, found: t.Mapping[str, Copies]) -> str:
    """The times by which the backups that were the newest can be chosen again."""
    times = []
    for tier, copies in found.items():
        rounded = math.floor if getattr(system_of(settings, tier), "REPLAYS", True) else math.ceil
        times.append(f"restore_to={iso(rounded(copies[0][1].end))} for {tier}")
    return f"A safety copy of the live data may now be the newest backup. To repeat this restore, use {', '.join(times)}." if times else ""


class Attempt:
    """Which backups a restore has chosen. A newer one may be its safety copy, or of what it has half replaced, so a repeated restore takes the same."""

    def __init__(self, settings: Settings, only: str, named: bool) -> None:
        self.file, self.asked = settings.directory / "restoring.json", {"only": only, "named": named}
        self.before = {tier: one for tier, one in (read(self.file) or {}).items() if time.time() - one["time"] < REPEATED}
        self.chosen: Json = {}

    def save(self) -> None:
        write(self.file, json.dumps({**self.before, **self.chosen}))

    def choose(self, found: t.Mapping[str, Copies]) -> None:
        self.chosen = {tier: {"moment": copies[0][1].end, "time": time.time(), **self.asked} for tier, copies in found.items()}
        self.save()

    def withdraw(self, tiers: t.Iterable[str]) -> None:
        """These are as they were before this attempt."""
        for tier in tiers:
            self.chosen.pop(tier, None)
        self.save()

    def complete(self, tiers: t.Sequence[str]) -> None:
        for tier in tiers:
            self.before.pop(tier, None)
        self.withdraw(tiers)


def into_place(
    settings: Settings,
    tiers: t.Sequence[str],
    moment: float | None,
    logins: t.Mapping[str, Json],
    only: str,
    safety: bool,
    recovers: bool = False,
    accept_damage: bool = False,
) -> Json:
    """Replace the platform's data by the backup's, unless the restored data are damaged. `safety` backs up first what is there."""
    if only and "neo4j" in tiers:
        raise Failure("WHOLE", "Nothing was changed. The graph is restored as a whole. `platform-backup beside neo4j` gives a server to copy parts from.")
    if any(source_of(settings, tier) != tier for tier in tiers):
        raise Failure("FOLLOWS", "Nothing was changed. The graph follows from MongoDB: restore that by playbooks/restore.yml, which rebuilds the graph.")
    with locked(settings.directory / "restore.lock"), room(settings), scratch_in(settings) as scratch:
        context = {"recovery": recovers, "began": time.time()}
        skipped = begin_recovery(settings, tiers) if recovers else {}
        tiers = [tier for tier in tiers if tier not in skipped]
        attempt = Attempt(settings, only, moment is not None)
        if recovers:
            # No backup of these is half replaced, so the newest is good whatever became of an earlier restore.
            attempt.complete([tier for tier in tiers if getattr(system_of(settings, tier), "BACKS_UP_DURING_RESTORE", False)])
        moments = {tier: moment if moment is not None else repeated(tier, attempt.before, only) for tier in tiers}

        def find_all() -> dict[str, Copies]:
            return {tier: find(settings, tier, moments[tier], all_answer=moments[tier] is None) for tier in tiers}

        # The safety copy would be the newest. It may also be what reaches to a moment that was named.
        found = find_all() if moment is None else {}
        attempt.choose(found)
        advice = how_to_repeat(settings, found) if safety else ""
        try:
            for tier in tiers if safety else ():
                safety_copy(settings, tier)
            found = found or find_all()
            restored = {tier: bring_back(settings, tier, found[tier], moment, scratch) for tier in tiers}
            if not accept_damage:
                refuse_damage(restored, only)
        except Failure as exc:
            attempt.withdraw(tiers)
            raise exc.with_advice(advice) from None
        attempt.choose(found)
        for number, (tier, one) in enumerate(restored.items()):
            one.report["wrong"] = damage_of(one, "")
            try:
                # Without a log, what was written since the first copy would be in no backup.
                if safety and not getattr(system_of(settings, tier), "REPLAYS", True):
                    safety_copy(settings, tier)
                replace(settings, tier, one, logins[tier], only, context)
            except Failure as exc:
                if exc.code in UNCHANGED:
                    attempt.withdraw(tiers[number:])
                    raise exc.with_advice(advice) from None
                raise
            if recovers:
                note_recovered(settings, tier)
                # It is backed up again while others still wait, so its newest backup is good.
                attempt.complete([tier])
        attempt.complete([*tiers, *skipped])
        return {**{tier: {"notes": [why]} for tier, why in skipped.items()}, **{tier: one.report for tier, one in restored.items()}}


def repeated(tier: str, before: Json, only: str) -> float | None:
    """The moment from which an interrupted restore is taken up; None where there is none, and the newest backup is good. Raises Failure."""
    one = before.get(tier)
    if one and (one.get("only"), one.get("named")) != (only, False):
        raise Failure(
            "UNSURE",
            f"Nothing was changed. A restore of {one.get('only') or tier} to {iso(one['moment'])} did not come to its end at {iso(one['time'])}, and newer "
            f"backups of {tier} may be of what it had half replaced. Name the time to which you want {only or tier} restored.",
        )
    return one["moment"] if one else None


def beside(settings: Settings, tiers: t.Sequence[str], moment: float | None, hours: float) -> Json:
    """Restore the systems into servers that stay, so that a person can copy back what is missed. The next call or end() removes them, or a timer does.

    What is not as it was written down is said, and keeps nobody from the rest.
    """
    # The servers have read all of it by the end.
    with locked(settings.directory / "restore.lock"), room(settings):
        remove(settings)
        # Before there is anything to end: a run that is killed is ended as well.
        command = ["systemd-run", "--quiet", "--collect", f"--unit={STAYING}", f"--on-active={hours * 3600:.0f}", "/usr/local/sbin/platform-backup", "end"]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        if done.returncode:
            raise Failure("FAILED", f"Nothing would end the servers: systemd-run: {done.stderr.strip()[-800:]}")
        until, answer = iso(time.time() + hours * 3600), {}
        with contextlib.ExitStack() as stack:
            scratch = stack.enter_context(Scratch(KEY, STAYING))
            for tier in tiers:
                one = bring_back(settings, tier, find(settings, tier, moment), moment, scratch)
                system, address = system_of(settings, tier), one.revived.address
                if getattr(system, "STAYS_AS_FILES", False):
                    (settings.directory / STAYING).mkdir(mode=0o700, exist_ok=True)
                    address = str(one.home.rename(settings.directory / STAYING / tier))
                reached, moment_reached = system.REACHED.format(address=address), iso(one.report["moment"])
                answer[tier] = {"reached": reached, "password": str(KEY), "until": until, "moment": moment_reached, "wrong": damage_of(one, "")}
            stack.pop_all()  # they stay
        return answer


def remove(settings: Settings) -> None:
    """The servers that stay, and what would end them."""
    subprocess.run(["systemctl", "stop", f"{STAYING}.timer"], capture_output=True, check=False)
    Scratch(KEY, STAYING).remove()
    shutil.rmtree(settings.directory / STAYING, ignore_errors=True)


def end(settings: Settings) -> None:
    with locked(settings.directory / "restore.lock"):
        remove(settings)
