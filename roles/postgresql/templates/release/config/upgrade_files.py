# SPDX-License-Identifier: GPL-3.0-or-later
"""Repeats on a replica what `pg_upgrade --link` has done on the primary, without copying a table.

The primary's new directory has new files, mostly catalogs, and hard links to the tables and indexes of the old one.
The archive has the new files and a list of the links. The replica makes the same links to its own files.
"""

from __future__ import annotations

import concurrent.futures
import json
import os
import pathlib
import re
import subprocess
import typing as t

from exchange import flush

LINKS = "links.json"
# Of a table, a replica may lack the maps, and a last segment that has only unused pages.
OPTIONAL = re.compile(r"\d+(_fsm|_vm|(_fsm|_vm)?\.\d+)")


def is_linked(path: pathlib.Path) -> bool:
    return path.is_file() and path.stat().st_nlink > 1


def own_paths(directory: pathlib.Path) -> list[pathlib.Path]:
    return [path for path in sorted(directory.rglob("*")) if not is_linked(path)]


def links_between(old: pathlib.Path, new: pathlib.Path) -> dict[str, str]:
    """The name in the old directory for each linked name in the new one."""
    names = {path.stat().st_ino: str(path.relative_to(old)) for path in old.rglob("*") if is_linked(path)}
    return {str(path.relative_to(new)): names[path.stat().st_ino] for path in new.rglob("*") if is_linked(path)}


def pack(old: pathlib.Path, new: pathlib.Path, archive: pathlib.Path) -> None:
    (new / LINKS).write_text(json.dumps(links_between(old, new)), encoding="utf-8")
    names = "\0".join(str(path.relative_to(new)) for path in own_paths(new))
    options = ["--use-compress-program=zstd -1", f"--directory={new}", "--no-recursion", "--null", "--files-from=-"]
    subprocess.run(["tar", "--create", f"--file={archive}", *options], input=names, text=True, check=True)
    (new / LINKS).unlink()


def link(old: pathlib.Path, new: pathlib.Path, links: t.Mapping[str, str]) -> None:
    """Raises FileNotFoundError if the replica lacks a table."""
    for name, source in links.items():
        # A replica has none of the rows of an unlogged table.
        if (old / f"{re.split('[._]', source)[0]}_init").exists():
            continue
        if (old / source).exists() or not OPTIONAL.fullmatch(os.path.basename(source)):
            os.link(old / source, new / name)


def unpack(old: pathlib.Path, new: pathlib.Path, archive: pathlib.Path) -> None:
    new.mkdir(mode=0o700)
    subprocess.run(["tar", "--extract", "--zstd", f"--file={archive}", f"--directory={new}"], check=True)
    link(old, new, json.loads((new / LINKS).read_text(encoding="utf-8")))
    (new / LINKS).unlink()


def flush_all(new: pathlib.Path) -> None:
    """The last checkpoint has flushed the linked files. The disk combines the others if they come at the same time."""
    with concurrent.futures.ThreadPoolExecutor(16) as pool:
        list(pool.map(flush, [*own_paths(new), new, new.parent]))
