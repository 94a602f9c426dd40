# SPDX-License-Identifier: GPL-3.0-or-later
"""The four steps. Each can be repeated: work that is already done is recognised and left alone.

bronze  <table>/load_id=<id>/data.<ext> and metadata.json, the file as it came; <table>/_latest.json points to the load in use
silver  <table>/data.parquet, typed, and <table>/_manifest.json
gold    <table>/<content hash>.parquet and <table>/_manifest.json, written last: a reader sees the old table or the new one
"""

from __future__ import annotations

import contextlib
import dataclasses
import datetime
import errno
import fnmatch
import http.client
import logging
import os
import pathlib
import shutil
import signal
import tempfile
import threading
import time
import typing as t
import urllib.error
import urllib.request
import uuid

from common import tracing

from . import engine, limits, log_setup, metrics, quality, reader
from .config import Config, Gold, Table, digest
from .errors import PipelineError, QualityError, RunFailed, SourceError, StoreError, TooSlow, ValidationError
from .events import Recorder
from .reader.usage import Usage
from .settings import Settings
from .store import Store, copy_hashed

log = logging.getLogger("pipeline.steps")

LATEST = "_latest.json"
MANIFEST = "_manifest.json"
PARQUET = "application/vnd.apache.parquet"
# Part of every fingerprint: raise it when the way tables are built changes, and all are built again.
BUILD = 5
# Loads kept for a table: the one in use, the one that silver is built from where the new one is refused, and one more for a source that goes back.
BRONZE_KEEP = 3


@dataclasses.dataclass
class Context:
    settings: Settings
    config: Config
    store: Store
    recorder: Recorder
    run_id: str

    @contextlib.contextmanager
    def scratch(self) -> t.Iterator[str]:
        # By the number of the worker, the job's parent, it finds what a job that was killed has left.
        directory = tempfile.mkdtemp(prefix=f"pipeline-{os.getppid()}-", dir=self.settings.scratch)
        try:
            yield directory
        finally:
            shutil.rmtree(directory, ignore_errors=True)

    @contextlib.contextmanager
    def duckdb(self, scratch: str) -> t.Iterator[t.Any]:
        with engine.connect(scratch, self.settings.memory_limit, self.settings.threads) as connection:
            # A query may not notice the alarm of the table's time limit: a second after it a thread ends the query.
            alarm, _interval = signal.getitimer(signal.ITIMER_REAL)
            watch = threading.Timer(alarm + 1, connection.interrupt)
            if alarm:
                watch.start()
            try:
                yield connection
            except RuntimeError as exc:  # "Query interrupted": all that DuckDB leaves of what the alarm raised
                raise TooSlow from exc
            finally:
                watch.cancel()


def new_run_id() -> str:
    return f"{datetime.datetime.now(datetime.UTC):%Y%m%dT%H%M%SZ}-{uuid.uuid4().hex[:8]}"


def now() -> str:
    return datetime.datetime.now(datetime.UTC).isoformat(timespec="seconds")


Outcome = tuple[str, dict[str, t.Any]]


def extract_and_load(context: Context, table: Table) -> Outcome:
    """Copy the source, as it is, to bronze, under a name made from its content."""
    store, bronze, silver = context.store, context.settings.store.bronze, context.settings.store.silver
    with context.scratch() as scratch:
        path = os.path.join(scratch, f"data.{table.extension}")
        sha256 = _fetch(context, table, path)
        size = os.path.getsize(path)
        if size == 0:
            raise SourceError(f"the source {_shown(table.uri)} is empty")
        limits.check_file(path, context.settings.max_source_bytes, f"the source {_shown(table.uri)}")
        load_id = sha256[:16]
        prefix = f"{table.name}/load_id={load_id}"
        pointer: dict[str, t.Any] = {
            "table": table.name,
            "load_id": load_id,
            "object": f"{prefix}/data.{table.extension}",
            "format": table.format,
            "sha256": sha256,
            "size": size,
        }
        latest = store.get_json(bronze, f"{table.name}/{LATEST}") or {}
        if {name: latest.get(name) for name in pointer} == pointer:
            return "unchanged", {"load_id": load_id, "bytes": size}
        # metadata is written after the data, so its presence says that the data is complete
        if store.get_json(bronze, f"{prefix}/metadata.json") is None or not store.exists(bronze, pointer["object"]):
            store.upload(bronze, pointer["object"], path, "application/octet-stream")
            metadata = {**pointer, "source": _shown(table.uri), "options": table.options, "extracted_at": now(), "run_id": context.run_id}
            store.put_json(bronze, f"{prefix}/metadata.json", metadata)
        store.put_json(bronze, f"{table.name}/{LATEST}", {**pointer, "run_id": context.run_id, "loaded_at": now()})
    built = (store.get_json(silver, f"{table.name}/{MANIFEST}") or {}).get("source_load_id", load_id)
    _sweep(context, bronze, f"{table.name}/load_id=*", {prefix, f"{table.name}/load_id={built}"}, BRONZE_KEEP)
    return "done", {"load_id": load_id, "bytes": size}


