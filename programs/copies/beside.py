# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts a stateful service on the volumes that `platform-backup beside` has restored.

Its network has no way in or out, because it may ask for no password. `corrente db` runs its client in the container.
"""

from __future__ import annotations

import contextlib
import dataclasses
import sys

from ...plugins.module_utils._base.locks import locked
from ..backup.restore import Restored
from ..backup_base.containers import Revived, docker
from ..backup_base.resources import demand_memory
from ..backup_base.restored import STAYING, container_of
from ..backup_base.settings import Failure, Settings, read
from ..volumes.sets import entries_of
from . import place, stores
from .recipe import Recipe, as_running, running_release
from .release import Release
from .source import Source


def start(settings: Settings, recipe: Recipe) -> None:
    """The service gets a copy of the files, so that those stay as they were restored. Raises Failure."""
    home = settings.directory / STAYING / "volumes"
    # The service's host may be lost, and the recipe then has the inventory's release.
    with contextlib.suppress(Failure):
        if running := running_release(settings, recipe.app):
            recipe = as_running(recipe, running)
    demand_memory(recipe.memory_mib << 20, f"A second {recipe.app}")
    with place.made(settings, f"restored-{recipe.app}", [recipe]) as copy:
        # Whatever removes the restored files removes this one too, and thereby ends the copy.
        mark = home.with_name(f"{recipe.app}.started")
        with locked(settings.directory / "restore.lock"):
            backed_up = {each.volume for each in entries_of(read(home / "manifest.json"))}
            if not backed_up & recipe.all_volumes:
                raise Failure("NOT_THERE", f"The backup of that time has no volume of {recipe.app}.")
            source = Source(copy, {"volumes": Restored(home, Revived(str(home), [], []), {})})
            stores.restore_volumes(source, recipe)
            mark.touch()
        # No gateway leads to its pages, so it has started when it listens.
        release = Release(copy, dataclasses.replace(recipe, kind="worker"), "restored")
        release.prepare()
        if problem := release.start():
            raise Failure("NO_START", f"It {problem}")
        docker("rename", release.container, container_of(recipe.app))
        copy.note(stays_with=str(mark), expires=sys.maxsize)
