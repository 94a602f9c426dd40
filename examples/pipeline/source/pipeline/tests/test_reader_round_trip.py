# SPDX-License-Identifier: GPL-3.0-or-later
"""Random tables, written in each dialect and locale, are read back equal or are refused. They never come back different.

PIPELINE_TEST_SEEDS sets the number of CSV tables for each locale; the other formats get half as many.
"""

from __future__ import annotations

import csv
import dataclasses
import datetime
import io
import itertools
import json
import os
import pathlib
import random
import typing as t
from decimal import Decimal

import pytest
from pipeline.errors import ReadError
from source_files import read, workbook

SEEDS = int(os.environ.get("PIPELINE_TEST_SEEDS", "20"))
DIALECTS = list(itertools.product((",", ";", "\t", "|"), ("utf-8", "utf-8-sig", "utf-16", "utf-16-be", "cp1252")))
WORDS = ["João", "São Paulo", "Rua A; 12", "Silva, Ana", 'o "novo"', "a|b", "duas\nlinhas", "d'água", "Loja – “x”", "#4", "tab\tbed", "c:\\tmp", "fim "]
TYPES = {
    "whole": "BIGINT",
    "money": "DECIMAL(18,2)",
    "rate": "DECIMAL(18,3)",
    "date": "DATE",
    "moment": "TIMESTAMP",
    "text": "VARCHAR",
    "code": "VARCHAR",
    "flag": "BOOLEAN",
}


