# SPDX-License-Identifier: GPL-3.0-or-later
"""Each refusal of the reader, and the table that results from following each part of its advice."""

from __future__ import annotations

import ast
import dataclasses
import gzip
import json
import pathlib
import re
import shutil
import tempfile
import types
import typing as t

import duckdb
import pytest
import yaml
from pipeline import config, engine, limits, reader
from pipeline.errors import SourceError, TransformError
from pipeline.settings import Settings
from source_files import read, refusal, workbook

Content = str | bytes


@dataclasses.dataclass(frozen=True)
class Step:
    """One part of the advice. An option with a value in `words` is set exactly as the message spells it."""

    words: str
    # The result: the names, then each row, with | between the rows
    table: str
    # The corrected file, if the advice is to change the file
    content: Content | None = None
    # Options whose value the user has to choose. None removes one.
    options: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    suffix: str = ""


@dataclasses.dataclass(frozen=True)
class Case:
    cause: str
    content: Content
    steps: list[Step]
    options: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    suffix: str = "csv"


def setting(words: str, table: str, **options: t.Any) -> Step:
    return Step(words, table, options=options)


def column(cells: str) -> str:
    return "k;v\n" + "".join(f"a;{cell}\n" for cell in cells.split("|"))


def values(cells: str) -> str:
    return "k,v|" + "|".join(f"a,{cell}" for cell in cells.split("|"))


def cell_case(cause: str, cells: str, *steps: Step, **options: t.Any) -> Case:
    """A case of one column. The steps give only its cells and its values."""
    whole = []
    for step in steps:
        content = column(step.content) if isinstance(step.content, str) else None
        whole.append(dataclasses.replace(step, table=values(step.table), content=content))
    return Case(cause, column(cells), whole, options)


def typed(kind: str) -> dict[str, t.Any]:
    return {"types": {"v": kind}}


def other_type(kind: str, table: str) -> Step:
    return setting("another type in types", table, **typed(kind))


def as_text(table: str) -> Step:
    return setting("set the column's type to VARCHAR in types", table, **typed("VARCHAR"))


def fix(cells: str, table: str = "") -> Step:
    return Step("fix the cell", table or cells, cells)


CSV, TABLE = "name;n\nJoão;1\nBia;2\n", "name,n|João,1|Bia,2"
SHEET = [("name", "n"), ("João", 1), ("Bia", 2)]
XLSX = workbook(A=SHEET)
JSON = '{"name":"João","n":1}\n{"name":"Bia","n":2}\n'
MIXED = CSV.encode() + b"Jos\xe9;3\n"
WIDE = "name;a;b\nAna;1;2\nBia;3;4\n"
WIDE_TABLE = "name,a,b|Ana,1,2|Bia,3,4"
BR = {"locale": "pt-BR"}
UUID = "0" * 8 + "-0000" * 3 + "-" + "0" * 12
LATE_CELL = [*[(1,)] * 1001, (2, "x")]
LONG = "x" * (1 << 20)

