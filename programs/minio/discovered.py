# SPDX-License-Identifier: GPL-3.0-or-later
"""Buckets that applications or people have created. The inventory lacks them, so a backup has their settings too."""

from __future__ import annotations

import base64
import hashlib
import io
import typing as t
from xml.etree import ElementTree

from ..backup_base.settings import Json
from . import s3

# The names of S3's subresources.
SETTINGS = ("versioning", "object-lock", "lifecycle", "policy", "tagging")


def names_at(server: s3.Client) -> list[str]:
    listing = ElementTree.fromstring(server.read(s3.Request("GET", "")))
    return [bucket.findtext("{*}Name", "") for bucket in listing.iterfind(".//{*}Bucket")]


def chosen(config: Json, present: t.Iterable[str]) -> list[str]:
    """Returns the buckets that the inventory does not name."""
    known = {*config["buckets"], *config.get("declared", ()), config["ledger"], "manifest.json"}
    return sorted(name for name in present if name not in known)


def settings_of(server: s3.Client, bucket: str) -> dict[str, str]:
    """The server's own documents. An inventory's own policy for the backup may lack the right to read them."""
    found = {}
    for name in SETTINGS:
        try:
            found[name] = server.read(s3.Request("GET", bucket, {name: ""})).decode()
        except s3.Refused as exc:
            if exc.status not in (403, 404):
                raise
    if "<Status>Enabled</Status>" not in found.get("versioning", ""):
        found.pop("versioning", None)
    return found


def provide(server: s3.Client, bucket: str, settings: s3.Texts) -> None:
    """Create the bucket if it is missing, and give it the settings if it is empty, as after a killed restore."""
    if not server.head(bucket):
        lock = {"x-amz-bucket-object-lock-enabled": "true"} if "object-lock" in settings else {}
        server.read(s3.Request("PUT", bucket, headers=lock))
    elif next(server.versions(bucket), None):
        return
    for name in SETTINGS:
        if document := settings.get(name, "").encode():
            digest = base64.b64encode(hashlib.md5(document, usedforsecurity=False).digest()).decode()
            headers = {"content-length": str(len(document)), "content-md5": digest}
            server.read(s3.Request("PUT", bucket, {name: ""}, headers, io.BytesIO(document)))
