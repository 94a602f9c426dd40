# SPDX-License-Identifier: GPL-3.0-or-later
"""What the timers run: a backup of one system, and the entry in the ledger."""

from __future__ import annotations

import contextlib
import functools
import json
import math
import os
import resource
import shutil
import threading
import time
import typing as t

from ...plugins.module_utils._base import shared_backups
from ...plugins.module_utils._base.locks import locked
from ...plugins.module_utils._base.times import iso
from ...plugins.module_utils._host.backup_health import rare_deadline
from ..backup_base import ledger, peers, standby
from ..backup_base.drivers import optional
from ..backup_base.meeting import Cut
from ..backup_base.order import next_number
from ..backup_base.settings import Failure, Json, Settings, read, write
from ..backup_base.space import demand_server_space
from ..minio import backup as minio
from ..mongodb import backup as mongodb
from ..neo4j import community as neo4j_community
from ..neo4j import enterprise as neo4j_enterprise
from ..postgresql import backup as postgresql
from ..redis import backup as redis
from ..volumes import backup as volumes
from . import epochs, former_data, handover
from .repository import Repository

CLOCK = 60.0  # seconds by which this host's clock may differ from a system's
UPLOADS = threading.Semaphore(2)

# Each system is a module with the same functions. The graph has no `enter`: entries of the ledger would show in the applications' queries.
SYSTEMS: dict[str, t.Any] = {
    "mongodb": mongodb,
    "minio": minio,
    "redis": redis,
    "neo4j": neo4j_enterprise,
    "postgresql": postgresql,
    "volumes": volumes,
}


def system_of(settings: Settings, tier: str) -> t.Any:
    return neo4j_community if settings.tiers.get(tier, {}).get("edition") == "community" else SYSTEMS[tier]


def source_of(settings: Settings, tier: str) -> str:
    """The system whose restore brings back this one's data: MongoDB for a graph that follows its outbox, otherwise the system itself."""
    return "mongodb" if tier == "neo4j" and not settings.tiers.get(tier, {}).get("direct") else tier


def backed_up(settings: Settings) -> list[str]:
    """The platform's systems that have a backup. Neo4j Community has none where it follows the outbox."""
    return [tier for tier in SYSTEMS if tier in settings.tiers and (source_of(settings, tier) == tier or system_of(settings, tier) is not neo4j_community)]


def rolled_until(settings: Settings, tier: str) -> float:
    """Until when a rollout works on the tier, at most; 0 where none does. It says so by the time of a file (_rollout/steps/calls.py)."""
    try:
        until = settings.set_of(tier).with_suffix(".rollout").stat().st_mtime
    except FileNotFoundError:
        return 0
    # A mark is ten minutes ahead. One that is further ahead was made by a wrong clock.
    return until if 0 < until - time.time() < 3600 else 0


def recovery(settings: Settings) -> Json:
    """Systems whose data playbooks/disaster_recovery.yml brings back, each with the time at which it did, or None. Empty where it does not work."""
    return read(settings.directory / "recovery.json") or {}


def deferred(settings: Settings, tier: str) -> str:
    """Why no backup is to be made now, in words; nothing where one may be."""
    if until := rolled_until(settings, tier):
        return f"A rollout works on {tier}, until {iso(until)} at most. The next run makes the backup."
    source = source_of(settings, tier)
    if recovery(settings).get(source, 0) is None:
        return (
            f"The data of {source} are not back, so that it would be a backup of nothing: run playbooks/disaster_recovery.yml again. "
            f"Where they were never lost, take {source} out of {settings.directory / 'recovery.json'}."
        )
    for record in peers.versions(settings, settings.directory / "recovery.json"):
        if record.get(source, 0) is None and not recovery(settings).get(source):
            return (
                f"Another backup host has begun to recover {source}, and its data are not back: run "
                f"playbooks/disaster_recovery.yml again. If they are, empty {settings.directory / 'peers'}."
            )
    return ""


