# SPDX-License-Identifier: GPL-3.0-or-later
"""What a major upgrade decides and does to files, without a server."""

from __future__ import annotations

import dataclasses
import importlib
import runpy

import pytest
from plays import REPOSITORY, write_files

from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.upgrade_checks import MIB, Database, Installation, problems

MEMBER = Installation(17, [17, 18], ["plpgsql", "vector"], free_bytes=489 * MIB, commit_log_bytes=MIB, unfinished=False)
SHOP = Database("shop", ["plpgsql", "vector"], catalog_bytes=10 * MIB, index_bytes=100 * MIB)


@pytest.fixture
def program(monkeypatch):
    # A compiled file among the templates would become part of the release.
    monkeypatch.setattr("sys.dont_write_bytecode", True)
    monkeypatch.syspath_prepend(REPOSITORY / "roles/postgresql/templates/release/config")
    return importlib.import_module


@pytest.mark.parametrize(
    ("wanted", "member", "tablespaces", "texts"),
    [
        (18, {}, [], []),
        (16, {}, [], ["is 16, and the data are of version 17"]),
        (19, {"extensions": []}, [], ["the running image has: 17, 18"]),
        (18, {"extensions": ["plpgsql"]}, [], ["shop has extensions that the image lacks for PostgreSQL 18: vector."]),
        (18, {"free_bytes": 488 * MIB}, ["fast"], ["not supported: fast", "488 MiB free, and the upgrade needs 489 MiB"]),
    ],
)
def test_what_is_refused(wanted, member, tablespaces, texts):
    found = problems(wanted, dataclasses.replace(MEMBER, **member), [SHOP], tablespaces)
    assert all(text in problem for text, problem in zip(texts, found, strict=True)), found


@pytest.mark.parametrize(
    ("primary", "replica", "linked"),
    [
        (["7", "7.1", "7_fsm", "7_vm"], ["7", "7.1", "7_fsm", "7_vm", "8"], ["7", "7.1", "7_fsm", "7_vm"]),
        (["7", "7.1", "7_fsm", "7_vm"], ["7"], ["7"]),
        (["7", "7_vm"], ["7_init"], []),
    ],
)
def test_a_replica_links_its_own_files(program, tmp_path, primary, replica, linked):
    write_files(tmp_path, {f"old/base/5/{name}": name for name in replica})
    (tmp_path / "new").mkdir()
    program("upgrade_files").link(tmp_path / "old", tmp_path / "new", {name: f"base/5/{name}" for name in primary})
    assert sorted(path.name for path in (tmp_path / "new").iterdir()) == linked
    assert all((tmp_path / "new" / name).samefile(tmp_path / "old/base/5" / name) for name in linked)


def test_a_replica_that_lacks_a_table_refuses(program, tmp_path):
    with pytest.raises(FileNotFoundError):
        program("upgrade_files").link(tmp_path, tmp_path, {"7": "base/5/7"})


@pytest.mark.parametrize(
    ("decision", "before", "after"),
    [
        ("commit", {"pgdata": "17", "upgrade/new": "18"}, {"pgdata": "18", "upgrade/old": "17"}),
        ("commit", {"upgrade/old": "17", "upgrade/new": "18"}, {"pgdata": "18", "upgrade/old": "17"}),
        ("commit", {"upgrade/old": "17", "pgdata": "18"}, {"pgdata": "18", "upgrade/old": "17"}),
        ("abort", {"pgdata": "17", "upgrade/new": "18"}, {"pgdata": "17"}),
        ("abort", {"pgdata": "17"}, {"pgdata": "17"}),
    ],
)
def test_a_start_after_a_power_cut_follows_the_decision(program, monkeypatch, tmp_path, decision, before, after):
    upgrade = program("upgrade")
    for name in ("LIVE", "WORK", "NEW", "OLD", "PLAN"):
        monkeypatch.setattr(upgrade, name, tmp_path / getattr(upgrade, name).relative_to("/data"))
    monkeypatch.setattr(upgrade.exchange, "DATA", tmp_path)
    monkeypatch.setattr(upgrade.exchange, "set_once", lambda _key, _value: decision)
    monkeypatch.setattr(upgrade.exchange, "get", lambda _key: "another")
    monkeypatch.setattr(upgrade.member, "cluster", lambda: {"name": "this"})
    control = {"17": "pg_control.old", "18": "pg_control"}
    write_files(tmp_path, {"upgrade/plan": "1", **{f"{at}/global/{control[major]}": major for at, major in before.items()}})
    upgrade.finish()
    assert {str(file.parents[1].relative_to(tmp_path)): file.read_text() for file in tmp_path.rglob("pg_control*")} == after
    assert (tmp_path / "pgdata/global/pg_control").exists() and not upgrade.PLAN.exists()


@pytest.mark.parametrize(
    ("options", "kept"),
    [("pg_attver=12", ""), ("pg_attver=1, n_distinct=-1", "n_distinct=-1"), ("n_distinct=5", "n_distinct=5")],
)
def test_the_dump_for_an_older_minor_version_loses_only_the_unknown_option(options, kept):
    names = runpy.run_path(str(REPOSITORY / "images/postgresql/pg_dump_for_upgrade.py"))
    start, comment = 'ALTER TABLE ONLY "a.b"."c""\nd" ALTER COLUMN "é" SET ', "COMMENT ON x IS 'SET (pg_attver=3);';\n"
    dump = f"{comment}{start}({options});\n".encode()
    changed = names["STATEMENT"].sub(names["without_option"], dump)
    assert len(changed) == len(dump)
    assert changed.decode().strip() == (comment + (f"{start}({kept});" if kept else "")).strip()
