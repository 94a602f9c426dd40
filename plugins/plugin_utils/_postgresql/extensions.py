# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which packages and preloaded libraries the extensions of a project add to PostgreSQL's image. Pure."""

from __future__ import annotations

import typing as t

from .._base import readers as v
from .._base.problem import Problem

VARIABLE = "postgresql_extensions"
# By extension: its `packages`, and the libraries to `preload`. The lock file has it under `added`.
Additions = dict[str, dict[str, list[str]]]

# Those of images/postgresql.
BUILT_IN = (
    "amcheck", "autoinc", "bloom", "btree_gin", "btree_gist", "citext", "cube", "dblink", "dict_int", "dict_xsyn",
    "earthdistance", "file_fdw", "fuzzystrmatch", "hstore", "insert_username", "intagg", "intarray", "isn", "lo",
    "ltree", "moddatetime", "pageinspect", "pg_buffercache", "pg_freespacemap", "pg_prewarm", "pg_stat_statements",
    "pg_surgery", "pg_trgm", "pg_visibility", "pg_walinspect", "pgcrypto", "pgrowlocks", "pgstattuple", "plpgsql",
    "postgres_fdw", "refint", "seg", "sslinfo", "tablefunc", "tcn", "tsm_system_rows", "tsm_system_time", "unaccent",
    "uuid-ossp", "vector", "xml2",
)  # fmt: skip


def debian(*packages: str, preload: t.Sequence[str] = ()) -> dict[str, list[str]]:
    return {"packages": [f"postgresql-17-{name}" for name in packages], "preload": list(preload)}


PACKAGED: Additions = {
    "address_standardizer": debian("postgis-3"),
    "address_standardizer_data_us": debian("postgis-3"),
    "h3": debian("h3"),
    "h3_postgis": debian("h3", "postgis-3"),
    "hll": debian("hll"),
    "hypopg": debian("hypopg"),
    "ip4r": debian("ip4r"),
    "orafce": debian("orafce"),
    "pg_partman": debian("partman"),
    "pg_repack": debian("repack"),
    "pgaudit": debian("pgaudit", preload=["pgaudit"]),
    "pgrouting": debian("pgrouting", "postgis-3"),
    "postgis": debian("postgis-3"),
    "postgis_raster": debian("postgis-3"),
    "postgis_sfcgal": debian("postgis-3"),
    "postgis_tiger_geocoder": debian("postgis-3"),
    "postgis_topology": debian("postgis-3"),
    "rum": debian("rum"),
    "semver": debian("semver"),
}
NAME = v.matching(r"[a-z][a-z0-9_-]{0,62}", "a name of small letters, digits, _ and -")
# apt-get removes a package whose name ends with a hyphen.
PACKAGE = v.matching(r"[a-z0-9][a-z0-9+.-]*[a-z0-9+]", "a Debian package, such as postgresql-17-cron")
LIBRARY = v.matching(r"\w[\w.-]*", "the name of a library, such as pg_cron")
ENTRY = v.record(name=(NAME, v.REQUIRED), packages=(v.list_of(PACKAGE), v.REQUIRED), preload=(v.list_of(LIBRARY), []))


def stated_in(value: t.Any) -> Additions:
    """Reads postgresql_extensions. Raises Problem."""
    found: Additions = {}
    for entry in v.part(VARIABLE, v.list_of(ENTRY), value or []):
        if entry["name"] in found:
            raise Problem(VARIABLE, entry["name"], "has a name twice", "one entry for each extension")
        found[entry["name"]] = {"packages": entry["packages"], "preload": entry["preload"]}
    return found


def below(value: t.Any, *keys: str) -> t.Any:
    """None if the value has another form, which validation reports."""
    for key in keys:
        value = value.get(key) if isinstance(value, t.Mapping) else None
    return value


def asked_in(apps: t.Any, accounts: t.Any) -> dict[str, str]:
    """The extensions of platform_apps and postgresql_accounts, each with the first variable that names it."""
    places, found = {}, dict[str, str]()
    for app in apps if isinstance(apps, t.Mapping) else ():
        places[f"platform_apps.{app}.uses.postgresql.extensions"] = below(apps[app], "uses", "postgresql", "extensions")
    for number, account in enumerate(accounts if isinstance(accounts, list) else ()):
        if below(account, "state") != "absent":
            places[f"postgresql_accounts[{number}].extensions"] = below(account, "extensions")
    for variable, names in places.items():
        for name in filter(None, names if isinstance(names, list) else [names]):
            found.setdefault(str(name), variable)
    return found


def additions_for(asked: t.Iterable[str], stated: Additions, locked: Additions) -> Additions:
    """What is ``locked`` stays, since a database or a backup may still need it. Only a ``stated`` entry replaces it."""
    merged = {**{name: PACKAGED[name] for name in asked if name in PACKAGED}, **locked, **stated}
    found = {}
    for name, entry in sorted(merged.items()):
        if entry["packages"] or entry["preload"]:
            found[name] = {"packages": list(entry["packages"]), "preload": list(entry["preload"])}
    return found


def packages_of(additions: Additions, present: t.Container[str] = ()) -> set[str]:
    """A project's own Dockerfile may have made some of the known extensions ``present``."""
    found = set()
    for name, entry in additions.items():
        if name not in present or entry != PACKAGED.get(name):
            found.update(entry["packages"])
    return found


def with_libraries(parameters: t.Mapping[str, t.Any], stated: t.Any, locked: t.Any, default: str) -> dict[str, t.Any]:
    """The parameters with the extensions' libraries after the given ones. ``locked`` is registry_locked."""
    found = {str(name).lower(): value for name, value in parameters.items()}
    text = str(found.get("shared_preload_libraries", default))
    for entry in additions_for((), stated_in(stated), below(locked, "postgresql", "added") or {}).values():
        for library in entry["preload"]:
            if library not in map(str.strip, text.split(",")):
                text = f"{text},{library}" if text.strip() else library
    return {**found, "shared_preload_libraries": text}
