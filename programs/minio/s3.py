# SPDX-License-Identifier: GPL-3.0-or-later
"""The few requests to MinIO that backups need, with names and headers exactly as the server has them.

rclone maps objects to files. Its version in Debian cannot read some names, drops Content-Encoding and Cache-Control,
and replaces metadata called uid, mode or mtime.
"""

from __future__ import annotations

import dataclasses
import datetime
import hashlib
import hmac
import http.client
import json
import ssl
import threading
import time
import typing as t
import urllib.parse
from xml.etree import ElementTree

from ..backup_base.settings import Failure, Json

T = t.TypeVar("T")
Texts = t.Mapping[str, str]
ATTEMPTS = 4
SILENCE = 300.0  # seconds without a byte
BLOCK = 1 << 20
UNSIGNED = "UNSIGNED-PAYLOAD"
XML = {"": "http://s3.amazonaws.com/doc/2006-03-01/"}
HEADERS = ("cache-control", "content-disposition", "content-encoding", "content-language", "content-type", "expires")


class Refused(Failure):
    """The server has answered with an error."""

    def __init__(self, request: str, status: int, body: bytes) -> None:
        code = body.partition(b"<Code>")[2].partition(b"<")[0].decode(errors="replace")
        super().__init__("FAILED", f"MinIO answers {status} {code} to {request}")
        self.status = status


class Version(t.NamedTuple):
    key: str
    version: str
    modified: float
    etag: str
    size: int
    deleted: bool
    tags: str | None = None  # as in a query; None if the server does not list them


@dataclasses.dataclass(frozen=True)
class Request:
    method: str
    path: str
    query: Texts = dataclasses.field(default_factory=dict)
    headers: Texts = dataclasses.field(default_factory=dict)
    body: t.BinaryIO | None = None


def encoded(pairs: Texts) -> str:
    return urllib.parse.urlencode(sorted(pairs.items()), quote_via=urllib.parse.quote)


def version_of(entry: ElementTree.Element) -> Version:
    fields = {child.tag.rpartition("}")[2]: child.text or "" for child in entry}
    return Version(
        key=urllib.parse.unquote_plus(fields["Key"]),
        version=fields["VersionId"],
        modified=datetime.datetime.fromisoformat(fields["LastModified"]).timestamp(),
        etag=fields.get("ETag", ""),
        size=int(fields.get("Size") or 0),
        deleted=entry.tag.endswith("DeleteMarker"),
        tags=fields.get("UserTags", "" if "UserMetadata" in fields else None),
    )


