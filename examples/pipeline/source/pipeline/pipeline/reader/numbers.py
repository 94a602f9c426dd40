# SPDX-License-Identifier: GPL-3.0-or-later
"""Columns of numbers: which separator is the decimal one, and a conversion that never rounds."""

from __future__ import annotations

import dataclasses
import re

from ..engine import literal
from . import forms
from .cells import NATIVE
from .census import Census, Group
from .forms import EXPONENT, SPACES, WHOLE, first_of, grouped, matches
from .reading import AS_TEXT, Habits, MixedCells, Plain, Reading

KINDS = ("whole", "long", "native", "power", "not_finite", "dot", "dot3", "dots", "comma", "comma3", "commas", "spaces")
_NAMES = {".": "dot", ",": "comma"}
_OTHER = {".": ",", ",": "."}
_INTEGER = re.compile("U?(TINYINT|SMALLINT|INTEGER|BIGINT|HUGEINT)")
_DECIMAL = re.compile(r"DECIMAL\([0-9]+,([0-9]+)\)")
_SET_LOCALE = "set locale: pt-BR for 1.234,56 or locale: en-US for 1,234.56"


def is_numeric(kind: str) -> bool:
    return kind in ("DOUBLE", "FLOAT") or _scale(kind) is not None


def _scale(kind: str) -> int | None:
    """The decimal places of an exact type."""
    if found := _DECIMAL.fullmatch(kind):
        return int(found[1])
    return 0 if _INTEGER.fullmatch(kind) else None


def shown_separators(census: Census) -> set[str]:
    """The decimal separators that a column of numbers shows without doubt."""
    if census.count(*KINDS) * 2 <= census.total or looks_like_outline(census):
        return set()
    return {point for point, name in _NAMES.items() if census.count(name)}


def looks_like_outline(census: Census) -> bool:
    """Whether the cells may be numbers of chapters or accounts, such as 1.9 and 1.10: no sign, and no fraction that starts with 0."""
    dotted = census.of("dot")
    plain = not any(group.frame or group.zero_first for group in census.groups) and not census.count("comma", "comma3", "power")
    shorter = census.count("native") or any(group.scale == 1 for group in dotted)
    return bool(dotted and plain and (census.count("outline") or (shorter and any(group.zero_last for group in dotted))))


def are_codes(census: Census, point: str | None) -> bool:
    """Whether a column that could be read as numbers would lose something that way."""
    if point != "," and looks_like_outline(census) and (census.count("outline") or _has_twins(census)):
        return True
    numbers = census.of(*KINDS)
    frames = {group.frame for group in numbers}
    # +5511987654321 and (11) are parts of phone numbers.
    if all(group.kind in ("whole", "long", "spaces") for group in numbers) and (frames == {"()"} or ("+" in frames and "-" not in frames)):
        return True
    fractions = census.count("dot", "comma", "dot3", "comma3", "native", "power")
    if census.count("long") and not fractions:
        return True
    # Without a locale, 12.345.678 and 123 456 789 may be identifiers.
    return not fractions and (census.count("not_finite") == census.count(*KINDS) or (not point and not census.count("whole")))


def _has_twins(census: Census) -> bool:
    """Whether two different cells would be the same number, or 1.10 follows 1.9."""
    cell = f"ltrim({forms.trimmed(census.column.cell)}, {literal(NATIVE)})"
    dotted = matches("v", r"[0-9]+\.[0-9]+")
    ((found,),) = census.survey.query(
        f"""WITH cells AS (SELECT v FROM (SELECT DISTINCT {cell} AS v FROM {census.survey.relation}) WHERE {dotted})
        SELECT count(*) FROM cells WHERE suffix(v, '0') AND (rtrim(v, '0') IN (FROM cells) OR (suffix(v, '.10') AND v[:-3] || '9' IN (FROM cells)))"""
    )
    return bool(found)


def foreign_kinds(point: str | None) -> tuple[str, ...]:
    """The kinds that are no numbers with this decimal separator."""
    return (_NAMES[_OTHER[point]], _NAMES[point] + "s") if point else ()


def _currency(group: Group) -> str:
    return group.frame.strip("-+−()").replace("(", "")


