# SPDX-License-Identifier: GPL-3.0-or-later
"""The uptime figure, from tables."""

from __future__ import annotations

import calendar
import os

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._base import files
from ansible_collections.novacorrente.platform.programs.watch import ledger, uptime

NEW_YEAR = calendar.timegm((2027, 1, 1, 0, 0, 0))


def probes(pattern, begin=NEW_YEAR):
    """One every ten seconds: + passed, - failed, and a space was not made."""
    return [(begin + 10 * number, sign == "+") for number, sign in enumerate(pattern) if sign != " "]


@pytest.mark.parametrize(
    ("pattern", "up", "outages"),
    [("++------++", 40, [60]), ("---++", 20, []), ("+-+--", 20, [10, 20]), ("+-   -+", 20, [10, 10])],
    ids=["a minute", "not deployed yet", "two outages", "a gap"],
)
def test_outages_are_counted(pattern, up, outages):
    found = ledger.summary(ledger.counted({}, probes(pattern), 10), *ledger.month_span("2027-01"), 99.9)
    assert (found["measured_seconds"] - found["down_seconds"], [outage["seconds"] for outage in found["outages"]]) == (up, outages)
    assert found["budget_left"] == pytest.approx(1 - sum(outages) / 2678.4)


def test_a_probe_counts_once_however_it_is_fetched():
    given = probes("++---++--")
    assert ledger.counted(ledger.counted({}, given[:4], 10), given[2:], 10) == ledger.counted({}, given, 10)


def test_an_outage_at_midnight_belongs_to_both_months_and_a_past_report_is_final(tmp_path, monkeypatch):
    monkeypatch.setattr(uptime, "probes_of", lambda *_given: probes("+++------+++", NEW_YEAR - 50))
    settings = {"directory": tmp_path, "reports": tmp_path, "platform": "<b>", "interval": 10, "retention_days": 15}
    uptime.update({**settings, "objectives": {"shop": 50}}, NEW_YEAR + 100)
    for month in ("2026-12", "2027-01"):
        os.utime(tmp_path / f"{month}.html", (NEW_YEAR + 100, NEW_YEAR + 100))
    uptime.update({**settings, "objectives": {"shop": 99.9}}, NEW_YEAR + 400)
    reports = [files.read_json(tmp_path / f"{month}.json")["applications"]["shop"] for month in ("2026-12", "2027-01")]
    assert [(report["down_seconds"], report["objective"], report["met"]) for report in reports] == [(20, 50, True), (40, 99.9, False)]
    assert "<b>" not in (tmp_path / "2027-01.html").read_text()
