# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files that hold an application on this host: a mark for its jobs, and the edge's maintenance page.

Private to this collection.
"""

from __future__ import annotations

import glob
import os
import pathlib
import typing as t

from .._base import files
from . import reconcile
from .model import Desired, Host

# Has a file for each application that waits for a restore. The variable is for tests whose host is the controller.
HELD = os.environ.get("PLATFORM_TEST_HELD") or "/var/lib/platform-applications/held"
# Below the edge's directory. With the name of an application after it, the file turns on its maintenance page.
PAGE = "run/api/held-"
# The content of the files that an operation of the record has made. Those of a recovery are empty.
RECORDED = "journal/desired.json\n"


def marks() -> dict[str, pathlib.Path]:
    return {os.path.basename(path): pathlib.Path(path) for path in sorted(glob.glob(f"{glob.escape(HELD)}/*"))}


def pages(root: str) -> dict[str, pathlib.Path]:
    found = sorted(glob.glob(f"{glob.escape(root)}/*/{PAGE}*"))
    return {path.rpartition(PAGE)[2]: pathlib.Path(path) for path in found}


def edges(root: str, desired: Desired) -> list[pathlib.Path]:
    names = sorted({name for each in desired.operations for name in each.edges})
    return [pathlib.Path(root, name) for name in names if pathlib.Path(root, name, "releases").is_dir()]


def observe(root: str, desired: Desired) -> Host:
    """Returns the host without its members."""
    marked = {name: bool(files.text_of(str(path))) for name, path in marks().items()}
    closed = {name: bool(files.text_of(str(path))) for name, path in pages(root).items()}
    return Host(marks=marked, pages=closed, has_edge=bool(edges(root, desired)))


def create(path: pathlib.Path) -> None:
    if not path.exists():
        files.write(path, RECORDED)


def remove(root: str, name: str, only_recorded: bool) -> bool:
    has_removed = False
    for path in filter(None, [marks().get(name), pages(root).get(name)]):
        if not only_recorded or files.text_of(str(path)):
            path.unlink()
            files.sync_directory(path.parent)
            has_removed = True
    return has_removed


def apply(root: str, desired: Desired, closes: bool = False, resumed: t.Iterable[str] = ()) -> bool:
    """Begins and ends the holds as the record says, and ends any hold of the ``resumed``. Returns whether it did."""
    changes = [remove(root, name, only_recorded=False) for name in resumed]
    for action in reconcile.of_holds(desired, "", observe(root, desired), closes):
        if action.kind == reconcile.OPEN:
            changes.append(remove(root, action.name, only_recorded=True))
        elif action.kind == reconcile.CLOSE:
            if any(action.name in each.apps for each in desired.operations):
                create(pathlib.Path(HELD, action.name))
            if any(action.name in each.pages for each in desired.operations):
                for edge in edges(root, desired):
                    create(edge / f"{PAGE}{action.name}")
            changes.append(True)
    return any(changes)