def _separator(census: Census, kind: str | None, habits: Habits) -> str | None:
    """The decimal separator as the column shows it; None if it has no fractions."""
    point = max(_NAMES, key=lambda sign: census.count(_NAMES[sign]))
    name, other = _NAMES[point], _NAMES[_OTHER[point]]
    sure = census.count(name)
    if sure and census.count(other):
        problem = f"has another decimal separator than other cells of the column; fix the cell, or {AS_TEXT}"
        raise census.refusal(census.of(other), problem)
    doubtful = census.of(other + "3", *(() if sure else ("dots", "commas")))
    if not doubtful and (threes := census.of(name + "3")) and _may_be_thousands(census, point, kind, habits):
        doubtful = threes
    if doubtful:
        raise census.refusal(doubtful, f"is ambiguous: its separator may mark thousands or a fraction; {_SET_LOCALE}, or set decimal_separator")
    return point if sure or census.count("dot3") else None


def _may_be_thousands(census: Census, point: str, kind: str | None, habits: Habits) -> bool:
    """Whether cells such as 1.200 may be whole numbers, although no cell of the column has the other separator."""
    name = _NAMES[point]
    threes, sure = census.of(name + "3"), census.of(name)
    padded = any(group.zero_last for group in threes)
    if sure:
        # A few cells such as 1.5 prove nothing about many such as 1.200, which a program that writes 1.5 would write as 1.2.
        return padded and all(group.scale < 3 for group in sure) and census.count(name) < census.count(name + "3")
    scale = _scale(kind) if kind else None
    wholes = bool(census.count("whole"))
    if (scale is not None and scale < 3) or "," in habits.decimal_separators or (padded and wholes) or any(_currency(g) in ("R$", "€") for g in threes):
        return True
    if "." in habits.decimal_separators or (kind and not wholes):
        return False
    # Programs write semicolons where the comma is the decimal separator, and store a number as text where they failed to read it.
    return census.survey.cells.delimiter == ";" or census.survey.cells.format != "csv"


@dataclasses.dataclass(frozen=True)
class _Style:
    point: str | None
    # An option names the separator, so that 1.200 is not ambiguous.
    given: bool
    currency: str
    # The type is declared: 007 is a number, and DOUBLE may hold fewer digits than the cell.
    declared: bool
    file_format: str


def read(census: Census, kind: str | None, habits: Habits) -> Reading:
    """`kind` is the declared type, if there is one."""
    given = census.survey.options.decimal_separator
    point = given or _separator(census, kind, habits)
    if not point and any("." in group.least or "," in group.least for group in census.of("padded")):
        point = "," if any("," in group.least for group in census.of("padded")) else "."
    currencies = {currency: sum(g.cells for g in census.of(*KINDS) if _currency(g) == currency) for currency in map(_currency, census.of(*KINDS)) if currency}
    currency = max(currencies, key=currencies.__getitem__, default="")
    if len(currencies) > 1:
        others = [group for group in census.of(*KINDS) if _currency(group) not in ("", currency)]
        problem = f"has another currency than the {currency} of other cells; fix the cell, or {AS_TEXT}"
        raise MixedCells(str(census.refusal(others, problem)))
    fractions = census.count("native", "power", "not_finite", *((_NAMES[point], _NAMES[point] + "3") if point else ()))
    style = _Style(point, bool(given), currency, bool(kind), census.survey.cells.format)
    target = kind or ("DOUBLE" if fractions else "BIGINT")
    cell = census.column.cell
    value = first_of(*_shortcuts(cell, target, style), ("true", _exact(_normal(forms.trimmed(cell), target, style), target, style)))
    if kind:
        misfit = f"is not a {target}, or would be rounded; fix the cell, or set locale, nullstr, or another type in types"
    else:
        advice = "fix the cell, or set nullstr, or DECIMAL or VARCHAR in types"
        misfit = f"does not fit {target} like the other cells of the column; {advice}"
    notes = ["decimal comma" if point == "," else "decimal point" if point else "", f"currency {currency}" if currency else ""]
    return Reading(value, misfit, ", ".join(filter(None, notes)), _plain_form(census, target, point))


def _plain_form(census: Census, kind: str, point: str | None) -> Plain | None:
    """The form of the column's cells, if DuckDB reads all that were counted without help."""
    scale = _scale(kind)
    fractions = ("dot", "dot3") if point == "." and scale != 0 else ()
    if kind == "FLOAT" or any(group.kind not in ("whole", *fractions) or group.frame not in ("", "-") for group in census.groups):
        return None
    # A DOUBLE holds 15 digits.
    places = 0 if not fractions else scale or min(14, max((group.scale for group in census.groups), default=0) + 2)
    whole = WHOLE if scale is not None else f"(?:0|[1-9][0-9]{{0,{14 - places}}})"
    return Plain(kind, f"-?{whole}" + (rf"(?:\.[0-9]{{1,{places}}})?" if places else ""))


