# SPDX-License-Identifier: GPL-3.0-or-later
"""Encodings, delimiters, quotes, titles, headers and footers."""

from __future__ import annotations

import pathlib
import typing as t

import pytest
from source_files import read, refusal, rows_of

CLEAN = "id;nome;valor\n1;João;10\n2;Bia;20\n"
HEAD, BODY = CLEAN.split("\n", 1)

SAME: dict[str, tuple[str | bytes, dict[str, t.Any]]] = {
    **{name: (("\ufeff" + CLEAN).encode(name), {}) for name in ("utf-8", "utf-16-le", "utf-16-be")},
    **{f"declared {name}": (CLEAN.encode(name), {"encoding": name}) for name in ("UTF-8", "utf-16", "utf-16-be", "cp1252", "ISO-8859-1", "cp850")},
    **{f"delimiter {sign!r}": (CLEAN.replace(";", sign), {}) for sign in (",", "\t", "|", ", ", "; ")},
    "long delimiter": (CLEAN.replace(";", "||"), {"delimiter": "||"}),
    "tab by its name": (CLEAN.replace(";", "\t"), {"delimiter": "\\t"}),
    "old Mac": (CLEAN.replace("\n", "\r"), {}),
    "doubled carriage return": (CLEAN.replace("\n", "\r\r\n"), {}),
    "DOS end": (CLEAN + "\x1a", {}),
    "sep line": ("sep=;\n" + CLEAN, {}),
    "single quotes": (CLEAN.replace("João", "'João'").replace("Bia", "'Bia'"), {}),
    "delimiter ends all lines": (CLEAN.replace("\n", ";\n"), {}),
    "delimiter ends the rows": (HEAD + "\n" + BODY.replace("\n", ";\n"), {}),
    "delimiter ends the header": (HEAD + ";\n" + BODY, {}),
    "short title": ("Vendas, março de 2024\n" + CLEAN, {}),
    "labels": ("Vendas;;\nEmpresa:;ACME;\nEmitido em;05/03/2024;\n;;\n" + CLEAN, {}),
    "title with header option": ("Vendas;;\n" + CLEAN, {"header": True, "delimiter": ";"}),
    "skip": ('a;b;c\n"open\n' + CLEAN, {"skip": 2}),
    "blank rows": ("\n \n" + CLEAN.replace("\n", '\n"";; \n'), {}),
    "padded footer": (CLEAN + ";;\nFonte: ERP;;\nValores em reais;;\n", {}),
    "row count": (CLEAN + "(2 rows)\n", {}),
    "note after a blank line": (CLEAN + "\nDados preliminares\n", {}),
    "skip_footer": (CLEAN + "Total;;30\n\n", {"skip_footer": 1}),
}


@pytest.mark.parametrize("name", SAME)
def test_an_ordinary_file_gives_the_table_of_a_clean_one(tmp_path: pathlib.Path, name: str) -> None:
    content, options = SAME[name]
    table = read(tmp_path / "rows.csv", content, **options)
    assert table.types == {"id": "BIGINT", "nome": "VARCHAR", "valor": "BIGINT"}
    assert table.rows == [(1, "João", 10), (2, "Bia", 20)]


@pytest.mark.parametrize(
    ("content", "options", "words"),
    [
        (CLEAN.encode("cp1252"), {"encoding": "utf-8"}, ("line 2", "encoding")),
        (CLEAN, {"encoding": "latin-1"}, ("line 2", "João", "encoding: utf-8")),
        (CLEAN, {"encoding": "utf-16"}, ("line 1", "encoding")),
        (CLEAN.encode("utf-16"), {"encoding": "utf-8"}, ("line 1", "encoding: utf-16-le")),
        (CLEAN.encode("utf-16-le"), {}, ("line 1", "encoding: utf-16-le")),
        (CLEAN.encode("cp850"), {}, ("line 2", "encoding")),
        (CLEAN.encode() + b"3;Jos\xe9;5\n", {}, ("line 2", "UTF-8", "encoding")),
        (b"PK\x03\x04rest", {}, ("format: xlsx",)),
        ("<!DOCTYPE html>\n<p>Sign in</p>\n", {}, ("HTML",)),
        ("\n;;\n", {}, ("no header and no rows",)),
        ("a;b|c\nd;e|f\n", {}, ("line 1", "delimiter")),
        ("nome\nSilva, Ana\nSouza, Bia\n", {}, ("line 2", "delimiter", "skip: 1")),
        (CLEAN + "3", {}, ("line 4", "1 cell,")),
        (CLEAN + "Caio\n", {}, ("line 4", "skip_footer")),
        (CLEAN + '3;"Caio;30\n', {}, ("line 4", "never closed", "quote")),
        (CLEAN + "3;Rua A; 12;\n", {}, ("line 4", "4 cells")),
        (CLEAN + "Total;;30\n", {}, ("line 4", "skip_footer: 1", "skip_footer: 0")),
        ("a;b\nx;y;z\nu;v;w\n", {}, ("line 2", "3 cells")),
        (";Vendas;\n" + CLEAN, {}, ("line 1", "skip: 1")),
        ("uf;2024\nSP;15\nRJ;30\n", {}, ("line 1", "header: true")),
        ("loja;1;2;3\nA;7;5;9\n", {}, ("line 1", "header: true")),
        (CLEAN, {"types": {"preco": "DOUBLE"}}, ("types", "'preco'", "'valor'")),
        (CLEAN, {"types": {"valor": "MONEY"}}, ("types", "'MONEY'")),
        (CLEAN, {"dateformat": "%Q"}, ("dateformat", "'%Q'")),
    ],
)
def test_a_broken_or_ambiguous_file_is_refused(tmp_path: pathlib.Path, content: str | bytes, options: dict[str, t.Any], words: tuple[str, ...]) -> None:
    message = refusal(tmp_path / "rows.csv", content, **options)
    assert [word for word in words if word not in message] == [], message


