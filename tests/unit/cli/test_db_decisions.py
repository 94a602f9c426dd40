# SPDX-License-Identifier: GPL-3.0-or-later
"""What `corrente db`, `backups` and `restore` decide without a server."""

import hmac
import io
import json
import os
import types

import bson
import click
import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import databases
from ansible_collections.novacorrente.platform.programs.backup import repository
from ansible_collections.novacorrente.platform.programs.backup_base import settings
from ansible_collections.novacorrente.platform.programs.commands import backup
from ansible_collections.novacorrente.platform.programs.mongodb import db_archive
from ansible_collections.novacorrente.platform.programs.ops.db import watched
from ansible_collections.novacorrente.platform.programs.ops_base import db_files
from ansible_collections.novacorrente.platform.programs.ops_base.session import Refusal
from ansible_collections.novacorrente.platform.programs.postgresql import db_sql
from corrente import confirmation, database, recovery
from corrente.commands import db
from corrente.errors import Failure

FIRST = b"CREATE TABLE t ();\n"


def dump_with(text):
    return db_sql.HEADER + b"\n" + FIRST + text + b"\n" + db_sql.TRAILER


def portable(dump):
    return b"".join(db_sql.portable(io.BytesIO(dump)))


@pytest.mark.parametrize(
    "text",
    [
        b"INSERT INTO t VALUES ('a'';\nGRANT x;\n\\! y\\');",
        b"SELECT E'\\';''\nGRANT x;';",
        b"CREATE FUNCTION f() AS $_$ $$;\nREVOKE x; $_$;",
        b"SELECT a$b$, $1 /* /* ; */ ' */ -- ';\n;",
        b'COPY "a;b" (c) FROM stdin;\nGRANT \'\xff;\n\\N\n' + db_sql.HEADER + b"\n\\.",
        b"ALTER TABLE t RENAME owner TO keeper;",
        b"ALTER TABLE t ADD CHECK (a <> ' OWNER TO x');",
    ],
)
def test_sql_that_stays_as_it_is(text):
    assert portable(dump_with(text)) == FIRST + text + b"\n"


@pytest.mark.parametrize(
    "text",
    [
        b'ALTER TABLE t OWNER TO "a "" b";',
        b"ALTER TABLE public.rename OWNER TO a;",
        b"grant all\non t to x; DROP DATABASE shop;",
        b"\\connect shop\n\\restrict abc",
        b"COMMENT ON EXTENSION vector IS 'a;\nb';",
    ],
)
def test_sql_that_is_left_out(text):
    assert portable(dump_with(text)) == FIRST


@pytest.mark.parametrize("text", [b"\\! id", b"SELECT 1 \\c shop", b"ALTER ROLE a PASSWORD 'b';", dump_with(b"")])
def test_sql_that_is_refused(text):
    with pytest.raises(Refusal, match="The dump has"):
        portable(dump_with(text))


def test_sql_that_is_cut_anywhere_is_refused():
    dump = dump_with(b"COPY t FROM stdin;\n" + db_sql.TRAILER + b"\n\\.\nSELECT '\n" + db_sql.TRAILER + b"\n';")
    for length in range(len(dump)):
        with pytest.raises(Refusal):
            portable(dump[:length])


@pytest.mark.parametrize(
    ("databases", "end", "message"),
    [(0, db_sql.CLUSTER_TRAILER, "only roles"), (2, db_sql.CLUSTER_TRAILER, "several"), (1, b"", "truncated")],
)
def test_a_dump_of_a_cluster_must_be_whole_and_have_one_database(databases, end, message):
    with pytest.raises(Refusal, match=message):
        portable(b"\n".join([db_sql.CLUSTER_HEADER, b"CREATE ROLE a;", *[dump_with(b"")] * databases, end]))


def test_an_archive_that_is_cut_anywhere_is_refused():
    name, archive = {"db": "shop", "collection": "a"}, db_archive.MAGIC
    for block in ([{}, name], [{**name, "EOF": False}, {"_id": -1}], [{**name, "EOF": True}]):
        archive += b"".join(map(bson.encode, block)) + db_archive.END_OF_BLOCK
    assert db_archive.collections_in(io.BytesIO(archive)) == {("shop", "a"): ""}
    for length in range(len(archive)):
        with pytest.raises(Refusal):
            db_archive.collections_in(io.BytesIO(archive[:length]))


@pytest.mark.parametrize(("there", "wanted", "taken"), [("a", "", "a"), ("as", "", "s"), ("as", "a", "a")])
def test_the_database_that_is_taken_from_an_archive(there, wanted, taken):
    assert db_archive.source_of(set(there), "s", wanted) == taken


@pytest.mark.parametrize(("there", "wanted"), [("ab", ""), ("s", "a"), ("", "a")])
def test_the_database_of_an_archive_is_not_guessed(there, wanted):
    with pytest.raises(Refusal, match="--from-database"):
        db_archive.source_of(set(there), "s", wanted)


@pytest.mark.parametrize(
    ("wanted", "own", "managed", "message"),
    [
        ("redis", ["redis"], [], "one of postgresql, mongodb"),
        ("", ["redis"], [], "uses none"),
        ("mongodb", ["postgresql"], [], "does not use"),
        ("", ["mongodb"], ["postgresql"], "Name one"),
        ("", ["redis"], ["postgresql"], "managed service"),
    ],
)
def test_services_that_are_refused(wanted, own, managed, message):
    with pytest.raises(databases.NoDatabase, match=message):
        databases.chosen("shop", wanted, own, managed, ["postgresql", "mongodb"])


