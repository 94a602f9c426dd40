# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide how a column is read: as its declared type, or as what its cells are."""

from __future__ import annotations

import dataclasses
import json
import typing as t

from ..engine import literal
from . import dates, forms, numbers
from .cells import NATIVE
from .census import DATES, Census, Group
from .forms import first_of, matches
from .reading import AS_TEXT, Habits, MixedCells, Reading

_FIX = "fix the cell, or set nullstr, or another type in types"
# kind -> the words for true and false
_TRUTH = {"boolean": ("true", "false"), "answer": ("yes", "no"), "t": ("t", "f"), "booleano": ("verdadeiro", "falso")}
# Numbers and dates as any program writes them
_PLAIN = ("whole", "dot", "dot3", "power", "not_finite", "iso", "dmy", "mdy", "same", "either", "time", "boolean")


def habits_of(censuses: t.Sequence[Census]) -> Habits:
    return Habits(
        frozenset(point for census in censuses for point in numbers.shown_separators(census)),
        frozenset(order for census in censuses for order in dates.shown_orders(census)),
    )


def text(cell: str, file_format: str) -> Reading:
    return Reading(f"ltrim({cell}, {literal(NATIVE)})" if file_format == "xlsx" else cell)


def stored(cell: str, kind: str) -> Reading:
    """A column whose type the JSON file gives."""
    return Reading(cell) if kind == "VARCHAR" else Reading(f"try_cast({cell}::JSON AS {kind})", f"cannot be read; {AS_TEXT}")


def declared(census: Census, kind: str, habits: Habits) -> Reading:
    cell = census.column.cell
    if numbers.is_numeric(kind):
        return numbers.read(census, kind, habits)
    if kind in dates.TYPES:
        return dates.read(census, kind, habits)
    if kind == "TIME":
        return dates.read_time(cell, declared=True)
    if kind == "BOOLEAN":
        return _truth(cell, [*_TRUTH.values(), ("1", "0"), ("y", "n"), ("sim", "não"), ("s", "nao")])
    content = text(cell, census.survey.cells.format).value
    if kind.endswith("[]") and census.survey.cells.format == "json":
        content = f"try_cast(try_cast({cell} AS JSON) AS VARCHAR[])"
    value = f"try_cast({content} AS {kind})"
    if kind.endswith("[]"):
        # A cast gives NULL for an item that does not fit, and rounds one that nearly does.
        rounded = f" AND {value}::DOUBLE[] IS NOT DISTINCT FROM try_cast({content} AS DOUBLE[])" if numbers.is_numeric(kind[:-2]) and kind != "FLOAT[]" else ""
        value = f"CASE WHEN list_count({value}) = list_count(try_cast({content} AS VARCHAR[])){rounded} THEN {value} END"
    return Reading(value, f"is not a {kind}, or would be rounded; {_FIX}")


def inferred(census: Census, habits: Habits) -> Reading | None:
    """None is text. Mixed cells are text with a warning, but are refused with a locale and in a workbook."""
    try:
        return _detected(census, habits)
    except MixedCells as exc:
        if census.survey.options.locale or census.survey.cells.format == "xlsx":
            raise
        return Reading(census.column.cell, warning=f"{exc}. The column is loaded as text")


def _detected(census: Census, habits: Habits) -> Reading | None:
    options, column = census.survey.options, census.column
    if not census.groups:
        return None
    if all(group.fits_dateformat for group in census.groups) or all(group.fits_timestampformat for group in census.groups):
        return dates.read(census, None, habits)
    if not options.locale and column.name.lower() in options.usage.text_columns and not _is_plain(census):
        return None
    if _has_many_dashes(census):
        return Reading(column.cell, note="text, because of cells with '-'; set nullstr if they mean a missing value")
    if column.strings and not options.locale and any("/" in group.least or "." in group.least[:10] for group in census.of(*DATES)):
        return None
    if column.strings and census.count("uuid") == census.total:
        return Reading(f"CASE WHEN strlen({column.cell}) = 36 THEN try_cast({column.cell} AS UUID) END", f"is not a UUID; {_FIX}")
    if _is_mostly(census, census.of(*DATES), "a date"):
        return dates.read(census, None, habits)
    if _is_mostly(census, census.of("time"), "a time", harmless=("code",)):
        return dates.read_time(column.cell, declared=False)
    # JSON has its own numbers and truth values. A string is one only if it is written in the locale's way.
    if column.strings and not (options.locale and census.count("comma", "dot", "dot3", "comma3")):
        return None
    if words := _truth_words(census):
        return _truth(column.cell, words)
    return numbers.read(census, None, habits) if _holds_numbers(census) else None


