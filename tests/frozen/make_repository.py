# SPDX-License-Identifier: GPL-3.0-or-later
"""Freezes the repository into which a release's backup program has backed up real servers on loopback.

It needs root, and POSTGRESQL_TEST_IMAGE as tools/check-servers sets it. An empty PostgreSQL takes 3 MB, so formats that
are made in one run share restic's packs of it. Each has only its own snapshots.
"""

from __future__ import annotations

import contextlib
import json
import math
import pathlib
import shutil
import tempfile
import time
import typing as t

import restic_repositories
from backup_program import settings_in
from frozen_formats import COMMITS
from frozen_stores import PACKS, POINTS_SINCE, Stores, content, tiers_of
from packing import pack
from program_names import python_path

from ansible_collections.novacorrente.platform.plugins.module_utils._base.locks import locked


def back_up(stores: Stores) -> None:
    """Afterwards the repository has all that was written before."""
    # A backup of S3 has what was there two seconds before, and one of MongoDB ends with a whole second.
    time.sleep(3)
    stores.run("ledger")
    stores.servers["mongodb"].client.admin.command("appendOplogNote", data={})
    stores.run("run")


def begin(stores: Stores, number: int) -> None:
    """Gives the backup host and the agents the programs of a format, and no backups."""
    stores.number, stores.commit = number, COMMITS[number]
    program = python_path(stores.commit, stores.folder)
    stores.servers["neo4j"].program, stores.member.environment["PYTHONPATH"] = program, str(program)
    shutil.rmtree(stores.directory, ignore_errors=True)
    stores.directory.mkdir()
    for tier in tiers_of(number):
        repository = stores.folder / "first" / tier
        if tier == "postgresql":
            for snapshot in repository.glob("snapshots/*"):
                snapshot.unlink()
        else:
            shutil.rmtree(repository)
            restic_repositories.create(repository, settings_in(stores.folder).secret(tier))


def fill(stores: Stores, number: int) -> dict[str, t.Any]:
    """Backs up three stages. Returns a time with the stage `chosen`, and the name of its recovery point."""
    stores.write(content(number, "first"))
    back_up(stores)
    stores.write({"changed": content(number, "chosen")["changed"]})
    back_up(stores)
    point = stores.make_point()["name"] if number >= POINTS_SINCE else ""
    for tier in tiers_of(number):
        # The snapshots of a recovery point may still be on their way.
        with locked(stores.directory / f"sets/{tier}.lock"):
            pass
    chosen = {"time": math.ceil(time.time()), "point": point}
    time.sleep(2)
    stores.write({"changed": content(number, "last")["changed"]})
    back_up(stores)
    return chosen


def freeze_all(numbers: t.Sequence[int]) -> None:
    """Writes the part `repository` of each. In its chosen.json, `packs` names the formats that have its other packs."""
    with tempfile.TemporaryDirectory(prefix="frozen-") as name, contextlib.ExitStack() as stack:
        folder, earlier = pathlib.Path(name), []
        stores = Stores(folder, stack)
        stack.callback(setattr, stores, "commit", "")
        (stores.member.home / "stopped").touch()
        for number in numbers:
            begin(stores, number)
            frozen = [str(file.relative_to(folder)) for file in folder.glob(f"{PACKS}/*/*")]
            (folder / "chosen.json").write_text(json.dumps({**fill(stores, number), "packs": earlier}))
            records = [*stores.directory.glob("*.json*"), *stores.directory.glob("sets/*.json")]
            names = [str(file.relative_to(folder)) for file in sorted(records)]
            names += [f"first/{tier}" for tier in tiers_of(number)]
            pack(number, "repository", folder, "chosen.json", *names, without=frozen)
            earlier += [number] if "postgresql" in tiers_of(number) else []
