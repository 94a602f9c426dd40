# SPDX-License-Identifier: GPL-3.0-or-later
"""Puts restored volumes into place.

The order is written first and removed last, and each step can be repeated. systemd runs `finish` while an order exists,
so the exchange is completed after a kill or a power cut.
"""

from __future__ import annotations

import json
import pathlib
import time
import typing as t

from ....plugins.module_utils._base.locks import locked
from ...backup_base.settings import Problem
from . import containers
from .host import Host, Volume, demand_space, flush, remove, run

MIRROR = ("rsync", "--archive", "--hard-links", "--acls", "--xattrs", "--sparse", "--numeric-ids", "--ignore-times")


def order_file(host: Host) -> pathlib.Path:
    return pathlib.Path(host.state, "order.json")


def demand_no_order(host: Host) -> None:
    if order_file(host).exists():
        raise Problem("BUSY", "A restore has not ended on this host. See journalctl -u platform-volumes-finish.")


def can_be_renamed(volume: Volume) -> bool:
    """Not if an operator has mounted a disk on it or in it, or has made it a link."""
    mounts = json.loads(run("findmnt", "--list", "--json", "--output=TARGET"))["filesystems"]
    prefix = f"{volume.live.resolve()}/"
    return not volume.live.is_symlink() and not any(f"{mount['target']}/".startswith(prefix) for mount in mounts)


def make_room(volume: Volume, size: int) -> None:
    """For a restored copy of that many bytes. Raises Problem."""
    remove(volume.incoming)
    needed = size
    if not can_be_renamed(volume):
        present = int(run("du", "--summarize", "--block-size=1", f"{volume.live}/").split()[0])
        demand_space(volume.live, size - present, "The restore")
        needed += present
    demand_space(volume.work, needed, "The restore")
    volume.incoming.mkdir(0o700)


def swap_directories(volume: Volume, aside: pathlib.Path) -> None:
    if volume.live.exists():
        # On a second attempt, the engine may have made a new directory for a job.
        volume.live.rename(aside.with_suffix(f".{time.time_ns()}") if aside.exists() else aside)
    volume.incoming.rename(volume.live)


def swap_contents(volume: Volume, aside: pathlib.Path) -> None:
    if not aside.exists():
        partial = aside.with_suffix(".partial")
        run(*MIRROR, "--delete", f"{volume.live}/", partial)
        run("sync", "--file-system", partial)
        partial.rename(aside)
        flush(volume.replaced)
    # Emptied first, so that the disk needs no room for a second copy of a file.
    run("find", f"{volume.live}/", "!", "-type", "d", "-delete")
    run(*MIRROR, "--delete", f"{volume.incoming}/", f"{volume.live}/")
    run("sync")
    used = aside.with_suffix(".used")
    volume.incoming.rename(used)
    flush(volume.work)
    remove(used)


def carry_out(host: Host) -> None:
    order = json.loads(order_file(host).read_bytes())
    waiting = [volume for volume in map(host.volume, order["volumes"]) if volume.incoming.exists()]
    if waiting:
        containers.stop(waiting)
    for volume in waiting:
        volume.demand_disk()
        volume.mark_known()
        swap = swap_directories if can_be_renamed(volume) else swap_contents
        swap(volume, volume.replaced / order["name"])
        run("sync", volume.replaced, volume.work, volume.live.parent)
    containers.start(order["containers"])
    order_file(host).unlink()
    flush(order_file(host).parent)


def replace(host: Host, volumes: t.Sequence[Volume]) -> list[str]:
    """Returns where the former content of each volume is kept. Raises Problem."""
    file = order_file(host)
    with locked(file.with_suffix(".lock")):
        demand_no_order(host)
        for volume in volumes:
            run("sync", "--file-system", volume.incoming)
            volume.replaced.mkdir(0o700, exist_ok=True)
        name = f"{time.strftime('%Y%m%dT%H%M%SZ', time.gmtime())}-{time.time_ns() % 10**9}"
        members = containers.users_of(volumes, members_only=True)
        new = file.with_suffix(".new")
        new.write_text(json.dumps({"name": name, "volumes": list(map(str, volumes)), "containers": members}))
        flush(new)
        new.rename(file)
        flush(file.parent)
        carry_out(host)
    return [str(volume.replaced / name) for volume in volumes]


def finish(host: Host) -> None:
    with locked(order_file(host).with_suffix(".lock")):
        if order_file(host).exists():
            carry_out(host)
