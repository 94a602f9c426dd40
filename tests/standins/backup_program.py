# SPDX-License-Identifier: GPL-3.0-or-later
"""What the tests of the backup program share."""

from __future__ import annotations

import importlib
import pathlib
import time
import typing as t

from program_names import PACKAGE

from ansible_collections.novacorrente.platform.programs.backup_base.settings import Failure

NOW = 1797500000.0


def part(name: str) -> t.Any:
    """A module of the program, whose functions a test may replace."""
    return importlib.import_module(f"{PACKAGE}.{name}")


def code(work: t.Callable[[], object]) -> str:
    """The word for what went wrong; nothing where all is well."""
    try:
        work()
    except Failure as exc:
        return str(exc.code)
    return ""


def into_place(settings: t.Any, tiers: list[str], name: str = "", **options: t.Any) -> t.Any:
    asked = part("backup.staging").Request(tiers, **options)
    return part("backup.replacement").into_place(settings, asked, dict.fromkeys(tiers, ()), name)


def aside_at(moments: t.Mapping[str, float]) -> dict[str, t.Any]:
    """What the safety copy of whole stores returns."""
    return {"data": {tier: [] for tier in moments}, "moments": dict(moments), "positions": {}, "time": time.time()}


def snapshots(*spans: tuple[float, float]) -> list[t.Any]:
    return [part("backup_base.order").Snapshot(f"{begin}-{end}", NOW, begin, end) for begin, end in spans]


def settings_in(home: pathlib.Path, **changes: t.Any) -> t.Any:
    values = {
        "platform": "p", "directory": home, "metrics": home, "ca_file": "/ca.crt", "repositories": (), "username": "backup", "password": "password",
        "key": "key", "keep": {"all_hours": 48, "hourly_days": 7, "daily_days": 30, "weekly_days": 90}, "tiers": {"redis": {}},
        "s3": {"AWS_ACCESS_KEY_ID": "who", "AWS_SECRET_ACCESS_KEY": "s3-secret"},
    }  # fmt: skip
    return part("backup_base.settings").Settings(**{**values, **changes})
