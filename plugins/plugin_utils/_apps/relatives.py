# SPDX-License-Identifier: GPL-3.0-or-later
"""Which applications are one release, because they share their code or their data. Pure."""

from __future__ import annotations

import itertools
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import records
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.spec import App


def groups_of(marks: t.Mapping[str, t.Collection[str]]) -> list[list[str]]:
    """The applications that have a mark in common, directly or through others. One that shares none is left out."""
    group = {name: {name} for name in marks}
    for one, other in itertools.combinations(marks, 2):
        if set(marks[one]) & set(marks[other]):
            joined = group[one] | group[other]
            group.update(dict.fromkeys(joined, joined))
    found = {tuple(sorted(names)) for names in group.values() if len(names) > 1}
    return [list(names) for names in sorted(found)]


def marks_of(app: App, data: t.Iterable[records.Data], uses: t.Any) -> set[str]:
    """``uses`` is that key as it is written, with the URLs of managed services."""
    found = {records.origin_of(app), *(item["what"] for item in data)}
    for options in uses.values() if isinstance(uses, t.Mapping) else ():
        if isinstance(options, t.Mapping) and options.get("url"):
            found.add(str(options["url"]))
    return found - {""}


def companions(name: str, apps: t.Mapping[str, App]) -> list[str]:
    """The other applications that run the migration of this one's code."""
    own = apps.get(name)
    if not own or own["migrates"] or not records.origin_of(own):
        return []
    found = []
    for other, app in apps.items():
        same_file = not own["build"] or (app["build"] and app["build"]["dockerfile"] == own["build"]["dockerfile"])
        if app["migrates"] and same_file and records.origin_of(app) == records.origin_of(own):
            found.append(other)
    return found