FILES = [
    Case("is a zip archive or a workbook", XLSX, [Step("set format: xlsx for a workbook", TABLE, suffix="xlsx")]),
    Case("is a zip archive", b"PK\x03\x04rest", [Step("unpack an archive", TABLE, CSV)]),
    Case("is an xls workbook", b"\xd0\xcf\x11\xe0rest", [Step("save it as xlsx", TABLE, XLSX, suffix="xlsx")]),
    Case("is a PDF document", b"%PDF-1.7", [Step("export the table as CSV", TABLE, CSV)]),
    Case("is an HTML or XML page", "<html>Sign in", [Step("export the table as CSV or xlsx", TABLE, XLSX, {}, "xlsx")]),
    Case("is UTF-32", CSV.encode("utf-32"), [Step("save it as UTF-8", TABLE, CSV)]),
    Case(
        "gzip file is damaged",
        gzip.compress(CSV.encode())[:-9],
        [Step("pack it again", TABLE, gzip.compress(CSV.encode()))],
    ),
    Case(
        "is no xlsx workbook",
        CSV,
        [Step("save it as xlsx", TABLE, XLSX), Step("set another format", TABLE, suffix="csv")],
        suffix="xlsx",
    ),
    Case(
        "the byte order mark says utf-16-le",
        b"\xff\xfe" + CSV.encode("utf-16-le"),
        [setting("remove the option", TABLE, encoding=None), Step("set encoding: utf-16-le", TABLE)],
        {"encoding": "utf-8"},
    ),
    Case(
        "the file is not utf-16",
        CSV,
        [setting("remove the option", TABLE, encoding=None), setting("set one of utf-8", TABLE, encoding="utf-8")],
        {"encoding": "utf-16"},
    ),
    Case("UTF-16 without a byte order mark", CSV.encode("utf-16-be"), [Step("set encoding: utf-16-be", TABLE)]),
    Case(
        "is UTF-8, but the option",
        CSV,
        [setting("remove the option", TABLE, encoding=None), Step("set encoding: utf-8", TABLE)],
        {"encoding": "latin-1"},
    ),
    Case(
        "is not utf-8, as the option",
        CSV.encode("cp1252"),
        [Step("save the whole file as UTF-8", TABLE, CSV), setting("set encoding to one of", TABLE, encoding="cp1252")],
        {"encoding": "utf-8"},
    ),
    Case(
        "is not utf-8, as the lines before it",
        b"\xef\xbb\xbf" + MIXED,
        [Step("save the whole file as UTF-8", TABLE + "|José,3", CSV + "José;3\n")],
    ),
    Case("other lines are not", MIXED, [Step("save the whole file as UTF-8", TABLE + "|José,3", CSV + "José;3\n")]),
    Case(
        "other lines are not",
        "name;n\nIRMÃ²;1\nJosé;2\n".encode("cp1252"),
        [Step("set encoding: windows-1252 if the line should read 'IRMÃ²;1'", "name,n|IRMÃ²,1|José,2")],
    ),
    Case("does not look like Windows-1252", CSV.encode("cp850"), [setting("cp850", TABLE, encoding="cp850")]),
    Case(
        "is not windows-1252",
        "name;n\nÁgua;1\n",
        [Step("set encoding: utf-8", "name,n|Água,1")],
        {"encoding": "windows-1252"},
    ),
    Case(
        "is not windows-1252",
        "name;n\nüber;1\n".encode("cp850"),
        [setting("set encoding to one of", "name,n|über,1", encoding="cp850")],
    ),
]

