# SPDX-License-Identifier: GPL-3.0-or-later
"""Columns of dates and times: whether day or month comes first, and a conversion that drops nothing."""

from __future__ import annotations

import re

from ..engine import literal
from . import forms
from .census import DATES, Census
from .forms import first_of, matches
from .reading import AS_TEXT, Habits, Plain, Reading

ZONED = "TIMESTAMP WITH TIME ZONE"
TYPES = ("DATE", "TIMESTAMP", "TIMESTAMP_S", "TIMESTAMP_MS", "TIMESTAMP_NS", ZONED)
_PART = "([0-9]{1,2})[-/.]"
_TWELVE_HOURS = [f"%I:%M{seconds}{space}%p" for seconds in ("", ":%S", ":%S.%f") for space in (" ", "")]
_SET_ORDER = "set locale: pt-BR for day first, locale: en-US for month first, or dateformat"
_NOTES = {"dmy": "day first", "mdy": "month first"}


def shown_orders(census: Census) -> set[str]:
    """The orders of day and month that a column of dates shows without doubt."""
    return {order for order in _NOTES if census.count(order)} if census.count(*DATES) * 2 > census.total else set()


def _order(census: Census, habits: Habits) -> str | None:
    """The order as the column or the file shows it; None if no cell depends on it."""
    if short := census.of("short"):
        raise census.refusal(short, f'is ambiguous: it has no year of four digits; {_SET_ORDER}, such as "%d/%m/%y"')
    order, other = sorted(_NOTES, key=census.count, reverse=True)
    if census.count(other):
        raise census.refusal(census.of(other), f"has day and month in another order than other cells of the column; fix the cell, or {AS_TEXT}")
    doubtful = census.count("either")
    # A single cell with the month first may be a slip. It does not turn the other cells around.
    if order == "mdy" and census.count(order) == 1 and doubtful >= (1 if census.survey.cells.delimiter == ";" else 3):
        raise census.refusal(census.of(order), f"is the only cell that says that the month comes first; fix the cell, or {_SET_ORDER}")
    if census.count(order):
        return order
    # Countries that write a decimal comma do not put the month first.
    given = census.survey.options.decimal_separator
    if doubtful and not habits.date_orders and ({given} if given else habits.decimal_separators) == {","}:
        return "dmy"
    if doubtful and len(habits.date_orders) != 1:
        raise census.refusal(census.of("either"), f"is ambiguous: the day or the month may come first; {_SET_ORDER}")
    return next(iter(habits.date_orders)) if doubtful else None


def read(census: Census, kind: str | None, habits: Habits) -> Reading:
    """`kind` is the declared type, if there is one."""
    options, cell = census.survey.options, census.column.cell
    target = kind or _inferred(census)
    pattern = options.dateformat if target == "DATE" else options.timestampformat
    formatted = [group for group in census.groups if (group.fits_dateformat if target == "DATE" else group.fits_timestampformat)]
    # A format that fits some cells applies to all, whatever the locale is.
    locale = "" if pattern and formatted else "locale, "
    option = "dateformat" if target == "DATE" else "timestampformat"
    advice = f"fix the cell, or set {locale}{option}, nullstr, or another type in types"
    if pattern and formatted:
        return Reading(_by_format(forms.trimmed(cell), pattern, target), f"is not a {target} in the format {pattern}; {advice}", f"format {pattern}")
    order = options.date_order or _order(census, habits)
    text = forms.trimmed(cell)
    if order:
        value = _value(text, target, order, declared=bool(kind), short=bool(options.date_order))
    else:
        day_first, month_first = (_value(text, target, each, declared=bool(kind), short=False) for each in _NOTES)
        value = f"CASE WHEN {day_first} = {month_first} THEN {day_first} END"
    day = "[0-9]{4}-[0-9]{2}-[0-9]{2}"
    usual = {"DATE": day, "TIMESTAMP": f"{day}[ T][0-9]{{2}}:[0-9]{{2}}:[0-9]{{2}}"}
    shortcut = [(matches(cell, usual[target]), f"try_cast({cell} AS {target})")] if target in usual else []
    local = census.count("dmy", "mdy", "either", "same", "short")
    if order and local and target == "DATE":
        shortcut.append((matches(cell, "[0-9]{2}/[0-9]{2}/[0-9]{4}"), f"try_strptime({cell}, '{'%d/%m/%Y' if order == 'dmy' else '%m/%d/%Y'}')::DATE"))
    misfit = f"is not a {target}, has an unclear century, or has a time or zone that this type would drop; {advice}"
    plain = Plain(target, usual[target]) if target in usual and all(re.fullmatch(usual[target], group.least) for group in census.groups) else None
    return Reading(first_of(*shortcut, ("true", value)), misfit, _NOTES[order] if order and local else "", plain)