@pytest.mark.parametrize(
    ("content", "options", "table"),
    [
        ("uf;2023;2024\nSP;1;2\n", {}, [("uf", "2023", "2024"), ("SP", 1, 2)]),
        ("uf;01/2024;02/2024\nSP;1;2\n", {}, [("uf", "01/2024", "02/2024"), ("SP", 1, 2)]),
        ("uf;2024\nSP;15\n", {"header": True}, [("uf", "2024"), ("SP", 15)]),
        ("a,1\nb,2\n", {}, [("column0", "column1"), ("a", 1), ("b", 2)]),
        ("a,a,A,,b \n1,2,3,4,5\n", {}, [("a", "a_1", "A_2", "column3", "b"), (1, 2, 3, 4, 5)]),
        ('c1,c0,"x""); --"\n1,a,2\n', {}, [("c1", "c0", 'x"); --'), (1, "a", 2)]),
        ("a,b\n", {}, [("a", "b")]),
        ("valor\n1,5\n\n2,5\n\n", {}, [("valor",), (1.5,), (None,), (2.5,)]),
        ("nome\nAna\nSilva, Bia\n", {}, [("nome",), ("Ana",), ("Silva, Bia",)]),
        ("id,tags\n1,2;3;4\n2,5;6;7\n", {}, [("id", "tags"), (1, "2;3;4"), (2, "5;6;7")]),
        ('a,b\r\n1,"x\r\n\r\ny"\r\n', {}, [("a", "b"), (1, "x\r\n\r\ny")]),
        ('a,b\n"x\\"y",2\n', {}, [("a", "b"), ('x"y', 2)]),
        ('a,b\n1,5" disk\n2, "x,y" \n', {}, [("a", "b"), (1, '5" disk'), (2, "x,y")]),
        ("a,b\n,-\nx,1\n", {"nullstr": "-"}, [("a", "b"), (None, None), ("x", 1)]),
        ('a;b\n"";n/d\nx;\ny;1\n', {"nullstr": ["n/d"]}, [("a", "b"), (None, None), ("x", None), ("y", 1)]),
        ("a;b\nx;1\nTotal;1\n", {"skip_footer": 0}, [("a", "b"), ("x", 1), ("Total", 1)]),
        ("a;b\nx;1\ny;\n", {}, [("a", "b"), ("x", 1), ("y", None)]),
        ("3e4512345678\n", {"header": False}, [("column0",), ("3e4512345678",)]),
    ],
)
def test_tables(tmp_path: pathlib.Path, content: str, options: dict[str, t.Any], table: list[tuple[t.Any, ...]]) -> None:
    found = read(tmp_path / "rows.csv", content, **options)
    assert [tuple(found.types), *found.rows] == table


@pytest.mark.parametrize(
    ("content", "sql", "rows"),
    [
        ("a;b\nx;1.234,5\n", "SELECT replace(replace(b, '.', ''), ',', '.')::DOUBLE FROM source", [(1234.5,)]),
        ("a;b\nx;1\ny;2\nz;NA\n", 'SELECT sum(try_cast("b" AS DOUBLE)) FROM source', [(3.0,)]),
        ("a;b;\nx;1;\n", "SELECT * EXCLUDE (column2) FROM source", [("x", 1)]),
        ("a;b\nx;1\nTotal;1\n", "SELECT * FROM source WHERE a <> 'Total'", [("x", 1)]),
        ("a;b\nx;1\ny;2\n", "SELECT rowid, a FROM source -- numbered", [(0, "x"), (1, "y")]),
    ],
)
def test_sql_that_cleans_the_source_itself_keeps_working(tmp_path: pathlib.Path, content: str, sql: str, rows: list[t.Any]) -> None:
    assert rows_of(tmp_path / "rows.csv", content, sql=sql) == rows