LAYOUT = [
    Case("no header and no rows", "\n;;\n", [Step("check the source", TABLE, CSV)]),
    Case("no header and no rows", CSV, [setting("the options skip", TABLE, skip=0)], {"skip": 5}),
    Case("no header and no rows", "#;n\n#1;2\n", [setting("comment", "#,n|#1,2", comment=None)], {"comment": "#"}),
    Case(
        "can be split at",
        "a;b|c\nd;e|f\n",
        [setting("set the option delimiter", "a;b,c|d;e,f", delimiter="|")],
    ),
    Case(
        "may be one cell, or a header below a title",
        "name\nSilva, Ana\nSouza, Bia\n",
        [Step('set delimiter: ";"', "name|Silva, Ana|Souza, Bia"), Step("skip: 1", "Silva,Ana|Souza,Bia")],
    ),
    Case(
        "after a closing quote, which is not the delimiter",
        '"name";"n"\n"João";"1"\n"Bia";"2"\n',
        [Step('set delimiter: ";"', TABLE), Step("fix the line", TABLE, CSV.replace(";", ","))],
        {"delimiter": ","},
    ),
    Case("is not the delimiter", '"a"\t"b"\n"x"\t1\n', [Step('set delimiter: "\\t"', "a,b|x,1")], {"delimiter": ","}),
    Case(
        "has a quote that is never closed",
        CSV + '"Caio;3\n',
        [Step("fix the line", TABLE + "|Caio,3", CSV + "Caio;3\n"), Step('set quote: ""', TABLE + '|"Caio,3')],
    ),
    Case(
        "has text after a closing quote",
        'a;b\n"x!"y";1\n',
        [setting("escape if they are escaped", 'a,b|x"y,1', escape="!")],
    ),
    Case(
        "is longer than",
        json.dumps([{"a": LONG}] * 4),
        [Step("check the options format", "a" + f"|{LONG}" * 4, suffix="json")],
    ),
    Case("seems to have comments", "a;b\n# old\nx;1\n", [Step('comment: "#"', "a,b|x,1")]),
    Case(
        "seems to have comments",
        "# one;two;three\na;b\nx;1\n",
        [Step('comment: "#"', "a,b|x,1"), Step("skip: 1", "a,b|x,1")],
    ),
    Case(
        "may be the header or a title",
        "Report;;\n;Sales;\n" + WIDE,
        [
            Step("set skip: 2 if the header is line 3", WIDE_TABLE),
            Step("skip: 1 and header_rows: 1", "column0,Sales,column2|name,a,b|Ana,1,2|Bia,3,4"),
            Step("skip: 1 and header_rows: 2", "name,Sales a,Sales b|Ana,1,2|Bia,3,4"),
        ],
    ),
    Case(
        "may be the header or a row of data",
        "uf;2024\nSP;15\n",
        [Step("set header: true", "uf,2024|SP,15"), Step("header: false", "column0,column1|uf,2024|SP,15")],
    ),
    Case(
        "seems to be a part of the header",
        "name;n\n;kg\nJoão;1\nBia;2\n",
        [
            Step("set header_rows: 2", "name,n kg|João,1|Bia,2"),
            Step("header_rows: 1", "name,n|None,kg|João,1|Bia,2"),
        ],
    ),
    Case("is more than the table has", CSV, [setting("accepted: 1 to 3", TABLE, header_rows=1)], {"header_rows": 4}),
    Case(
        "seems to be a row of totals",
        CSV + "Subtotal;3\nTotal;3\nSource: ERP\n",
        [Step("set skip_footer: 3", TABLE), Step("skip_footer: 1", TABLE + "|Subtotal,3|Total,3")],
    ),
    Case("seems to be a row of totals", CSV + "Total;3\n;\nPreliminary;\n", [Step("set skip_footer: 2", TABLE)]),
    Case(
        "seems to be a note",
        CSV + ";\nPreliminary;\n",
        [Step("set skip_footer: 1", TABLE), Step("skip_footer: 0", TABLE + "|Preliminary,None")],
    ),
    Case(
        "seems to be a note",
        workbook(A=[("id", "name"), (1, "Ana"), (2, "Bia"), ("Not audited",), ("Ask Ana",)]),
        [Step("set skip_footer: 2", "id,name|1,Ana|2,Bia")],
        suffix="xlsx",
    ),
    Case(
        "has 1 cell, but line 1 has 2",
        CSV + "Caio\nDani\n",
        [
            Step("complete the line", TABLE + "|Caio,3|Dani,4", CSV + "Caio;3\nDani;4\n"),
            Step("skip_footer: 2 if the table ends above this line", TABLE),
        ],
    ),
    Case(
        "has 3 cells, but line 1 has 2",
        "name;n\nA; B;1\nBia;2\n",
        [Step("put cells that contain the delimiter in quotes", "name,n|A; B,1|Bia,2", 'name;n\n"A; B";1\nBia;2\n')],
    ),
    Case(
        "has 2 cells, but line 1 has 1",
        "name;n\nAna;1,5\nBia;2\n",
        [setting("set the option delimiter", "name,n|Ana,1.5|Bia,2.0", delimiter=";")],
        {"delimiter": ",", "skip": 0},
    ),
    Case("has 3 cells", "By;Ana\nx;y;z\nu;v;w\n", [setting("skip (lines above the header)", "x,y,z|u,v,w", skip=1)]),
    Case(
        "has 3 cells",
        CSV + "Checked;by;Ana\nPage;1\n",
        [setting("skip_footer (lines below the table)", TABLE, skip_footer=2)],
    ),
    Case(
        "is to the right of the table",
        workbook(A=[("k",), *LATE_CELL]),
        [Step("give its column a name", "k,v" + "|1,None" * 1001 + "|2,x", workbook(A=[("k", "v"), *LATE_CELL]))],
        suffix="xlsx",
    ),
    Case(
        "has 2 visible sheets",
        workbook(A=[("k",), (1,)], B=SHEET),
        [setting("set the option sheet to one of 'A', 'B'", TABLE, sheet="B")],
        suffix="xlsx",
    ),
    Case(
        "is not in the workbook",
        XLSX,
        [setting("accepted: 'A'", TABLE, sheet="A"), setting("a number from 1 to 1", TABLE, sheet=1)],
        {"sheet": "B"},
        "xlsx",
    ),
    # Excel stores the result beside the formula. The reader sees only that result.
    Case(
        "formula without a result",
        workbook(A=[*SHEET[:2], ("Bia", "=B2*2")]),
        [Step("save it", TABLE, XLSX)],
        suffix="xlsx",
    ),
]

