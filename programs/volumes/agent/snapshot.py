# SPDX-License-Identifier: GPL-3.0-or-later
"""The volumes of a stateful application as they were at one instant. That is what a crash would leave.

Files are copied while it runs, and again until little changes. Only for the rest are its containers paused.
"""

from __future__ import annotations

import pathlib
import time
import typing as t

from ....plugins.module_utils._base.locks import locked
from ...backup_base.settings import Problem
from . import containers, freezer
from .host import Host, Volume, remove
from .mirror import TREE, Mirror
from .sqlite_copies import files_in

ROUNDS = 4


def is_covered(host: Host, volume: Volume) -> bool:
    """A volume with before_backup holds a dump, which no longer changes."""
    return volume.app in host.pauses and volume.options.get("backup", True) and not volume.options.get("before_backup")


def controls_of(volumes: t.Sequence[Volume]) -> list[pathlib.Path]:
    return containers.controls_of(containers.users_of(volumes))


def catch_up(mirrors: t.Sequence[Mirror], max_pause: float, state: pathlib.Path) -> None:
    """Raises TimeoutError and Problem."""
    for number in range(ROUNDS):
        began = time.monotonic()
        unchanged = [mirror.catch_up() for mirror in mirrors]
        if all(unchanged):
            return
        seconds = time.monotonic() - began
        if number and seconds < max_pause / 20:
            break
    if seconds > max_pause:
        raise TimeoutError
    volumes = [mirror.volume for mirror in mirrors]
    controls = controls_of(volumes)
    with freezer.paused(controls, max_pause, state):
        for mirror in mirrors:
            mirror.catch_up(is_paused=True)
    if not set(controls_of(volumes)) <= set(controls):
        raise Problem("BUSY", f"A container of {volumes[0].member} has started during the copy.")


def take(host: Host, volume: Volume, backup: str) -> int:
    """Once in each ``backup``, for all volumes of the application. Returns the bytes of this one. Raises Problem."""
    mark, max_pause = volume.work.parent / ".snapshot", host.pauses[volume.app]
    with locked(mark.with_name(".snapshot.lock")):
        if not (backup and mark.exists() and mark.read_text() == backup):
            mark.unlink(missing_ok=True)
            volumes = [each for each in host.volumes() if each.app == volume.app and is_covered(host, each)]
            for each in volumes:
                each.demand_disk()
                each.make_work()
            mirrors = [Mirror(each) for each in volumes]
            try:
                catch_up(mirrors, max_pause, pathlib.Path(host.state))
            except TimeoutError:
                cause = f"The files that {volume.member} keeps changing cannot be copied in a pause of {max_pause:g} s"
                raise Problem("BUSY", f"{cause}. Raise stateful.max_pause_seconds, or use before_backup.") from None
            for mirror in mirrors:
                mirror.publish()
            mark.write_text(backup)
        return sum(file.status.st_size for _path, file in files_in(volume.work / TREE))


def discard(volume: Volume) -> None:
    for path in volume.work.glob(f"{TREE}*"):
        remove(path)