def back_up(
    settings: Settings,
    tier: str,
    defers: bool = False,
    parts: t.Sequence[str] = (),
    collected: t.Callable[[Json], t.Mapping[str, str]] = lambda _manifest: {},
    cut: Cut | None = None,
    stored: t.Callable[[], None] = lambda: None,
) -> Json:
    """Bring the system's set up to date and take it as a snapshot at every repository that can be reached.

    Returns the new state: `kept` says how many took it, `problem` what went wrong; all is well where that is empty. Where it `defers` to a rollout, it does
    nothing while one works on the tier, nor while its data are still to be brought back, and says so.

    A recovery point needs only some `parts`, so its state is not stored. `collected` gets the manifest before restic,
    and returns further tags for the snapshot. The `cut` is for a backup at one moment with other stores.
    `stored` is called whenever a repository has taken the snapshot.
    """
    system, config, home = system_of(settings, tier), settings.tiers[tier], settings.set_of(tier)
    with locked(home.with_suffix(".lock")):
        # Not before it has the lock, for which a rollout waits after its mark is there.
        if defers and (why := deferred(settings, tier)):
            return {"problem": "", "deferred": why}
        state, began = read(home.with_suffix(".json")) or {}, time.time()
        state.update(kept=0, notes=[])
        state.pop("silent_hosts", None)
        problems: list[str] = []
        try:
            home.mkdir(parents=True, exist_ok=True, mode=0o700)
            store_rest(settings, tier, state)
            taken_over = handover.catch_up(settings, tier, system)
            previous = read(home / "manifest.json")
            system.tidy(home, previous)
            # The system's own time counts, so that a snapshot says the truth even where this host's clock is wrong.
            now = system.clock(config, settings.ca_file)
            if abs(now - began) > CLOCK:
                problems.append(f"CLOCK: This host's clock is {began - now:+.0f} s off {tier}'s. The backup has the right times; set the clock.")
            context = {"parts": parts, "taken_over": taken_over, "spares_hosts": bool(settings.backup_hosts)}
            manifest = system.collect({**config, **context, "cut": cut}, settings.ca_file, home, previous, now)
            manifest.update(tier=tier, platform=settings.platform, time=now, ledger=ledger.Journal(settings).entries(tier))
            write(home / "manifest.json", json.dumps(manifest))
            system.tidy(home, manifest)
            tags = collected(manifest)
            problems += filter(None, [manifest.get("failed")])
            state.update({key: manifest[key] for key in ("oplog", "dumped", "gap", "pause") if key in manifest})
            problems += store(settings, tier, manifest, state, tags, stored)
            if state["kept"]:
                state["end"] = manifest["to"]
                state.update(success=now, recovery_point=manifest["to"], notes=manifest.get("notes", []))
                state["notes"] = [*state["notes"], *silent_hosts(settings)]
                # A set can have parts that are older than its snapshot.
                state.update({key: manifest[key] for key in ("recovery_point", "applications") if key in manifest})
            if state["kept"] and not problems and not parts and not config.get("keeps_replaced"):
                optional(system, "after_backup", config, settings.ca_file, manifest)
        except Exception as exc:  # whatever a client raises is a backup that was not made, and has to be told
            problems.append(said(exc))
        state.update(result=int(not problems), problem="; ".join(problems), seconds=round(time.time() - began, 1), time=began)
        state.update(memory=sum(resource.getrusage(who).ru_maxrss for who in (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN)) * 1024)
        if not parts:
            write(home.with_suffix(".json"), json.dumps(state))
            tell(settings)
        peers.publish(settings)
        return state


def silent_hosts(settings: Settings) -> list[str]:
    """A note for each other backup host that does not answer."""
    names = map(peers.name_of, peers.silent(settings))
    return [f"The backup host {name} does not answer, so its repository was left out." for name in names]


def take_number(settings: Settings, tier: str, end: float = math.inf) -> int:
    """The number of the next snapshot. Each repository is listed once, since it may have those of a former host.

    With several backup hosts it follows the backup's `end`. Old data that are stored late, as the log from before a
    power cut, then do not pass for newer than what another host has stored meanwhile.
    """
    file = handover.order_file(settings, tier)
    known = read(file) or {"number": 0, "listed": []}
    for path in settings.repositories:
        if path in known["listed"]:
            continue
        try:
            positions = [one.position[0] for one in Repository(settings, tier, path).snapshots()]
        except Failure as exc:
            if exc.code != "NO_REPOSITORY":
                continue
            positions = []
        known.update(number=max([known["number"], *positions]), listed=[*known["listed"], path])
    number = next_number(known["number"], min(end, time.time()) if settings.backup_hosts else time.time())
    write(file, json.dumps({**known, "number": number}))
    return number


@contextlib.contextmanager
def upload_slot() -> t.Iterator[None]:
    """Limits the memory of stores that are backed up together. None waits long, since an upload may take hours."""
    has_slot = UPLOADS.acquire(timeout=60)
    try:
        yield
    finally:
        if has_slot:
            UPLOADS.release()