def transform_with_duckdb(context: Context, table: Table) -> Outcome:
    """Build the typed silver table from bronze and check it; silver changes only if every rule holds."""
    store, buckets = context.store, context.settings.store
    load = store.get_json(buckets.bronze, f"{table.name}/{LATEST}")
    if load is None:
        raise PipelineError(f"bronze has no load of table {table.name}: run extract_and_load first")
    fingerprint = digest(BUILD, load["load_id"], table.format, table.options, table.silver_sql, table.key, table.rules, Usage.of(table))
    known = store.get_json(buckets.silver, f"{table.name}/{MANIFEST}") or {}
    # the data object too: a run that was cut off may have replaced it and not the manifest
    if known.get("fingerprint") == fingerprint and store.etag(buckets.silver, known["object"]) == known["etag"]:
        return "unchanged", {"load_id": load["load_id"], "rows": known["rows"], "read": known["read"]}
    with context.scratch() as scratch:
        raw = os.path.join(scratch, f"data.{table.extension}")
        if store.download(buckets.bronze, load["object"], raw) != load["sha256"]:
            raise StoreError(f"s3://{buckets.bronze}/{load['object']} is not what was loaded: its SHA-256 differs", retryable=False)
        with context.duckdb(scratch) as connection:
            read = reader.read_source(connection, table, raw, consume=True)
            for warning in read["warnings"]:
                log.warning("source of table %s: %s", table.name, warning, extra={"table": table.name})
            engine.make(connection, "silver", table.silver_sql, f"the silver SQL of table {table.name}")
            engine.drop(connection, "source")
            pathlib.Path(raw).unlink(missing_ok=True)
            results = quality.check(connection, "silver", table.name, "silver", table.rules, table.key)
            _report(table.name, "silver", results)
            path = os.path.join(scratch, "silver.parquet")
            sha256 = engine.write_parquet(connection, "silver", path, table.key)
            rows, columns = engine.count(connection, "silver"), engine.describe(connection, "silver")
        key = f"{table.name}/data.parquet"
        etag = store.upload(buckets.silver, key, path, PARQUET)
        manifest = _manifest(context, table.name, key, path, rows, columns, table.key, sha256, etag, load["load_id"], fingerprint, results)
        store.put_json(buckets.silver, f"{table.name}/{MANIFEST}", {**manifest, "read": read})
    return "done", {"load_id": load["load_id"], "rows": rows, "read": read}


