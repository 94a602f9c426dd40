# SPDX-License-Identifier: GPL-3.0-or-later
"""Gold tables: their manifests in the object store, their Parquet files in a local cache, and queries on them."""

from __future__ import annotations

import base64
import concurrent.futures
import csv
import dataclasses
import datetime
import decimal
import hashlib
import json
import logging
import math
import os
import pathlib
import re
import tempfile
import threading
import time
import typing as t
import uuid

import certifi
import duckdb
import minio
import urllib3
from common import tracing
from minio.error import MinioException, S3Error

from . import metrics
from .problems import Problem
from .settings import Settings

log = logging.getLogger("app.tables")

MANIFEST = "_manifest.json"
TABLE = re.compile(r"[a-z][a-z0-9_]{0,62}")
_OBJECT = re.compile(r"[a-z][a-z0-9_]{0,62}/[0-9a-f]{32,64}\.parquet")
_SHA256 = re.compile(r"[0-9a-f]{64}")
# Types that a filter may compare: a type's text goes into the query, so only these forms are let through.
_SCALAR = re.compile(
    r"(BOOLEAN|(U)?(TINYINT|SMALLINT|INTEGER|BIGINT|HUGEINT)|FLOAT|DOUBLE|DECIMAL\([0-9]+,[0-9]+\)|VARCHAR|UUID|DATE|TIME"
    r"|TIMESTAMP(_S|_MS|_NS)?|TIMESTAMP WITH TIME ZONE)"
)
OPERATORS = {"eq": "=", "ne": "<>", "lt": "<", "le": "<=", "gt": ">", "ge": ">="}
ACCEPTED_OPERATORS = (*OPERATORS, "in", "like")
MAX_FILTERS = 20
MAX_VALUES = 200
MAX_OFFSET = 10_000_000
PAUSE = 2.0  # seconds between two questions to a store that does not answer

T = t.TypeVar("T")


class Unavailable(Exception):
    """The object store did not answer or gave something that cannot be used."""


@dataclasses.dataclass(frozen=True)
class Manifest:
    table: str
    object: str
    rows: int
    columns: dict[str, str]
    sha256: str
    bytes: int
    source_load_id: str
    built_at: str
    run_id: str

    @property
    def etag(self) -> str:
        return self.sha256

    @classmethod
    def parse(cls, name: str, document: t.Any) -> Manifest:
        try:
            manifest = cls(
                table=name,
                object=document["object"],
                rows=int(document["rows"]),
                columns={str(column["name"]): str(column["type"]) for column in document["columns"]},
                sha256=document["sha256"],
                bytes=int(document["bytes"]),
                source_load_id=str(document["source_load_id"]),
                built_at=str(document["built_at"]),
                run_id=str(document["run_id"]),
            )
        except (KeyError, TypeError, ValueError) as exc:
            raise Unavailable(f"the manifest of table {name} is malformed: {exc!r}") from exc
        if not _OBJECT.fullmatch(str(manifest.object)) or not _SHA256.fullmatch(str(manifest.sha256)) or not manifest.columns:
            raise Unavailable(f"the manifest of table {name} names no usable object")
        return manifest

    def describe(self) -> dict[str, t.Any]:
        return {
            "name": self.table,
            "rows": self.rows,
            "columns": [{"name": name, "type": kind} for name, kind in self.columns.items()],
            "etag": self.etag,
            "bytes": self.bytes,
            "built_at": self.built_at,
            "source_load_id": self.source_load_id,
            "run_id": self.run_id,
        }


class Together:
    """Calls that threads make at the same time for the same thing are made once, for all of them. No lock is held meanwhile."""

    def __init__(self) -> None:
        self._calls: dict[str, concurrent.futures.Future[t.Any]] = {}
        self._guard = threading.Lock()

    def call(self, key: str, function: t.Callable[[], T]) -> T:
        own: concurrent.futures.Future[T] = concurrent.futures.Future()
        with self._guard:
            call = self._calls.setdefault(key, own)
        if call is own:
            try:
                own.set_result(function())
            except BaseException as exc:
                own.set_exception(exc)
            with self._guard:
                del self._calls[key]
        return call.result()


