# SPDX-License-Identifier: GPL-3.0-or-later
"""Compresses stored logs, and removes them by age and size. The store writes <kind>/<host>/<hour in UTC>.jsonl, where the kind is logs or audit."""

from __future__ import annotations

import argparse
import gzip
import os
import pathlib
import shutil
import time
import typing as t

from ...plugins.module_utils._base import files
from ...plugins.module_utils._base.files import Json
from . import metrics
from .metrics import Sample

# After its hour, a file that was idle for this long gets no more lines.
CLOSED_SECONDS = 600


class Stored(t.NamedTuple):
    written: float
    size: int
    path: pathlib.Path


def stored(folder: pathlib.Path) -> list[Stored]:
    """Oldest first."""
    return sorted(Stored(info.st_mtime, info.st_size, path) for path in folder.glob("*/[0-9]*.jsonl*") for info in [path.stat()])


def expired(found: t.Sequence[Stored], now: float, days: float, limit: float) -> list[Stored]:
    """What is too old, and then the oldest files until the rest fits into `limit` bytes."""
    total, gone = sum(each.size for each in found), []
    for each in sorted(found):
        if total > limit or now - each.written > days * 86400:
            gone.append(each)
            total -= each.size
    return gone


def is_open(each: Stored, now: float) -> bool:
    return each.path.suffix == ".jsonl" and (now - each.written < CLOSED_SECONDS or each.path.stem == time.strftime("%Y-%m-%dT%H", time.gmtime(now)))


def compress(each: Stored) -> None:
    # With the time in its name, a repeat after a crash replaces this file, and an hour that the clock passes twice does not.
    target = each.path.with_name(f"{each.path.stem}.{each.written:.0f}.jsonl.gz")
    with each.path.open("rb") as source, files.replaced(target) as stream, gzip.GzipFile("", "wb", 4, stream) as packed:
        shutil.copyfileobj(source, packed)
    os.utime(target, (each.written, each.written))
    each.path.unlink()


def tidy(settings: Json, now: float) -> list[Sample]:
    samples = [Sample("platform_logs_checked_timestamp_seconds", now)]
    for kind in ("logs", "audit"):
        folder, limit = pathlib.Path(settings["store"], kind), settings[f"{kind}_mib"] * 2**20
        # A host must not be able to push its own trail out by filling it, so the audit trail only expires by age.
        for each in expired(stored(folder), now, settings[f"{kind}_days"], limit if kind == "logs" else float("inf")):
            if is_open(each, now):
                os.truncate(each.path, 0)
            else:
                each.path.unlink()
        for each in stored(folder):
            if each.path.suffix == ".jsonl" and not is_open(each, now):
                compress(each)
        found = stored(folder)
        samples += [Sample("platform_logs_bytes", sum(each.size for each in found), {"kind": kind}), Sample("platform_logs_limit_bytes", limit, {"kind": kind})]
        if kind == "logs":
            newest = {each.path.parent.name: each.written for each in found}
            samples += [Sample("platform_logs_received_timestamp_seconds", newest.get(host, 0), {"source": host}) for host in settings["hosts"]]
    return samples


def main(arguments: argparse.Namespace) -> None:
    settings = files.read_json(arguments.settings)
    samples = tidy(settings, time.time())
    # The exporter is another user.
    os.umask(0o022)
    metrics.publish(settings["directory"], "logs", samples)
