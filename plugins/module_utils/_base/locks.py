# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Locks on files. The kernel ends each with its process. Private to this collection."""

from __future__ import annotations

import contextlib
import fcntl
import os
import typing as t


@contextlib.contextmanager
def locked(path: str | os.PathLike[str], wait: bool = True) -> t.Iterator[bool]:
    """Locks a directory, or a file that is created if need be. Gives False if it would have to ``wait``."""
    os.makedirs(os.path.dirname(path), exist_ok=True)
    descriptor = os.open(path, os.O_RDONLY if os.path.isdir(path) else os.O_WRONLY | os.O_CREAT, 0o666)
    try:
        yield take(fcntl.flock, descriptor, wait)
    finally:
        os.close(descriptor)


def claim(path: str) -> None:
    """Waits for a lock that lasts until the process ends. The process itself may claim it again."""
    fcntl.lockf(os.open(path, os.O_RDWR | os.O_CREAT, 0o600), fcntl.LOCK_EX)


@contextlib.contextmanager
def claimed_if_free(path: os.PathLike[str]) -> t.Iterator[bool]:
    with open(path, "ab") as stream:
        yield take(fcntl.lockf, stream.fileno(), wait=False)


def take(lock: t.Callable[[int, int], object], descriptor: int, wait: bool) -> bool:
    try:
        lock(descriptor, fcntl.LOCK_EX | (0 if wait else fcntl.LOCK_NB))
    except BlockingIOError:
        return False
    return True