class GoldStore:
    """Manifests and objects of the gold bucket."""

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self.bucket = settings.bucket_gold
        self.client = self._client(settings, urllib3.Timeout(connect=2, read=15), 2)
        # for names and manifests: requests for tables that are here already wait for them, too
        self.asker = self._client(settings, urllib3.Timeout(connect=1, read=2), 1)
        self._ask_again = 0.0  # when a store that did not answer is asked again; 0: it answers
        self._guard = threading.Lock()
        # a probe must answer before the load balancer's check gives up
        self.prober = self._client(settings, urllib3.Timeout(connect=1, read=1.5), 0)

    @staticmethod
    def _client(settings: Settings, timeout: urllib3.Timeout, retries: int) -> minio.Minio:
        pool = urllib3.PoolManager(
            cert_reqs="CERT_REQUIRED",
            ca_certs=settings.minio_ca_file or certifi.where(),
            timeout=timeout,
            retries=urllib3.Retry(total=retries, backoff_factor=0.1, status_forcelist=(500, 502, 503, 504) if retries else ()),
            maxsize=16,
        )
        return minio.Minio(
            settings.minio_endpoint,
            access_key=settings.minio_access_key,
            secret_key=settings.minio_secret_key,
            secure=settings.minio_secure,
            region=settings.minio_region,
            http_client=pool,
        )

    def ping(self) -> None:
        try:
            if not self.prober.bucket_exists(self.bucket):
                raise Unavailable(f"bucket {self.bucket} does not exist")
        except S3Error as exc:
            raise Unavailable(f"{exc.code}") from exc
        except (MinioException, urllib3.exceptions.HTTPError, OSError) as exc:
            raise Unavailable(type(exc).__name__) from exc

    def _ask(self, question: t.Callable[[], T]) -> T:
        """Ask something small. While the store does not answer, one thread in PAUSE seconds finds out whether it does again; the others are told at once."""
        with self._guard:
            if time.monotonic() < self._ask_again:
                raise Unavailable("it did not answer a moment ago")
            if self._ask_again:
                self._ask_again = time.monotonic() + PAUSE
        try:
            answer = question()
        except (MinioException, urllib3.exceptions.HTTPError, OSError) as exc:
            self._ask_again = 0.0 if isinstance(exc, S3Error) else time.monotonic() + PAUSE
            raise Unavailable(_reason(exc)) from exc
        self._ask_again = 0.0
        return answer

    def names(self) -> list[str]:
        prefixes = self._ask(lambda: [item.object_name.rstrip("/") for item in self.asker.list_objects(self.bucket) if item.is_dir])
        return sorted(name for name in prefixes if TABLE.fullmatch(name))

    def _manifest_text(self, name: str) -> bytes | None:
        try:
            response = self.asker.get_object(self.bucket, f"{name}/{MANIFEST}")
        except S3Error as exc:
            if exc.code in ("NoSuchKey", "NoSuchObject"):
                return None
            raise
        try:
            return response.read()
        finally:
            response.close()
            response.release_conn()

    def manifest(self, name: str) -> Manifest | None:
        data = self._ask(lambda: self._manifest_text(name))
        if data is None:
            return None
        try:
            return Manifest.parse(name, json.loads(data))
        except ValueError as exc:
            raise Unavailable(f"the manifest of table {name} is not JSON") from exc

    def download(self, manifest: Manifest, path: str) -> None:
        try:
            try:
                found = self._copy(manifest, path)
            except urllib3.exceptions.ProtocolError:
                # What breaks in the middle is not asked for again by the client itself, and a moment later another host answers at the same address.
                found = self._copy(manifest, path)
        except (MinioException, urllib3.exceptions.HTTPError, OSError) as exc:
            raise Unavailable(_reason(exc)) from exc
        if found != manifest.sha256:
            raise Unavailable(f"object {manifest.object} differs from its manifest's SHA-256")
        metrics.OBJECTS.inc()

    def _copy(self, manifest: Manifest, path: str) -> str:
        """Write the object to a file; its SHA-256."""
        sha = hashlib.sha256()
        response = self.client.get_object(self.bucket, manifest.object)
        try:
            with open(path, "wb") as handle:
                for chunk in response.stream(1 << 20):
                    sha.update(chunk)
                    handle.write(chunk)
        finally:
            response.close()
            response.release_conn()
        return sha.hexdigest()


def _reason(exc: BaseException) -> str:
    return f"{exc.code}: {exc.message}" if isinstance(exc, S3Error) else type(exc).__name__