def test_an_interrupted_dump_leaves_the_former_file(tmp_path):
    (tmp_path / "dump").write_text("former")
    with pytest.raises(KeyboardInterrupt), db.whole_file(tmp_path / "dump"):
        raise KeyboardInterrupt
    assert [path.read_text() for path in tmp_path.iterdir()] == ["former"]


def test_a_dump_that_fails_does_not_reach_a_pipe_whole(tmp_path):
    remote = types.SimpleNamespace(
        project=types.SimpleNamespace(root=tmp_path),
        words=lambda *_call: ["sh", "-c", "echo looks whole; echo lost >&2; exit 1"],
        failure=lambda _program, _status, said: Failure(said),
    )
    output = io.BytesIO()
    with pytest.raises(Failure, match="lost"):
        database.Database(remote, "", {}).dump(output, plain=False)
    assert not output.getvalue()


def test_an_import_ends_before_the_disk_is_full(monkeypatch, tmp_path):
    with pytest.raises(Refusal, match="Make room"), watched(__file__, tmp_path):
        monkeypatch.setattr(db_files, "RESERVE_MIB", 1 << 40)


def test_five_backups_stay_and_the_last_one_even_if_the_clock_was_wrong(tmp_path):
    paths = [tmp_path / f"2026010{day}T000000Z.dump" for day in range(1, 8)]
    for path in paths:
        path.touch()
    db_files.prune(paths[0])
    assert sorted(tmp_path.iterdir()) == [paths[0], *paths[3:]]


def test_only_the_name_confirms(monkeypatch):
    monkeypatch.setattr(os, "isatty", lambda _number: True)
    monkeypatch.setattr(click, "prompt", lambda *_text, **_options: "prod")
    confirmation.confirm("", "prod")
    with pytest.raises(Failure, match="nothing was changed"):
        confirmation.confirm("", "staging")


def test_recovery_points_show_gaps_and_a_repository_that_is_silent(monkeypatch, tmp_path, capsys):
    def snapshots(self):
        if self.is_away:
            raise settings.Failure("GONE", "No\x1banswer.")
        return [repository.Snapshot("", 0, *span) for span in [(0.5, 10), (5, 20.5), (40, 50)]]

    tiers = {"redis": {}, "postgresql": {}}
    platform = types.SimpleNamespace(tiers=tiers, repositories=["", "away"], set_of=tmp_path.joinpath, backup_hosts=())
    platform.directory = tmp_path
    monkeypatch.setattr(settings.Settings, "load", lambda _file: platform)
    monkeypatch.setattr(repository.Repository, "__init__", lambda self, *more: vars(self).update(is_away=more[-1]))
    monkeypatch.setattr(repository.Repository, "snapshots", snapshots)
    monkeypatch.setattr(repository.Repository, "where", "own", raising=False)
    assert backup.main(["points"]) == 0
    lines = recovery.lines_of(recovery.summary_of(json.loads(capsys.readouterr().out)), everything=False)
    assert [line.replace("1970-01-01T00:00:", "").strip() for line in lines] == [
        *("redis (last verified by a drill: never)", "50Z", "21Z", "10Z", "No copy was found in away"),
        "Problem: GONE: No answer.",
        "postgresql (last verified by a drill: never)",
        *("any second from 40Z to 50Z", "any second from 01Z to 20Z", "No copy was found in away"),
        "Problem: GONE: No answer.",
    ]


@pytest.mark.parametrize("text", ["2026-12-17 14:30", "2026-12-17T11:30:00-03:00", "2026-12-17T14:30:00Z"])
def test_times_are_in_utc(text):
    assert recovery.moment_of(text) == "2026-12-17T14:30:00Z"


@pytest.mark.parametrize("text", ["", "yesterday", "2026-12-17", "14:30"])
def test_what_is_no_time(text):
    with pytest.raises(Failure, match="or newest"):
        recovery.moment_of(text)


def test_the_descriptors_say_which_services_have_dumps():
    assert databases.able_to(databases.WITH_DUMPS) == ["mongodb", "postgresql"]


@pytest.mark.parametrize(
    ("wanted", "used", "taken"),
    [
        ("", ["neo4j", "redis"], "neo4j"),
        ("", ["neo4j", "mongodb"], "mongodb"),
        ("neo4j", ["neo4j", "mongodb"], "neo4j"),
    ],
)
def test_a_dump_of_neo4j_needs_its_name_beside_another_database(wanted, used, taken):
    assert databases.chosen("shop", wanted, used, [], databases.candidates(databases.WITH_DUMPS, wanted, used)) == taken


def test_the_password_of_one_repository_is_printed(monkeypatch, capsys):
    tiers = {"redis": {}, "postgresql": {}}
    platform = settings.Settings("p", None, None, "", (), "", "", "key", {}, {}, tiers)
    monkeypatch.setattr(settings.Settings, "load", lambda _file: platform)
    assert backup.main(["password", "redis"]) == 0
    assert capsys.readouterr().out == hmac.digest(b"key", b"redis", "sha256").hex() + "\n"
    for names in ([], ["redis", "postgresql"], ["mongodb"]):
        with pytest.raises(settings.Failure, match="UNKNOWN"):
            backup.main(["password", *names])
    assert capsys.readouterr().out == ""
