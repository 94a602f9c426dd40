# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the newest rollouts for the overview page and for Grafana's annotations.

Standard input has `run`, `outcome`, `started`, `text`, `report` and `releases`.
"""

from __future__ import annotations

import argparse
import json
import pathlib
import re
import sys
import time

from ...plugins.module_utils._base import files
from ...plugins.module_utils._base.files import Json
from . import metrics
from .metrics import Sample

KEPT = 20
SUMMARY_CHARACTERS = 400
OMITTED = "…"


def summary_of(text: str) -> str:
    """The first lines that fit. Only a first line that is too long is cut, between two words."""
    lines = [" ".join(line.split()) for line in text.splitlines() if line.strip()]
    whole = "\n".join(lines)
    if len(whole) <= SUMMARY_CHARACTERS:
        return whole
    beginning = whole[: SUMMARY_CHARACTERS + 1]
    separator = "\n" if "\n" in beginning else " "
    return f"{beginning.rpartition(separator)[0]}{separator}{OMITTED}".lstrip()


def record(home: pathlib.Path, rollout: Json, now: float) -> None:
    run, folder = str(rollout["run"]), home / "rollouts"
    if not re.fullmatch(r"\w[\w-]*", run):
        raise ValueError(f"run is {run!r}. Accepted are letters, digits, _ and -.")
    if rollout["report"]:
        files.write(folder / f"{run}.html", rollout["report"])
    report = "yes" if rollout["report"] else ""
    labels = {"run": run, "outcome": rollout["outcome"], "text": summary_of(rollout["text"]), "report": report}
    times = {"started": float(rollout["started"]), "ended": now}
    files.write_json(folder / f"{run}.json", {"labels": labels, **times, "releases": rollout.get("releases", {})})
    known = sorted((files.read_json(path) for path in folder.glob("*.json")), key=lambda each: each["ended"])
    samples = [
        Sample(f"platform_rollout_{moment}_timestamp_seconds", each[moment], each["labels"]) for each in known[-KEPT:] for moment in ("started", "ended")
    ]
    for each in known[-KEPT:]:
        for tier, release in each.get("releases", {}).items():
            labels = {**release, "tier": tier, "started": f"{each['started']:.0f}"}
            samples.append(Sample("platform_release_timestamp_seconds", each["ended"], labels))
    metrics.publish(home, "rollouts", samples, durable=True)
    for each in known[:-KEPT]:
        for suffix in ("html", "json"):
            (folder / f"{each['labels']['run']}.{suffix}").unlink(missing_ok=True)


def main(arguments: argparse.Namespace) -> None:
    record(pathlib.Path(arguments.directory), json.load(sys.stdin), time.time())
