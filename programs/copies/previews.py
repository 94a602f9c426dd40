# SPDX-License-Identifier: GPL-3.0-or-later
"""Previews: copies that stay until they expire."""

from __future__ import annotations

import time

from ...plugins.module_utils._base.locks import locked
from ...plugins.module_utils._base.times import iso
from ..backup_base.settings import Failure, Json, Settings
from . import companions, frontends, gateway, place, stores
from .recipe import Recipe, running_release, with_requests
from .release import Release
from .source import Source


def listed(settings: Settings) -> list[Json]:
    found = []
    for copy in place.present(settings):
        record = copy.record()
        if copy.entrance.exists() and "preview" in record:
            found.append({**record["preview"], "expires": iso(record["expires"])})
    return found


def demand_vacancy(previews: list[Json], name: str, app: str, limit: int) -> None:
    others = [each["name"] for each in previews if each["name"] != name]
    for each in previews:
        if each["name"] == name and each["app"] != app:
            raise Failure("TAKEN", f"The preview {name} is one of {each['app']}. Remove it, or choose another name.")
    if len(others) >= limit:
        raise Failure("LIMIT", f"platform_preview_limit is {limit}. Remove one of {', '.join(others)} first.")


def up(settings: Settings, recipe: Recipe, name: str, hours: float, limit: int) -> list[str]:
    """Nothing leads in or out until the data are masked. Returns notes."""
    if not (settings.directory / "previews").is_dir():
        raise Failure("NO_PROXY", "The backup host has no proxy for previews yet. Run site.yml.")
    with locked(settings.directory / "previews.lock"):
        demand_vacancy(listed(settings), name, recipe.app, limit)
        outgoing, running = gateway.outgoing_ways(recipe), running_release(settings, recipe.app)
        with place.made(settings, f"preview-{name}", [recipe]) as copy:
            source, release = Source(copy), Release(copy, with_requests(recipe, copy.seed), gateway.NEW)
            with locked(settings.directory / "restore.lock"):
                stores.provide(source, recipe, running.since if running else 0, containers=1)
            companions.start(copy, recipe, masked=True)
            release.prepare()
            # The masking command is in the same image as the migration, so it knows the new schema.
            for key, command in (("before_deploy", recipe.before_deploy), ("copies.mask", recipe.mask)):
                if command and (problem := release.run(command)):
                    raise Failure("COMMAND", f"The preview {name} was not opened: {key} {problem}")
            gateway.open_outgoing(copy, recipe, outgoing)
            if problem := release.start():
                raise Failure("NO_START", f"The preview {name} was not opened: {recipe.app} {problem}")
            socket = frontends.start(copy, recipe) if recipe.frontends else release.socket
            # The first is the one to open in a browser.
            urls = {each.app: f"https://{each.host}/" for each in (*recipe.frontends, recipe)}
            url = next(iter(urls.values()))
            shown = {"name": name, "app": recipe.app, "image": recipe.image, "url": url, "urls": urls}
            copy.note(preview={**shown, "backup": source.moment()}, expires=time.time() + hours * 3600)
            copy.entrance.hardlink_to(socket)
            return [*recipe.notes, *source.notes]


def down(settings: Settings, name: str) -> bool:
    """Whether there was one."""
    copy = place.Place(settings, f"preview-{name}")
    with locked(copy.lock):
        existed = copy.home.exists()
        copy.remove()
    return existed
