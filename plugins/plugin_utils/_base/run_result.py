# SPDX-License-Identifier: GPL-3.0-or-later
"""Collects what a run tells `corrente`, as for --json. The command and its playbooks' tasks add to the same file."""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import tempfile
import typing as t

VARIABLE = "PLATFORM_RESULT_PATH"


def note(**values: t.Any) -> None:
    """A later value replaces an earlier one. Outside `collecting` it does nothing."""
    if path := os.environ.get(VARIABLE):
        with open(path, "a", encoding="utf-8") as stream:
            stream.write(json.dumps(values) + "\n")


def read(path: str) -> dict[str, t.Any]:
    found: dict[str, t.Any] = {}
    # A killed task may have left half a line after the last line break.
    for line in pathlib.Path(path).read_text(encoding="utf-8").split("\n")[:-1]:
        found.update(json.loads(line))
    return found


@contextlib.contextmanager
def collecting() -> t.Iterator[str]:
    """Gives the path of the file that `note` adds to meanwhile. Within another such context, it is the same."""
    if path := os.environ.get(VARIABLE):
        yield path
        return
    with tempfile.NamedTemporaryFile(prefix="corrente-") as file:
        os.environ[VARIABLE] = file.name
        try:
            yield file.name
        finally:
            del os.environ[VARIABLE]
