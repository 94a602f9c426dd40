# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies a directory with rsync, again and again, until the last copy is made while nothing writes to it."""

from __future__ import annotations

import shlex
import time
import typing as t

from .system import run

OPTIONS = ("--archive", "--acls", "--xattrs", "--inplace", "--sparse", "--mkpath", "--force", "--modify-window=-1")
# rsync's exit codes if files shrink or vanish while it reads them.
CHANGING = (23, 24)
# Seconds. A file's time comes from a coarser clock than this program's.
MARGIN = 0.1


def copy(
    source: str,
    target: str,
    since: float,
    *options: str,
    shell: t.Sequence[str] = (),
    is_live: bool = False,
    deadline: float | None = None,
) -> float:
    """Returns the value of ``since`` for the next copy. It is 0 for the first one.

    Equal sizes and times do not prove equal files, so each file that has changed ``since`` is compared in full.
    """
    began = time.time() - MARGIN
    if is_live:
        # A write to a mapped page changes the file's time only if the page has been written to the disk before.
        run("sync", "--file-system", source)
    accepted = (0, *CHANGING) if is_live else (0,)
    words = ["rsync", *OPTIONS, *options, *([f"--rsh={shlex.join(shell)}"] if shell else [])]

    def rsync(*more: str, given: bytes = b"") -> None:
        timeout = deadline and deadline - time.monotonic()
        run(*words, *more, f"{source}/", f"{target}/", given=given, accepted=accepted, timeout=timeout)

    # After the clock was set back, the times say nothing.
    if not 0 < since <= began:
        rsync("--hard-links", "--delete", "--ignore-times")
        return began
    search = ["find", f"{source}/", "-type", "f", "-newerct", f"@{since}", "-printf", r"./%P\0"]
    if changed := run(*search, accepted=(0, 1) if is_live else (0,)):
        rsync("--ignore-times", "--files-from=-", "--from0", "--ignore-missing-args", given=changed)
    rsync("--hard-links", "--delete")
    return began