def load_to_gold(context: Context, table: Table) -> Outcome:
    """Build every gold table of a source, check all of them, and only then publish them."""
    store, buckets = context.store, context.settings.store
    silver = store.get_json(buckets.silver, f"{table.name}/{MANIFEST}")
    if silver is None:
        raise PipelineError(f"silver has no table {table.name}: run transform_with_duckdb first")
    wanted = []
    for gold in table.gold:
        fingerprint = digest(BUILD, silver["fingerprint"], silver["sha256"], gold)
        known = store.get_json(buckets.gold, f"{gold.name}/{MANIFEST}") or {}
        if known.get("fingerprint") != fingerprint or store.etag(buckets.gold, known["object"]) != known["etag"]:
            wanted.append((gold, fingerprint))
    if not wanted:
        return "unchanged", {"load_id": silver["source_load_id"], "tables": [gold.name for gold in table.gold]}
    with context.scratch() as scratch:
        path = os.path.join(scratch, "silver.parquet")
        if store.download(buckets.silver, silver["object"], path) != silver["sha256"]:
            # silver's data object was replaced and its manifest not yet: a run that is going on or was cut off
            raise StoreError(f"s3://{buckets.silver}/{silver['object']} is not what its manifest says: its SHA-256 differs")
        staged: list[tuple[Gold, str, dict[str, t.Any]]] = []
        failures: list[QualityError] = []
        with context.duckdb(scratch) as connection:
            engine.read_parquet(connection, "silver", path, f"the silver table {table.name}")
            for gold, fingerprint in wanted:
                engine.make(connection, "gold", gold.sql, f"the gold SQL of table {gold.name}")
                try:
                    results = quality.check(connection, "gold", gold.name, "gold", gold.rules, gold.key)
                except QualityError as exc:
                    failures.append(exc)
                    continue
                _report(gold.name, "gold", results)
                file = os.path.join(scratch, f"gold-{gold.name}.parquet")
                sha256 = engine.write_parquet(connection, "gold", file, gold.key)
                rows, columns = engine.count(connection, "gold"), engine.describe(connection, "gold")
                key = f"{gold.name}/{sha256[:32]}.parquet"
                manifest = _manifest(context, gold.name, key, file, rows, columns, gold.key, sha256, "", silver["source_load_id"], fingerprint, results)
                staged.append((gold, file, manifest))
        if failures:
            if len(failures) == 1:
                raise failures[0]
            merged = [{**f, "rule": f"{error.table}: {f['rule']}"} for error in failures for f in error.failures]
            raise QualityError(table.name, "gold", merged, silver["rows"])
        for _gold, file, manifest in staged:
            manifest["etag"] = store.upload(buckets.gold, manifest["object"], file, PARQUET)
        for gold, _file, manifest in staged:
            store.put_json(buckets.gold, f"{gold.name}/{MANIFEST}", manifest)
            context.recorder.publish(gold.name, "load_to_gold", "published", rows=manifest["rows"])
            metrics.emit("rows", table=gold.name, value=manifest["rows"])
    for gold, _file, manifest in staged:
        _sweep(context, buckets.gold, f"{gold.name}/*.parquet", {manifest["object"]}, context.settings.gold_keep)
    return "done", {"load_id": silver["source_load_id"], "tables": [gold.name for gold, _file, _manifest in staged]}


def validate_pipeline(context: Context, table: Table) -> Outcome:
    """Compare what lies in the buckets with what the manifests say, through all three layers."""
    store, buckets = context.store, context.settings.store
    findings: list[str] = []
    load = store.get_json(buckets.bronze, f"{table.name}/{LATEST}")
    silver = store.get_json(buckets.silver, f"{table.name}/{MANIFEST}")
    if load is None:
        findings.append(f"bronze has no load of table {table.name}")
    elif not store.exists(buckets.bronze, load["object"]):
        findings.append(f"bronze object {load['object']} is missing")
    if silver is None:
        findings.append(f"silver has no table {table.name}")
    elif load is not None and silver["source_load_id"] != load["load_id"]:
        findings.append(f"silver table {table.name} is built from load {silver['source_load_id']}, bronze holds {load['load_id']}")
    rows: dict[str, int] = {}
    for gold in table.gold:
        manifest = store.get_json(buckets.gold, f"{gold.name}/{MANIFEST}")
        if manifest is None:
            findings.append(f"gold has no table {gold.name}")
            continue
        rows[gold.name] = manifest["rows"]
        if silver is not None and manifest["source_load_id"] != silver["source_load_id"]:
            findings.append(f"gold table {gold.name} is built from load {manifest['source_load_id']}, silver from {silver['source_load_id']}")
        findings.extend(_compare(context, gold.name, manifest))
    if findings:
        raise ValidationError("; ".join(findings))
    return "done", {"rows": rows}


