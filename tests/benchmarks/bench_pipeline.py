#!/usr/bin/env python
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure the pipeline's reader: its speed beside DuckDB alone, how its time grows with the rows, and a file at the size limit.

    tests/benchmarks/bench_pipeline.py [speed] [growth] [limit] [limit-narrow] [limit-json] [limit-xlsx]     default: the first four

Needs no server. Times are processor seconds, so that other work on the machine changes the ratios little. The `limit` parts mount a
scratch space of the worker's default size, and need root. Prints Markdown.
"""

from __future__ import annotations

import io
import json
import os
import pathlib
import shutil
import statistics
import subprocess
import sys
import tempfile
import threading
import time
import typing as t
import zipfile

import duckdb
import yaml

REPO = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(REPO / "examples/pipeline/source/pipeline"))
from pipeline import config, engine, reader  # type: ignore[import-not-found]  # noqa: E402 - found by the path above

WORKER = yaml.safe_load((REPO / "roles/worker/defaults/main.yml").read_text())
MEMORY = f"{WORKER['worker_query_memory_mib']}MiB"
LIMIT = WORKER["worker_scratch_mib"] // 3 << 20
TYPES = {"id": "BIGINT", "day": "DATE", "customer": "VARCHAR", "state": "VARCHAR", "quantity": "INTEGER", "amount": "DECIMAL(12,2)"}
ORDERS = """hash(i) % 1000000000 AS id, DATE '2020-01-01' + (hash(i + 1) % 1500)::INT AS day, 'Cliente ' || hash(i * 3) % 50000 AS customer,
    ['SP', 'RJ', 'MG'][1 + i % 3] AS state, hash(i * 5) % 1000 AS quantity, (hash(i * 7) % 1000000 / 100)::DECIMAL(12,2) AS amount"""
# Survey data: one digit a cell takes the most memory for its size.
ANSWERS = "hash(i) % 1000000000 AS id, " + ", ".join(f"hash(i * 61 + {n}) % 10 AS q{n}" for n in range(60))


def generate(path: pathlib.Path, columns: str, rows: int) -> pathlib.Path:
    query = f"SELECT {columns} FROM range({rows}) t(i)"
    if path.suffix == ".xlsx":
        write_workbook(path, query)
    else:
        duckdb.sql(f"COPY ({query}) TO '{path}'")
    return path


def write_workbook(path: pathlib.Path, query: str) -> None:
    """openpyxl writes the header and the first row. The other rows are put in as XML, which is many times faster."""
    import openpyxl  # type: ignore[import-untyped]

    with duckdb.connect() as connection:
        described = [(name, kind) for name, kind, *_rest in connection.execute(f"DESCRIBE {query}").fetchall()]
        book, start = openpyxl.Workbook(), io.BytesIO()
        book.active.append([name for name, _kind in described])
        book.active.append(connection.execute(f"{query} LIMIT 1").fetchall()[0])
        book.save(start)
        cells = []
        for (name, kind), first in zip(described, book.active[2], strict=True):
            value = f"{name} - DATE '1899-12-30'" if kind == "DATE" else name
            content = f"""t="inlineStr"><is><t>', {value}, '</t></is>""" if kind == "VARCHAR" else f"""s="{first.style_id}"><v>', {value}, '</v>"""
            cells.append(f"""'<c r="{first.column_letter}', r, '" {content}</c>'""")
        numbered = f"SELECT row_number() OVER () + 1 AS r, * FROM ({query})"
        connection.execute(f"""SELECT concat('<row r="', r, '">', {", ".join(cells)}, '</row>') FROM ({numbered}) WHERE r > 2""")
        with zipfile.ZipFile(start) as small, zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
            for name in small.namelist():
                head, end, tail = small.read(name).partition(b"</sheetData>")
                with archive.open(name, "w") as member:
                    member.write(head)
                    while end and (rows := connection.fetchmany(10000)):
                        member.write("".join(row for (row,) in rows).encode())
                    member.write(end + tail)


def load(source: pathlib.Path, scratch: str, options: dict[str, t.Any], key: tuple[str, ...] = ()) -> int:
    """What the step transform_with_duckdb does between download and upload; returns the rows."""
    table = config.Table("bench", "", source.suffix[1:], options, key, "SELECT * FROM source", (), ())
    with engine.connect(scratch, MEMORY, 2) as connection:
        reader.read_source(connection, table, str(source), consume=source.is_relative_to(scratch))
        engine.make(connection, "silver", table.silver_sql, "the silver SQL")
        engine.drop(connection, "source")
        engine.write_parquet(connection, "silver", f"{scratch}/silver.parquet", key)
        return int(engine.count(connection, "silver"))


def alone(source: pathlib.Path, scratch: str) -> None:
    with duckdb.connect(config={"memory_limit": MEMORY, "threads": 2}) as connection:
        connection.execute(f"COPY (FROM read_csv('{source}', types = {TYPES})) TO '{scratch}/alone.parquet' (COMPRESSION zstd)")


def seconds(work: t.Callable[[str], object]) -> float:
    with tempfile.TemporaryDirectory() as scratch:
        began = time.process_time()
        work(scratch)
        return time.process_time() - began


def speed(folder: pathlib.Path) -> None:
    source = generate(folder / "million.csv", ORDERS, 1_000_000)
    kinds: list[t.Callable[[str], object]] = [lambda s: alone(source, s), lambda s: load(source, s, {"types": TYPES}), lambda s: load(source, s, {})]
    base, declared, inferred = (statistics.median(times) for times in zip(*([seconds(kind) for kind in kinds] for _round in range(3)), strict=True))
    print(f"| a million rows beside DuckDB alone ({base:.2f} s): types declared; inferred | 1.5 x | {declared / base:.2f} x; {inferred / base:.2f} x |")


def growth(folder: pathlib.Path) -> None:
    few, many = generate(folder / "few.csv", ORDERS, 350_000), generate(folder / "many.csv", ORDERS, 3_500_000)
    short, long = seconds(lambda scratch: load(few, scratch, {}, ("id",))), seconds(lambda scratch: load(many, scratch, {}, ("id",)))
    print(f"| 3,500,000 rows beside 350,000, sorted by a key ({long:.1f} s, {short:.1f} s) | 12 x | {long / short:.1f} x |")


def limit(folder: pathlib.Path, name: str, columns: str) -> None:
    """Load a file just below the limit in a process of its own, which has a memory-backed scratch space as a worker has."""
    rows = int(LIMIT * 0.99 * 20000 / unpacked_size(generate(folder / name, columns, 20000)))
    source = generate(folder / name, columns, rows)
    if unpacked_size(source) > LIMIT:  # the rows of a workbook grow with their numbers
        rows = int(rows * LIMIT * 0.99 / unpacked_size(source))
        generate(source, columns, rows)
    scratch = tempfile.mkdtemp(dir=folder)
    mount = f'mount -t tmpfs -o size={WORKER["worker_scratch_mib"]}m scratch "$0" && exec "$@"'
    argv = ["unshare", "--mount", "sh", "-c", mount, scratch, sys.executable, __file__, "--in-scratch", str(source), scratch]
    found = json.loads(subprocess.run(argv, stdout=subprocess.PIPE, check=True).stdout)
    if found["rows"] != rows:
        sys.exit(f"{name}: {found['rows']} of {rows} rows were loaded")
    what = f"{name}, {unpacked_size(source) >> 20} MiB, {rows:,} rows, sorted by a key: most memory with scratch; most scratch; time"
    print(f"| {what} | {WORKER['worker_memory_mib']} MiB | {found['total'] >> 20} MiB; {found['scratch'] >> 20} MiB; {found['seconds']:.0f} s |")


def unpacked_size(path: pathlib.Path) -> int:
    if path.suffix != ".xlsx":
        return path.stat().st_size
    with zipfile.ZipFile(path) as archive:
        return sum(member.file_size for member in archive.infolist())


def in_scratch(source: str, scratch: str) -> None:
    most = {"total": 0, "scratch": 0}

    def watch() -> None:
        while True:
            used = shutil.disk_usage(scratch).used
            resident = int(pathlib.Path("/proc/self/statm").read_text().split()[1]) * os.sysconf("SC_PAGE_SIZE")
            most.update(total=max(most["total"], used + resident), scratch=max(most["scratch"], used))
            time.sleep(0.05)

    threading.Thread(target=watch, daemon=True).start()
    rows = load(pathlib.Path(shutil.copy(source, scratch)), scratch, {}, ("id",))
    print(json.dumps({**most, "rows": rows, "seconds": time.process_time()}))


PARTS: dict[str, t.Callable[[pathlib.Path], None]] = {
    "speed": speed,
    "growth": growth,
    "limit": lambda folder: limit(folder, "orders.csv", ORDERS),
    "limit-narrow": lambda folder: limit(folder, "answers.csv", ANSWERS),
    "limit-json": lambda folder: limit(folder, "orders.json", ORDERS),
    "limit-xlsx": lambda folder: limit(folder, "orders.xlsx", ORDERS),
}


def main(arguments: list[str]) -> None:
    if arguments[:1] == ["--in-scratch"]:
        in_scratch(*arguments[1:])
        return
    if unknown := [name for name in arguments if name not in PARTS]:
        sys.exit(f"{unknown[0]!r} is not accepted; accepted: {', '.join(PARTS)}")
    print("| what | promised | measured |\n|---|--:|--:|")
    for name in arguments or list(PARTS)[:4]:
        with tempfile.TemporaryDirectory() as folder:
            PARTS[name](pathlib.Path(folder))
        sys.stdout.flush()


if __name__ == "__main__":
    main(sys.argv[1:])
