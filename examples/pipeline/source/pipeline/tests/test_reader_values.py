# SPDX-License-Identifier: GPL-3.0-or-later
"""Numbers, dates, truth values and codes. Cells and results are written with | between them."""

from __future__ import annotations

import itertools
import pathlib
import typing as t

import pytest
from source_files import read, refusal

BR, US = {"locale": "pt-BR"}, {"locale": "en-US"}


def typed(kind: str, **options: t.Any) -> dict[str, t.Any]:
    return {"types": {"v": kind}, **options}


def column(cells: str) -> str:
    return "k;v\n" + "".join(f"a;{cell}\n" for cell in cells.split("|"))


@pytest.mark.parametrize(
    ("cells", "options", "kind", "values"),
    [
        ("1| 2 | |-9223372036854775808", {}, "BIGINT", "1|2|None|-9223372036854775808"),
        ("1.200|850|1.234.567", BR, "BIGINT", "1200|850|1234567"),
        ("1 200|850", {}, "BIGINT", "1200|850"),
        ("1.200|850", US, "DOUBLE", "1.2|850.0"),
        ("1,200|$1,234.50|($5.00)", US, "DOUBLE", "1200.0|1234.5|-5.0"),
        ("R$\u00a01.234,56|R$ -5,00|7,10-|−2|1 234,5", BR, "DOUBLE", "1234.56|-5.0|-7.1|-2.0|1234.5"),
        ("1,5E+3|2", BR, "DOUBLE", "1500.0|2.0"),
        ("1.234|2.5|.5|1e-05|nan", {}, "DOUBLE", "1.234|2.5|0.5|1e-05|nan"),
        ("0.30000000000000004|1.000000000000000056e-01", {}, "DOUBLE", "0.30000000000000004|0.1"),
        ("10.50|7.5|3.05", {}, "DOUBLE", "10.5|7.5|3.05"),
        ("2.0|1e3|007|0x1F", typed("INT"), "INTEGER", "2|1000|7|31"),
        ("12345678901234567,89|1,500", typed("DECIMAL(20,2)", **BR), "DECIMAL(20,2)", "12345678901234567.89|1.50"),
        ("5.899|4.100", typed("DOUBLE"), "DOUBLE", "5.899|4.1"),
        ("1|n/d", {"nullstr": ["", "n/d"]}, "BIGINT", "1|None"),
        ('1|"none; see note"|"5"" disk"', {"nullstr": ["none; see note", '5" disk']}, "BIGINT", "1|None|None"),
        ("25/11/2024|1/2/2024", {}, "DATE", "2024-11-25|2024-02-01"),
        ("11/25/2024|12/25/2024|01/02/2024", {}, "DATE", "2024-11-25|2024-12-25|2024-01-02"),
        ("01/01/2024|2024/03/05", {}, "DATE", "2024-01-01|2024-03-05"),
        ("01/02/2024|05/03/99", BR, "DATE", "2024-02-01|1999-03-05"),
        ("01/02/2024 1:05 PM|01/02/2024", US, "TIMESTAMP", "2024-01-02 13:05:00|2024-01-02 00:00:00"),
        ("2024-03-05T23:30:00-03:00|2024-03-05 10:00:00 +0530", {}, "TIMESTAMP WITH TIME ZONE", "2024-03-06 02:30:00+00:00|2024-03-05 04:30:00+00:00"),
        ("2024-03-05 00:00:00", typed("DATE"), "DATE", "2024-03-05"),
        ("05/03/55", {"dateformat": "%d/%m/%y"}, "DATE", "2055-03-05"),
        ("20240305", {"dateformat": "%Y%m%d"}, "DATE", "2024-03-05"),
        ("9:05|23:59:01", {}, "TIME", "09:05:00|23:59:01"),
        ("TRUE|false", {}, "BOOLEAN", "True|False"),
        ("t|f", {}, "BOOLEAN", "True|False"),
        ("Sim|NÃO|1", typed("BOOLEAN"), "BOOLEAN", "True|False|True"),
        ("[1, 2]", typed("INTEGER[]"), "INTEGER[]", "[1, 2]"),
    ],
)
def test_values(tmp_path: pathlib.Path, cells: str, options: dict[str, t.Any], kind: str, values: str) -> None:
    table = read(tmp_path / "rows.csv", column(cells), **options)
    assert (table.types["v"], "|".join(str(row[1]) for row in table.rows)) == (kind, values)


CODES = ["01310100|20040002", "1.9|1.10|1.11", "1|1.1|1.1.1|1.2", "F|F", "NO", "12E3|45E1", "0x1F", "101|102|A3", "+5511987654321", "10-11-12", "1" * 44]


@pytest.mark.parametrize("options", [{}, BR, US])
def test_codes_stay_text(tmp_path: pathlib.Path, options: dict[str, t.Any]) -> None:
    columns = [cells.split("|") for cells in (*CODES, "123.456.789-09", "yes|no|maybe", "12,5%|3%", "10:00|25:30")]
    rows = list(itertools.zip_longest(*columns))
    content = "".join(";".join(cell or "" for cell in row) + "\n" for row in rows)
    assert read(tmp_path / "rows.csv", content, header=False, **options).rows == rows


