# SPDX-License-Identifier: GPL-3.0-or-later
"""The driver for applications' volumes. The set has a directory APPLICATION/VOLUME/HOST for each.

A volume that cannot be read keeps its last copy, so the newest snapshot always has all of them.
"""

from __future__ import annotations

import dataclasses
import pathlib
import shutil
import time

from ..backup_base.meeting import Cut
from ..backup_base.settings import Failure, Json, demand_space
from .client import Agent, HostOff
from .restore import check, dry_run, revive, staged
from .sets import Entry, Place, destinations, entries_of, measured

__all__ = ["after_backup", "check", "clock", "collect", "dry_run", "revive", "staged", "tidy"]

REPLAYS = False
MAY_HAVE_NO_BACKUP = True
STAYS_AS_FILES = True
# The other backup host's snapshot has the last copy of each volume whose host is off.
CONTINUES_FROM_SNAPSHOT = True
REACHED = "the directory {address}, as APPLICATION/VOLUME/HOST"


def clock(_config: Json, _ca_file: str) -> float:
    return time.time()


def temporary_of(home: pathlib.Path) -> pathlib.Path:
    return home.with_suffix(".partial")


class Collector:
    """One backup. `others` are directories of the set that no restore puts into place."""

    def __init__(self, config: Json, home: pathlib.Path, previous: Json | None) -> None:
        entries = entries_of(previous)
        self.home, self.apps = home, config["apps"]
        self.hosts = destinations(entries, self.apps)
        # The volume of a removed application keeps its last copy.
        kept = [place for place in entries if place in self.hosts or place.volume in config.get("former", ())]
        self.entries = {place: entries[place] for place in kept if (home / str(place)).is_dir()}
        # By it an agent gives all volumes of a stateful application the same instant.
        self.name = str(time.time_ns())
        # A recovery point reads only these volumes, and the others keep their last copies.
        self.parts = config.get("parts", ())
        self.others: list[str] = list(set(previous["others"])) if previous and self.parts else []
        self.problems: list[str] = []
        # The volumes that were read, and what their agents had said of them.
        self.copied: list[tuple[Agent, Place, Json]] = []

    def wants(self, volume: str) -> bool:
        return not self.parts or volume in self.parts

    def note_on(self, host: str) -> str:
        """For a host that is off."""
        volumes = ", ".join(sorted(place.volume for place in self.entries if place.host == host))
        kept = f" The snapshot has the last copy of {volumes}." if volumes else ""
        return f"{host} does not answer, so no volume was read there.{kept}"

    def read_host(self, agent: Agent) -> None:
        """Raises Failure."""
        if self.parts and not any(agent.host in self.apps.get(part.partition("/")[0], ()) for part in self.parts):
            return
        listing = agent.ask("list")
        former = {place.volume: place for place in self.entries if self.hosts.get(place) == agent.host}
        for volume, place in former.items():
            if volume in listing["known"] or not self.wants(volume):
                continue
            if place.app in listing["deployed"]:
                del self.entries[place]
            else:
                self.problems.append(f"GONE: {place.app} is not deployed on {agent.host}. Run site.yml.")
        for volume, known in listing["known"].items():
            place = Place.of(f"{volume}/{agent.host}")
            if agent.host not in self.apps.get(place.app, ()) or not self.wants(volume):
                continue
            try:
                self.read_volume(agent, place, known, former.get(volume))
            except Failure as exc:
                self.problems.append(str(exc))

    def read_volume(self, agent: Agent, place: Place, known: bool, former: Place | None) -> None:
        if former and not known and self.entries[former].files:
            self.problems.append(
                f"NEW_VOLUME: {place.volume} is new on {agent.host}, so the backups keep its former content. Restore "
                f"that with restore.yml -e restore_tier=volumes -e restore_only={former}, or give it up with "
                f"`platform-volumes accept {place.volume}` on {agent.host}."
            )
            self.copy(agent, place._replace(host=f"{place.host}+new"))
            return
        entry = self.copy(agent, place)
        if not known:
            agent.ask("mark_known", volume=place.volume)
        if former:
            del self.entries[former]
        self.entries[place] = entry
        self.others.remove(str(place))

    def copy(self, agent: Agent, place: Place) -> Entry:
        began, folder = time.time(), self.home / str(place)
        self.others.append(str(place))
        folder.mkdir(parents=True, exist_ok=True)
        before = self.entries.get(place) or measured(Entry(began, {}), folder)
        survey = agent.ask("prepare", volume=place.volume, backup=self.name)
        # Once for the set and once for the repository. A full disk would end the backups of the databases too.
        demand_space(self.home, 2 * (survey["bytes"] - before.bytes), f"The backup of {place}")
        agent.pull(place.volume, folder, survey, temporary_of(self.home))
        self.copied.append((agent, place, survey))
        for path, cause in survey["failed"].items():
            self.problems.append(f"SQLITE: {path!r} in {place} could not be copied: {cause}")
        return Entry(before.time if survey["failed"] else began, survey["databases"])

    def catch_up(self) -> None:
        """Reads what has changed since the first copy. It runs no before_backup. Raises Failure."""
        name = str(time.time_ns())
        for agent, place, survey in self.copied:
            if survey["databases"] or survey["has_command"]:
                survey = agent.ask("prepare", volume=place.volume, backup=name, again=True)
            agent.pull(place.volume, self.home / str(place), survey, temporary_of(self.home))

    def join(self, cut: Cut, seconds: float) -> None:
        """Catches up during the pause, unless that would take too long. The first copy has taken ``seconds``."""
        if cut.max_pause and seconds > cut.max_pause / 2:
            began = time.monotonic()
            self.catch_up()
            if time.monotonic() - began > cut.max_pause:
                cut.miss()
                return
        with cut.taken():
            if cut.max_pause:
                self.catch_up()