class FileCache:
    """Gold files on local disk, named by content. Bounded in size; the least recently used go first."""

    def __init__(self, directory: str, limit: int, store: GoldStore) -> None:
        self.directory = pathlib.Path(directory)
        self.limit = limit
        self.store = store
        self._together = Together()
        self._loading = 0  # bytes of the downloads that are running
        self._guard = threading.Lock()
        self.directory.mkdir(parents=True, exist_ok=True)

    def _file(self, manifest: Manifest) -> pathlib.Path:
        return self.directory / f"{manifest.sha256}.parquet"

    def has(self, manifest: Manifest) -> bool:
        return self._file(manifest).exists()

    def path(self, manifest: Manifest) -> pathlib.Path:
        """The file of this content; fetched once, also by threads that ask at the same time."""
        path = self._file(manifest)
        try:
            os.utime(path)
        except FileNotFoundError:
            self._together.call(manifest.sha256, lambda: self._fetch(manifest, path))
        return path

    def _fetch(self, manifest: Manifest, path: pathlib.Path) -> None:
        if path.exists():  # another thread was done just before this one began
            return
        self._make_room(manifest)
        try:
            handle, temporary = tempfile.mkstemp(prefix=".load-", dir=self.directory)
            os.close(handle)
            try:
                self.store.download(manifest, temporary)
                os.replace(temporary, path)
            except BaseException:
                pathlib.Path(temporary).unlink(missing_ok=True)
                raise
        finally:
            with self._guard:
                self._loading -= manifest.bytes

    def _make_room(self, manifest: Manifest) -> None:
        """Reserve the room of a download; nothing is evicted for one that does not fit."""
        if manifest.bytes > self.limit:
            detail = f"Table {manifest.table} has {manifest.bytes} bytes, the cache {self.limit}: raise DUCKDB_CACHE_BYTES (api_cache_mib of the role api)."
            raise Problem(507, "table-too-large", detail)
        with self._guard:
            if self._loading + manifest.bytes > self.limit:
                raise Problem(503, "cache-busy", "Other tables are being fetched, and this one does not fit beside them.", headers={"Retry-After": "5"})
            self._evict(self.limit - self._loading - manifest.bytes)
            self._loading += manifest.bytes

    def _evict(self, limit: int) -> None:
        """Remove the least recently used files until the others have at most so many bytes."""
        files = []
        for path in self.directory.iterdir():
            try:
                stat = path.stat()
            except FileNotFoundError:
                continue
            if path.name.startswith(".load-"):
                # left by a process that was killed; a live download is younger
                if time.time() - stat.st_mtime > 3600:
                    path.unlink(missing_ok=True)
            elif path.suffix == ".parquet":
                files.append((stat.st_mtime, stat.st_size, path))
        total = sum(size for _mtime, size, _path in files)
        for _mtime, size, path in sorted(files):
            if total <= limit:
                break
            path.unlink(missing_ok=True)
            total -= size