OPTIONS = [
    Case(
        "the file has no column 'm'",
        CSV,
        [setting("accepted: 'name', 'n'", TABLE, types={"n": "INTEGER"})],
        {"types": {"m": "INTEGER"}},
    ),
    Case("no column 'b'", "a b\nx 1\n", [setting("set delimiter", "a,b|x,1", delimiter=" ")], {"types": {"b": "INT"}}),
    Case("no column 'n'", "By;Ana\n" + CSV, [setting("skip", TABLE, skip=1)], {"types": {"n": "INT"}}),
    Case("no column 'n'", CSV, [setting("or header", TABLE, header=True)], {"types": {"n": "INT"}, "header": False}),
    cell_case("'DAY' for column", "2024-03-05", setting("such as DATE", "2024-03-05", **typed("DATE")), **typed("DAY")),
    cell_case(
        "option dateformat: '%Q'",
        "05/03/2024",
        setting("such as %d/%m/%Y", "2024-03-05", dateformat="%d/%m/%Y"),
        dateformat="%Q",
    ),
]

NUMBERS = [
    cell_case(
        "is not a number",
        "1|n/d|",
        fix("1|2"),
        Step('set nullstr: "n/d"', "1|None|None"),
        as_text("1|n/d|None"),
    ),
    cell_case(
        "is not a number",
        "1|?| -|N/A",
        Step('set nullstr: ["?", " -", "N/A"]', "1|None|None|None"),
        nullstr="?",
    ),
    cell_case("is not a date", "2024-01-02|NULL", Step('set nullstr: "NULL"', "2024-01-02|None")),
    cell_case(
        "is not a number",
        "1|2|none, sorry",
        fix("1|2|3"),
        setting("add it to nullstr", "1|2|None", nullstr="none, sorry"),
        as_text("1|2|none, sorry"),
        **BR,
    ),
    cell_case("another decimal separator", "1,5|2,5|3.5", fix("1,5|2,5|3,5", "1.5|2.5|3.5"), as_text("1,5|2,5|3.5")),
    cell_case(
        "may mark thousands or a fraction",
        "850|1.200",
        Step("set locale: pt-BR", "850|1200"),
        Step("locale: en-US", "850.0|1.2"),
        setting("set decimal_separator", "850|1200", decimal_separator=","),
    ),
    cell_case("another currency", "R$ 5|R$ 6|€ 7", fix("R$ 5|R$ 6|R$ 7", "5|6|7"), as_text("R$ 5|R$ 6|€ 7"), **BR),
    cell_case("or would be rounded", "1|2.5", fix("1|2"), other_type("DOUBLE", "1.0|2.5"), **typed("INTEGER")),
    cell_case("is not a INTEGER", "1|n/d", setting("nullstr", "1|None", nullstr="n/d"), **typed("INTEGER")),
    cell_case(
        "is not a DOUBLE",
        "1,5",
        setting("set locale", "1.5", **BR),
        **typed("DOUBLE"),
        locale="en-US",
    ),
    cell_case(
        "does not fit DOUBLE",
        "1.5|12345678901234567.89",
        fix("1.5|2.5"),
        setting("nullstr", "1.5|None", nullstr="12345678901234567.89"),
        setting("DECIMAL", "1.50|12345678901234567.89", **typed("DECIMAL(20,2)")),
        setting("VARCHAR in types", "1.5|12345678901234567.89", **typed("VARCHAR")),
    ),
    cell_case(
        "is not a BOOLEAN",
        "yes|maybe",
        fix("yes|no", "True|False"),
        setting("set nullstr", "True|None", nullstr="maybe"),
        other_type("VARCHAR", "yes|maybe"),
        **typed("BOOLEAN"),
    ),
    cell_case(
        "is not a INTEGER[], or would be rounded",
        "[1]|[2.5]",
        fix("[1]|[2]"),
        setting("set nullstr", "[1]|None", nullstr="[2.5]"),
        other_type("DOUBLE[]", "[1.0]|[2.5]"),
        **typed("INTEGER[]"),
    ),
]