def _inferred(census: Census) -> str:
    options = census.survey.options
    if all(group.fits_dateformat for group in census.groups):
        return "DATE"
    if all(group.fits_timestampformat for group in census.groups):
        return ZONED if re.search("%[zZ]", options.timestampformat or "") else "TIMESTAMP"
    frames = {group.frame for group in census.groups}
    if "zone" in frames and len(frames) > 1:
        rarer = min(([g for g in census.groups if (g.frame == "zone") == zoned] for zoned in (False, True)), key=lambda groups: sum(g.cells for g in groups))
        raise census.refusal(rarer, "is in a column where only some cells have a time zone; set the type TIMESTAMPTZ in types to read the others as UTC")
    return ZONED if "zone" in frames else "TIMESTAMP" if "time" in frames else "DATE"


def _by_format(text: str, pattern: str, kind: str) -> str:
    moment = f"try_strptime({text}, {literal(pattern)})"
    # %Y takes 24 for the year 24.
    whole_year = f"regexp_matches({text}, '[0-9]{{4}}')" if "%Y" in pattern else "true"
    # A workbook's own dates come in ISO form, whatever the format of its text cells is.
    iso = "false" if pattern.lower().startswith("%y") and pattern.find("d") < pattern.find("m") else matches(text, "[0-9]{4}-[0-9]{2}-[0-9]{2}.*")
    return f"coalesce(CASE WHEN {whole_year} THEN {moment}::{kind} END, CASE WHEN {iso} THEN {_value(text, kind, 'dmy', declared=True, short=False)} END)"


def _clock(digits: int) -> str:
    return rf"[0-9]{{1,2}}:[0-9]{{2}}(?::[0-9]{{2}}(?:\.[0-9]{{1,{digits}}}0*)?)?"


def _time_part(kind: str, *, declared: bool) -> str:
    """What may follow the date, so that the type holds all of it."""
    clock = forms.BEFORE_CLOCK + _clock(9 if kind == "TIMESTAMP_NS" else 6)
    if not declared:
        return {"DATE": "", ZONED: clock + forms.OFFSET}.get(kind, f"(?:{clock}(?:{forms.MERIDIEM}| UTC)?)?")
    zone = f"{forms.OFFSET}| [A-Za-z_]+/[A-Za-z_/]+" if kind == ZONED else " ?(?:Z|[-+]00(?::?00)?)"
    return f"(?:{clock}(?:{forms.MERIDIEM}| UTC|{zone})?)?"


def _value(text: str, kind: str, order: str, *, declared: bool, short: bool) -> str:
    """SQL for the value, or NULL. `short` allows a year of two digits."""
    time = _time_part(kind, declared=declared)
    month_day = r"\2-\1" if order == "dmy" else r"\1-\2"
    spellings = {f"([0-9]{{4}})[-/.]{_PART}([0-9]{{1,2}})": r"\1-\2-\3", f"{_PART}{_PART}([0-9]{{4}})": rf"\3-{month_day}"}
    if short:
        # Excel takes 30 to 68 for the 20th century and POSIX for the 21st. Only dateformat decides those.
        spellings |= {f"{_PART}{_PART}([0-2][0-9])": rf"20\3-{month_day}", f"{_PART}{_PART}(69|[7-9][0-9])": rf"19\3-{month_day}"}
    iso = first_of(
        *(
            (matches(text, date + time), f"regexp_replace({text}, {literal(f'^{date}{forms.BEFORE_CLOCK}?')}, {literal(result + ' ')})")
            for date, result in spellings.items()
        ),
        *([(matches(text, "-?infinity"), text)] if declared else []),
    )
    base = kind if kind in (ZONED, "TIMESTAMP_NS") else "TIMESTAMP"
    moment = first_of(
        (
            matches("d", ".*[AaPp][Mm]") + " AND NOT contains(d, '/')",
            f"try_strptime(replace(d, '\u202f', ' '), {literal(['%Y-%m-%d ' + f for f in _TWELVE_HOURS])})::{base}",
        ),
        ("true", rf"try_cast(regexp_replace(rtrim(d), '(:[0-9.]+) ([-+Z])', '\1\2') AS {base})"),
    )
    value = f"list_transform([{iso}], lambda d: {moment})"
    return f"{value}[1]" if kind == base else f"list_transform({value}, lambda m: CASE WHEN m::{kind} = m THEN m::{kind} END)[1]"


def read_time(cell: str, *, declared: bool) -> Reading:
    text = forms.trimmed(cell)
    branches = [(matches(text, _clock(6)), f"try_cast({text} AS TIME)")]
    if declared:
        branches.append(("true", f"try_strptime({text}, {literal(_TWELVE_HOURS)})::TIME"))
    return Reading(first_of(*branches), "is not a TIME; fix the cell, or set nullstr, or another type in types")
