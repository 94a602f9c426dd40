# SPDX-License-Identifier: GPL-3.0-or-later
"""The healer's watch of the applications' new releases. module_utils/_host/release_watch.py decides."""

from __future__ import annotations

import dataclasses
import logging
import typing as t

from ...plugins.module_utils._base.files import Json
from ...plugins.module_utils._base.times import nanoseconds
from ...plugins.module_utils._host import release_watch
from ...plugins.module_utils._pages import baseline, tables
from .engine import APP, PROJECT, RELEASE, label
from .healing import Record
from .metrics import Sample

log = logging.getLogger(__name__)


def last_restart(container: Json, record: Record, now: float) -> float:
    """Returns when a container was last restarted for a fault, or 0. A boot or `docker restart` resets the count."""
    if container["State"]["Status"] == "restarting":
        return now
    crashed = nanoseconds(container["State"]["StartedAt"]) / 1e9 if container["RestartCount"] else 0
    return max([crashed, *record.restarts])


def with_pages(root: str, app: str, release: str, project: str, sight: release_watch.Sight) -> release_watch.Sight:
    """Compares the pages, on the member that has stored those of the release before."""
    before = baseline.read(baseline.path_of(root, app))
    pages = tables.pages_in(tables.Proxy(project).ask_engine(tables.PAGES)) if before.new == release else None
    return release_watch.with_pages(sight, pages, before) if pages else sight


def check(
    root: str,
    containers: t.Mapping[str, Json],
    records: t.Mapping[str, Record],
    proxies: t.Mapping[str, Json],
    now: float,
) -> list[Sample]:
    """Updates the watch of each application, and returns the metrics. ``proxies`` has their answers by project."""
    samples = []
    for app in sorted({label(each, APP) for each in containers.values()} - {""}):
        (release, sight), project = release_watch.last_known_good(root, app), ""
        for key, each in containers.items():
            if label(each, APP) == app and label(each, RELEASE) == release:
                project = label(each, PROJECT)
                said = proxies.get(project, {})
                counts = {name: said.get(name, 0) for name in ("requests", "errors")}
                restarted = max(sight.restarted, last_restart(each, records[key], now))
                sight = dataclasses.replace(sight, restarted=restarted, **counts)
        if sight.requests and now < sight.since + release_watch.WATCHED_SECONDS:
            sight = with_pages(root, app, release, project, sight)
        stored = release_watch.read(root, app)
        watch = release_watch.updated(stored, sight, now) if release else stored
        try:
            if watch != stored:
                release_watch.write(root, app, watch)
        except OSError as error:
            log.error("The watch of %s cannot be stored: %s", app, error)
        samples += [Sample("platform_release_worse", 1, {"tier": app, "how": how}) for how in watch.reported(now)]
    return samples
