# SPDX-License-Identifier: GPL-3.0-or-later
"""Restores into servers that stay beside the platform for some hours, and removes what runs have left."""

from __future__ import annotations

import contextlib
import pathlib
import shutil
import subprocess
import time
import typing as t

from ...plugins.module_utils._base.locks import locked
from ...plugins.module_utils._base.times import iso
from ..backup_base.containers import Scratch
from ..backup_base.restored import STAYING
from ..backup_base.settings import Failure, Json, Settings
from . import restore
from .attempts import REPEATED
from .jobs import recovery, system_of
from .restore import damage_of, room, scratch_in

KEY = pathlib.Path("/run") / STAYING  # their password: in memory, and gone with the next start of the host, as they are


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
                found = restore.find(settings, tier, moment)
                one = restore.bring_back(settings, tier, found, moment, scratch)
                system, address = system_of(settings, tier), one.revived.address
                if getattr(system, "STAYS_AS_FILES", False):
                    (settings.directory / STAYING).mkdir(mode=0o700, exist_ok=True)
                    address = str(one.home.rename(settings.directory / STAYING / tier))
                reached, moment_reached = system.REACHED.format(address=address), iso(one.report["moment"])
                answer[tier] = {"reached": reached, "password": str(KEY), "until": until, "moment": moment_reached, "wrong": damage_of(one, "")}
                answer[tier]["notes"] = list(found.unread)
            stack.pop_all()  # they stay
        return answer


def remove(settings: Settings) -> None:
    """The servers that stay, and what would end them."""
    subprocess.run(["systemctl", "stop", f"{STAYING}.timer"], capture_output=True, check=False)
    Scratch(KEY, STAYING).remove()
    shutil.rmtree(settings.directory / STAYING, ignore_errors=True)
    # Stateful services that ran on those files are copies, which end with them. A timer repeats this each minute.
    subprocess.run(["systemctl", "start", "platform-backup-copies.service"], capture_output=True, check=False)


def end(settings: Settings) -> None:
    with locked(settings.directory / "restore.lock"):
        remove(settings)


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