DATES = [
    cell_case(
        "has no year of four digits",
        "05/03/24",
        Step("set locale: pt-BR", "2024-03-05"),
        Step("locale: en-US", "2024-05-03"),
        setting('dateformat, such as "%d/%m/%y"', "2024-03-05", dateformat="%d/%m/%y"),
    ),
    cell_case(
        "the day or the month may come first",
        "05/03/2024",
        Step("set locale: pt-BR", "2024-03-05"),
        Step("locale: en-US", "2024-05-03"),
        setting("dateformat", "2024-05-03", dateformat="%m/%d/%Y"),
    ),
    cell_case(
        "in another order",
        "25/03/2024|03/26/2024",
        fix("25/03/2024|26/03/2024", "2024-03-25|2024-03-26"),
        as_text("25/03/2024|03/26/2024"),
    ),
    cell_case(
        "is the only cell that says",
        "05/03/2024|03/26/2024",
        fix("05/03/2024|26/03/2024", "2024-03-05|2024-03-26"),
        Step("locale: en-US", "2024-05-03|2024-03-26"),
        setting("dateformat", "2024-05-03|2024-03-26", dateformat="%m/%d/%Y"),
    ),
    cell_case(
        "only some cells have a time zone",
        "2024-03-05 10:00-03:00|2024-03-05 10:00",
        setting("TIMESTAMPTZ", "2024-03-05 13:00:00+00:00|2024-03-05 10:00:00+00:00", **typed("TIMESTAMPTZ")),
    ),
    cell_case(
        "is not a DATE in the format",
        "05/03/2024|31/02/2024",
        fix("05/03/2024|28/02/2024", "2024-03-05|2024-02-28"),
        setting("nullstr", "2024-03-05|None", nullstr="31/02/2024"),
        other_type("VARCHAR", "05/03/2024|31/02/2024"),
        dateformat="%d/%m/%Y",
    ),
    cell_case(
        "is not a DATE in the format",
        "05/03/2024|03/26/2024",
        setting("dateformat", "2024-05-03|2024-03-26", dateformat="%m/%d/%Y"),
        dateformat="%d/%m/%Y",
    ),
    cell_case("is not a DATE", "03/26/2024", setting("set locale", "2024-03-26", locale="en-US"), **BR),
    cell_case("unclear century", "05/03/55", setting("dateformat", "2055-03-05", dateformat="%d/%m/%y"), **BR),
    cell_case(
        "has a time or zone that this type would drop",
        "2024-03-05|2024-03-06 10:00",
        fix("2024-03-05|2024-03-06"),
        setting("nullstr", "2024-03-05|None", nullstr="2024-03-06 10:00"),
        other_type("TIMESTAMP", "2024-03-05 00:00:00|2024-03-06 10:00:00"),
        **typed("DATE"),
    ),
    cell_case(
        "is not a TIMESTAMP",
        "20240305 10h",
        setting("timestampformat", "2024-03-05 10:00:00", timestampformat="%Y%m%d %Hh"),
        **typed("TIMESTAMP"),
    ),
    cell_case(
        "is not a TIME",
        "10:00|25:30",
        fix("10:00|23:30", "10:00:00|23:30:00"),
        setting("set nullstr", "10:00:00|None", nullstr="25:30"),
        other_type("VARCHAR", "10:00|25:30"),
        **typed("TIME"),
    ),
]

