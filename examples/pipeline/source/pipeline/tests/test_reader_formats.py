# SPDX-License-Identifier: GPL-3.0-or-later
"""JSON and xlsx."""

from __future__ import annotations

import datetime
import json
import pathlib
import typing as t
from decimal import Decimal

import pytest
from source_files import read, refusal, rows_of, workbook

DAY = datetime.date(2024, 3, 5)


@pytest.mark.parametrize(
    ("content", "options", "rows"),
    [
        ('{"a":1.10,"b":{"x":1e2}}', {"types": {"a": "VARCHAR", "b": "VARCHAR"}}, [("1.10", '{"x":1e2}')]),
        ('{"a":12345678901234567.89}', {"types": {"a": "DECIMAL(20,2)"}}, [(Decimal("12345678901234567.89"),)]),
        ('{"a":"1.200"}{"a":1.200}', {"locale": "pt-BR", "types": {"a": "DOUBLE"}}, [(1200.0,), (1.2,)]),
        ('{"a":"05/03/2024","b":"1.234,5","c":"12"}', {"locale": "pt-BR"}, [(DAY, 1234.5, "12")]),
        ('{"a":"10-11-12","b":"05/03/2024","c":"","d":null,"e":"true"}', {}, [("10-11-12", "05/03/2024", "", None, "true")]),
        ('{"a":{"c":"10-11-12","d":"2024-03-05","k":' + "7" * 44 + "}}", {}, [({"c": "10-11-12", "d": DAY, "k": "7" * 44},)]),
        ('{"a":"05/03/2024","b":["05/03/2024"]}', {"dateformat": "%d/%m/%Y"}, [(DAY, [DAY])]),
        ('{"a":[1.10,null],"b":[1,2.5],"c":{}}', {"types": {"a": "VARCHAR[]"}}, [(["1.10", None], [1.0, 2.5], {})]),
        ('{"a":1,"A":true}\nnull', {}, [(1, True), (None, None)]),
        ('{"a":1.5}{"a":"n/a"}', {"nullstr": "n/a"}, [(1.5,), (None,)]),
        ("[1,2]", {}, [(1,), (2,)]),
        ("[1]\n[2]", {}, [([1],), ([2],)]),
        ("[]", {}, []),
        ('[{"a":"João"}]'.encode("utf-16"), {}, [("João",)]),
    ],
)
def test_json(tmp_path: pathlib.Path, content: str | bytes, options: dict[str, t.Any], rows: list[t.Any]) -> None:
    assert rows_of(tmp_path / "rows.json", content, **options) == rows


@pytest.mark.parametrize(
    ("content", "options", "start"),
    [
        ('[\n{"a":1},\n{"a":2.5}]', {"types": {"a": "INTEGER"}}, "line 3, column 'a': '2.5'"),
        ('{"a":"05/03/24"}', {"types": {"a": "DATE"}}, "line 1, column 'a': '05/03/24'"),
        ('[{"a":1},\n{"a":2}', {}, "line 2: the end is not valid JSON"),
        ('{"a":1}\n{"a":}', {}, "line 2: '}' is not valid JSON"),
        ('{"a":1.5}\n{"a":"n/a"}', {}, "line 2, column 'a': 'n/a'"),
        (" \n", {}, "line 1: the file has no JSON value"),
        ('{"a":1,"a":2}', {}, "line 1: "),
        ('{"a":"\\ud83d"}', {}, "line 1: the record has half of a character"),
        ('{"a":1}', {"records": "array"}, "line 1: "),
    ],
)
def test_json_that_is_refused(tmp_path: pathlib.Path, content: str, options: dict[str, t.Any], start: str) -> None:
    assert refusal(tmp_path / "rows.json", content, **options).startswith(start)


def test_json_on_one_line_across_chunks(tmp_path: pathlib.Path) -> None:
    rows = [(number, "ã" * (number % 700)) for number in range(4000)]
    assert rows_of(tmp_path / "rows.json", json.dumps([{"n": n, "text": text} for n, text in rows], ensure_ascii=False)) == rows


def test_a_sheet_has_its_own_types_and_the_layout_of_a_report(tmp_path: pathlib.Path) -> None:
    moment = datetime.datetime(2024, 3, 5, 10, 30)
    rows = [(None, "Vendas"), (), (None, "cep", "dia", "hora", "preco", "pago", 2024), (None, 1310100, DAY, moment, 5.899, True, "1.200"), ()]
    rows += [(None, 20040002, "06/03/2024", None, "R$ 1.234,50", False), (None, "Fonte: ERP")]
    table = read(tmp_path / "rows.xlsx", workbook({"B4": "00000\\-000", "B6": "00000\\-000"}, Plan1=rows), locale="pt-BR")
    assert list(table.types) == ["cep", "dia", "hora", "preco", "pago", "2024"]
    assert table.rows == [("01310-100", DAY, moment, 5.899, True, 1200), ("20040-002", datetime.date(2024, 3, 6), None, 1234.5, False, None)]


def test_the_choice_of_a_sheet(tmp_path: pathlib.Path) -> None:
    path, sheets = tmp_path / "rows.xlsx", {"Vazia": [], "Jan": [("n",), (1,)], "Fev": [("n",), (2,)]}
    assert "set the option sheet to one of 'Vazia', 'Jan', 'Fev'" in refusal(path, workbook(None, **sheets))
    assert "sheet: 'Mar' is not in the workbook; accepted: 'Vazia', 'Jan', 'Fev'" in refusal(path, workbook(None, **sheets), sheet="Mar")
    assert rows_of(path, workbook(None, **sheets), sheet="Fev") == rows_of(path, workbook(None, **sheets), sheet=3) == [(2,)]
    assert rows_of(path, workbook(None, "Fev", **sheets)) == [(1,)]


def test_binary_noise_of_a_sheet_fits_a_decimal_and_a_third_place_does_not(tmp_path: pathlib.Path) -> None:
    path, types = tmp_path / "rows.xlsx", {"v": "DECIMAL(10,2)"}
    assert rows_of(path, workbook(A=[("v",), (0.5600000000000002,)]), types=types) == [(Decimal("0.56"),)]
    assert refusal(path, workbook(A=[("v",), (5.899,)]), types=types).startswith("row 2, column 'v': '5.899'")


@pytest.mark.parametrize(
    ("content", "words"),
    [
        (workbook(A=[("k", "v"), ("a", 1), ("b", "#DIV/0!")]), "row 3, column 'v': '#DIV/0!'"),
        (workbook(A=[("k", "v"), ("a", 1), ("b", "=B2*2")]), "cell B3 has a formula without a result"),
        (workbook(A=[("k", "v"), ("a", 1)])[:-100], "damaged"),
        (b"k;v\na;1\n", "is no xlsx workbook"),
    ],
    ids=["error", "formula", "cut off", "csv"],
)
def test_a_workbook_that_is_refused(tmp_path: pathlib.Path, content: bytes, words: str) -> None:
    assert words in refusal(tmp_path / "rows.xlsx", content)
