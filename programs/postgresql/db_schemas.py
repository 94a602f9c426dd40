# SPDX-License-Identifier: GPL-3.0-or-later
"""In which schemas an imported database has its extensions, and how its queries find them. Pure."""

from __future__ import annotations

import re
import typing as t

from ...plugins.module_utils._postgresql.settings import quoted

# By extension.
Schemas = t.Mapping[str, str]
# Heroku and Supabase have these in the search path, by a setting that is not part of a dump.
SEARCHED = ("heroku_ext", "extensions")
DEFAULT_PATH = '"$user", public'


def placed(live: Schemas, dumped: Schemas) -> dict[str, str]:
    """The dump names an extension's objects with their schema, so its choice counts. PostGIS' parts follow PostGIS."""
    found = {}
    for name, schema in live.items():
        follows = name.startswith("postgis_") and schema == live.get("postgis")
        found[name] = dumped.get(name) or (dumped.get("postgis", schema) if follows else schema)
    return found


def search_path(path: str, live: Schemas, dumped: Schemas) -> str:
    """``path`` with the providers' schemas for extensions, and those to which an extension has moved."""
    for name, schema in dumped.items():
        names = re.findall(r'"(?:[^"]|"")*"|[^\s,]+', path)
        if (schema in SEARCHED or live.get(name, schema) != schema) and not {schema, quoted(schema)} & set(names):
            path = ", ".join([*names, quoted(schema)])
    return path
