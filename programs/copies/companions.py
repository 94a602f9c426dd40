# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts the applications that one needs in its copy, such as its database."""

from __future__ import annotations

import dataclasses
import math

from ..backup_base.settings import Failure
from .place import Place
from .recipe import Recipe, as_running, running_release, with_secrets
from .release import Release


def start(place: Place, recipe: Recipe, masked: bool = False, written: float = math.inf) -> None:
    """Each with the release that production runs, which has written the data. Raises Failure.

    `written` is the time of a recipe that was stored.
    """
    for companion in recipe.companions:
        running = running_release(place.settings, companion.app)
        own = as_running(companion, running, written) if running else companion
        # The gateway does not lead to its pages.
        release = Release(place, dataclasses.replace(own, kind="worker"), f"with-{own.app}")
        release.prepare()
        problem = release.run(own.before_deploy) if own.before_deploy and not running else ""
        if problem := problem or release.start():
            raise Failure("NO_START", f"{recipe.app} uses {own.app}, which {problem}")
        mask = [with_secrets(word, place.seed) for word in own.mask]
        if masked and mask and (problem := release.execute(mask)):
            raise Failure("COMMAND", f"copies.mask of {own.app} {problem}")