def _is_plain(census: Census) -> bool:
    """Whether the cells need nothing that a table's SQL might do for them: no separators, currency, or odd cells to replace."""
    comma = census.survey.options.decimal_separator == ","
    kinds = {*_PLAIN, "comma", "comma3"} - {"dot", "dot3"} if comma else set(_PLAIN)
    local_times = any(group.frame and group.least.count(":") < 2 for group in census.of("dmy", "mdy", "same", "either"))
    return not local_times and all(group.kind in kinds and group.frame in ("", "-", "time", "zone") for group in census.groups)


def _has_many_dashes(census: Census) -> bool:
    """Whether a CSV file without a locale has `-` in more than a tenth of a column's cells, and plain values in the others.

    Such a dash is no slip, and may mean zero or no value. Text loses neither meaning, and existing tables rely on it.
    """
    if census.survey.options.locale or census.survey.cells.format != "csv":
        return False
    dashes = [group for group in census.of("missing") if group.least == group.greatest == "-"]
    others = dataclasses.replace(census, groups=[group for group in census.groups if group not in dashes])
    return bool(others.groups) and (census.total - others.total) * 10 > census.total and _is_plain(others)


def _is_mostly(census: Census, fitting: list[Group], what: str, harmless: t.Sequence[str] = ()) -> bool:
    """Whether all cells fit. A few that do not are reported: they must not turn the column into text unnoticed.

    A column with more of them is text, and so is one whose other cells are of a `harmless` kind.
    """
    odd = [group for group in census.groups if group not in fitting]
    good, bad = (sum(group.cells for group in groups) for groups in (fitting, odd))
    if not good or not bad:
        return bool(good)
    suspects = [group for group in odd if group.kind not in harmless]
    one_text = len({cell for group in odd for cell in (group.least, group.greatest)}) == 1
    problem = f"is not {what} like the other cells of the column; fix the cell"
    if all(group.kind == "missing" for group in odd):
        signs = [*census.survey.options.nullstr, *census.survey.missing_signs(census.column)]
        nullstr = json.dumps(signs if len(signs) > 1 else signs[0], ensure_ascii=False)
        raise census.refusal(odd, f"{problem}, set nullstr: {nullstr} if it means a missing value, or {AS_TEXT}")
    if suspects and good > bad and (one_text or bad * 10 <= good + bad):
        advice = f"add it to nullstr if it means a missing value, or {AS_TEXT}"
        raise MixedCells(str(census.refusal(suspects, f"{problem}, {advice}")))
    return False


def _holds_numbers(census: Census) -> bool:
    point = census.survey.options.decimal_separator
    fitting = census.of(*(kind for kind in numbers.KINDS if kind not in numbers.foreign_kinds(point)))
    if not fitting or numbers.are_codes(census, point):
        return False
    if any(group.kind != "whole" or group.frame for group in fitting):
        return _is_mostly(census, fitting, "a number")
    # Whole numbers beside 007 or A3 are codes too. A single A3 among many numbers is more likely a slip.
    if census.count("padded"):
        return False
    slip = census.count("code", "outline") == 1 and census.count("whole") >= 10
    return _is_mostly(census, fitting, "a number", harmless=() if slip else ("code", "outline"))


def _truth_words(census: Census) -> list[tuple[str, str]]:
    """The words for true and false if the column has no others. One letter alone, such as F, is a code, and so is NO."""
    portuguese = census.survey.options.locale == "pt-BR"
    kinds = {group.kind for group in census.groups}
    words = {"boolean", "answer", *(["booleano"] if portuguese else []), *(["t", "f"] if {"t", "f"} <= kinds else [])}
    if kinds <= words and any((group.least, group.greatest) != ("NO", "NO") for group in census.groups):
        return [_TRUTH[kind] for kind in sorted(kinds - {"f"})]
    _is_mostly(census, census.of("boolean"), "true or false")
    return []


def _truth(cell: str, words: t.Sequence[tuple[str, str]]) -> Reading:
    text = forms.trimmed(cell)
    true, false = ("(?i)" + "|".join(side) for side in zip(*words, strict=True))
    value = first_of(
        (f"{cell} = '{words[0][0]}'", "true"), (f"{cell} = '{words[0][1]}'", "false"), (matches(text, true), "true"), (matches(text, false), "false")
    )
    return Reading(value, f"is not a BOOLEAN; {_FIX}")
