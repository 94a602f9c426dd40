# SPDX-License-Identifier: GPL-3.0-or-later
"""Lines that are no data, in CSV files and workbooks: each is skipped and counted, refused, or named in a warning."""

from __future__ import annotations

import pathlib
import typing as t

import pytest
from pipeline.errors import ReadError
from source_files import Result, read, workbook

HEAD, BODY = "region;2020;2021\n", "North;17;18\nSouth;7;8\nEast;38;39\n"
TABLE = HEAD + BODY
ROWS = [("North", 17, 18), ("South", 7, 8), ("East", 38, 39)]
NOTES = "".join(f"{number} - About the method, part {number}.\n" for number in range(1, 120))
LEGEND = "\nLegend\nSign;Meaning\n-;Zero.\n0;Rounded to zero.\n...;No value.\n"
# More rows than the reader splits itself
MANY = "".join(f"Town {number};1;2\n" for number in range(2500))

Load = t.Callable[..., Result]


@pytest.fixture(params=["csv", "padded csv", "quoted csv", "xlsx"])
def load(request: pytest.FixtureRequest, tmp_path: pathlib.Path) -> Load:
    """Reads lines with semicolons after saving them in one of the usual ways."""

    def save_and_read(text: str, **options: t.Any) -> Result:
        rows = [line.split(";") for line in text.splitlines()]
        if request.param == "xlsx":
            sheet = []
            for row in rows:
                sheet.append([int(cell) if cell.isdecimal() else cell or None for cell in row])
            return read(tmp_path / "rows.xlsx", workbook(Sheet1=sheet), **options)
        width = max(map(len, rows))
        lines = []
        for row in rows:
            if request.param == "padded csv":
                row += [""] * (width - len(row))
            lines.append(";".join(f'"{cell}"' if request.param == "quoted csv" else cell for cell in row))
        return read(tmp_path / "rows.csv", "\n".join(lines), **options)

    return save_and_read


FOOTERS = {
    "database and date": ("\n\n\nData from database: Examples\nLast Updated: 05/02/2024\n", 2),
    "unknown labels": ("\nContact person: Ana\nLicence: free\nThank you\n", 3),
    "label in its own cell": ("Last updated:;05/02/2024\n", 1),
    "long notes": ("Source: a survey\n\nNotes\n" + NOTES, 121),
    "long notes and a legend": ("Source: a survey\n\nNotes\n" + NOTES + LEGEND, 126),
    "legend": (LEGEND, 5),
}


@pytest.mark.parametrize("name", FOOTERS)
def test_a_footer_is_skipped_and_counted(load: Load, name: str) -> None:
    footer, count = FOOTERS[name]
    table = load("Table 1 - Residents\n" + TABLE + footer)
    assert (list(table.types), table.rows) == (["region", "2020", "2021"], ROWS)
    assert (table.report["skipped"]["footer"], table.report["warnings"]) == (count, [])


def test_long_notes_below_a_long_table(load: Load) -> None:
    table = load(HEAD + MANY + "Source: a survey\n" + NOTES)
    assert (len(table.rows), table.report["skipped"]) == (2500, {"footer": 120})


def test_a_short_upper_header_row_and_long_notes(tmp_path: pathlib.Path) -> None:
    text = "Table 1\nVariable - Residents\nregion;Year\n" + TABLE + "Source: a survey\n\nNotes\n" + NOTES + LEGEND
    quoted = "".join('"' + line.replace(";", '";"') + '"\n' for line in text.splitlines())
    table = read(tmp_path / "rows.csv", quoted)
    assert (list(table.types), table.rows) == (["region", "2020", "2021"], ROWS)
    assert table.report["skipped"] == {"title": 3, "blank": 2, "footer": 126}


def test_commas_in_long_notes_are_no_delimiter(tmp_path: pathlib.Path) -> None:
    table = read(tmp_path / "rows.csv", "region;share\nNorth;1,5\nSouth;2,5\nSource: a survey\n" + NOTES)
    assert table.rows == [("North", 1.5), ("South", 2.5)]