@dataclasses.dataclass(frozen=True)
class Query:
    columns: tuple[str, ...]
    filters: tuple[tuple[str, str, str], ...]
    order: tuple[tuple[str, bool], ...]
    limit: int
    offset: int

    @classmethod
    def parse(cls, manifest: Manifest, columns: str | None, filters: t.Sequence[str], order_by: str | None, limit: int, offset: int) -> Query:
        """Check every name against the manifest: nothing that a client sent gets into the SQL text."""

        def known(name: str, parameter: str) -> str:
            if name not in manifest.columns:
                raise Problem(422, "unknown-column", f"{parameter}: table {manifest.table} has no column {name!r}.", columns=list(manifest.columns))
            return name

        chosen = tuple(known(name, "columns") for name in columns.split(",")) if columns else tuple(manifest.columns)
        if len(set(chosen)) != len(chosen):
            raise Problem(422, "invalid-columns", "columns: a column is named twice.")
        if len(filters) > MAX_FILTERS:
            raise Problem(422, "too-many-filters", f"filter: at most {MAX_FILTERS} are accepted.")
        parsed = []
        for text in filters:
            parts = text.split(":", 2)
            if len(parts) != 3:
                raise Problem(422, "invalid-filter", "filter: accepted: column:operator:value.", operators=list(ACCEPTED_OPERATORS))
            name, operator, value = parts
            kind = manifest.columns[known(name, "filter")]
            if operator not in ACCEPTED_OPERATORS:
                raise Problem(422, "invalid-filter", f"filter: operator {operator!r} is not accepted.", operators=list(ACCEPTED_OPERATORS))
            if not _SCALAR.fullmatch(kind):
                raise Problem(422, "invalid-filter", f"filter: column {name!r} of type {kind} cannot be filtered.")
            if operator == "like" and kind != "VARCHAR":
                raise Problem(422, "invalid-filter", f"filter: like needs a text column; {name!r} is {kind}.")
            parsed.append((name, operator, value))
        order = []
        for word in order_by.split(",") if order_by else []:
            order.append((known(word.removeprefix("-"), "order_by"), word.startswith("-")))
        return cls(chosen, tuple(parsed), tuple(order), limit, offset)

    def key(self, manifest: Manifest, version: str) -> str:
        """What the answer is remembered by, in Redis and by browsers. Another version may answer otherwise, and a canary wrongly."""
        text = json.dumps([version, manifest.table, manifest.sha256, dataclasses.astuple(self)])
        return hashlib.sha256(text.encode()).hexdigest()

    def where(self, manifest: Manifest) -> tuple[str, list[t.Any]]:
        terms: list[str] = []
        parameters: list[t.Any] = []
        for name, operator, value in self.filters:
            column, kind = quote(name), manifest.columns[name]
            if operator == "in":
                try:
                    values = next(csv.reader([value]), [])
                except csv.Error:
                    values = []
                if not 0 < len(values) <= MAX_VALUES:
                    raise Problem(422, "invalid-filter", f"filter: in takes 1 to {MAX_VALUES} values, separated by commas.")
                terms.append(f"{column} IN ({', '.join(f'CAST(? AS {kind})' for _ in values)})")
                parameters.extend(values)
            elif operator == "like":
                terms.append(f"{column} LIKE ?")
                parameters.append(value)
            else:
                terms.append(f"{column} {OPERATORS[operator]} CAST(? AS {kind})")
                parameters.append(value)
        return (" WHERE " + " AND ".join(terms)) if terms else "", parameters

    def page(self, source: str, where: str) -> str:
        """The SQL text of the page. Only row numbers and what `order` names are sorted: all rows of a large table do not fit into memory."""
        # the file's own row order is the last criterion, so pages never overlap
        order = ", ".join([*(f"{quote(name)} {'DESC' if descending else 'ASC'} NULLS LAST" for name, descending in self.order), "file_row_number"])
        if where or self.order:
            chosen = f"IN (SELECT file_row_number {source}{where} ORDER BY {order} LIMIT {int(self.limit)} OFFSET {int(self.offset)})"
        else:
            chosen = f"BETWEEN {int(self.offset)} AND {int(self.offset) + int(self.limit) - 1}"
        return f"SELECT {', '.join(map(quote, self.columns))} {source} WHERE file_row_number {chosen} ORDER BY {order}"


def quote(name: str) -> str:
    return '"' + name.replace('"', '""') + '"'


class Engine:
    """One DuckDB instance, limited in memory, that can read the file cache and nothing else. A cursor for each query."""

    def __init__(self, settings: Settings) -> None:
        self.timeout = settings.query_timeout
        self.read_only = settings.duckdb_read_only
        directory = str(pathlib.Path(settings.duckdb_path).absolute()).replace("'", "''")
        self.connection = duckdb.connect(":memory:", config={"memory_limit": settings.duckdb_memory_limit, "threads": settings.duckdb_threads})
        for statement in (
            "SET autoinstall_known_extensions = false",
            "SET autoload_known_extensions = false",
            "SET temp_directory = ''",
            "SET TimeZone = 'UTC'",
            f"SET allowed_directories = ['{directory}']",
            "SET enable_external_access = false",
            "SET lock_configuration = true",
        ):
            self.connection.execute(statement)

    def fetch(self, statements: t.Sequence[tuple[str, t.Sequence[t.Any]]]) -> list[list[tuple[t.Any, ...]]]:
        """Run the statements one after the other, all within the time limit."""
        for sql, _parameters in statements:
            if self.read_only and any(s.type != duckdb.StatementType.SELECT for s in duckdb.extract_statements(sql)):
                raise PermissionError("DUCKDB_READ_ONLY allows SELECT only")
        with tracing.step("query", "duckdb"), self.connection.cursor() as cursor:
            timer = threading.Timer(self.timeout, cursor.interrupt)
            timer.daemon = True
            timer.start()
            started = time.monotonic()
            try:
                return [cursor.execute(sql, list(parameters)).fetchall() for sql, parameters in statements]
            finally:
                timer.cancel()
                metrics.QUERIES.observe(time.monotonic() - started)

    def ping(self) -> None:
        with self.connection.cursor() as cursor:
            cursor.execute("SELECT 1").fetchone()


