# SPDX-License-Identifier: GPL-3.0-or-later
"""Schedules: cron's form, systemd's, and when a job is due next."""

from __future__ import annotations

import datetime

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import cron
from ansible_collections.novacorrente.platform.programs.commands.job import next_run

# A Saturday.
NOW = datetime.datetime.fromisoformat("2026-12-26T10:00:00+00:00").timestamp()


@pytest.mark.parametrize(
    ("expression", "calendar", "due"),
    [
        ("0 2 * * *", ["*-*-* 02:00:00"], "2026-12-27T02:00"),
        ("* * * * *", ["*-*-* *:*:00"], "2026-12-26T07:01"),
        ("@Weekly", ["Sun *-*-* 00:00:00"], "2026-12-27T00:00"),
        ("*/20 8-9 * * mon-fri", ["Mon,Tue,Wed,Thu,Fri *-*-* 08,09:00,20,40:00"], "2026-12-28T08:00"),
        ("5/30 0 1 jan,JUL *", ["*-01,07-01 00:05,35:00"], "2027-01-01T00:05"),
        ("0 0 13 * 5", ["*-*-13 00:00:00", "Fri *-*-* 00:00:00"], "2027-01-01T00:00"),
        ("0 0 */15 * 7", ["Sun *-*-01,16,31 00:00:00"], "2027-01-31T00:00"),
        ("0 0 29 2 *", ["*-02-29 00:00:00"], "2028-02-29T00:00"),
    ],
)
def test_a_schedule_means_the_same_in_both_forms(expression, calendar, due):
    schedule = cron.parse(expression)
    assert cron.on_calendar(schedule, "America/Sao_Paulo") == [f"{line} America/Sao_Paulo" for line in calendar]
    assert next_run(schedule._asdict(), "America/Sao_Paulo", NOW) == datetime.datetime.fromisoformat(f"{due}-03:00").timestamp()


@pytest.mark.parametrize(
    ("expression", "said"),
    [
        ("@reboot", "1 fields"),
        ("60 * * * *", "minute '60'"),
        ("0 0 0 * *", "day '0'"),
        ("0 0 * * fr", "weekday 'fr'"),
        ("*/0 * * * *", "no number, range or step"),
        ("0 9-5 * * *", "ends before"),
        ("0 0 30 2 *", "never comes"),
    ],
)
def test_a_bad_schedule_is_refused(expression, said):
    with pytest.raises(ValueError, match=said):
        cron.parse(expression)