def collect(config: Json, ca_file: str, home: pathlib.Path, previous: Json | None, now: float) -> Json:
    collector = Collector(config, home, previous)
    temporary_of(home).mkdir(0o700, exist_ok=True)
    off, began = [], time.monotonic()
    for host in config["agents"]:
        try:
            collector.read_host(Agent.of(config, ca_file, host))
        except Failure as exc:
            # A recovery point must not pass an older copy off as its own.
            if isinstance(exc, HostOff) and config.get("spares_hosts") and not collector.parts:
                off.append(host)
            else:
                collector.problems.append(str(exc))
    try:
        collector.join(Cut.of(config), time.monotonic() - began)
    except Failure as exc:
        collector.problems.append(str(exc))
    # The end, so that a restore to a time never has what was written after it.
    end = time.time()
    volumes: Json = {}
    members: dict[str, float] = {}
    for place, entry in collector.entries.items():
        volumes[str(place)] = dataclasses.asdict(measured(entry, home / str(place)))
        if place.host in config["apps"].get(place.app, ()) or place in collector.hosts:
            app = config.get("members", {}).get(place.app, place.app)
            members[app] = min(entry.time, members.get(app, entry.time))
    return {
        "volumes": volumes,
        "others": collector.others,
        "applications": members,
        "recovery_point": min(members.values(), default=now),
        "failed": "; ".join(collector.problems),
        "hosts_off": off,
        "notes": [collector.note_on(host) for host in off],
        "from": end,
        "to": end,
    }


def names_of(manifest: Json) -> list[str]:
    return [place.volume for place in entries_of(manifest)]


def tidy(home: pathlib.Path, manifest: Json | None) -> None:
    shutil.rmtree(temporary_of(home), ignore_errors=True)
    if manifest is None:
        return
    wanted = {home / name for name in (*manifest["volumes"], *manifest["others"])}
    wanted |= {parent for folder in wanted for parent in folder.parents}
    for pattern in ("*", "*/*", "*/*/*"):
        for folder in list(home.glob(pattern)):
            if folder.is_dir() and folder not in wanted:
                shutil.rmtree(folder)


def after_backup(config: Json, ca_file: str, manifest: Json) -> None:
    places = entries_of(manifest)
    for host in config["agents"]:
        volumes = [place.volume for place in places if place.host == host]
        if volumes and host not in manifest.get("hosts_off", ()):
            Agent.of(config, ca_file, host).ask("clean_up", volumes=volumes)
