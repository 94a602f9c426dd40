# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fetches OSV's databases, and selects the advisories about an image's packages.

OSV-Scanner could fetch them, but its files do not tell an unchanged database from a failed update.

Private to this collection.
"""

from __future__ import annotations

import hashlib
import http.client
import json
import os
import pathlib
import re
import shutil
import time
import typing as t
import urllib.error
import urllib.parse
import urllib.request
import zipfile
import zlib

from .._base.proxies import use_only_environment

# google/osv-scanner 2.6.0, docs/offline-mode.md
SOURCE = "https://osv-vulnerabilities.storage.googleapis.com"
TIMEOUT = 60
UNREADABLE = (OSError, EOFError, ValueError, zipfile.BadZipFile, zlib.error)


def file_of(database: pathlib.Path, ecosystem: str) -> pathlib.Path:
    return database / "osv-scanner" / ecosystem / "all.zip"


def database_age(database: pathlib.Path, ecosystem: str) -> float | None:
    """Days since it was fetched or found unchanged. None if it is missing, cut short or empty."""
    file = file_of(database, ecosystem)
    try:
        with zipfile.ZipFile(file) as archive:
            return (time.time() - file.stat().st_mtime) / 86400 if archive.namelist() else None
    except UNREADABLE:
        return None


def checksum(file: pathlib.Path) -> str:
    with file.open("rb") as stream:
        return hashlib.file_digest(stream, "sha256").hexdigest()


def condition(file: pathlib.Path) -> dict[str, str]:
    """The ETag counts only for the bytes that it came with, so a damaged or replaced file is fetched again."""
    try:
        fetched, etag = file.with_suffix(".etag").read_text(encoding="utf-8").split(maxsplit=1)
        return {"If-None-Match": etag} if fetched == checksum(file) else {}
    except (OSError, ValueError):
        return {}


def download(url: str, file: pathlib.Path) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    partial = file.with_name(f".{file.name}.{os.getpid()}")
    request = urllib.request.Request(url, headers=condition(file))
    try:
        use_only_environment()
        with urllib.request.build_opener().open(request, timeout=TIMEOUT) as answer, partial.open("wb") as stream:
            shutil.copyfileobj(answer, stream)
        # A broken transfer or a proxy's page must not replace the last good file.
        zipfile.ZipFile(partial).close()
        file.with_suffix(".etag").write_text(f"{checksum(partial)} {answer.headers.get('ETag', '')}", encoding="utf-8")
        partial.replace(file)
    except urllib.error.HTTPError as error:
        error.close()
        if error.code != http.HTTPStatus.NOT_MODIFIED:
            raise
        os.utime(file)
    finally:
        partial.unlink(missing_ok=True)


def update(database: pathlib.Path, ecosystem: str) -> str:
    """Returns what went wrong."""
    url = f"{SOURCE}/{urllib.parse.quote(ecosystem)}/all.zip"
    try:
        download(url, file_of(database, ecosystem))
    except (*UNREADABLE, http.client.HTTPException) as error:
        # The text of other errors may repeat a proxy's login.
        return f"{url} could not be fetched: {error if isinstance(error, OSError) else type(error).__name__}"
    return ""


def loosely(name: str) -> str:
    """The scanner decides what matches. Selecting too much does no harm."""
    return re.sub(r"[-_.]", "", name).lower()


def write_selection(source: pathlib.Path, target: pathlib.Path, packages: t.Iterable[str]) -> bool:
    """Copy the advisories that name one of the packages, and return whether all of ``source`` was readable.

    OSV-Scanner 2.2.2 keeps every advisory that it is given in memory (google/osv-scanner#2217).
    """
    wanted = {loosely(name) for name in packages}
    target.parent.mkdir(parents=True)
    with zipfile.ZipFile(target, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as selection:
        try:
            with zipfile.ZipFile(source) as archive:
                for member in archive.namelist():
                    if member.endswith(".json") and wanted & packages_of(advisory := archive.read(member)):
                        selection.writestr(member, advisory)
        except UNREADABLE:
            return False
    return True


def packages_of(advisory: bytes) -> set[str]:
    affected = json.loads(advisory).get("affected") or ()
    return {loosely(each["package"].get("name", "")) for each in affected if each.get("package")}