@pytest.mark.parametrize(
    ("cells", "options", "line", "option"),
    [
        ("850|1.200", {}, 3, "locale"),
        ("1,200|3,400", {}, 2, "locale"),
        ("1.000", typed("INTEGER"), 2, "locale"),
        ("5.899|4.125|3.750|2,5", {}, 2, "locale"),
        ("1.200|12.500|3.400|1.5", {}, 2, "locale"),
        ("1,5|2,5|3.5", {}, 4, "VARCHAR"),
        ("1.200|850|3.5", BR, 4, "types"),
        ("1.20", typed("INTEGER", **BR), 2, "types"),
        ("10|20|n/d", {}, 4, "nullstr"),
        ("10|NULL|NULL|-", {}, 3, "nullstr"),
        ("10|-|20", BR, 3, "nullstr"),
        ("1|2|3|4|5|6|7|8|9|-", {}, 11, "nullstr"),
        ("01/02/2024|03/04/2024", {"decimal_separator": "."}, 2, "locale"),
        ("R$ 5,00|R$ 6,00|US$ 5,00", BR, 4, "types"),
        ("1,25|5,899", typed("DECIMAL(10,2)", **BR), 3, "types"),
        ("1|3000000000", typed("INTEGER"), 3, "types"),
        ("1.5|12345678901234567.89", {}, 3, "DECIMAL"),
        ("9007199254740993", typed("DOUBLE"), 2, "types"),
        ("[1, 2.5]", typed("INTEGER[]"), 2, "types"),
        ("01/02/2024|03/04/2024", {}, 2, "locale"),
        ("01/02/2024|03/04/2024|12/25/2024", {}, 4, "locale"),
        ("01/02/2024|12/25/2024", BR, 3, "locale"),
        ("05/03/24|05/03/55", BR, 3, "dateformat"),
        ("05/03/24", typed("DATE", dateformat="%d/%m/%Y"), 2, "dateformat"),
        ("28/02/2024|30/02/2024", BR, 3, "types"),
        ("20240305|20240306|pending", {"dateformat": "%Y%m%d", **BR}, 4, "nullstr"),
        ("2024-03-05 10:00:00", typed("DATE"), 2, "types"),
        ("2024-03-05T23:30:00-03:00", typed("TIMESTAMP"), 2, "types"),
        ("2024-03-05 10:00:00.123456789", {}, 2, "types"),
        ("2024-03-05 10:00Z|2024-03-05 10:00Z|2024-03-05 10:00", {}, 4, "TIMESTAMPTZ"),
    ],
)
def test_a_doubtful_cell_is_refused(tmp_path: pathlib.Path, cells: str, options: dict[str, t.Any], line: int, option: str) -> None:
    message = refusal(tmp_path / "rows.csv", column(cells), **options)
    assert message.startswith(f"line {line}, column 'v': '{cells.split('|')[line - 2]}' ")
    assert option in message


@pytest.mark.parametrize(
    ("cells", "options", "line"),
    [
        ("1|one more|7", {}, 3),
        ("2024-03-05|2024-03-06|soon", {}, 4),
        ("20240305|20240306|pending", {"dateformat": "%Y%m%d"}, 4),
        ("true|false|maybe", {}, 4),
        ("R$ 5,00|R$ 6,00|US$ 5,00", {}, 4),
        pytest.param("12|" * 3000 + "12x|12", {}, 3002, id="late"),
    ],
)
def test_mixed_cells_are_text_with_a_warning(
    tmp_path: pathlib.Path,
    cells: str,
    options: dict[str, t.Any],
    line: int,
) -> None:
    path, start = tmp_path / "rows.csv", f"line {line}, column 'v': '{cells.split('|')[line - 2]}' "
    table = read(path, column(cells), **options)
    assert [row[1] for row in table.rows] == cells.split("|")
    assert [warning[: len(start)] for warning in table.report["warnings"]] == [start]
    assert read(path, column(cells), **typed("VARCHAR", **options)).report["warnings"] == []
    assert refusal(path, column(cells), **options, **BR).startswith(start)


def test_other_columns_show_how_the_file_is_written(tmp_path: pathlib.Path) -> None:
    table = read(tmp_path / "rows.csv", "a;b;c;d\n25/01/2024;01/02/2024;0.5;5.899\n")
    assert [str(value) for value in table.rows[0]] == ["2024-01-25", "2024-02-01", "0.5", "5.899"]
    assert [column.get("note") for column in table.report["columns"]] == ["day first", "day first", "decimal point", "decimal point"]


def test_a_column_with_many_dashes_stays_text_without_a_locale(tmp_path: pathlib.Path) -> None:
    table = read(tmp_path / "rows.csv", column("10.50|-|7.25|"))
    assert [row[1] for row in table.rows] == ["10.50", "-", "7.25", None]
    assert "set nullstr" in table.report["columns"][1]["note"]


@pytest.mark.parametrize(("amount", "options"), [("2,5", {}), ("2", {"decimal_separator": ","})])
def test_a_decimal_comma_shows_that_the_day_comes_first(tmp_path: pathlib.Path, amount: str, options: dict[str, t.Any]) -> None:
    table = read(tmp_path / "rows.csv", f"day;amount\n01/02/2024;{amount}\n", **options)
    assert (str(table.rows[0][0]), table.report["columns"][0]["note"]) == ("2024-02-01", "day first")


def test_a_decimal_comma_does_not_overrule_the_dates_of_the_file(tmp_path: pathlib.Path) -> None:
    table = read(tmp_path / "rows.csv", "a;b;amount\n12/25/2024;01/02/2024;2,5\n")
    assert str(table.rows[0][1]) == "2024-01-02"