class Client:
    """`config` has endpoint, region, access_key and secret_key. Each thread gets its own connection."""

    def __init__(self, config: Json, ca_file: str) -> None:
        self.config, self.local = config, threading.local()
        scheme, _separator, self.host = config["endpoint"].partition("://")
        self.trust = ssl.create_default_context(cafile=ca_file) if scheme == "https" else None

    def connection(self) -> http.client.HTTPConnection:
        if not hasattr(self.local, "connection"):
            options: Json = {"timeout": SILENCE, "blocksize": BLOCK}
            if self.trust:
                self.local.connection = http.client.HTTPSConnection(self.host, context=self.trust, **options)
            else:
                self.local.connection = http.client.HTTPConnection(self.host, **options)
        return t.cast(http.client.HTTPConnection, self.local.connection)

    def signed(self, request: Request, path: str) -> dict[str, str]:
        """The request's headers with a Signature Version 4."""
        now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        digest = UNSIGNED if request.body else hashlib.sha256().hexdigest()
        headers = {**request.headers, "host": self.host, "x-amz-content-sha256": digest, "x-amz-date": now}
        names = sorted(headers)
        lines = [request.method, path, encoded(request.query)]
        # http.client holds a header's bytes as Latin-1. The server folds white space in their UTF-8.
        for name in names:
            value = headers[name].encode("latin-1").decode(errors="surrogateescape")
            lines.append(f"{name}:{' '.join(value.split())}")
        canonical = "\n".join([*lines, "", ";".join(names), digest]).encode(errors="surrogateescape")
        scope = f"{now[:8]}/{self.config['region']}/s3/aws4_request"
        signature = f"AWS4{self.config['secret_key']}".encode()
        for text in (*scope.split("/"), f"AWS4-HMAC-SHA256\n{now}\n{scope}\n{hashlib.sha256(canonical).hexdigest()}"):
            signature = hmac.digest(signature, text.encode(), "sha256")
        credential = f"Credential={self.config['access_key']}/{scope}, SignedHeaders={';'.join(names)}"
        return {**headers, "authorization": f"AWS4-HMAC-SHA256 {credential}, Signature={signature.hex()}"}

    def send(self, request: Request, take: t.Callable[[http.client.HTTPResponse], T]) -> T:
        """Returns what `take` makes of the answer. Tries again after an error that may pass. Raises Failure."""
        path, connection = urllib.parse.quote(f"/{request.path}"), self.connection()
        what = f"{request.method} {request.path!r}"
        problem: Failure
        for attempt in range(ATTEMPTS):
            time.sleep(attempt**2 / 2)
            if request.body:
                request.body.seek(0)
            try:
                url = f"{path}?{encoded(request.query)}"
                connection.request(request.method, url, request.body, self.signed(request, path))
                with connection.getresponse() as answer:
                    if answer.status < 300:
                        return take(answer)
                    problem = Refused(what, answer.status, answer.read())
                if answer.status < 500 and answer.status != 429:
                    break
            except (OSError, http.client.HTTPException) as exc:
                connection.close()
                problem = Failure("FAILED", f"{what} at {self.host}: {type(exc).__name__}: {exc}")
        raise problem

    def read(self, request: Request) -> bytes:
        return self.send(request, lambda answer: answer.read())

    def versions(self, bucket: str, prefix: str = "") -> t.Iterator[Version]:
        """In a bucket without versioning, each object has one."""
        # `metadata` is MinIO's own. It lists the tags, whose change leaves an object's date and ETag as they are.
        query = {"versions": "", "metadata": "true", "encoding-type": "url", **({"prefix": prefix} if prefix else {})}
        while True:
            page = ElementTree.fromstring(self.read(Request("GET", bucket, query)))
            yield from (version_of(entry) for entry in page if entry.tag.endswith(("}Version", "}DeleteMarker")))
            if page.findtext("IsTruncated", "", XML) != "true":
                return
            query["key-marker"] = urllib.parse.unquote_plus(page.findtext("NextKeyMarker", "", XML))
            query["version-id-marker"] = page.findtext("NextVersionIdMarker", "", XML)

    def head(self, path: str) -> dict[str, str]:
        """An object's headers; empty if it does not exist."""
        try:
            return self.send(Request("HEAD", path), headers_of)
        except Refused as exc:
            if exc.status != 404:
                raise
            return {}

    def metadata(self, path: str, query: Texts, headers: Texts) -> dict[str, str]:
        """The headers of a PUT that recreates the object which was answered with `headers`."""
        kept = {name: value for name, value in headers.items() if name in HEADERS or name.startswith("x-amz-meta-")}
        if "x-amz-tagging-count" in headers:
            try:
                tags = ElementTree.fromstring(self.read(Request("GET", path, {**query, "tagging": ""})))
            except Refused as exc:
                if exc.status != 403:  # an inventory's own policy for the backup may lack the right
                    raise
            else:
                pairs = {tag.findtext("{*}Key", ""): tag.findtext("{*}Value", "") for tag in tags.iterfind(".//{*}Tag")}
                kept["x-amz-tagging"] = encoded(pairs)
        return kept

    def free_bytes(self) -> int:
        """What fits on the drives that are online, after parity. Needs the root user."""
        found = json.loads(self.read(Request("GET", "minio/admin/v3/storageinfo")))
        data = (found["Backend"].get("StandardSCData") or [1])[0]
        drives = [drive.get("availspace", 0) for drive in found["Disks"] if drive.get("state") == "ok"]
        return int(sum(drives) * data / (data + found["Backend"].get("StandardSCParity", 0)))


def headers_of(answer: http.client.HTTPResponse) -> dict[str, str]:
    return {name.lower(): value for name, value in answer.getheaders()}
