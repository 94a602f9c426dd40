# SPDX-License-Identifier: GPL-3.0-or-later
"""What a restore has done, in sentences. Pure."""

from __future__ import annotations

import math
import typing as t

from ...plugins.module_utils._base.times import iso
from ..backup_base.settings import Json


def sentences(reports: t.Mapping[str, Json], only: str) -> list[str]:
    lines = []
    for tier, report in reports.items():
        details = [f"Damaged: {text}" for text in report.get("wrong", ())]
        details += [f"Note: {text}" for text in (*report.get("lost", ()), *report.get("notes", ()))]
        if "moment" in report:
            lines += [restored(tier, report, only), f"  {loss(report)}"]
        else:
            lines.append(f"{tier} was not restored.")
        lines += [f"  {text.rstrip('.')}." for text in details]
        if "moment" in report:
            lines.append(f"  {undo(tier, report, only)}")
    return lines


def restored(tier: str, report: Json, only: str) -> str:
    what = f"{only} in {tier}" if only else tier
    source = f"snapshot {report['snapshot']} in {report['repository']}"
    return f"Restored {what} to {iso(report['moment'])}, from {source}."


def loss(report: Json) -> str:
    begin, end = iso(report["moment"]), iso(report["replaced"])
    if report["merged"]:
        return f"Changes to the restored keys between {begin} and {end} are undone. Newer keys stay."
    if report["undo_to"] is None:
        return f"Lost: whatever was written between {begin} and {end}."
    return f"Set aside: whatever was written between {begin} and {end}."


def undo(tier: str, report: Json, only: str) -> str:
    if report["undo_to"] is None:
        return "This cannot be undone, because no backup was made of the replaced data."
    moment = iso(report["undo_to"])
    part = f" --only '{only}'" if only else ""
    gap = math.ceil(report["replaced"] - report["undo_to"])
    return (
        f"To undo it: corrente restore {tier}{part} --to {moment}, or restore.yml with restore_to={moment}. "
        f"That backup ends {max(gap, 0)} s before the restore did."
    )