JSON_CASES = [
    Case("has no JSON value", " \n", [Step("check the source", TABLE, JSON)]),
    Case("is not the start of an array", JSON, [Step("set records: auto", TABLE)], {"records": "array"}),
    Case("a comma or ] is missing", '[{"a":1} {"a":2}]', [Step("fix the file", "a|1|2", '[{"a":1}, {"a":2}]')]),
    Case(
        "follows the array",
        "[1]\n[2]",
        [Step("fix the file", "json|1|2", "[1,2]"), Step("set records: newline_delimited", "json|[1]|[2]")],
        {"records": "array"},
    ),
    Case("is not valid JSON", CSV, [Step("fix the file", TABLE, JSON), Step("the option format", TABLE, suffix="csv")]),
    Case("has the key 'a' twice", '{"a":1,"a":2}', [Step("remove one of them", "a|1", '{"a":1}')]),
    Case("is nested too deeply", '{"a":' * 100000, [Step("with fewer levels", "a|{'a': 1}", '{"a":{"a":1}}')]),
    Case("has half of a character", '{"a":"\\ud83d"}', [Step("fix the file", "a|😀", '{"a":"\\ud83d\\ude00"}')]),
    Case("are not both objects", JSON + "3", [Step("fix the file", TABLE, JSON)]),
    Case(
        "different keys",
        json.dumps({str(number): {"n": 1} for number in range(10001)}),
        [Step("save the rows as an array", "n" + "|1" * 10001, json.dumps([{"n": 1}] * 10001))],
    ),
    Case(
        "starts a record of more than",
        json.dumps({"rows": [{"a": LONG}] * 18}),
        [Step("save the rows as an array", "a" + f"|{LONG}" * 18, json.dumps([{"a": LONG}] * 18))],
    ),
    Case(
        "is not a UUID",
        json.dumps([{"v": UUID}, {"v": " " + UUID}]),
        [
            Step("fix the cell", f"v|{UUID}", json.dumps([{"v": UUID}])),
            setting("set nullstr", f"v|{UUID}|None", nullstr=" " + UUID),
            other_type("VARCHAR", f"v|{UUID}| {UUID}"),
        ],
    ),
]

CASES = [*FILES, *LAYOUT, *OPTIONS, *NUMBERS, *DATES, *(dataclasses.replace(c, suffix="json") for c in JSON_CASES)]
OPTION = re.compile(r'\b(?!format|accepted)(\w+): (\[.*\]|"[^"]*"|[\w-]+)')


def follow(directory: pathlib.Path, case: Case, step: Step) -> str:
    """The table that the reader gives after the step."""
    options = case.options | step.options
    for name, value in OPTION.findall(step.words):
        options[name] = yaml.safe_load(value)
    given = {name: value for name, value in options.items() if value is not None}
    content = case.content if step.content is None else step.content
    table = read(directory / f"rows.{step.suffix or case.suffix}", content, **given)
    return "|".join(",".join(map(str, row)) for row in [table.types, *table.rows])


@pytest.mark.parametrize("case", CASES, ids=[case.cause for case in CASES])
def test_following_the_advice_gives_the_right_table(tmp_path: pathlib.Path, case: Case) -> None:
    message = refusal(tmp_path / f"rows.{case.suffix}", case.content, **case.options)
    assert case.cause in message
    assert case.steps
    for step in case.steps:
        assert step.words in message
        assert follow(tmp_path, case, step) == step.table, step.words


def test_following_the_advice_for_parquet(tmp_path: pathlib.Path) -> None:
    path = tmp_path / "rows.parquet"
    duckdb.sql(f"COPY (SELECT 7 AS n) TO {engine.literal(str(path))}")
    assert refusal(tmp_path / "rows.csv", path.read_bytes()).endswith("Parquet; set format: parquet")
    (table,) = config.parse({"tables": [{"name": "t", "source": {"uri": path.as_uri(), "format": "parquet"}}]}).tables
    with engine.connect(str(tmp_path), "512MB", 1) as connection:
        reader.read_source(connection, table, str(path))
        assert connection.execute("FROM source").fetchall() == [(7,)]


