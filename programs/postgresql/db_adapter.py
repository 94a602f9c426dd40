# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides what of another provider's dump an application's account can load, and lists the rest. Pure."""

from __future__ import annotations

import dataclasses
import re
import typing as t

# Extensions that run a provider's service, each with the schemas of its tables. No column has a type of theirs.
OF_PROVIDERS = {
    **dict.fromkeys(("aws_commons", "aws_lambda", "aws_s3", "log_fdw", "rds_tools"), ()),
    **dict.fromkeys(("hypopg", "index_advisor", "pg_repack", "pg_stat_monitor", "pg_stat_statements"), ()),
    **dict.fromkeys(("pg_buffercache", "pgaudit", "pgjwt"), ()),
    "pg_cron": ("cron",),
    "pg_graphql": ("graphql",),
    "pg_net": ("net",),
    "pgsodium": ("pgsodium", "pgsodium_masks"),
    "supabase_vault": ("vault",),
}
NAME = rb'(?:"(?:[^"]|"")+"|[\w$\x80-\xff]+)'


def pattern(text: bytes) -> re.Pattern[bytes]:
    """`@` stands for a name, which may have quotes."""
    return re.compile(text.replace(b"@", NAME))


EXTENSION = pattern(rb"CREATE EXTENSION (?:IF NOT EXISTS )?(@)(?:(?: WITH)? SCHEMA (@))?")
TABLE = pattern(rb"CREATE (?:UNLOGGED )?(?:TABLE|SEQUENCE) (@)\.(@)")
IDENTITY = pattern(rb"\n +SEQUENCE NAME (@)\.(@)")
ABOUT_TABLE = pattern(
    rb"(?:COPY |INSERT INTO |ALTER TABLE (?:ONLY )?|CREATE VIEW |SELECT pg_catalog\.setval\('"
    rb"|CREATE POLICY @ ON |CREATE TRIGGER @ .*? ON )(@)\.(@)"
)
FOR_SUPERUSERS = pattern(rb"(?:CREATE|ALTER|COMMENT ON) (EVENT TRIGGER|SUBSCRIPTION) (@)")
PUBLICATION = pattern(rb"(?:CREATE|ALTER|COMMENT ON) PUBLICATION (@)( FOR ALL TABLES| ADD TABLES IN SCHEMA (@))?")
LABEL = pattern(rb"SECURITY LABEL FOR (@)")
POLICY = pattern(rb"CREATE POLICY (@) ON (@\.@)(?: AS \w+)?(?: FOR \w+)? TO (@(?:, @)*)")
WEBHOOK = pattern(rb'CREATE TRIGGER (@) .*? ON (@\.@) .* FUNCTION "?supabase_functions"?\."?http_request"?\(')
COMMENT = pattern(rb"COMMENT ON (POLICY|TRIGGER) (@) ON (@\.@)")
FUNCTION = pattern(rb"CREATE (?:FUNCTION|PROCEDURE) (@\.@)")
LOG_SETTING = re.compile(rb'\n    SET "?(log_\w+)"? TO \S+(?=\n|$)')
REFERENCE_SYSTEMS = pattern(rb'(?:COPY|INSERT INTO) (@\."?spatial_ref_sys"?) ')


def plain(name: bytes) -> str:
    """A name as the catalog has it."""
    return (name[1:-1].replace(b'""', b'"') if name.startswith(b'"') else name.lower()).decode(errors="replace")


@dataclasses.dataclass(frozen=True)
class Target:
    """The server's roles, and the extensions that the database has or that its owner may create."""

    roles: t.Collection[str] = ()
    extensions: t.Collection[str] = ()