def test_commas_in_each_row_above_a_footer_are_text(tmp_path: pathlib.Path) -> None:
    table = read(tmp_path / "rows.csv", "id;name\n1;Silva, Ana\n2;Souza, Bia\nSource: a survey\n")
    assert table.rows == [(1, "Silva, Ana"), (2, "Souza, Bia")]


def test_a_row_called_legend_takes_no_rows_with_it(load: Load) -> None:
    assert len(load("title;director\nAlien;Scott\n;\nLegend;\nHeat;Mann\n").rows) == 3


def test_a_footer_below_one_column(load: Load) -> None:
    assert load("amount\n1\n2\n3\nSource: a survey\n").rows == [(1,), (2,), (3,)]
    (warning,) = load("name\nAna\nBia\nSource: a survey\n").report["warnings"]
    assert warning.startswith("line 4: 'Source: a survey' is loaded as a row")


@pytest.mark.parametrize("above", ["", MANY], ids=["short", "long"])
def test_a_repeated_header_is_skipped_and_counted(load: Load, above: str) -> None:
    table = load(HEAD + above + BODY + HEAD + BODY * 20)
    assert (table.rows[-63:], table.report["skipped"]) == (ROWS * 21, {"header": 1})


def test_joined_files_with_byte_order_marks(tmp_path: pathlib.Path) -> None:
    table = read(tmp_path / "rows.csv", '\ufeff"name";"state"\nAna;SP\n' * 2)
    assert table.rows == [("Ana", "SP")] * 2


@pytest.mark.parametrize(
    ("head", "names"),
    [
        ("region;men;women\n;persons;persons\n", ["region", "men persons", "women persons"]),
        ("region;Year;\n;2020;2021\n", ["region", "Year 2020", "Year 2021"]),
        ("region;Year;Year\nregion;2020;2021\n", ["region", "Year 2020", "Year 2021"]),
        ("region;Year;\n;1991;2022\n", ["region", "Year 1991", "Year 2022"]),
        ("region;men;women\n;2024;2024\n", ["region", "men 2024", "women 2024"]),
        ("region;area;Ano\n;;2024\n", ["region", "area", "Ano 2024"]),
        ("region;Year;\n;2024;\n;men;women\n", ["region", "Year 2024 men", "Year 2024 women"]),
        ("place;People;\nregion;men;women\n", ["place region", "People men", "People women"]),
        ("region;People;\n;men;women\n;(n);(n)\n", ["region", "People men (n)", "People women (n)"]),
    ],
)
def test_a_header_of_several_rows_is_refused_until_it_is_declared(load: Load, head: str, names: list[str]) -> None:
    count = head.count("\n")
    with pytest.raises(ReadError, match=f"^line 2: .* set header_rows: {count} "):
        load(head + BODY)
    table = load(head + BODY + head + BODY, header_rows=count)
    assert (list(table.types), table.rows) == (names, ROWS * 2)
    assert (table.report["lines"]["header"], table.report["skipped"]) == (count, {"header": count})


@pytest.mark.parametrize(
    ("name", "period"),
    [("Ano", "2024"), ("Year", 2024), ("People", "2024"), ("Tons", "03/2024"), ("Mês", 202403), ("Tons", "2023/2024")],
)
def test_one_period_below_a_name_is_a_part_of_the_header(tmp_path: pathlib.Path, name: str, period: str | int) -> None:
    towns = [("Alta", 7100), ("Baixa", 2010), ("Nova", 10200), ("Velha", 5800)]
    titles = [("Table 1 - Residents",), ("Variable - Residents (persons)",)]
    content = workbook(Sheet1=[*titles, ("town", name), (None, period), *towns, ("Source: a survey",)])
    with pytest.raises(ReadError, match="^line 4: .* a part of the header; set header_rows: 2 "):
        read(tmp_path / "rows.xlsx", content)
    table = read(tmp_path / "rows.xlsx", content, header_rows=2)
    assert (list(table.types), table.rows) == (["town", f"{name} {period}"], towns)