def store(
    settings: Settings,
    tier: str,
    manifest: Json,
    state: Json,
    tags: t.Mapping[str, str] | None = None,
    stored: t.Callable[[], None] = lambda: None,
) -> list[str]:
    """Give the set to every repository, and count in `state` those that took it. Returns what went wrong.

    Another backup host that is off is no failure.
    """
    problems, number = [], take_number(settings, tier, manifest["to"])
    tags = {**former_data.tags_for(settings, tier), **(tags or {})}
    silent, more = peers.silent(settings), [f"{name}={value}" for name, value in tags.items()]
    for path in settings.repositories:
        if path in silent:
            continue
        try:
            if path.startswith("rest:") and path != settings.repositories[0]:
                demand_server_space(settings, path)
            repository = Repository(settings, tier, path)
            with upload_slot():
                summary = repository.add(settings.set_of(tier), manifest["from"], manifest["to"], number, *more)
        except Failure as exc:
            problems.append(str(exc))
        else:
            # A set that swings with its log tells the size of its data, or it would seem to change every day.
            held = manifest.get("data_bytes", summary["total_bytes_processed"])
            state.update(kept=state["kept"] + 1, bytes=held, added=summary["data_added_packed"])
            stored()
    if silent or manifest.get("hosts_off"):
        state["silent_hosts"] = max(len(silent), len(manifest.get("hosts_off", ())))
    return problems


def store_rest(settings: Settings, tier: str, state: Json) -> None:
    """Store the log that was collected after the last backup, if its server is gone or replaced. The caller holds the set's lock."""
    home = settings.set_of(tier)
    previous = read(home / "manifest.json")
    if previous is None:
        return
    manifest = optional(system_of(settings, tier), "collect_rest", settings.tiers[tier], settings.ca_file, home, previous)
    if manifest is None or manifest["to"] == state.get("recovery_point"):
        return
    write(home / "manifest.json", json.dumps(manifest))
    outcome = {"kept": 0}
    is_replaced = manifest["to"] <= epochs.beginning(settings, tier)
    problems = store(settings, tier, manifest, outcome, {epochs.REPLACED: "1"} if is_replaced else {})
    if not outcome["kept"]:
        raise Failure("NOT_STORED", f"No repository has taken the last writes of the former server: {'; '.join(problems)}")
    state["recovery_point"] = manifest["to"]
    write(home.with_suffix(".json"), json.dumps(state))


def renew(settings: Settings) -> Json:
    """Dump MongoDB's next base where the last backup asked for one, and bring it to the repositories. Backups go on meanwhile, and the next one takes it in.

    Nobody waits for it: where a rollout stops the member that is read, it begins anew. Each backup tells of the failure until there is a new base.
    """
    home = settings.set_of("mongodb")
    folder = mongodb.coming(home)
    answer = folder.with_suffix(".json")
    with locked(folder.with_suffix(".lock")):
        with locked(home.with_suffix(".lock")):
            due = (read(home / "manifest.json") or {}).get("due")
            ready = due and mongodb.is_ready(folder)
            if not ready:  # what a run that was killed has left
                shutil.rmtree(folder, ignore_errors=True)
            if not due:
                answer.unlink(missing_ok=True)
        why = deferred(settings, "mongodb") or ("The next backup takes it into the set." if ready else "" if due else "No new base is due.")
        if why:
            return {"problem": "", "deferred": why}
        folder.mkdir(mode=0o700)
        try:
            base = mongodb.new_base(settings.tiers["mongodb"], settings.ca_file, folder)
        except Exception as exc:  # whatever a client raises is a base that was not made
            shutil.rmtree(folder, ignore_errors=True)
            if rolled_until(settings, "mongodb"):
                return {"problem": "", "deferred": f"A rollout came between, the next run starts again. {said(exc)}"}
            write(answer, json.dumps({"failed": f"No new base: {said(exc)}"}))
            return {"problem": said(exc)}
        for path in settings.repositories:
            with contextlib.suppress(Failure):  # the backup that holds it says what is wrong
                Repository(settings, "mongodb", path).bring_ahead(folder)
        write(answer, json.dumps(base))
        return {"problem": "", "base": base["name"], "bytes": base["bytes"]}


def said(exc: Exception) -> str:
    return str(exc) if isinstance(exc, Failure) else f"FAILED: {type(exc).__name__}: {exc}"


def has_ledger(tier: str) -> bool:
    return hasattr(SYSTEMS[tier], "enter")


