# SPDX-License-Identifier: GPL-3.0-or-later
"""Who is on call, and the time intervals by which Alertmanager knows it."""

from __future__ import annotations

import datetime

import hypothesis
import pytest
from hypothesis import strategies

from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring import alerting, rota

ONCALL = {
    "people": [{"name": name} for name in ("ana", "bea", "caio")],
    "start": "2026-03-23 09:00",
    "time_zone": "Europe/Berlin",
    "shift_days": 7,
    "overrides": [
        {"person": "caio", "from": "2026-12-24 18:00", "until": "2027-01-02"},
        {"person": "bea", "from": "2026-12-25T00:00:00Z", "until": "2026-12-25T00:30:00Z"},
    ],
}
ROTA = alerting.rota_of(ONCALL)


def utc(text):
    return datetime.datetime.fromisoformat(text).replace(tzinfo=datetime.UTC)


def covers(intervals, moment):
    return any(
        (interval["years"], interval["months"]) == ([str(moment.year)], [str(moment.month)])
        and str(moment.day) in interval["days_of_month"]
        and interval["times"][0]["start_time"] <= f"{moment:%H:%M}" < interval["times"][0]["end_time"]
        for interval in intervals
        if "months" in interval
    )


@pytest.mark.parametrize(
    ("moment", "order"),
    [
        ("2026-03-23 07:59", "caio ana bea"),
        ("2026-03-23 08:00", "ana bea caio"),
        # Summer time has begun, and the handover is still at nine.
        ("2026-03-30 06:59", "ana bea caio"),
        ("2026-03-30 07:00", "bea caio ana"),
        ("2026-12-24 16:59", "ana bea caio"),
        ("2026-12-24 17:00", "caio bea ana"),
        ("2026-12-25 00:10", "bea caio ana"),
        ("2026-12-29 00:00", "caio ana bea"),
        ("2027-01-01 23:00", "bea caio ana"),
    ],
)
def test_the_order_of_escalation(moment, order):
    assert ROTA.order_at(utc(moment)) == order.split()


@hypothesis.settings(max_examples=15)
@hypothesis.given(
    strategies.sampled_from(["Australia/Lord_Howe", "America/Santiago", "Asia/Kathmandu", "UTC"]),
    strategies.integers(1, 40),
    strategies.times(),
    strategies.lists(strategies.datetimes(datetime.datetime(2026, 1, 1), datetime.datetime(2028, 12, 31, 23, 59)), min_size=20, max_size=20),
)
def test_each_level_has_exactly_one_person_at_any_time(zone, days, time, moments):
    given = alerting.rota_of({**ONCALL, "time_zone": zone, "shift_days": days, "start": f"2027-04-04 {time:%H:%M}"})
    schedule = rota.schedule(given, 4, 2026)
    for moment in [*(each.replace(tzinfo=datetime.UTC) for each in moments), given.handover(0), given.handover(3) - datetime.timedelta(seconds=1)]:
        order = given.order_at(moment)
        assert [key for key, intervals in schedule.items() if covers(intervals, moment)] == list(enumerate([*order, order[0]]))


def test_everybody_is_on_call_when_the_schedule_has_run_out():
    assert [key for key, intervals in rota.schedule(ROTA, 2, 2026).items() if {"years": ["2029:9999"]} in intervals] == [(0, "ana"), (0, "bea"), (0, "caio")]
