# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a cron expression, and writes it as systemd's OnCalendar. Pure.

Private to this collection.
"""

from __future__ import annotations

import re
import typing as t

ALIASES = {
    "@hourly": "0 * * * *",
    "@daily": "0 0 * * *",
    "@midnight": "0 0 * * *",
    "@weekly": "0 0 * * 0",
    "@monthly": "0 0 1 * *",
    "@yearly": "0 0 1 1 *",
    "@annually": "0 0 1 1 *",
}
MONTHS = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
WEEKDAYS = ("sun", "mon", "tue", "wed", "thu", "fri", "sat")
LONGEST_MONTHS = (31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31)
PART = re.compile(r"(?:\*|(?P<first>\w+)(?:-(?P<last>\w+))?)(?:/(?P<step>[0-9]{1,2}))?", re.ASCII)


class Schedule(t.NamedTuple):
    """When a job is due. Sunday is weekday 0. With ``either`` a day matches by its number or by its weekday, otherwise by both."""

    minutes: list[int]
    hours: list[int]
    days: list[int]
    months: list[int]
    weekdays: list[int]
    either: bool


def numbers(field: str, name: str, low: int, high: int, words: t.Sequence[str] = ()) -> list[int]:
    def number(word: str) -> int:
        value = low + words.index(word) if word in words else int(word) if word.isdigit() else -1
        if not low <= value <= high:
            raise ValueError(f"the {name} {word!r} is not between {low} and {high}")
        return value

    found: set[int] = set()
    for part in field.lower().split(","):
        match = PART.fullmatch(part)
        if not match or int(match["step"] or 1) == 0:
            raise ValueError(f"the {name} {part!r} is no number, range or step")
        first = number(match["first"]) if match["first"] else low
        last = number(match["last"]) if match["last"] else first if match["first"] and not match["step"] else high
        if last < first:
            raise ValueError(f"the range {part!r} ends before it begins")
        found.update(range(first, last + 1, int(match["step"] or 1)))
    return sorted(found)


def parse(expression: str) -> Schedule:
    """Raises ValueError with what is wrong."""
    fields = ALIASES.get(expression.strip().lower(), expression).split()
    if len(fields) != 5:
        raise ValueError(f"it has {len(fields)} fields instead of 5")
    minute, hour, day, month, weekday = fields
    schedule = Schedule(
        numbers(minute, "minute", 0, 59),
        numbers(hour, "hour", 0, 23),
        numbers(day, "day", 1, 31),
        numbers(month, "month", 1, 12, MONTHS),
        sorted({each % 7 for each in numbers(weekday, "weekday", 0, 7, WEEKDAYS)}),
        either=not day.startswith("*") and not weekday.startswith("*"),
    )
    if not schedule.either and all(schedule.days[0] > LONGEST_MONTHS[each - 1] for each in schedule.months):
        raise ValueError("that day never comes")
    return schedule


def on_calendar(schedule: Schedule, zone: str) -> list[str]:
    """Values of OnCalendar. systemd wants both day and weekday to match, so a schedule that takes either has two."""

    def listed(values: list[int], count: int) -> str:
        return "*" if len(values) == count else ",".join(f"{value:02}" for value in values)

    weekdays = "" if len(schedule.weekdays) == 7 else ",".join(WEEKDAYS[each].title() for each in schedule.weekdays) + " "
    days = listed(schedule.days, 31)
    pairs = [("", days), (weekdays, "*")] if schedule.either else [(weekdays, days)]
    time = f"{listed(schedule.hours, 24)}:{listed(schedule.minutes, 60)}:00"
    return [f"{weekday}*-{listed(schedule.months, 12)}-{day} {time} {zone}" for weekday, day in pairs]
