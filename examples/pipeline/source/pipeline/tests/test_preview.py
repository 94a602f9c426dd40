# SPDX-License-Identifier: GPL-3.0-or-later
"""The command `preview`, which needs no server and no variable."""

from __future__ import annotations

import json
import pathlib
import subprocess
import sys
import typing as t

import duckdb
import pytest

Preview = t.Callable[..., subprocess.CompletedProcess[str]]


@pytest.fixture
def preview(tmp_path: pathlib.Path, python_environment: dict[str, str]) -> Preview:
    (tmp_path / "vendas.csv").write_bytes("Relatório;;\n\nnome;qtd;dia\nJoão\x1b;1.200;05/03/2024\nBia;850;-\n".encode("cp1252"))

    def run(*words: str, **variables: str) -> subprocess.CompletedProcess[str]:
        argv = [sys.executable, "-m", "pipeline", "preview", *words]
        return subprocess.run(argv, env=python_environment | variables, cwd=tmp_path, capture_output=True, text=True, check=False)

    return run


def test_it_shows_what_was_detected_and_the_first_rows(preview: Preview, tmp_path: pathlib.Path) -> None:
    done = preview("vendas.csv", "-o", "locale=pt-BR", "-o", "nullstr=-", "-o", "types={qtd: INTEGER}", "--rows", "1")
    assert done.returncode == 0, done.stderr
    lines = [" ".join(line.split()) for line in done.stdout.splitlines()]
    assert {'encoding: "windows-1252"', "lines: 5 read, 1 header, 2 skipped, 2 loaded", "VARCHAR INTEGER DATE"} <= set(lines)
    assert lines[-2:] == ["João\\x1b 1200 2024-03-05", "(1 of 2 rows)"]
    assert (tmp_path / "vendas.csv").exists()


def test_it_takes_the_options_of_a_configured_table(preview: Preview, orders: t.Any) -> None:
    done = preview("orders.csv", "--table", "orders", "--json", PIPELINE_CONFIG=str(orders.config))
    assert json.loads(done.stdout)["first_rows"][:2] == [["1", "2026-01-01", "paid", "10.50"], ["2", "2026-01-02", "open", None]]


def test_it_shows_warnings(preview: Preview, tmp_path: pathlib.Path) -> None:
    (tmp_path / "mixed.csv").write_text('a,b\n1,2\n"two\nlines",5\n7,8\n')
    done = preview("mixed.csv")
    assert done.returncode == 0, done.stderr
    assert "warning: line 3, column 'a': 'two\\nlines' is not a number" in done.stdout


def test_it_shows_parquet(preview: Preview, tmp_path: pathlib.Path) -> None:
    duckdb.sql("SELECT 7 AS n").write_parquet(str(tmp_path / "rows.parquet"))
    assert json.loads(preview("rows.parquet", "--json").stdout)["first_rows"] == [["7"]]


@pytest.mark.parametrize(
    ("words", "status", "message"),
    [
        (["vendas.csv"], 1, "line 4, column 'qtd': '1.200' is ambiguous"),
        (["absent.csv"], 1, "cannot preview absent.csv: No such file"),
        (["vendas.csv", "-o", "locale=pt"], 2, "options.locale: 'pt' is not accepted; accepted: 'pt-BR' or 'en-US'"),
        (["vendas.dat"], 2, "--format"),
    ],
)
def test_its_refusals(preview: Preview, words: list[str], status: int, message: str) -> None:
    done = preview(*words)
    assert (done.returncode, done.stdout) == (status, "")
    assert message in done.stderr
