# SPDX-License-Identifier: GPL-3.0-or-later
"""What JSON values at one place of all records have in common, and the DuckDB type that holds them."""

from __future__ import annotations

import contextlib
import datetime
import decimal
import functools
import re
import typing as t

from ..engine import identifier
from . import forms, header
from .json_values import Number, dump
from .options import Options

# An object with so many keys, or whose keys are rarely there, is a map.
_MAP_KEYS = 200
_MAP_FREQUENCY = 0.1
MAX_KEYS = 10000

_DAY = "[0-9]{4}-[0-9]{2}-[0-9]{2}"
_CLOCK = r"[0-9]{2}:[0-9]{2}(?::[0-9]{2}(?:\.[0-9]{1,6})?)?"
_STRINGS: list[tuple[re.Pattern[str], str, t.Callable[[str], object]]] = [
    (re.compile(_DAY), "DATE", datetime.date.fromisoformat),
    (re.compile(f"{_DAY}[T ]{_CLOCK}"), "TIMESTAMP", datetime.datetime.fromisoformat),
    (re.compile(f"{_DAY}[T ]{_CLOCK}(?:Z|[-+][0-9]{{2}}(?::?[0-9]{{2}})?)"), "TIMESTAMPTZ", datetime.datetime.fromisoformat),
    (re.compile(_CLOCK), "TIME", datetime.time.fromisoformat),
    (re.compile("(?i)[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}"), "UUID", str),
]
_MISSING = re.compile(forms.MISSING + "|")
_WIDER = {frozenset({"BIGINT", "DOUBLE"}): "DOUBLE", frozenset({"DATE", "TIMESTAMP"}): "TIMESTAMP"}


class TooManyKeys(Exception):
    """The keys of an object are data, and there are too many to keep track of."""


class Shape:
    def __init__(self, options: Options, depth: int = 0) -> None:
        self.options = options
        # 0 is the record, 1 a column. The values of a column are typed later, as the cells of any other format.
        self.depth = depth
        self.count = 0
        self.kinds: set[str] = set()
        # A column has strings that are more than a sign for a missing value.
        self.has_words = False
        self.fields: dict[str, Shape] = {}
        # The items of lists, and the values of objects once their keys are too many to be fields
        self.items: Shape | None = None

    def see(self, value: t.Any) -> None:
        self.count += 1
        kind = type(value)
        if kind is str:
            if self.depth > 1:
                self.kinds.add("VARCHAR" if "VARCHAR" in self.kinds else self._string(value)[0])
            elif value not in self.options.nullstr:
                self.kinds.add("VARCHAR")
                self.has_words = self.has_words or not _MISSING.fullmatch(value)
        elif kind is Number:
            self.kinds.add(_number_type(value) if self.depth > 1 else "number")
        elif kind is dict:
            self.kinds.add("object")
            self._see_object(value)
        elif kind is list:
            self.kinds.add("list")
            self.items = self.items or Shape(self.options, self.depth + 2)
            for item in value:
                self.items.see(item)
        elif kind is bool:
            self.kinds.add("BOOLEAN")

    def _see_object(self, value: dict[str, t.Any]) -> None:
        for key, item in value.items():
            field = self.fields.get(key) or self.items
            if field is None:
                field = self.fields[key] = Shape(self.options, self.depth + 1)
            field.see(item)
        if len(self.fields) > MAX_KEYS:
            if not self.depth:
                raise TooManyKeys
            self.items, self.fields = self._merged(), {}

    def _merged(self) -> Shape:
        result = Shape(self.options, self.depth + 2)
        for field in self.fields.values():
            result._absorb(field)
        return result

    def _absorb(self, other: Shape) -> None:
        self.count += other.count
        self.kinds |= other.kinds
        for key, field in other.fields.items():
            self.fields.setdefault(key, Shape(self.options, self.depth + 1))._absorb(field)
        if other.items:
            self.items = self.items or Shape(self.options, self.depth + 2)
            self.items._absorb(other.items)

    def _string(self, value: str) -> tuple[str, str]:
        """The type of a nested string, and the string as DuckDB reads it."""
        for kind, pattern in (("DATE", self.options.dateformat), ("TIMESTAMP", self.options.timestampformat)):
            if pattern:
                with contextlib.suppress(ValueError):
                    moment = datetime.datetime.strptime(value, pattern.replace("%-", "%"))
                    return (kind, str(moment.date())) if kind == "DATE" else ("TIMESTAMPTZ" if moment.tzinfo else kind, moment.isoformat())
        for form, kind, parse in _STRINGS:
            if form.fullmatch(value):
                with contextlib.suppress(ValueError):
                    parse(value)
                    return kind, value
        return "VARCHAR", value

    @functools.cached_property
    def kind(self) -> str:
        """Values of several kinds are text."""
        return next(iter(self.kinds)) if len(self.kinds) == 1 else _WIDER.get(frozenset(self.kinds), "VARCHAR")

    @functools.cached_property
    def _map_values(self) -> Shape | None:
        """The shape of an object's values if it is a map, and None if it is a struct."""
        if self.items or not self.fields or "" in self.fields:
            values = self._merged()
            if self.items:
                values._absorb(self.items)
            return values
        frequency = sum(field.count for field in self.fields.values()) / len(self.fields) / self.count
        alike = len({field.sql_type() for field in self.fields.values() if field.kinds}) <= 1
        return self._merged() if frequency < _MAP_FREQUENCY or (len(self.fields) >= _MAP_KEYS and alike) else None

    @functools.cached_property
    def names(self) -> dict[str, str]:
        """Key -> name of its field or column."""
        names = (key or header.default_name(index, len(self.fields)) for index, key in enumerate(self.fields))
        return dict(zip(self.fields, header.distinct(names), strict=True))

    def sql_type(self) -> str:
        if self.kind == "list" and self.items:
            return self.items.sql_type() + "[]"
        if self.kind != "object":
            return self.kind
        if self._map_values:
            return f"MAP(VARCHAR, {self._map_values.sql_type()})"
        return "STRUCT(" + ", ".join(f"{identifier(self.names[key])} {field.sql_type()}" for key, field in self.fields.items()) + ")"

    def fitted(self, value: t.Any) -> t.Any:
        """The value in the form that DuckDB casts to `sql_type` without a change."""
        if value is None:
            return None
        if self.kind == "VARCHAR":
            return text_of(value)
        if self.kind == "list" and self.items:
            return [self.items.fitted(item) for item in value]
        if self.kind == "object":
            if self._map_values:
                return {key: self._map_values.fitted(item) for key, item in value.items()}
            return {self.names[key]: field.fitted(value.get(key)) for key, field in self.fields.items()}
        return self._string(value)[1] if type(value) is str else value


def text_of(value: t.Any) -> str:
    """A string's content, or any other value as JSON."""
    return value if type(value) is str else dump(value)


def _number_type(text: str) -> str:
    """Text where neither BIGINT nor DOUBLE holds all digits."""
    if text.lstrip("-").isdecimal():
        return "BIGINT" if len(text) <= 20 and -(2**63) <= int(text) < 2**63 else "VARCHAR"
    if len(text) <= 15:
        return "DOUBLE"
    exact = decimal.Decimal(text)
    held = (repr(float(text)), f"{float(text):.{len(exact.as_tuple().digits) - 1}e}")
    return "DOUBLE" if exact in map(decimal.Decimal, held) else "VARCHAR"
