# SPDX-License-Identifier: GPL-3.0-or-later
"""The sentences with which a restore ends. Pure."""

from __future__ import annotations

import shlex
import typing as t

from ...plugins.module_utils._base.times import iso
from ..backup_base.settings import Json


def sentences(reports: t.Mapping[str, Json], only: str, command: str = "") -> list[str]:
    """``command`` is that of `corrente` for the same data, without a time."""
    lines = []
    for tier, report in reports.items():
        details = [f"Damaged: {text}" for text in report.get("wrong", ())]
        details += [f"Note: {text}" for text in (*report.get("lost", ()), *report.get("notes", ()))]
        if "moment" in report:
            lines += [restored(tier, report, only), f"  {loss(report)}"]
        else:
            lines.append(f"{tier} was not restored.")
        lines += [f"  {text.rstrip('.')}." for text in details]
    replaced = {tier: report for tier, report in reports.items() if "moment" in report}
    return [*lines, undo(replaced, only, command)] if replaced else lines


def restored(tier: str, report: Json, only: str) -> str:
    # Redis numbers its databases.
    parts = only or ", ".join(f"database {name}" if name.isdigit() else name for name in report.get("parts", ()))
    source = f"snapshot {report['snapshot']} in {report['repository']}"
    return f"Restored {f'{parts} in {tier}' if parts else tier} to {iso(report['moment'])}, from {source}."


def loss(report: Json) -> str:
    begin, end = iso(report["moment"]), iso(report["replaced"])
    if report["merged"]:
        return f"Changes to the restored keys between {begin} and {end} are undone. Newer keys stay."
    if report["undo"] is None:
        return f"Lost: whatever was written between {begin} and {end}."
    return f"Set aside: whatever was written between {begin} and {end}."


def undo(reports: t.Mapping[str, Json], only: str, command: str) -> str:
    name = next(iter(reports.values()))["undo"]
    if name is None:
        return "This cannot be undone, because no backup was made of the replaced data."
    command = command or shlex.join(["corrente", "restore", *reports, *(["--only", only] if only else [])])
    return f"To undo it: {command} --point {name}, or restore.yml with restore_point={name} in place of restore_to."
