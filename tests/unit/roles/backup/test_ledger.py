# SPDX-License-Identifier: GPL-3.0-or-later
"""The ledger tells what a restored store lacks."""

from __future__ import annotations

import types

import pytest
from backup_program import NOW, part, settings_in


def test_ledger_tells_what_is_missing() -> None:
    ledger = part("backup_base.ledger")
    signed = [ledger.sign("secret", number) for number in (7, 8, 10)]
    found = ledger.numbers("secret", [*signed, "9:0123", "nonsense", ledger.sign("other", 11)])
    assert found == [7, 8, 10]
    acknowledged = [[7, 420.0], [8, 480.0], [9, 540.0], [10, 600.0], [11, 660.0]]
    assert ledger.missing(acknowledged, found, 0, 660.0) == [9]
    assert ledger.missing(acknowledged, found, 0, 661.0) == [9, 11]
    assert "1 entries of the ledger are missing" in ledger.findings(acknowledged, found, 660.0)[0]


@pytest.mark.parametrize(("found", "silent"), [([], True), ([84], True), ([85], False)])
def test_a_ledger_that_nobody_writes_proves_nothing(found: list[int], silent: bool) -> None:
    assert bool(part("backup_base.ledger").findings([], found, 6000.0)) is silent


@pytest.mark.parametrize(("stores", "minute"), [([[7, 8, 9], [7, 8, 10]], 480), ([[7], []], None), ([], None)])
def test_the_common_point_is_an_entry_that_all_stores_have(stores: list[list[int]], minute: int | None) -> None:
    ledger = part("backup_base.ledger")
    assert ledger.shared("secret", [[ledger.sign("secret", number) for number in store] for store in stores]) == minute


def test_an_entry_from_a_clock_that_is_ahead_removes_no_other(tmp_path, monkeypatch):
    ledger, store = part("backup_base.ledger"), set()

    def write(number, _entry, oldest):
        store.intersection_update({each for each in store if each >= oldest})
        store.add(number)

    for moment in (NOW, NOW + 60, NOW + 365 * 86400, NOW + 120):
        monkeypatch.setattr(ledger, "time", types.SimpleNamespace(time=lambda moment=moment: moment))
        assert ledger.enter(settings_in(tmp_path), {"redis": write}) == {}
    found = ledger.until(sorted(store), NOW + 180)
    assert (len(store), len(found)) == (4, 3)
    assert ledger.findings(ledger.Journal(settings_in(tmp_path)).entries("redis"), found, NOW + 180) == []
