# SPDX-License-Identifier: GPL-3.0-or-later
"""The size limit counts what a file holds, and is checked before the work begins."""

from __future__ import annotations

import gzip
import http.server
import pathlib
import shutil
import threading
import types
import typing as t

import pytest
from pipeline import engine, steps
from pipeline.errors import RunFailed, TransformError
from pipeline.settings import Settings
from source_files import workbook

ROWS = b"id\n" + b"1\n" * 50000


def source(uri: str, file_format: str = "csv") -> dict[str, t.Any]:
    return {"tables": [{"name": "big", "source": {"uri": uri, "format": file_format}}]}


@pytest.mark.parametrize("name", ["rows.csv.gz", "rows.xlsx"])
def test_a_packed_file_counts_unpacked(make_context: t.Any, environment: dict[str, str], buckets: t.Any, tmp_path: pathlib.Path, name: str) -> None:
    environment["PIPELINE_MAX_SOURCE_BYTES"] = "50000"
    assert (tmp_path / name).write_bytes(gzip.compress(ROWS) if name.endswith(".gz") else workbook(A=[("x" * 50,)] * 2000)) < 50000
    with pytest.raises(RunFailed, match=r"is larger than PIPELINE_MAX_SOURCE_BYTES \(50000\) after unpacking") as caught:
        steps.run(make_context(source(f"file://{tmp_path / name}", name.split(".")[1])))
    assert not caught.value.retryable
    assert not buckets.state()


def test_a_file_at_the_limit_loads(make_context: t.Any, environment: dict[str, str], tmp_path: pathlib.Path) -> None:
    environment["PIPELINE_MAX_SOURCE_BYTES"] = str(len(ROWS))
    (tmp_path / "rows.csv.gz").write_bytes(gzip.compress(ROWS))
    report = steps.run(make_context(source(f"file://{tmp_path}/rows.csv.gz")))
    assert report["tables"]["big"]["validate_pipeline"]["rows"] == {"big": 50000}


def test_a_gzip_file_that_is_cut_off_is_refused(make_context: t.Any, tmp_path: pathlib.Path) -> None:
    (tmp_path / "rows.csv.gz").write_bytes(gzip.compress(ROWS)[:-20])
    with pytest.raises(RunFailed, match="damaged or incomplete"):
        steps.run(make_context(source(f"file://{tmp_path}/rows.csv.gz")))


def test_an_announced_size_is_refused_before_the_download(make_context: t.Any) -> None:
    class Huge(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response(200)
            self.send_header("Content-Length", str(1 << 40))
            self.end_headers()

    with http.server.HTTPServer(("127.0.0.1", 0), Huge) as server:
        threading.Thread(target=server.handle_request, daemon=True).start()
        with pytest.raises(RunFailed, match="is larger than PIPELINE_MAX_SOURCE_BYTES"):
            steps.run(make_context(source(f"http://127.0.0.1:{server.server_address[1]}/rows.csv")))


@pytest.mark.parametrize(("scratch", "limit"), [(384 << 20, 128 << 20), (100 << 30, 1 << 30)])
def test_the_default_limit_follows_the_scratch_space(monkeypatch: pytest.MonkeyPatch, scratch: int, limit: int) -> None:
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: types.SimpleNamespace(total=scratch))
    assert Settings.load({}, store=False).max_source_bytes == limit


def test_a_number_that_parquet_would_round_is_refused(tmp_path: pathlib.Path) -> None:
    with engine.connect(str(tmp_path), "256MB", 1) as connection:
        engine.make(connection, "silver", "SELECT 99999999999999999999::HUGEINT AS n", "the test")
        with pytest.raises(TransformError, match="would round the HUGEINT 99999999999999999999"):
            engine.write_parquet(connection, "silver", str(tmp_path / "silver.parquet"), ())
