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
    version: str = ""


LOGIN = ("username", "password")
KINDS = {
    "postgresql": Kind(
        "postgresql", "postgres(ql)?|postgis|pgvector", "POSTGRES(QL)?|PG", ("host", "port", "database", *LOGIN), "17"
    ),
    "mongodb": Kind("mongodb", "mongo(db)?(-community-server)?", "MONGO(DB|_INITDB)?", ("database", *LOGIN), "8.0"),
    "redis": Kind("redis", "redis|valkey", "REDIS", ("host", "port", "database", *LOGIN), "8.2"),
    "neo4j": Kind("neo4j", "neo4j", "NEO4J", ("database", *LOGIN), "5.26"),
    "s3": Kind("minio", "minio", "MINIO", ("endpoint", "region", *LOGIN)),
}
# What the platform's server has only once, by the name of the option that shares it.
COMMON = {"redis": "channels", "neo4j": "graph"}
S3_NAMES = {"username": "access_key", "password": "secret_key"}
EXTENSIONS = {"pgvector": "vector", "postgis": "postgis"}
BUCKET_VARIABLE = re.compile(r"(?i)(?!.*(KEY|SECRET|PASS|TOKEN|REGION)).*BUCKET")
BUCKET = re.compile(r"(?!true$|false$)[a-z0-9][a-z0-9-]+[a-z0-9]")
NAMES = {"postgresql": r"[a-z][a-z0-9_]{0,47}", "mongodb": r"[A-Za-z0-9_-]{1,63}"}
RESERVED_DATABASES = ("postgres", "template0", "template1", "pgbouncer", "ledger", "admin", "config", "local")


def kind_of(service: Service) -> str:
    return next((name for name, kind in KINDS.items() if re.fullmatch(kind.images, service.product)), "")


def reference(other: Service, value: str) -> str:
    """Empty if it offers no such value."""
    if value not in ("url", *KINDS[other.kind].values):
        return ""
    return f"${{{other.kind}.{S3_NAMES.get(value, value) if other.kind == 's3' else value}}}"


def database_name(text: str, kind: str) -> str:
    """The text itself, if the platform's server accepts it."""
    if re.fullmatch(NAMES.get(kind, NAMES["postgresql"]), text) and text.lower() not in RESERVED_DATABASES:
        return text
    name = re.sub(r"[^a-z0-9]+", "_", text.lower())[:44]
    return name if name[:1].isalpha() and name not in RESERVED_DATABASES else f"app_{name}"


def use(service: Service, other: Service, database: str = "") -> bool:
    """Adds ``other`` to `uses`, unless the application has another of its kind, or another ``database`` there."""
    name = other.kind or other.app
    if service.used.setdefault(name, other) is not other:
        return False
    options = service.entry.setdefault("uses", {}).setdefault(name, {})
    if database and other.kind in ("postgresql", "mongodb"):
        wanted = database_name(database, other.kind)
        if wanted != database:
            service.remark(f"The platform does not accept the name of its database, which is now {wanted}.")
        return bool(options.setdefault("database", wanted) == wanted)
    return True


def check_name(store: Service, user: Service, name: str, stated: str) -> None:
    """No variable of the ``user`` names a database, so its code may. Its account reaches only the one of ``name``."""
    is_told = re.search(r"\$\{postgresql\.(\w*url|database)", " ".join(user.rewritten.values()))
    if store.kind in NAMES and name != stated and not (is_told and store.kind == "postgresql"):
        store.hinder(f"no variable of {user.name} names its database, which is now {name}")


def complete(store: Service, users: t.Sequence[Service], has_twin: bool) -> None:
    """Applications that shared a server share its data. With a twin, another server has the same kind."""
    stated = ("POSTGRES_DB", "POSTGRESQL_DATABASE", "MONGO_INITDB_DATABASE", "POSTGRES_USER")
    all_options = [user.entry["uses"][store.kind] for user in users]
    names = [*map(store.environment.get, stated), *(options.get("database") for options in all_options), users[0].app]
    for user, options in zip(users, all_options, strict=True):
        if store.kind in ("postgresql", "mongodb", "redis"):
            database = options.get("database") or next(filter(None, names))
            was_asked = "database" in options
            options["database"] = database_name(f"{store.name}_{database}" if has_twin else database, store.kind)
            if not was_asked:
                check_name(store, user, options["database"], next(filter(None, names[: len(stated)]), ""))
        if store.product in EXTENSIONS:
            options["extensions"] = [EXTENSIONS[store.product]]
        if store.kind == "s3":
            options.update(buckets_of(store, user, users[0]))


def keep_apart(store: Service, users: t.Sequence[Service], twins: t.Sequence[Service], others: t.Iterable[str]) -> None:
    """Leaves a server's graph or channels to its own clients, as under Compose.

    ``twins`` are the file's servers of its kind, and ``others`` the applications that already use the platform's.
    """
    option = COMMON[store.kind]
    rivals = [*others, *(twin.name for twin in twins[: twins.index(store)] if not twin.obstacle)]
    if rivals:
        store.hinder(f"its clients would share the {option} of the platform's server with {', '.join(rivals)}")
    # The clients of one Redis have one database, which says that they share its channels.
    if rivals or len(twins) > 1 or (store.kind == "neo4j" and len(users) > 1):
        for user in users:
            user.entry["uses"][store.kind][option] = "shared"


def note_version(store: Service, version: str) -> None:
    """Words the step from the image's version to the platform's. Only one to an older version needs a person."""
    tag = re.search(r":(?:pg)?(\d+)[^/]*$", store.base.partition("@")[0])
    store.reason = f"{store.base} becomes the platform's {store.kind} {version}".rstrip()
    if tag and version and int(tag[1]) > int(version.partition(".")[0]):
        advice = f"Its dumps may not load there. If you need {tag[1]}, import with --replace --keep {store.name}."
        store.note(f"{store.reason}, which is older. {advice}")


def buckets_of(store: Service, user: Service, first: Service) -> dict[str, t.Any]:
    """The options of uses.s3."""
    named = {value for name, value in user.environment.items() if BUCKET_VARIABLE.match(name)}
    buckets = sorted(name for name in {*named, *store.buckets} if BUCKET.fullmatch(name))
    if buckets:
        return {"buckets": buckets}
    user.remark("No variable names a bucket, so it may use all. To limit that, list them, and remove uses.s3.access.")
    return {"buckets": [f"{first.app.replace('_', '-')}-files"], "access": "all"}
