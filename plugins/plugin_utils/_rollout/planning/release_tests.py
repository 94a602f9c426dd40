# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the releases that are tested on a copy first, and words the results for the plan. Pure."""

from __future__ import annotations

import typing as t

from ....module_utils._release.model import CHANGED, DRIFTED
from ..._catalog.catalog import Catalog
from ..model import Json, Tiers
from .members import Reported


class Due(t.TypedDict):
    app: str
    current: list[str]
    staged: list[str]


class Tested(t.TypedDict):
    note: str
    refusal: str


def due(catalog: Tiers | Catalog, reported: Reported) -> list[Due]:
    """Returns the releases to test. A first release has no data yet, and a restart changes none."""
    found = []
    for name, hosts in reported.items():
        changing = []
        for told in hosts.values() if catalog[name]["update"]["tested"] else ():
            if told and told["state"] in (CHANGED, DRIFTED) and told["release"] != told["current"]:
                changing.append(told)
        if changing:
            current, staged = ([str(told[key]) for told in changing] for key in ("current", "release"))
            found.append(Due(app=name, current=current, staged=staged))
    return found


def tested(app: str, answer: Json, dry: bool) -> Tested:
    """Words the ``answer`` of the module app_copy. A dry run refuses nothing, since the rollout tests again."""
    advice = "To deploy it without a test, use `corrente deploy --skip-test` or -e test_release_skip=true."
    if answer.get("failed"):
        cause = f"the release could not be tested: {answer['msg']}"
        return Tested(note=cause if dry else "", refusal="" if dry else f"{app}: {cause} {advice}")
    if "summary" not in answer:
        return Tested(note="not tested yet. The rollout tests it on a copy of the data first.", refusal="")
    causes = "; ".join(t.cast(dict[str, str], answer["findings"]).values())
    note = f"test {'failed' if causes else 'passed'}: {answer['summary']}"
    return Tested(note=note, refusal=f"{app}: its test has failed: {causes}. {advice}" if causes and not dry else "")


def to_recall(catalog: Tiers | Catalog, reported: Reported) -> list[Json]:
    """Returns the applications that a rollback takes from a tested release, or from `images` that may be tested."""
    found: list[Json] = []
    for name, hosts in reported.items():
        leaving = [told for told in hosts.values() if told and told.get("release") != told.get("current")]
        images: set[str] = set()
        for told in leaving if catalog[name]["backup"]["data_name"] else ():
            known = told.get("release_images", {})
            images |= set(known.get(told["current"], [])[:1]) - set(known.get(told["release"], []))
        if images or (leaving and catalog[name]["update"]["tested"]):
            found.append({"app": name, "current": [told["current"] for told in leaving], "images": sorted(images)})
    return found


def recalled(answer: Json) -> Tested:
    """Words what an earlier test has found. Nothing keeps an operator from a rollback."""
    if answer.get("unsafe"):
        advice = "`corrente rollback --with-data` brings back the data too. It sets newer writes aside."
        return Tested(note=f"Warning: its test found that {str(answer['summary']).rstrip('.')}. {advice}", refusal="")
    note = "no test has shown whether the old release works on today's data"
    return Tested(note=f"its test found that {answer['summary']}" if "summary" in answer else note, refusal="")