def _compare(context: Context, name: str, manifest: dict[str, t.Any]) -> list[str]:
    store, bucket = context.store, context.settings.store.gold
    if not store.exists(bucket, manifest["object"]):
        return [f"gold object {manifest['object']} is missing"]
    with context.scratch() as scratch:
        path = os.path.join(scratch, "gold.parquet")
        if store.download(bucket, manifest["object"], path) != manifest["sha256"]:
            return [f"gold object {manifest['object']} differs from its manifest's SHA-256"]
        with context.duckdb(scratch) as connection:
            engine.read_parquet(connection, "gold", path, f"the gold table {name}")
            rows, columns = engine.count(connection, "gold"), engine.describe(connection, "gold")
    findings = []
    if rows != manifest["rows"]:
        findings.append(f"gold table {name} has {rows} rows, its manifest says {manifest['rows']}")
    if columns != manifest["columns"]:
        findings.append(f"gold table {name} has other columns than its manifest")
    return findings


STEPS: dict[str, t.Callable[[Context, Table], Outcome]] = {
    "extract_and_load": extract_and_load,
    "transform_with_duckdb": transform_with_duckdb,
    "load_to_gold": load_to_gold,
    "validate_pipeline": validate_pipeline,
}


def run(context: Context, names: t.Sequence[str] | None = None, steps: t.Sequence[str] = tuple(STEPS)) -> dict[str, t.Any]:
    """Run steps for tables, one table after the other. A table that fails does not keep the others from loading."""
    # A table that was too slow, or killed the process by its need of memory, comes last when the run is tried again: the others must have their turn.
    unfinished = context.recorder.unfinished()
    tables = sorted(context.config.select(names), key=lambda table: table.name in unfinished)
    report: dict[str, t.Any] = {"run_id": context.run_id, "tables": {}}
    failures: list[PipelineError] = []
    with log_setup.bound_run(context.run_id):
        context.recorder.start([table.name for table in tables])
        for table in tables:
            outcome: dict[str, t.Any] = {}
            report["tables"][table.name] = outcome
            try:
                with _time_limit(last=table is tables[-1]), context.recorder.lock(table.name):
                    for step in steps:
                        with tracing.step(f"{step} {table.name}"):
                            _run_step(context, table, step, outcome)
            except PipelineError as exc:
                exc.table = exc.table or table.name
                failures.append(exc)
        if failures:
            raise RunFailed(context.run_id, failures)
    return report


@contextlib.contextmanager
def _time_limit(*, last: bool) -> t.Iterator[None]:
    """Give a table half of the time that the job has left, and the last one all of it.

    RQ ends a job by an alarm. While a table is worked on, it rings earlier and ends the table only. A run by hand has no alarm, and no limit.
    """
    left, _interval = signal.getitimer(signal.ITIMER_REAL)
    if not left:
        yield
        return

    def ring(_number: int, _frame: t.Any) -> None:
        raise TooSlow

    started = time.monotonic()
    handler = signal.signal(signal.SIGALRM, ring)
    signal.setitimer(signal.ITIMER_REAL, left if last else left / 2)
    try:
        yield
    finally:
        signal.signal(signal.SIGALRM, handler)
        signal.setitimer(signal.ITIMER_REAL, max(left - (time.monotonic() - started), 1.0))  # 0 would be no limit


def _run_step(context: Context, table: Table, step: str, outcome: dict[str, t.Any]) -> None:
    context.recorder.step(table.name, step, "started")
    started = time.monotonic()
    error: PipelineError | None = None
    try:
        status, detail = STEPS[step](context, table)
    except PipelineError as exc:
        error = exc
        status, detail = "failed", {"message": str(exc), "rule": exc.rule}
    except OSError as exc:
        full = exc.errno == errno.ENOSPC
        error = PipelineError(f"the table {engine.NO_SPACE}" if full else f"{type(exc).__name__}: {exc}", retryable=not full)
        status, detail = "failed", {"message": str(error), "rule": None}
    seconds = round(time.monotonic() - started, 3)
    outcome[step] = {"status": status, "seconds": seconds, **detail}
    metrics.emit("step", step=step, status=status, seconds=seconds)
    context.recorder.step(table.name, step, status, seconds=seconds, **detail)
    if error is None:
        log.info("%s %s: %s", table.name, step, status, extra={"table": table.name, "step": step, "seconds": seconds, **detail})
        return
    error.table = error.table or table.name
    error.step = step
    log.error("%s %s: %s", table.name, step, error, extra={"table": table.name, "step": step, "seconds": seconds, "rule": error.rule})
    raise error


