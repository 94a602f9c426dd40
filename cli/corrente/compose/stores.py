# SPDX-License-Identifier: GPL-3.0-or-later
"""The images that a data service of the platform replaces, and what takes the place of their settings. Pure."""

from __future__ import annotations

import re
import typing as t

from corrente.compose.model import Service


class Kind(t.NamedTuple):
    """Patterns of its images, and of the beginnings of its clients' variables. ``values`` are those that it offers."""

    group: str
    images: str
    prefixes: str
    values: tuple[str, ...]


LOGIN = ("username", "password")
KINDS = {
    "postgresql": Kind(
        "postgresql", "postgres(ql)?|postgis|pgvector", "POSTGRES(QL)?|PG", ("host", "port", "database", *LOGIN)
    ),
    "mongodb": Kind("mongodb", "mongo(db)?(-community-server)?", "MONGO(DB|_INITDB)?", ("database", *LOGIN)),
    "redis": Kind("redis", "redis|valkey", "REDIS", ("host", "port", "database", *LOGIN)),
    "neo4j": Kind("neo4j", "neo4j", "NEO4J", ("database", *LOGIN)),
    "s3": Kind("minio", "minio", "MINIO", ("endpoint", "region", *LOGIN)),
}
S3_NAMES = {"username": "access_key", "password": "secret_key"}
EXTENSIONS = {"pgvector": "vector", "postgis": "postgis"}
RESERVED_DATABASES = ("postgres", "template0", "template1", "pgbouncer", "ledger", "admin", "config", "local")


def kind_of(service: Service) -> str:
    return next((name for name, kind in KINDS.items() if re.fullmatch(kind.images, service.product)), "")


def reference(other: Service, value: str) -> str:
    """Empty if it offers no such value."""
    if value not in ("url", *(KINDS[other.kind].values if other.kind else ("host", "port"))):
        return ""
    return f"${{{other.kind or other.app}.{S3_NAMES.get(value, value) if other.kind == 's3' else value}}}"


def database_name(text: str) -> str:
    name = re.sub(r"[^a-z0-9]+", "_", text.lower())[:44]
    return name if name[:1].isalpha() and name not in RESERVED_DATABASES else f"app_{name}"


def use(service: Service, other: Service, database: str = "") -> bool:
    """Adds ``other`` to `uses`, unless the application has another of its kind, or another ``database`` there."""
    name = other.kind or other.app
    if service.used.setdefault(name, other) is not other:
        return False
    options = service.entry.setdefault("uses", {}).setdefault(name, {})
    if database and other.kind in ("postgresql", "mongodb"):
        return bool(options.setdefault("database", database_name(database)) == database_name(database))
    return True


def complete(store: Service, users: t.Sequence[Service], has_twin: bool) -> None:
    """Applications that shared a server share its data. With a twin, another server has the same kind."""
    stated = ("POSTGRES_DB", "POSTGRESQL_DATABASE", "MONGO_INITDB_DATABASE", "POSTGRES_USER")
    all_options = [user.entry["uses"][store.kind] for user in users]
    names = [*map(store.environment.get, stated), *(options.get("database") for options in all_options), users[0].app]
    for user, options in zip(users, all_options, strict=True):
        if store.kind in ("postgresql", "mongodb", "redis"):
            database = options.get("database") or next(filter(None, names))
            options["database"] = database_name(f"{store.name}_{database}" if has_twin else database)
        if store.product in EXTENSIONS:
            options["extensions"] = [EXTENSIONS[store.product]]
        if store.kind == "s3":
            named = {value for name, value in user.entry.get("env", {}).items() if "BUCKET" in name.upper()}
            buckets = sorted(
                name for name in named if re.fullmatch(r"(?!true$|false$)[a-z0-9][a-z0-9-]+[a-z0-9]", name)
            )
            options["buckets"] = buckets or [f"{users[0].app.replace('_', '-')}-files"]
            user.note(f"It may use only the buckets in uses.s3.buckets: {', '.join(options['buckets'])}.")
