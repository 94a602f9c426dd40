# SPDX-License-Identifier: GPL-3.0-or-later
"""What a table's SQL and rules do with the source themselves. The reader leaves these things as they are written."""

from __future__ import annotations

import dataclasses
import re

from ..config import Table

_NAME = r'(?:\w+\.)?("(?:[^"]|"")+"|\w+)'
_TEXT_FUNCTIONS = "replace|translate|regexp_[a-z_]+|(?:try_)?strptime|try_cast|nullif|[lr]?trim|substr(?:ing)?|split_part|string_split|left|right"
_AS_TEXT = (rf"\b(?:{_TEXT_FUNCTIONS})\s*\(\s*{_NAME}\s*(?:[,)]|as\b)", rf"{_NAME}\s*(?:=|<>|!=|(?:\s+not)?\s+(?:in\s*\(|i?like))\s*'")
TOTAL = "total|totais|totals|soma|sum|subtotal|total geral|grand total"


@dataclasses.dataclass(frozen=True)
class Usage:
    # Columns that the SQL parses or compares as text, in lower case
    text_columns: tuple[str, ...] = ()
    # Names such as column3, which stand for a column without a name
    unnamed_columns: tuple[str, ...] = ()
    # The SQL knows of a row of totals.
    totals: bool = False
    # The SQL leaves rows out, which may be those that are no data.
    filters: bool = False

    @classmethod
    def of(cls, table: Table) -> Usage:
        sql = "\n".join([table.silver_sql, *(gold.sql for gold in table.gold)]).lower()
        rules = [*table.rules, *(rule for gold in table.gold for rule in gold.rules)]
        named = " ".join([sql, *table.key, *table.options.get("types", ()), *(word for rule in rules for word in (rule.sql, *rule.columns))])
        parsed = {name[1:-1].replace('""', '"') if name.startswith('"') else name for pattern in _AS_TEXT for name in re.findall(pattern, sql)}
        return cls(
            text_columns=tuple(sorted(parsed)),
            unnamed_columns=tuple(sorted(set(re.findall(r"\bcolumn[0-9]+\b", named.lower())))),
            totals=bool(re.search(f"'%?(?:{TOTAL})[:%]?'", sql)),
            filters=bool(re.search(r"\b(?:where|qualify|offset|limit)\b", sql)),
        )