class Catalog:
    """The tables as the API sees them; everything here blocks and belongs in a worker thread."""

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self.store = GoldStore(settings)
        self.files = FileCache(settings.duckdb_path, settings.duckdb_cache_bytes, self.store)
        self.engine = Engine(settings)
        self._manifests: dict[str, tuple[float, Manifest | None]] = {}
        self._names: tuple[float, list[str]] | None = None
        self._published = 0.0
        self._together = Together()

    def forget(self) -> None:
        """A run published something: look again at the next request. What is known is kept for a store that does not answer then."""
        self._published = time.monotonic()

    def _believed(self, asked: float) -> bool:
        return asked > self._published and time.monotonic() - asked < self.settings.refresh_seconds

    def remembered(self, name: str) -> Manifest | None:
        entry = self._manifests.get(name)
        return entry[1] if entry and self._believed(entry[0]) else None

    def manifest(self, name: str) -> Manifest | None:
        entry = self._manifests.get(name)
        if entry and self._believed(entry[0]):
            return entry[1]
        return self._together.call(name, lambda: self._refresh(name))

    def _refresh(self, name: str) -> Manifest | None:
        asked = time.monotonic()
        try:
            manifest = self.store.manifest(name)
        except Unavailable as exc:
            _asked, manifest = self._manifests.get(name, (0.0, None))
            if manifest is None:
                raise
            # what was published is still true; /ready tells that the store is away
            log.warning("manifest of table %s not refreshed: %s", name, exc)
        if manifest is None and len(self._manifests) > 1000:
            self._manifests.clear()  # names that do not exist are a client's to choose
        self._manifests[name] = (asked, manifest)
        return manifest

    def manifests(self) -> list[Manifest]:
        entry = self._names
        if entry is None or not self._believed(entry[0]):
            asked = time.monotonic()
            try:
                entry = (asked, self.store.names())
            except Unavailable:
                if entry is None:
                    raise
            self._names = entry
        found = (self.manifest(name) for name in entry[1])
        return [manifest for manifest in found if manifest is not None]

    def rows(self, manifest: Manifest, query: Query) -> bytes:
        """The answer's JSON text."""
        where, parameters = query.where(manifest)
        for attempt in (1, 2):
            path = self.files.path(manifest)
            source = f"FROM read_parquet('{str(path.absolute()).replace(chr(39), chr(39) * 2)}', file_row_number = true)"
            statements: list[tuple[str, t.Sequence[t.Any]]] = [(query.page(source, where), parameters)]
            if where:
                statements.append((f"SELECT count(*) {source}{where}", parameters))
            try:
                results = self.engine.fetch(statements)
                break
            except duckdb.InterruptException as exc:
                raise Problem(503, "query-timeout", f"The query took longer than {self.engine.timeout} s.", headers={"Retry-After": "5"}) from exc
            except duckdb.IOException as exc:
                if attempt == 2:  # evicted between look-up and query: fetched once more
                    raise Unavailable(str(exc)) from exc
            except (duckdb.ConversionException, duckdb.OutOfRangeException, duckdb.InvalidInputException) as exc:
                raise Problem(422, "invalid-filter", f"filter: {str(exc).splitlines()[0]}") from exc
            except duckdb.OutOfMemoryException as exc:
                raise Problem(503, "query-too-large", "The query needs more memory than it may use.") from exc
        total = int(results[1][0][0]) if where else manifest.rows
        document = {
            "table": manifest.table,
            "etag": manifest.etag,
            "built_at": manifest.built_at,
            "columns": [{"name": name, "type": manifest.columns[name]} for name in query.columns],
            "rows": [dict(zip(query.columns, map(plain, row), strict=True)) for row in results[0]],
            "total": total,
            "limit": query.limit,
            "offset": query.offset,
        }
        return json.dumps(document, ensure_ascii=False, separators=(",", ":"), allow_nan=False).encode()


def plain(value: t.Any) -> t.Any:
    """A value as JSON: dates in ISO 8601, NaN and infinities as null, bytes in base64."""
    if value is None or isinstance(value, (bool, int, str)):
        return value
    if isinstance(value, float):
        return value if math.isfinite(value) else None
    if isinstance(value, decimal.Decimal):
        return float(value) if value.is_finite() else None
    if isinstance(value, (datetime.date, datetime.datetime, datetime.time)):
        return value.isoformat()
    if isinstance(value, datetime.timedelta):
        return value.total_seconds()
    if isinstance(value, (bytes, bytearray)):
        return base64.b64encode(value).decode()
    if isinstance(value, uuid.UUID):
        return str(value)
    if isinstance(value, (list, tuple)):
        return [plain(item) for item in value]
    if isinstance(value, dict):
        return {str(key): plain(item) for key, item in value.items()}
    return str(value)