def _shortcuts(cell: str, kind: str, style: _Style) -> list[tuple[str, str]]:
    """Branches for the usual cells. They give what the general conversion gives, at a fraction of its cost."""
    scale = 0 if not style.point else _scale(kind)
    point = style.point or "."
    fraction = "" if scale == 0 else f"(?:[{point}][0-9]{{1,{scale or 99}}})?"
    short = f" AND strlen({cell}) <= {7 if kind == 'FLOAT' else 15}" if _scale(kind) is None else ""
    plain = cell if point == "." else f"replace({cell}, ',', '.')"
    branches = [(matches(cell, f"-?{WHOLE}{fraction}") + short, f"try_cast({plain} AS {kind})")]
    if kind == "DOUBLE" and style.point == ".":
        branches.append((f"try_cast({cell} AS DOUBLE)::VARCHAR = {cell}", f"try_cast({cell} AS DOUBLE)"))
    if style.given:
        ungrouped = f"replace(replace({cell}, '{_OTHER[point]}', ''), ',', '.')"
        branches.append((matches(cell, f"-?{grouped(_OTHER[point])}{fraction}") + short, f"try_cast({ungrouped} AS {kind})"))
    return branches


def _normal(cell: str, kind: str, style: _Style) -> str:
    """SQL for the number as DuckDB writes one, or NULL."""
    whole = "[0-9]+" if style.declared else WHOLE
    body, mantissa = f"{whole}|{grouped(SPACES)}", whole
    if point := style.point:
        groups = f"{grouped(_OTHER[point])}|{grouped(SPACES)}"
        body = f"{whole}|{groups if style.given else grouped(_OTHER[point], '{2,}') + '|' + grouped(SPACES)}"
        if style.declared or kind == "DOUBLE":
            body += f"|(?:{whole}|{groups})[{point}][0-9]*|[{point}][0-9]+"
        mantissa = f"{whole}|[0-9]*[{point}][0-9]+"
    digits = f"replace(regexp_replace({cell}, '[^0-9{point or ''}]', '', 'g'), ',', '.')"
    sign = f"CASE WHEN regexp_matches({cell}, '[-−(]') THEN '-' ELSE '' END"
    branches = [(matches(cell, forms.framed(body, re.escape(style.currency))), f"{sign} || {digits}")]
    if style.declared or kind == "DOUBLE":
        branches.append((matches(cell, f"[-+]?(?:{mantissa}){EXPONENT}|{forms.NOT_FINITE}"), f"replace({cell}, ',', '.')"))
        # Excel calculates with 15 digits. More are the noise of binary fractions, which an exact type is not to be refused for.
        native = f"printf('%.15g', try_cast({cell}[2:] AS DOUBLE))" if style.file_format == "xlsx" and _scale(kind) is not None else f"{cell}[2:]"
        if style.file_format != "csv":
            branches.insert(0, (f"{cell} ^@ {literal(NATIVE)}", native))
    if style.declared:
        branches.append((matches(cell, "0[xX][0-9a-fA-F]+|0[bB][01]+|-?[0-9]+(?:_[0-9]+)+"), f"try_cast({cell} AS BIGINT)::VARCHAR"))
    return first_of(*branches)


def _digits(number: str) -> str:
    """SQL for the significant digits of a number's text."""
    return f"trim(regexp_replace({number}, '[eE].*|[^0-9]', '', 'g'), '0')"


def _exact(normal: str, kind: str, style: _Style) -> str:
    """SQL for the value if the type holds every digit of it."""
    value, digits = f"try_cast(n AS {kind})", _digits("n")
    held = f"{_digits(f'{value}::VARCHAR')} = {digits}"
    if _scale(kind) is None:
        printed = f"printf('%.' || greatest(strlen({digits}) - 1, 0) || 'e', {value}::DOUBLE)"
        held += f" OR {_digits(printed)} = {digits}"
        if style.declared:
            held += f" OR (regexp_matches(n, '[.eE]') AND isfinite({value}))"
    # The lambda names the text, which is then computed once.
    return f"list_transform([{normal}], lambda n: CASE WHEN {held} THEN {value} END)[1]"
