# SPDX-License-Identifier: GPL-3.0-or-later
"""What first comes after the rows from which the reader decides; quotes and comments."""

from __future__ import annotations

import datetime
import json
import pathlib
import typing as t

import pytest
from pipeline.errors import TransformError
from source_files import read, refusal, rows_of

LATE = range(20481)  # one row more than the longest sample


@pytest.mark.parametrize("options", [{}, {"types": {"amount": "DOUBLE"}}])
def test_what_first_comes_late_in_a_file_is_read_as_it_is(tmp_path: pathlib.Path, options: dict[str, t.Any]) -> None:
    lines = [*(f'{{"amount": {n}}}' for n in LATE), '{"amount": 0.5, "note": "late"}']
    assert rows_of(tmp_path / "rows.json", "\n".join(lines), **options)[-1] == (0.5, "late")
    assert rows_of(tmp_path / "rows.csv", "\n".join(["amount", *map(str, LATE), "0.5"]), **options)[-1] == (0.5,)


@pytest.mark.parametrize("options", [{}, {"types": {"id": "VARCHAR"}}])
@pytest.mark.parametrize(("early", "late"), [("A1", 5), (5, "A1")])
def test_json_values_of_several_kinds_are_plain_text(tmp_path: pathlib.Path, early: t.Any, late: t.Any, options: dict[str, t.Any]) -> None:
    lines = [json.dumps({"id": value, "tags": [value], "object": {"x": 1}}) for value in [*(early for _ in LATE), late]]
    rows = rows_of(tmp_path / "rows.json.gz", "\n".join(lines), **options)
    assert [rows[0], rows[-1]] == [(str(value), [str(value)], {"x": 1}) for value in (early, late)]
    assert rows_of(tmp_path / "rows.json", '{"id": {"x": "y"}}\n{"id": "A1"}', **options) == [('{"x":"y"}',), ("A1",)]


def test_a_json_column_is_spelled_as_its_type_is_given(tmp_path: pathlib.Path) -> None:
    assert read(tmp_path / "rows.json", '{"Date": "2020-01-01"}', types={"date": "DATE"}).types == {"date": "DATE"}


@pytest.mark.parametrize("name", ["rows.csv", "rows.csv.gz"])
@pytest.mark.parametrize("text", ["Main Street", '"Main Street"'])
@pytest.mark.parametrize("line", ['1,"Main Str', '1,"Main" Street"', "1,Main Street,5", "1"])
def test_a_broken_line_late_in_a_csv_file_is_refused_and_named(tmp_path: pathlib.Path, name: str, text: str, line: str) -> None:
    lines = ["id,address", *(f"{n},{text}" for n in LATE), line]
    with pytest.raises(TransformError, match=f"line {len(lines)}: '{line}' "):
        rows_of(tmp_path / name, "\n".join(lines))


def test_quotes_of_a_csv_file(tmp_path: pathlib.Path) -> None:
    path, lines = tmp_path / "rows.csv", ["id,address", *(f"{n},Main Street" for n in LATE)]
    assert rows_of(path, "\n".join([*lines, '1,"Main ""Street"", 5"']))[-1] == (1, 'Main "Street", 5')
    assert rows_of(path, "\n".join(["id,address", '1,"Main" Street', *lines[1:]]))[0] == (1, '"Main" Street')


def test_a_hash_begins_a_comment_only_where_the_table_says_so(tmp_path: pathlib.Path) -> None:
    path, text = tmp_path / "rows.csv", "id,address\n1,Apt #4\n#N/A,Main Street\n"
    assert rows_of(path, text, types={"id": "VARCHAR"}) == [("1", "Apt #4"), ("#N/A", "Main Street")]
    with pytest.raises(TransformError, match="#N/A"):
        rows_of(path, text, types={"id": "INTEGER"})
    assert rows_of(path, "id,address\n# old\n1,Main Street\n", comment="#") == [(1, "Main Street")]


