# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns the SQL that pg_dump has written into SQL for an empty database of another name and owner. Pure."""

from __future__ import annotations

import collections
import re
import typing as t

from ..ops_base.session import Refusal
from .db_adapter import Adapter, Target

HEADER, TRAILER = b"-- PostgreSQL database dump", b"-- PostgreSQL database dump complete"
# Of pg_dumpall, whose format the backups of Supabase have.
CLUSTER_HEADER = b"-- PostgreSQL database cluster dump"
CLUSTER_TRAILER = CLUSTER_HEADER + b" complete"
TRUNCATED = "The dump is truncated: it does not end with pg_dump's closing comment."
TOKEN = re.compile(rb"""--.*|/\*|[eE]?'|"|\$(?:[a-zA-Z_\x80-\xff][\w\x80-\xff]*)?\$|[\w\x80-\xff][\w$\x80-\xff]*|\S""")
ESCAPED_END = re.compile(rb"(?:[^'\\]|\\.|'')*+'", re.DOTALL)
COMMENT_MARK = re.compile(rb"/\*|\*/")
LEFT_OUT = re.compile(
    rb"(GRANT|REVOKE|ALTER DEFAULT PRIVILEGES|(RE)?SET SESSION AUTHORIZATION|COMMENT ON EXTENSION"
    rb"|(CREATE|ALTER|DROP|COMMENT ON) DATABASE|SET (DEFAULT_TABLESPACE|TRANSACTION_TIMEOUT)) "
    rb"|ALTER (?!.*[^.] RENAME (COLUMN )?OWNER TO ).* OWNER TO \S+ ;$"
)
ABOUT_ROLES = re.compile(rb"(CREATE|ALTER|DROP) (ROLE|OWNED|USER(?! MAPPING)) ")
# pg_dump empties search_path, but the function of a CHECK constraint may call another without its schema.
ALL_SCHEMAS = b"""
SELECT set_config('search_path', string_agg(quote_ident(nspname), ',' ORDER BY nspname <> 'public', nspname), false)
FROM pg_namespace WHERE nspname !~ '^pg_';
"""
NO_SCHEMAS = b"SET search_path = '';\n"


class Reader:
    """Splits statements at the semicolons outside of quotes and comments."""

    def __init__(self, lines: t.Iterable[bytes]) -> None:
        self.lines = iter(lines)
        self.line, self.position, self.start = b"", 0, 0
        self.text: list[bytes] = []
        self.is_complete = self.is_cluster = False
        self.dumps = 0

    def next_line(self) -> bool:
        self.text.append(self.line[self.start :])
        self.line, self.position, self.start = next(self.lines, b""), 0, 0
        return bool(self.line)

    def skip_to(self, find: t.Callable[[bytes, int], re.Match[bytes] | None]) -> bytes:
        while not (found := find(self.line, self.position)):
            if not self.next_line():
                raise Refusal(TRUNCATED)
        self.position = found.end()
        return found[0]

    def skip_meta_command(self) -> None:
        """psql would leave the new database, or run a program."""
        if not re.match(rb"\\(connect|restrict|unrestrict|encoding) ", self.line):
            raise Refusal("The dump has a backslash command of psql that pg_dump does not write.")
        self.line, self.position = b"\n", 0

    def word(self, token: bytes) -> bytes:
        """A token in capitals. What is quoted is read to its end, and becomes `?`. A comment is empty."""
        if token.startswith(b"--"):
            self.dumps += token.rstrip() == HEADER
            self.is_cluster |= token.rstrip() == CLUSTER_HEADER
            self.is_complete |= token.rstrip() == (CLUSTER_TRAILER if self.is_cluster else TRAILER)
        elif token == b"/*":
            depth = 1
            while depth:
                depth += 1 if self.skip_to(COMMENT_MARK.search) == b"/*" else -1
        elif token == b"\\":
            self.skip_meta_command()
        elif token in (b"e'", b"E'"):
            self.skip_to(ESCAPED_END.match)
            return b"?"
        elif token in (b"'", b'"') or (token.startswith(b"$") and token != b"$"):
            self.skip_to(re.compile(re.escape(token)).search)
            return b"?"
        else:
            return token.upper()
        return b""

    def statements(self) -> t.Iterator[tuple[bytes, bytes]]:
        """The words and the text of each."""
        words: list[bytes] = []
        while self.next_line():
            while found := TOKEN.search(self.line, self.position):
                if not words:
                    self.text, self.start = [], found.start()
                self.position = found.end()
                word = self.word(found[0])
                # A doubled quote continues a name.
                if word and [word, *words[-1:]] != [b"?", b"?"]:
                    words.append(word)
                    self.is_complete = False
                if word == b";":
                    yield b" ".join(words), b"".join([*self.text, self.line[self.start : self.position], b"\n"])
                    words = []
        if words or not self.is_complete:
            raise Refusal(TRUNCATED)

    def rows(self) -> t.Iterator[bytes]:
        for line in self.lines:
            yield line
            if line in (b"\\.\n", b"\\.\r\n"):
                return
        raise Refusal(TRUNCATED)


def of_one_database(reader: Reader) -> t.Iterator[tuple[bytes, bytes]]:
    """The statements that fill an empty database. Of pg_dumpall's databases, only one may have objects."""
    filled: set[int] = set()
    for words, text in reader.statements():
        if not reader.is_cluster and (reader.dumps > 1 or ABOUT_ROLES.match(words)):
            raise Refusal("The dump has roles or several databases. Accepted is what pg_dump writes of one database.")
        if words.startswith(b"SET STANDARD_CONFORMING_STRINGS") and b"off" in text:
            raise Refusal("The dump needs standard_conforming_strings = off. Make it again with that setting on.")
        # pg_dump --clean begins by removing what an empty database does not have.
        cleans = words.startswith((b"DROP ", b"ALTER ", b"CREATE OR REPLACE VIEW ", b"SELECT PG_CATALOG . LO_UNLINK"))
        is_global = not reader.dumps or ABOUT_ROLES.match(words) or words.startswith(b"UPDATE PG_CATALOG . PG_DATABASE")
        if LEFT_OUT.match(words) or (cleans and not filled) or (reader.is_cluster and is_global):
            continue
        if words.startswith(b"CREATE "):
            filled.add(reader.dumps)
        if len(filled) > 1:
            raise Refusal("The dump has several databases. Accepted is what pg_dump writes of one database.")
        yield words, text
    if reader.is_cluster and not filled:
        raise Refusal("The dump has only roles or empty databases. Accepted is what pg_dump writes of one database.")


def portable(lines: t.Iterable[bytes], adapter: Adapter | None = None) -> t.Iterator[bytes]:
    """Raises Refusal, at the latest after the last line."""
    reader, adapter, has_no_path = Reader(lines), adapter or Adapter(Target()), False
    for words, written in of_one_database(reader):
        text = adapter.adapted(words, written)
        has_no_path |= text.startswith(b"SELECT pg_catalog.set_config('search_path', '',")
        if not (words.startswith(b"COPY ") and b" FROM STDIN " in words):
            yield re.sub(rb"^CREATE SCHEMA (?!IF NOT )", b"CREATE SCHEMA IF NOT EXISTS ", text)
        elif text:
            before, after = adapter.around_rows(text)
            yield ALL_SCHEMAS + before if has_no_path else before
            yield from reader.rows()
            yield after + NO_SCHEMAS if has_no_path else after
        else:
            collections.deque(reader.rows(), maxlen=0)
    yield from adapter.deferred
