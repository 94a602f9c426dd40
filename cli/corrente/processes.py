# SPDX-License-Identifier: GPL-3.0-or-later
"""Child processes that do not outlive the command."""

from __future__ import annotations

import contextlib
import subprocess
import typing as t

from corrente.errors import Failure

GRACE_SECONDS = 10


@contextlib.contextmanager
def started(words: t.Sequence[str], **options: t.Any) -> t.Iterator[subprocess.Popen[bytes]]:
    try:
        process = subprocess.Popen(words, **options)
    except FileNotFoundError:
        raise Failure(f"This machine has no program {words[0]}.", "Install it, and run `corrente doctor`.") from None
    try:
        yield process
    finally:
        process.terminate()
        try:
            process.wait(GRACE_SECONDS)
        except subprocess.TimeoutExpired:
            process.kill()
            process.wait()


def status_of(process: subprocess.Popen[bytes]) -> int:
    """Waits, and returns the exit status as a shell reports it."""
    status = process.wait()
    return status if status >= 0 else 128 - status
