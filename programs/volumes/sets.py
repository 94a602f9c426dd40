# SPDX-License-Identifier: GPL-3.0-or-later
"""What a backup of volumes holds, and to which host each volume in it belongs today."""

from __future__ import annotations

import dataclasses
import hashlib
import math
import os
import pathlib
import typing as t

from ..backup_base.drivers import names_in
from ..backup_base.settings import Failure, Json

ATTRIBUTE = "user.rsync.%stat"
BLOCK = 4096


class Place(t.NamedTuple):
    """As a text, it is the volume's directory in the set and its name in restore_only."""

    app: str
    name: str
    host: str

    def __str__(self) -> str:
        return "/".join(self)

    @classmethod
    def of(cls, text: str) -> Place:
        """The text comes from an agent or a snapshot. Raises Failure."""
        parts = text.split("/")
        if len(parts) != 3 or not all(part and not part.startswith(".") for part in parts):
            raise Failure("FORGED", f"{text!r} is not the name of a volume.")
        return cls(*parts)

    @property
    def volume(self) -> str:
        return f"{self.app}/{self.name}"

    def has_name(self, name: str) -> bool:
        return name in (self.app, self.volume, str(self))


@dataclasses.dataclass(frozen=True)
class Entry:
    """`time` is when its last complete copy began. `databases` tells by path whether a SQLite file was in use."""

    time: float
    databases: dict[str, bool]
    files: int = 0
    bytes: int = 0
    digest: str = ""


def entries_of(manifest: Json | None) -> dict[Place, Entry]:
    return {Place.of(name): Entry(**entry) for name, entry in (manifest or {}).get("volumes", {}).items()}


def measured(entry: Entry, folder: pathlib.Path) -> Entry:
    """The digest covers names, sizes, owners and modes, in any order. restic checks the content."""
    files = size = digest = 0
    waiting, prefix = [str(folder)], len(str(folder))
    while waiting:
        with os.scandir(waiting.pop()) as listing:
            for item in listing:
                length = 0
                if item.is_dir(follow_symlinks=False):
                    waiting.append(item.path)
                    size += BLOCK
                else:
                    status = item.stat(follow_symlinks=False)
                    files, length = files + 1, status.st_size
                    size += math.ceil(length / BLOCK) * BLOCK // status.st_nlink
                owner = os.getxattr(item, ATTRIBUTE) if ATTRIBUTE in os.listxattr(item) else b""
                line = b"%s\0%d\0%s" % (os.fsencode(item.path[prefix:]), length, owner)
                digest ^= int.from_bytes(hashlib.sha256(line).digest(), "big")
    return dataclasses.replace(entry, files=files, bytes=size, digest=f"{digest:064x}")


def destinations(places: t.Collection[Place], apps: t.Mapping[str, t.Sequence[str]]) -> dict[Place, str]:
    """The host for each volume. If its own no longer runs the application, that is one without such a volume."""
    found = {place: place.host for place in places if place.host in apps.get(place.app, ())}
    taken = set(found)
    for place in sorted(set(places) - taken):
        free = [host for host in sorted(apps.get(place.app, ())) if place._replace(host=host) not in taken]
        if free:
            found[place] = free[0]
            taken.add(place._replace(host=free[0]))
    return found


def selected(hosts: t.Mapping[Place, str], only: str, members: t.Mapping[str, str]) -> dict[Place, str]:
    """Those that restore_only names, by their application's present name or its first one. Raises Failure.

    ``members`` has each application's present name by the name under which its data are stored.
    """
    names, found = names_in(only), set()
    today = {place: place._replace(app=members.get(place.app, place.app)) for place in hosts}
    for name in names:
        named = [place for place in hosts if place.has_name(name) or today[place].has_name(name)]
        found.update(named)
        if not named:
            present = ", ".join(sorted(map(str, today.values()))) or "none"
            raise Failure(
                "NOT_THERE",
                f"Nothing was changed. restore_only names {name!r}. Accepted are APPLICATION, APPLICATION/VOLUME and "
                f"APPLICATION/VOLUME/HOST. Of the deployed applications, the backup has: {present}.",
            )
    return {place: host for place, host in hosts.items() if not names or place in found}
