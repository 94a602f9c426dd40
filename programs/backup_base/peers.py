# SPDX-License-Identifier: GPL-3.0-or-later
"""What the backup hosts know of each other: whether they answer, and the records that a takeover needs.

Each host puts a signed copy of its records beside its repositories. The others fetch it from that host's restic server
and keep it, so they still have it when the host is off. With one backup host, nothing here does anything.
"""

from __future__ import annotations

import contextlib
import hashlib
import hmac
import json
import pathlib
import shutil
import ssl
import time
import urllib.parse

from ...plugins.module_utils._base import web
from ...plugins.module_utils._base.locks import locked
from .settings import Json, Settings, read, write

TIMEOUT = 5
# Seconds for which a process does not ask a host again.
REMEMBERED = 60
# Beside the repositories. restic's server shows no file under another name.
PUBLISHED = "records/config"
RECORDS: tuple[str, ...] = ("recovery.json", "recovery-points.json", "restoring.json", "restores.json")
RECORDS += ("ledger-undone.json", "undo.json", "epochs.json")
RECORDS_OF_A_SET = (".json", ".order.json", ".drill.json")
# These may quote a repository's URL with its login.
PRIVATE_KEYS = ("problem", "notes", "listed")

# By repository: when its host was asked, and whether it answered.
ANSWERS: dict[str, tuple[float, bool]] = {}


def others(settings: Settings) -> list[str]:
    """The repositories of the other backup hosts."""
    return [path for path in settings.backup_hosts if path != settings.repositories[0]]


def name_of(path: str) -> str:
    return urllib.parse.urlsplit(path.removeprefix("rest:")).netloc


def copy_of(settings: Settings, path: str) -> pathlib.Path:
    return settings.directory / "peers" / f"{name_of(path)}.json"


def signature_of(settings: Settings, records: object) -> str:
    text = json.dumps(records, sort_keys=True)
    return hmac.new(settings.secret("records").encode(), text.encode(), hashlib.sha256).hexdigest()


def own_records(settings: Settings) -> Json:
    names = list(RECORDS)
    for tier in settings.tiers:
        names += [f"sets/{tier}{suffix}" for suffix in RECORDS_OF_A_SET]
    found = {}
    for name in names:
        if record := read(settings.directory / name):
            found[name] = {key: value for key, value in record.items() if key not in PRIVATE_KEYS}
    return found


def publish(settings: Settings) -> None:
    """A full disk must not fail the job that calls this. The next job publishes again."""
    if not settings.backup_hosts:
        return
    served = settings.directory / "repositories"
    file = served / settings.username / PUBLISHED
    with contextlib.suppress(OSError), locked(settings.directory / "peers.lock"):
        records = own_records(settings)
        signed = {"records": records, "signature": signature_of(settings, records)}
        if read(file) == signed:
            return
        # The server has to read these, and to make its repositories in the first.
        for folder in (file.parents[1], file.parent):
            folder.mkdir(exist_ok=True)
            shutil.chown(folder, served.stat().st_uid, served.stat().st_gid)
        write(file, json.dumps(signed), 0o644)
        file.chmod(0o644)


def download(settings: Settings, path: str) -> bytes | None:
    """None if the host does not answer. One that refuses, or has a bad certificate, is on: restic reports the fault."""
    url = f"{path.removeprefix('rest:').rstrip('/')}/{PUBLISHED}"
    target, login = web.target_of(url, settings.ca_file), web.basic(settings.username, settings.password)
    try:
        with web.request(*target, login, timeout=TIMEOUT) as answer:
            return answer.read() if answer.status == 200 else b""
    except ssl.SSLCertVerificationError:
        return b""
    except web.FAILURES:
        return None


def keep(settings: Settings, path: str, body: bytes) -> None:
    """Records without this platform's signature are ignored."""
    file = copy_of(settings, path)
    with contextlib.suppress(ValueError, KeyError, TypeError, OSError):
        signed = json.loads(body)
        is_signed = hmac.compare_digest(signed["signature"], signature_of(settings, signed["records"]))
        if is_signed and read(file) != signed["records"]:
            file.parent.mkdir(exist_ok=True, mode=0o700)
            write(file, json.dumps(signed["records"]))


def answers(settings: Settings, path: str) -> bool:
    """Whether the host of this repository answers. Its records are fetched with the same request."""
    if path not in ANSWERS or time.monotonic() - ANSWERS[path][0] > REMEMBERED:
        body = download(settings, path)
        ANSWERS[path] = (time.monotonic(), body is not None)
        if body:
            keep(settings, path, body)
    return ANSWERS[path][1]


def silent(settings: Settings) -> list[str]:
    """The repositories of the other backup hosts that do not answer."""
    return [path for path in others(settings) if not answers(settings, path)]


def versions(settings: Settings, file: pathlib.Path) -> list[Json]:
    """What the other backup hosts had in their own version of this file when they last answered."""
    found = []
    for path in others(settings):
        records = read(copy_of(settings, path)) or {}
        if record := records.get(str(file.relative_to(settings.directory))):
            found.append(record)
    return found
