# SPDX-License-Identifier: GPL-3.0-or-later
"""The migration of each frozen host can be killed at any step, and repeated."""

import itertools
import multiprocessing
import os
import pathlib
import signal
import sys

import pytest
from frozen_formats import COMMITS, unpacked

from ansible_collections.novacorrente.platform.plugins.module_utils._base import stored_format
from ansible_collections.novacorrente.platform.plugins.module_utils._functions import migration


def content_of(root: pathlib.Path) -> dict[str, bytes]:
    return {str(path.relative_to(root)): path.read_bytes() for path in root.rglob("*") if path.is_file()}


def migrate_until(root: pathlib.Path, step: int) -> None:
    """Kills this process before one call that may change a file."""
    steps = itertools.count()

    def count(_frame: object, event: str, function: object) -> None:
        changes = getattr(function, "__name__", "") in ("open", "write", "flush", "fsync", "replace", "unlink")
        if event == "c_call" and changes and next(steps) == step:
            os.kill(os.getpid(), signal.SIGKILL)

    sys.setprofile(count)
    migration.migrate(str(root))


@pytest.mark.parametrize("number", COMMITS)
def test_a_killed_migration_is_repeated(number: int, tmp_path: pathlib.Path) -> None:
    below = "node1/srv/platform" if number == 1 else "srv/platform"
    root = unpacked(number, "host", tmp_path, below) / below
    wanted, left = {**content_of(root), "journal/format.json": b'{"format": 7}'}, set()
    for step in itertools.count():
        assert stored_format.of_host(str(root)) == stored_format.UNMARKED
        process = multiprocessing.get_context("fork").Process(target=migrate_until, args=(root, step))
        process.start()
        process.join()
        if process.exitcode == 0:
            break
        assert process.exitcode == -signal.SIGKILL
        left.add(stored_format.of_host(str(root)))
        migration.migrate(str(root))
        assert content_of(root) == wanted
        (root / "journal/format.json").unlink()
    assert left == {stored_format.UNMARKED, stored_format.FORMAT}
    assert migration.migrate(str(root)) == {} and content_of(root) == wanted
