# SPDX-License-Identifier: GPL-3.0-or-later
"""What the timers run: when a backup waits, and where the escrow goes."""

from __future__ import annotations

import os
import pathlib
import time
import types

import pytest
from backup_program import Failure, part, settings_in


def test_the_graph_is_backed_up_once_the_documents_are_back(tmp_path: pathlib.Path) -> None:
    (tmp_path / "recovery.json").write_text('{"mongodb": null, "redis": 1}')
    put_off = {tier: bool(part("backup.jobs").deferred(settings_in(tmp_path), tier)) for tier in ("mongodb", "neo4j", "redis", "minio")}
    assert put_off == {"mongodb": True, "neo4j": True, "redis": False, "minio": False}


@pytest.mark.parametrize(("left", "defers", "made"), [(600, True, False), (-1, True, True), (10**7, True, True), (None, True, True), (600, False, True)])
def test_a_backup_defers_to_a_rollout(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, left: int | None, defers: bool, made: bool) -> None:
    """As long as its mark holds, and not where a restore wants a copy of what it replaces."""
    asked: list[str] = []
    system = types.SimpleNamespace(tidy=lambda *_given: asked.append("redis"), clock=lambda *_given: 1 / 0)
    monkeypatch.setitem(part("backup.jobs").SYSTEMS, "redis", system)
    (tmp_path / "sets").mkdir()
    if left is not None:
        mark = tmp_path / "sets" / "redis.rollout"
        mark.touch()
        os.utime(mark, (time.time() + left,) * 2)
    state = part("backup.jobs").back_up(settings_in(tmp_path), "redis", defers)
    assert (bool(asked), "deferred" in state, bool(state["problem"])) == (made, not made, made)


def test_the_escrow_goes_to_every_repository_that_answers(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    escrow, taken = part("backup.escrow"), []

    class Copy:
        def __init__(self, _settings: object, tier: str, path: str, key: str) -> None:
            self.where = f"{path}/{tier}:{key}"

        def add(self, home: pathlib.Path, _begin: float, _end: float) -> None:
            if "gone" in self.where:
                raise Failure("GONE", "")
            taken.append((self.where, home.name))

    monkeypatch.setattr(escrow, "Repository", Copy)
    settings = settings_in(tmp_path, repositories=("rest:own", "gone", "s3:other"))
    assert escrow.spread(settings) == [] and taken == []  # where nothing is in escrow
    (tmp_path / "escrow").mkdir()
    assert ["GONE" in problem for problem in escrow.spread(settings)] == [True]
    assert taken == [("rest:own/escrow:escrow", "escrow"), ("s3:other/escrow:escrow", "escrow")]

    taken.clear()
    assert len(escrow.spread(settings, only_changes=True)) == 1 and taken == []
    file = tmp_path / "escrow/escrow-1.age"
    file.touch()
    os.utime(file, (time.time() + 1,) * 2)
    escrow.spread(settings, only_changes=True)
    assert len(taken) == 2
    escrow.spread(settings)
    assert len(taken) == 4