@pytest.mark.parametrize("name", ["rows.csv", "rows.csv.gz"])
@pytest.mark.parametrize("options", [{}, {"delimiter": ","}])
@pytest.mark.parametrize("text", ["# from the register, as of today, all\nid,address\n1,Main Street\n", "id,address\n# old\n1,Main Street\n"])
def test_a_csv_file_with_comments_is_refused_until_the_table_says_so(tmp_path: pathlib.Path, name: str, options: dict[str, t.Any], text: str) -> None:
    with pytest.raises(TransformError, match='its options need comment: "#"'):
        rows_of(tmp_path / name, text, **options)
    assert rows_of(tmp_path / name, text, comment="#", **options) == [(1, "Main Street")]


@pytest.mark.parametrize(
    ("early", "late", "kind", "value"),
    [
        ("12", "007", "VARCHAR", "007"),
        ("12", "R$ 1.234,50", "DOUBLE", 1234.5),
        ("12", "9" * 44, "VARCHAR", "9" * 44),
        ("", "5", "BIGINT", 5),
        ("", "note", "VARCHAR", "note"),
        ("2024-03-05", "2024-03-05 10:30", "TIMESTAMP", datetime.datetime(2024, 3, 5, 10, 30)),
        ("01/02/2024", "25/02/2024", "DATE", datetime.date(2024, 2, 25)),
    ],
)
def test_a_late_cell_counts_like_an_early_one(tmp_path: pathlib.Path, early: str, late: str, kind: str, value: t.Any) -> None:
    table = read(tmp_path / "rows.csv", "id;v\n" + f"1;{early}\n" * 3000 + f"2;{late}\n", header=True)
    assert (table.types["v"], table.rows[-1], len(table.rows)) == (kind, (2, value), 3001)


@pytest.mark.parametrize(
    ("early", "late"),
    [("12", "n/d"), ("1.5", "2,5"), ("25/02/2024", "02/25/2024"), ("2024-02-01", "2024-02-31"), ("true", "?")],
)
def test_a_late_odd_cell_is_refused_with_its_line(tmp_path: pathlib.Path, early: str, late: str) -> None:
    text = f'Title;;\n\nid;v;note\n1;{early};"two\nlines"\n;;\n' + f"1;{early};x\n" * 3000 + f"2;{late};x\n" + f"1;{early};x\n" * 100
    assert f"line 3007, column 'v': '{late}'" in refusal(tmp_path / "rows.csv", text)


@pytest.mark.parametrize(
    ("kind", "early", "late"),
    [
        ("INTEGER", "1", "2.5"),
        ("INTEGER", "1", "3000000000"),
        ("DECIMAL(9,2)", "0.5", "0.125"),
        ("DATE", "2024-02-01", "2024-02-30"),
        ("DATE", "2024-02-01", "24-02-01"),
    ],
)
def test_a_long_plain_file_is_checked_to_its_last_cell(tmp_path: pathlib.Path, kind: str, early: str, late: str) -> None:
    text = "note,v\n" + f'"a, ""b""",{early}\n' * 3000 + "c,\n"
    assert {(note, value is None) for note, value in rows_of(tmp_path / "rows.csv", text, types={"v": kind})} == {('a, "b"', False), ("c", True)}
    assert f"line 3003, column 'v': '{late}'" in refusal(tmp_path / "rows.csv", f"{text}d,{late}\n", types={"v": kind})


def test_a_column_without_a_name_stays_if_a_late_row_fills_it(tmp_path: pathlib.Path) -> None:
    text = "id;v;\n" + "1;2;\n" * 3000
    assert list(read(tmp_path / "rows.csv", text).types) == ["id", "v"]
    assert rows_of(tmp_path / "rows.csv", text + "1;2;late\n")[-1] == (1, 2, "late")


def test_the_encoding_shows_late(tmp_path: pathlib.Path) -> None:
    start = b"id;name\n" + (b"1;" + b"x" * 500 + b"\n") * 3000
    assert rows_of(tmp_path / "rows.csv", start + b"2;Jo\xe3o\n")[-1] == (2, "João")
    assert "line 3003" in refusal(tmp_path / "rows.csv", start.replace(b"\n", "\n0;Zé\n".encode(), 1) + b"2;Jo\xe3o\n")