def _fetch(context: Context, table: Table, path: str) -> str:
    limit = context.settings.max_source_bytes
    if table.scheme == "s3":
        bucket, _, key = table.uri.removeprefix("s3://").partition("/")
        return context.store.download(bucket, key, path, limit)
    try:
        if table.scheme == "file":
            with open(table.uri.removeprefix("file://"), "rb") as handle:
                limits.require(os.fstat(handle.fileno()).st_size, limit, table.uri)
                return copy_hashed(iter(lambda: handle.read(1 << 20), b""), path, limit, table.uri)
        request = urllib.request.Request(table.uri, headers={"User-Agent": "platform-pipeline"})  # noqa: S310 - scheme checked by config
        with urllib.request.urlopen(request, timeout=60) as response:  # noqa: S310
            limits.require(response.length or 0, limit, _shown(table.uri))
            digest = copy_hashed(iter(lambda: response.read(1 << 20), b""), path, limit, _shown(table.uri))
            # A connection that is closed too early looks like the end.
            if response.length:
                raise SourceError(f"the source {_shown(table.uri)} ended {response.length} bytes too early", retryable=True)
            return digest
    except FileNotFoundError as exc:
        raise SourceError(f"the source {_shown(table.uri)} does not exist") from exc
    except urllib.error.HTTPError as exc:
        raise SourceError(f"the source {_shown(table.uri)} answered {exc.code} {exc.reason}", retryable=exc.code >= 500 or exc.code == 429) from exc
    except (OSError, http.client.HTTPException) as exc:
        reason = getattr(exc, "reason", None) or getattr(exc, "strerror", None) or exc
        raise SourceError(f"the source {_shown(table.uri)} cannot be read: {reason}", retryable=table.scheme != "file") from exc


def _shown(uri: str) -> str:
    """A URI without credentials and query, which may hold a token."""
    scheme, _, rest = uri.partition("://")
    host, slash, path = rest.partition("/")
    return f"{scheme}://{host.rpartition('@')[2]}{slash}{path.partition('?')[0]}"


def _manifest(
    context: Context,
    name: str,
    key: str,
    path: str,
    rows: int,
    columns: list[dict[str, str]],
    table_key: t.Sequence[str],
    sha256: str,
    etag: str,
    load_id: str,
    fingerprint: str,
    results: list[dict[str, t.Any]],
) -> dict[str, t.Any]:
    return {
        "version": 1,
        "table": name,
        "object": key,
        "rows": rows,
        "columns": columns,
        "key": list(table_key),
        "bytes": pathlib.Path(path).stat().st_size,
        "sha256": sha256,
        "etag": etag,
        "source_load_id": load_id,
        "fingerprint": fingerprint,
        "built_at": now(),
        "run_id": context.run_id,
        "quality": [{"rule": r["rule"], "severity": r["severity"], "violations": r["violations"]} for r in results],
    }


def _report(table: str, layer: str, results: list[dict[str, t.Any]]) -> None:
    for result in results:
        if result["violations"]:
            metrics.emit("violations", table=table, severity=result["severity"], value=result["violations"])
            log.warning(
                "%s table %s: rule %s: %s",
                layer,
                table,
                result["rule"],
                result["message"],
                extra={"table": table, "layer": layer, "rule": result["rule"], "sample": result["sample"]},
            )


def _sweep(context: Context, bucket: str, pattern: str, used: set[str], keep: int) -> None:
    """Remove a table's loads or data objects but those in use and the newest, `keep` in all; the bucket's versioning still keeps them for its time."""
    try:
        objects = context.store.list_keys(bucket, pattern.partition("*")[0])
        old: dict[str, list[str]] = {}
        for key, _modified in sorted(objects, key=lambda item: item[1], reverse=True):
            name = "/".join(key.split("/")[:2])  # a load is a folder
            if name not in used and fnmatch.fnmatchcase(name, pattern):
                old.setdefault(name, []).append(key)
        for keys in list(old.values())[keep - len(used) :]:
            for key in keys:
                context.store.remove(bucket, key)
    except StoreError as exc:
        log.warning("old objects s3://%s/%s stay: %s", bucket, pattern, exc, extra={"table": pattern.partition("/")[0]})