def test_following_the_advice_for_a_large_file(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def load(rows: int, scratch_mib: int) -> int:
        path, content = tmp_path / "rows.csv", "text\n" + f"{'x' * 1023}\n" * rows
        path.write_text(content)
        monkeypatch.setattr(shutil, "disk_usage", lambda _path: types.SimpleNamespace(total=scratch_mib << 20))
        limits.check_file(str(path), Settings.load({}, store=False).max_source_bytes, path.name)
        return len(read(path, content).rows)

    with pytest.raises(SourceError, match="split the file, or give the worker more scratch space"):
        load(1500, scratch_mib=3)
    assert load(750, scratch_mib=3) == 750
    assert load(1500, scratch_mib=6) == 1500


def test_following_the_advice_for_a_scratch_space_that_fills(tmp_path: pathlib.Path) -> None:
    def stored(rows: int, scratch: str) -> int:
        limited = {"memory_limit": "24MB", "threads": 1, "temp_directory": tempfile.mkdtemp(dir=tmp_path)}
        with duckdb.connect(config=dict(limited)) as connection:
            connection.execute(f"SET max_temp_directory_size = '{scratch}'")
            query = f"CREATE TABLE silver AS SELECT hash(range) FROM range({rows})"
            return int(engine.run(connection, query, "the table").fetchall()[0][0])

    with pytest.raises(TransformError, match="needs more scratch space .* split the file, or raise"):
        stored(5_000_000, "1MB")
    assert stored(1_000_000, "1MB") == 1_000_000
    assert stored(5_000_000, "100MB") == 5_000_000


@pytest.mark.parametrize("kind", ["DECIMAL(38,0)", "VARCHAR"])
def test_following_the_advice_for_a_number_that_parquet_would_round(tmp_path: pathlib.Path, kind: str) -> None:
    number = "9" * 20

    def stored(declared: str, selected: str = "v") -> list[str]:
        scratch = tempfile.mkdtemp(dir=tmp_path)
        path, silver = pathlib.Path(scratch, "rows.csv"), f"{scratch}/silver.parquet"
        path.write_text(column(number))
        source = {"uri": path.as_uri(), "format": "csv", "options": typed(declared)}
        (table,) = config.parse({"tables": [{"name": "t", "source": source}]}).tables
        with engine.connect(scratch, "512MB", 1) as connection:
            reader.read_source(connection, table, str(path))
            engine.make(connection, "silver", f"SELECT {selected} AS v FROM source", "the test")
            engine.write_parquet(connection, "silver", silver, ())
        return [str(value) for (value,) in duckdb.read_parquet(silver).fetchall()]

    with pytest.raises(TransformError, match=re.escape("use DECIMAL(38,0) or VARCHAR in types or SQL")):
        stored("HUGEINT")
    assert stored(kind) == [number]
    assert stored("HUGEINT", f"v::{kind}") == [number]


def advice_in_the_source() -> set[str]:
    """The texts with a semicolon in the reader's code. A message has one between its cause and its advice."""
    texts = set()
    for path in pathlib.Path(reader.__file__).parent.glob("*.py"):
        nodes = list(ast.walk(ast.parse(path.read_text(encoding="utf-8"))))
        docstrings = [node.value for node in nodes if isinstance(node, ast.Expr)]
        for node in nodes:
            if isinstance(node, ast.Constant) and isinstance(node.value, str) and node not in docstrings:
                texts.add(node.value)
    return {text for text in texts if "; " in text}


def test_each_refusal_has_a_case(tmp_path: pathlib.Path) -> None:
    messages = "\n".join(refusal(tmp_path / f"rows.{case.suffix}", case.content, **case.options) for case in CASES)
    assert {text for text in advice_in_the_source() if text not in messages} == {
        "Parquet; set format: parquet",  # has a test of its own
        "text, because of cells with '-'; set nullstr if they mean a missing value",  # a note on a column
        " is loaded as a row, but may be a note; ",  # a warning
        "cannot be read; ",  # guards the cast of a nested JSON value, which no known file fails
    }
