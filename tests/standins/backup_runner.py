# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs platform-backup for backup_host.py: with container names of its own, and with a breakpoint.

    backup_runner.py FOLDER BREAKPOINT ARGUMENT...

BREAKPOINT is empty, or MODULE:FUNCTION:PATTERN. After the first call of that function whose arguments match the
pattern, the program creates FOLDER/paused and waits until the file is gone.
"""

from __future__ import annotations

import importlib.util
import os
import pathlib
import pkgutil
import re
import runpy
import sys
import time
import typing as t
import zlib

from program_names import module_in


def name_of(folder: pathlib.Path) -> str:
    return f"backup-test-{zlib.crc32(bytes(folder)):x}"


def own(name: str) -> str:
    return module_in(os.environ["PYTHONPATH"], name)


def set_breakpoint(where: str, mark: pathlib.Path) -> None:
    module, function, pattern = where.split(":", 2)
    if module.startswith("programs."):
        module = own(module.removeprefix("programs."))
    parent, _, name = f"{module}.{function}".rpartition(".")
    owner = pkgutil.resolve_name(parent)
    original, pending = getattr(owner, name), [True]

    def pausing(*arguments: t.Any, **options: t.Any) -> t.Any:
        result = original(*arguments, **options)
        if pending and re.search(pattern, repr((arguments, options))):
            pending.clear()
            mark.touch()
            while mark.exists():
                time.sleep(0.05)
        return result

    setattr(owner, name, pausing)


def main() -> None:
    folder, where = pathlib.Path(sys.argv.pop(1)), sys.argv.pop(1)
    containers: t.Any = importlib.import_module(own("backup_base.containers"))
    containers.NETWORK = containers.LABEL = name_of(folder)
    containers.Scratch.__init__.__defaults__ = (containers.NETWORK,)
    # The earliest release has no agent on Neo4j's members.
    if importlib.util.find_spec(own("neo4j.client")):
        vars(importlib.import_module(own("neo4j.client")))["CLIENT"] = str(folder / "client")
    vars(importlib.import_module(own("mongodb.backup")))["LOGIN"] = folder / "login.yml"
    if where:
        set_breakpoint(where, folder / "paused")
    runpy.run_module(own("commands.backup"), run_name="__main__")


if __name__ == "__main__":
    main()