def value_of(kind: str, rng: random.Random) -> t.Any:
    size = 10 ** rng.randint(1, 9)
    moment = datetime.datetime(1970, 1, 1) + datetime.timedelta(seconds=rng.randrange(59 * 365 * 86400))
    return {
        "whole": rng.randint(-size // 5, size),
        "money": Decimal(rng.randint(-size, size)).scaleb(-2),
        "rate": Decimal(rng.randint(1, size)).scaleb(-3),
        "date": moment.date(),
        "moment": moment,
        "text": rng.choice(WORDS),
        "code": rng.choice([f"0{size + 7}", f"{rng.randint(1, 9)}.{rng.randint(1, 12)}.1", str(rng.randrange(10**43, 10**44)), "10-11-12", "F"]),
        "flag": rng.random() < 0.5,
    }[kind]


@dataclasses.dataclass
class Spelling:
    """How one column is written."""

    locale: str
    grouped: bool
    currency: bool
    brackets: bool
    year: str | None

    def text(self, kind: str, value: t.Any) -> str:
        brazil = self.locale == "pt-BR"
        if value is None:
            return ""
        if kind in ("whole", "money", "rate"):
            text = format(abs(value), "," if self.grouped else "").translate(str.maketrans(",.", ".,") if brazil else {})
            text = (("R$ " if brazil else "$") if self.currency and kind == "money" else "") + text
            return text if value >= 0 else f"({text})" if self.brackets and kind == "money" else "-" + text
        if kind in ("date", "moment") and self.year:
            clock = "" if kind == "date" else " %H:%M:%S" if brazil else " %I:%M:%S %p"
            return str(value.strftime(("%d/%m/" if brazil else "%m/%d/") + self.year + clock))
        return str(value)


def as_csv(rows: list[list[str]], seed: int, rng: random.Random) -> bytes:
    delimiter, encoding = DIALECTS[seed % len(DIALECTS)]
    ends = rng.choice([["\n"], ["\r\n"], ["\r"], ["\n", "\r\n"]])
    quoting = rng.choice((csv.QUOTE_MINIMAL, csv.QUOTE_ALL))
    text = "\ufeff" if encoding == "utf-16-be" else ""
    for row in rows:
        line = io.StringIO()
        csv.writer(line, delimiter=delimiter, quoting=quoting).writerow(row)
        text += line.getvalue().removesuffix("\r\n") + rng.choice(ends)
    return text.encode(encoding)


def with_extras(rows: list[list[t.Any]], rng: random.Random) -> list[list[t.Any]]:
    """A title, blank rows and a footer, each by chance."""
    padding = [""] * (len(rows[0]) - 1) * rng.randint(0, 1)
    if rng.random() < 0.3:
        rows.insert(rng.randint(1, len(rows)), ["", *padding])
    above = rng.choice([[], [["Relatório de vendas", *padding]], [["Vendas, 2024", *padding], ["", *padding]]])
    return [*above, *rows, *rng.choice([[], [["Fonte: ERP", *padding]]])]


def comparable(value: t.Any) -> t.Any:
    """Numbers compare by their value, whatever their type; but no truth value is a number."""
    return str(value).encode() if isinstance(value, bool) else Decimal(repr(value)) if isinstance(value, float) else value


def round_trip(directory: pathlib.Path, file_format: str, locale: str, seed: int) -> bool:
    """Whether the table was read. It must be if the options name locale and types."""
    rng = random.Random(f"{file_format} {locale} {seed}")
    kinds = rng.choices(list(TYPES), k=rng.randint(2, 5))
    names = [f"{rng.choice(['nome', 'preço, R$', 'Dados (x)'])} {index}" for index in range(len(kinds))]
    spellings = [Spelling(locale, rng.random() < 0.5, rng.random() < 0.5, rng.random() < 0.5, rng.choice([None, "%Y", "%y"])) for _ in kinds]
    count = rng.choice([1, 2, 3, 8, 30] * 2 + [1200])
    table = [[None if row and index and rng.random() < 0.1 else value_of(kind, rng) for index, kind in enumerate(kinds)] for row in range(count)]
    texts = [[spelling.text(kind, value) for kind, spelling, value in zip(kinds, spellings, row, strict=True)] for row in table]
    options: dict[str, t.Any] = {}
    if rng.random() < 0.6:
        options["locale"] = locale
    if file_format == "json" or rng.random() < 0.4:
        options["types"] = {name: TYPES[kind] for name, kind in zip(names, kinds, strict=True)}
    if file_format == "csv":
        content = as_csv(with_extras([names, *texts], rng), seed, rng)
    elif file_format == "xlsx":
        content = workbook(Plan1=with_extras([names, *(table if rng.random() < 0.5 else texts)], rng))
    else:
        records = [json.dumps({name: text or None for name, text in zip(names, row, strict=True)}, ensure_ascii=False) for row in texts]
        content = rng.choice(["\n".join(records), "[" + ",".join(records) + "]"]).encode(DIALECTS[seed % len(DIALECTS)][1].removesuffix("-be"))
    try:
        found = read(directory / f"table.{file_format}", content, **options)
    except ReadError as exc:
        assert len(options) < 2, f"seed {seed}: {exc}"
        assert str(exc).startswith(("line ", "row ")), f"seed {seed}: {exc}"
        return False
    assert list(found.types) == names, f"seed {seed}"
    assert len(found.rows) == count, f"seed {seed}"
    for index, name in enumerate(names):
        values = [comparable(row[index]) for row in found.rows]
        # Without a locale, a column such as 12.345.678 may be one of identifiers, and stays as it is written.
        as_written = not options and found.types[name] == "VARCHAR" and values == [row[index] or None for row in texts]
        assert as_written or values == [comparable(row[index]) for row in table], f"seed {seed}, column {name}"
    return True


@pytest.mark.parametrize("locale", ["pt-BR", "en-US"])
@pytest.mark.parametrize("file_format", ["csv", "xlsx", "json"])
def test_a_table_comes_back_equal_or_is_refused(tmp_path: pathlib.Path, file_format: str, locale: str) -> None:
    seeds = SEEDS if file_format == "csv" else SEEDS // 2
    assert sum(round_trip(tmp_path, file_format, locale, seed) for seed in range(seeds)) > seeds // 2
