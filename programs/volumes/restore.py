# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks restored volumes, and sends them to their hosts. A drill leaves out only the exchange."""

from __future__ import annotations

import contextlib
import pathlib
import typing as t

from ...plugins.module_utils._base.times import iso
from ..backup_base.containers import Revived, Scratch
from ..backup_base.settings import Failure, Json, read
from .agent import sqlite_worker
from .client import Agent, HostOff
from .sets import Place, destinations, entries_of, measured, selected


def check(home: pathlib.Path, manifest: Json) -> None:
    for place in entries_of(manifest):
        if not (home / str(place)).is_dir():
            raise Failure("TRUNCATED", f"The snapshot lacks the volume {place}.")


def database_fault(folder: pathlib.Path, path: str) -> str:
    file = (folder / path).resolve()
    if not (file.is_relative_to(folder.resolve()) and file.is_file()):
        return "it is missing"
    return sqlite_worker.call(file.stat().st_size, "check", str(file))


def revive(_scratch: Scratch, config: Json, home: pathlib.Path, manifest: Json, _moment: float | None) -> Revived:
    """A damaged SQLite file stops no restore. If it was not in use, it may be somebody's upload, and fails no drill."""
    entries = entries_of(manifest)
    hosts = destinations(entries, config["apps"])
    notes = [f"volumes: {len(entries)}, files: {sum(entry.files for entry in entries.values())}"]
    if manifest["failed"]:
        notes.append(f"this backup was not complete: {manifest['failed']}")
    damaged: dict[str, str] = {}
    faults: list[str] = []
    for place, entry in entries.items():
        found = measured(entry, home / str(place))
        if found.digest != entry.digest:
            counts = f"{found.files} files of {entry.files}"
            damaged[str(place)] = f"{place} differs from its manifest in names, sizes or owners ({counts})"
        if place not in hosts:
            notes.append(f"{place} is left out, because the inventory has no host for it")
        if entry.time < manifest["time"]:
            notes.append(f"{place} was last copied completely at {iso(entry.time)}")
        for path, in_use in entry.databases.items():
            if fault := database_fault(home / str(place), path):
                (faults if in_use else notes).append(f"the SQLite file {path!r} in {place} is damaged: {fault}")
    return Revived(str(home), [], [], notes=tuple(notes), damaged=damaged, repaired=tuple(faults))


def places_by_agent(config: Json, ca_file: str, home: pathlib.Path, only: str) -> dict[Agent, list[Place]]:
    hosts = destinations(entries_of(read(home / "manifest.json")), config["apps"])
    found: dict[Agent, list[Place]] = {}
    for place, host in selected(hosts, only, config.get("members", {})).items():
        found.setdefault(Agent.of(config, ca_file, host), []).append(place)
    return found


def discard(agent: Agent, place: Place) -> None:
    # A host that is down removes it after a later backup.
    with contextlib.suppress(Failure):
        agent.ask("discard", volume=place.volume)


@contextlib.contextmanager
def sent(home: pathlib.Path, wanted: t.Mapping[Agent, list[Place]]) -> t.Iterator[None]:
    """Each volume has its restored copy beside it. Raises Failure."""
    entries = entries_of(read(home / "manifest.json"))
    with contextlib.ExitStack() as stack:
        for agent, places in wanted.items():
            for place in places:
                agent.ask("make_room", volume=place.volume, bytes=entries[place].bytes)
                stack.callback(discard, agent, place)
                agent.push(place.volume, home / str(place))
                agent.ask("find_users", volume=place.volume)
        yield


def dry_run(_scratch: Scratch, config: Json, ca_file: str, home: pathlib.Path, _revived: Revived) -> list[str]:
    wanted, notes = places_by_agent(config, ca_file, home, ""), []
    for agent in list(wanted) if config.get("spares_hosts") else ():
        try:
            agent.ask("list")
        except HostOff:
            del wanted[agent]
            notes.append(f"{agent.host} does not answer, so its volumes were not sent there")
    with sent(home, wanted):
        return notes


def log_in(wanted: t.Mapping[Agent, list[Place]], login: Json) -> None:
    """Raises Failure unless all hosts accept the restore."""
    for agent, places in wanted.items():
        try:
            agent.ask("log_in", password=login["password"])
        except HostOff as exc:
            names = ", ".join(map(str, places))
            advice = f"Start that host to restore {names}. Until then, restore other volumes by restore_only (--only)."
            raise exc.with_advice(f"No volume was changed. {advice}") from None


@contextlib.contextmanager
def staged(
    config: Json,
    ca_file: str,
    home: pathlib.Path,
    _revived: Revived,
    login: Json,
    only: str,
) -> t.Iterator[t.Callable[[], list[str]]]:
    """No volume is replaced before all have arrived. Those of one host are replaced together."""
    wanted = places_by_agent(config, ca_file, home, only)

    def bring() -> list[str]:
        notes = []
        for agent, places in wanted.items():
            answer = agent.ask("replace", volumes=[place.volume for place in places], password=login["password"])
            for place, kept in zip(places, answer["kept"], strict=True):
                notes.append(f"{place} is restored. Until the next backup, {agent.host}:{kept} has what it replaced")
        return notes

    log_in(wanted, login)
    with sent(home, wanted):
        yield bring