class Adapter:
    """Takes the statements of one dump, in their order."""

    def __init__(self, target: Target) -> None:
        self.target = target
        # The reason for each thing that is left out.
        self.left_out: dict[bytes, bytes] = {}
        # The schema of each extension that stays, and the extensions without which the dump cannot be loaded.
        self.extensions: dict[str, str] = {}
        self.missing: list[str] = []
        self.deferred: list[bytes] = []
        self.absent_schemas: set[str] = set()
        self.tables: set[tuple[bytes, ...]] = set()

    def report(self) -> list[str]:
        lines = [(b"%s: %s" % pair).decode(errors="replace") for pair in self.left_out.items()]
        return ["".join(each if each.isprintable() else " " for each in line) for line in lines]

    def leave_out(self, what: bytes, reason: bytes) -> bytes:
        self.left_out[what] = reason
        return b""

    def adapted(self, words: bytes, text: bytes) -> bytes:
        """The statement to run in its place, which may be empty. ``words`` are those of db_sql.Reader."""
        if found := TABLE.match(text) or (words.startswith(b"ALTER TABLE ") and IDENTITY.search(text)):
            self.tables.add(found.groups())
        if (found := ABOUT_TABLE.match(text)) and self.is_absent(found):
            return b""
        if words.startswith(b"ALTER TABLE ") and words.endswith(b" FORCE ROW LEVEL SECURITY ;"):
            # The owner has to read all rows until the materialized views are filled.
            self.deferred.append(text)
            return b""
        if words.startswith(b"INSERT "):
            may_exist = self.reference_systems(text) and b" ON CONFLICT " not in words
            return text.removesuffix(b";\n") + b" ON CONFLICT DO NOTHING;\n" if may_exist else text
        for expression, decide in RULES:
            if found := expression.match(text):
                return decide(self, found)
        return text

    def is_absent(self, table: re.Match[bytes]) -> bool:
        """Whether it belongs to an extension that is left out. The user's own tables in that schema stay."""
        return plain(table[1]) in self.absent_schemas and table.groups() not in self.tables

    def reference_systems(self, text: bytes) -> re.Match[bytes] | None:
        return REFERENCE_SYSTEMS.match(text) if "postgis" in self.target.extensions else None

    def around_rows(self, copy: bytes) -> tuple[bytes, bytes]:
        """What goes before and after the rows of a COPY. This PostGIS may already have some of an older one's rows."""
        found = self.reference_systems(copy)
        if not found:
            return copy, b""
        before = b"CREATE TEMP TABLE dumped (LIKE %s);\nCOPY pg_temp.dumped " % found[1]
        after = b"INSERT INTO %s TABLE pg_temp.dumped ON CONFLICT DO NOTHING; DROP TABLE pg_temp.dumped;\n" % found[1]
        return before + copy.removeprefix(found[0]), after

    def extension(self, found: re.Match[bytes]) -> bytes:
        name = plain(found[1])
        if name in self.target.extensions:
            self.extensions[name] = plain(found[2] or b"public")
        elif name in OF_PROVIDERS:
            self.absent_schemas.update(OF_PROVIDERS[name])
            schemas = " and ".join(OF_PROVIDERS[name]).encode()
            more = b", with its rows and the views in %s" % schemas if schemas else b""
            return self.leave_out(b"extension " + found[1] + more, b"this database does not have it")
        else:
            self.missing.append(name)
        return found.string

    def for_superusers(self, found: re.Match[bytes]) -> bytes:
        return self.leave_out(b"%s %s" % (found[1].lower(), found[2]), b"it needs a superuser")

    def publication(self, found: re.Match[bytes]) -> bytes:
        what = b"publication " + found[1]
        if found[2]:
            return self.leave_out(b"schema %s in %s" % (found[3], what) if found[3] else what, b"it needs a superuser")
        return b"" if what in self.left_out else found.string

    def label(self, found: re.Match[bytes]) -> bytes:
        if plain(found[1]) in self.target.extensions:
            return found.string
        return self.leave_out(b"security labels of " + found[1], b"this database does not have that extension")

    def policy(self, found: re.Match[bytes]) -> bytes:
        """Without its list of roles a policy would apply to everybody, so one whose roles are all missing goes."""
        what, roles = b"policy %s on %s" % found.group(1, 2), re.findall(NAME, found[3])
        kept = [role for role in roles if plain(role) in ("public", *self.target.roles)]
        missing = b", ".join(role for role in roles if role not in kept)
        if not kept:
            return self.leave_out(what, b"there is no role " + missing)
        if missing:
            self.leave_out(b"%s in %s" % (missing, what), b"there is no such role")
        return found[0].removesuffix(found[3]) + b", ".join(kept) + found.string.removeprefix(found[0])

    def webhook(self, found: re.Match[bytes]) -> bytes:
        """The trigger could be created, and would then fail each write to its table."""
        if "pg_net" in self.target.extensions:
            return found.string
        return self.leave_out(b"trigger %s on %s" % found.group(1, 2), b"a webhook of Supabase needs pg_net")

    def comment(self, found: re.Match[bytes]) -> bytes:
        return b"" if b"%s %s on %s" % (found[1].lower(), found[2], found[3]) in self.left_out else found.string

    def function(self, found: re.Match[bytes]) -> bytes:
        head, keyword, body = found.string.partition(b"\n    AS ")
        for name in LOG_SETTING.findall(head):
            self.leave_out(b"setting %s of function %s" % (name, found[1]), b"it needs a superuser")
        return LOG_SETTING.sub(b"", head) + keyword + body


RULES = (
    (EXTENSION, Adapter.extension),
    (FOR_SUPERUSERS, Adapter.for_superusers),
    (PUBLICATION, Adapter.publication),
    (LABEL, Adapter.label),
    (POLICY, Adapter.policy),
    (WEBHOOK, Adapter.webhook),
    (COMMENT, Adapter.comment),
    (FUNCTION, Adapter.function),
)