def enter(settings: Settings) -> dict[str, str]:
    """The ledger's entry of this minute."""

    def writer(tier: str) -> ledger.Write:
        return functools.partial(SYSTEMS[tier].enter, settings.tiers[tier], settings.ca_file)

    return ledger.enter(settings, {tier: writer(tier) for tier in backed_up(settings) if has_ledger(tier)})


METRICS = {
    "backup_last_success_timestamp_seconds": ("success", "When the last backup was kept."),
    "backup_recovery_point_timestamp_seconds": ("recovery_point", "The newest moment that can be restored."),
    "backup_deadline_timestamp_seconds": ("deadline", "When the next backup is overdue, on a rare schedule."),
    "backup_last_result": ("result", "1 while the last run did all it had to."),
    "backup_bytes": ("bytes", "Size of the set."),
    "backup_added_bytes": ("added", "What the last run added to the repository."),
    "backup_duration_seconds": ("seconds", "How long the last run took."),
    "backup_memory_bytes": ("memory", "The most that it took, with the largest of its programs."),
    "backup_oplog_seconds": ("oplog", "How far the oplog reached back at the last backup."),
    "backup_base_seconds": ("dumped", "How long the dump of the newest base took."),
    "backup_gap_timestamp_seconds": ("gap", "Where the last span of time ended that no backup reaches."),
    "backup_pause_seconds": ("pause", "How long the last backup paused the server."),
    "backup_repositories": ("kept", "Repositories that took the last backup."),
    "backup_silent_hosts": ("silent_hosts", "Hosts with a repository or volumes that the last backup has left out."),
    "backup_snapshots": ("snapshots", "Snapshots in the repository after the last removal of old ones."),
    "backup_repository_check_timestamp_seconds": ("checked", "When the repository was last read and found whole."),
    "backup_repository_damaged": ("damaged", "1 since damage was found, until the whole repository was read and had none."),
    "restore_drill_last_success_timestamp_seconds": ("drill_success", "When a restore was last verified."),
    "restore_drill_last_result": ("drill_result", "1 while the last drill found nothing wrong."),
    "restore_drill_rpo_seconds": ("rpo", "What a loss of all hosts at the time of the last drill would have cost, by the ledger."),
    "restore_drill_rto_seconds": ("rto", "How long the last drill took to restore the system."),
}


def state_of(settings: Settings, tier: str) -> Json:
    """What the last backup, the last removal of old snapshots and the last drill wrote down, beside the set."""
    found: Json = {}
    for suffix in (".json", ".kept.json", ".drill.json"):
        found.update(read(settings.set_of(tier).with_suffix(suffix)) or {})
    if settings.backup_hosts:
        file = settings.set_of(tier).with_suffix(".drill.json")
        found.update(shared_backups.last_drill([*peers.versions(settings, file), read(file) or {}]))
    return found


def figures_of(settings: Settings, tier: str) -> Json:
    """A standby leaves out the results of its past takeovers. Each host reports the newest backup by any of them."""
    state, home = state_of(settings, tier), settings.set_of(tier)
    if not settings.backup_hosts:
        return state
    newest = shared_backups.newest_backup([state, *peers.versions(settings, home.with_suffix(".json"))], time.time())
    shown = state if standby.acts(settings) else read(home.with_suffix(".kept.json")) or {}
    return {**shown, **newest}


def is_on_duty(settings: Settings, tier: str) -> bool:
    """Whether this host makes the scheduled backup of a store."""
    if getattr(system_of(settings, tier), "STREAMS", False):
        return standby.streams(settings, tier)
    return standby.acts(settings)


def tell(settings: Settings) -> None:
    """Write the metrics of all systems for Prometheus."""
    states = {tier: figures_of(settings, tier) for tier in SYSTEMS if tier in settings.tiers}
    for tier, state in states.items():
        if deadline := rare_deadline(tier, state.get("recovery_point", 0), state.get("seconds", 0)):
            states[tier] = {**state, "deadline": deadline}
    lines = []
    for name, (key, meaning) in METRICS.items():
        values = [f'{name}{{tier="{tier}"}} {state[key]}' for tier, state in states.items() if key in state]
        lines += [f"# HELP {name} {meaning}", f"# TYPE {name} gauge", *values] if values else []
    free = shutil.disk_usage(settings.directory).free
    lines += [
        "# HELP backup_free_bytes What is left on the disk of the sets and the repository.",
        "# TYPE backup_free_bytes gauge",
        f"backup_free_bytes {free}",
    ]
    write(settings.metrics / "backup.prom", "\n".join(lines) + "\n", 0o644)
    os.chmod(settings.metrics / "backup.prom", 0o644)