@pytest.mark.parametrize(
    "text",
    [
        "name;year\n;1990\nAna;1985\nBia;2001\nCaio;0\n",
        "name;pay\nEva;2000\nAna;150\nBia;3100\nCaio;70\n",
        "name;pay\n;2000\nAna;150\n;3100\nCaio;70\n",
        "code;name;pay\n;Eva;2000\nA;Ana;150\nB;Bia;3100\nC;Caio;70\n",
    ],
)
def test_a_first_row_with_a_number_like_a_year_is_data(load: Load, text: str) -> None:
    assert len(load(text).rows) == 4


def test_sql_that_removes_a_header_row_keeps_working(tmp_path: pathlib.Path) -> None:
    sql = "SELECT region, try_cast(men AS INTEGER) FROM source WHERE region IS NOT NULL"
    table = read(tmp_path / "rows.csv", "region;men\n;persons\nNorth;17\nSouth;7\n", sql)
    assert table.rows == [("North", 17), ("South", 7)]
    assert "header_rows: 2" in table.report["warnings"][0]


@pytest.mark.parametrize(
    ("text", "start", "option", "rows"),
    [
        (TABLE + "Preliminary;;\n", "line 5: 'Preliminary' seems to be a note", {"skip_footer": 1}, 4),
        (TABLE + ";;\nAsk Ana;;\nThank you;;\n", "line 6: 'Ask Ana' seems to be a note", {"skip_footer": 2}, 5),
        (TABLE + "Preliminary;;\nSource: a survey;;\n", "line 5: 'Preliminary'", {"skip_footer": 2}, 4),
        (TABLE + "Note: from here on estimated;;\n" + BODY, "line 5: 'Note: from", {"skip_footer": 0}, 7),
        (TABLE + "Islands;;\n" + BODY, "line 5: 'Islands' is loaded as a row", {"skip_footer": 0}, 7),
    ],
)
def test_a_row_that_may_be_a_note_is_loaded_with_a_warning(
    load: Load,
    text: str,
    start: str,
    option: dict[str, int],
    rows: int,
) -> None:
    table = load(text)
    (warning,) = table.report["warnings"]
    assert (warning[: len(start)], len(table.rows)) == (start, rows)
    assert f"set skip_footer: {option['skip_footer']} " in warning
    advised = load(text, **option)
    assert advised.report["warnings"] == []
    assert advised.rows == (ROWS if option["skip_footer"] else table.rows)


def test_a_row_that_may_be_a_header_row_is_loaded_with_a_warning(tmp_path: pathlib.Path) -> None:
    path, text = tmp_path / "rows.csv", "name;score\nAna;absent\nBia;5\nCaio;7\n"
    table = read(path, text)
    assert table.rows == [("Ana", "absent"), ("Bia", "5"), ("Caio", "7")]
    assert table.report["warnings"][0].startswith("line 2: 'Ana | absent' seems to be a part of the header")
    with pytest.raises(ReadError, match="Check first: line 2: .* set header_rows: 2 "):
        read(path, text, types={"score": "INTEGER"})


@pytest.mark.parametrize(
    "text",
    [
        "name;from;to\nAna;2020;2021\nBia;1850;1860\n",
        "name;amount\n;2000\nBia;150\nCaio;7\n",
        "day;event;count\n2024-01-02;start;\n2024-01-03;stop;5\n",
        "name;state\nname;SP\nBia;RJ\n",
        "title;year;rank\nPart one: A;1999;1\nPart two: B;2001;\n",
        "id;name;state\n1;Ana;SP\n2;;\n3;;\n",
        "year;code\n;A3\n2016;absent\n2018;12\n",
    ],
)
def test_rows_that_only_resemble_such_lines_are_data(load: Load, text: str) -> None:
    table = load(text)
    assert (len(table.rows), table.report["skipped"], table.report["warnings"]) == (text.count("\n") - 1, {}, [])


def test_a_note_far_from_the_end_takes_no_rows_with_it(tmp_path: pathlib.Path) -> None:
    rows = [("town", "men", "women"), *[("A", 1, 2)] * 1100, ("Note: estimated",), *[("B", 1)] * 100]
    table = read(tmp_path / "rows.xlsx", workbook(Sheet1=rows))
    assert (len(table.rows), len(table.report["warnings"])) == (1201, 1)
