# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps backups from filling a disk that they may share with databases.

As the disk fills, the repository on it is thinned out first. Next it takes no more snapshots, while the other
repositories still do. The sets stop last, at the reserve that stays for the servers.
"""

from __future__ import annotations

import contextlib
import http.client
import pathlib
import shutil
import ssl
import typing as t
import urllib.request

from ...plugins.module_utils._base.parallel import repeated
from ...plugins.module_utils._base.web import basic
from .settings import Failure, Settings, demand_space, reserve

POLL_SECONDS = 0.5
# Beside the repositories. restic's server shows no file under another name.
MARK = "full/config"


def is_crowded(total: int, free: int) -> bool:
    return free < max(3 * reserve(total), total // 10)


def demand_repository_space(folder: pathlib.Path) -> None:
    """Raises Failure unless this host's repository may still grow."""
    disk = shutil.disk_usage(folder)
    if disk.free < (kept := 2 * reserve(disk.total)):
        raise Failure(
            "FULL",
            f"The repository in {folder} takes no backup: its disk has {disk.free >> 20} MiB free, and keeps "
            f"{kept >> 20} MiB for the databases. Enlarge the disk, lower backup_keep, or move backup_directory.",
        )


def mark_if_full(settings: Settings) -> None:
    """Tells the host that makes the backups whether this host's repository may still grow."""
    served = settings.directory / "repositories"
    mark = served / settings.username / MARK
    try:
        demand_repository_space(settings.directory)
    except Failure:
        # The server has to read these, and to make its repositories in the first.
        for folder in (mark.parents[1], mark.parent):
            folder.mkdir(exist_ok=True)
            shutil.chown(folder, served.stat().st_uid, served.stat().st_gid)
        mark.touch()
    else:
        shutil.rmtree(mark.parent, ignore_errors=True)


def demand_server_space(settings: Settings, path: str) -> None:
    """Raises Failure if another backup host has marked its repository as full. restic reports any other fault."""
    url = f"{path.removeprefix('rest:').rstrip('/')}/{MARK}"
    request = urllib.request.Request(url, headers=basic(settings.username, settings.password), method="HEAD")
    try:
        trust = ssl.create_default_context(cafile=settings.ca_file) if url.startswith("https:") else None
        urllib.request.urlopen(request, timeout=5, context=trust).close()
    except (OSError, http.client.HTTPException):
        return
    raise Failure("FULL", f"{path} takes no backup, because that host keeps the rest of its disk for the databases.")


@contextlib.contextmanager
def guarded(folder: pathlib.Path, purpose: str, stop: t.Callable[[], None]) -> t.Iterator[None]:
    """Calls `stop` and raises Failure once a program that writes an unknown amount reaches the reserve."""
    demand_space(folder, 1, purpose)
    failures: list[Failure] = []

    def check() -> None:
        try:
            demand_space(folder, 1, purpose)
        except Failure:
            failures.append(Failure("FULL", f"{purpose} was stopped before it filled the disk of {folder}."))
            stop()

    try:
        with repeated(check, POLL_SECONDS, Failure):
            yield
    finally:
        if failures:
            raise failures[0]
