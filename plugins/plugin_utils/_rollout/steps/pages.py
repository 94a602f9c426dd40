# SPDX-License-Identifier: GPL-3.0-or-later
"""Says what the steps call that compare an application's pages, and what the run keeps of their answers. Pure."""

from __future__ import annotations

import typing as t

from ..._catalog.routing import site_of
from ..calls import kinds
from ..calls.requests import Call
from ..model import HostStep, Result
from . import steps
from .context import Context, settings_of


def calls_of(at: HostStep, step: steps.Pages, context: Context) -> list[Call]:
    """Returns the call for the member. Pods are reached from each host of the edge."""
    run, settings = context.run, settings_of(context)
    entry, staged, app = run.catalog[step.tier], run.staged(step.tier, at.host), context.application(step.tier)
    details = kinds.PagesArguments(
        tier=step.tier,
        old=staged.get("current", ""),
        new=staged["release"],
        unfinished=bool(staged.get("unfinished")),
        member={"name": at.host, "address": app.addresses[at.host]},
        slots=entry["update"]["slots"],
        site=site_of(run.catalog, step.tier, settings["platform_domain"]),
        settings=app.pages,
        seconds=float(settings["platform_canary_seconds"]),
    )
    hosts = [""]
    if entry["remote"] and entry["backend"]:
        details["backend"], hosts = entry["backend"]["name"], run.edges()
    root = settings["platform_root"]
    return [kinds.Pages(state=step.state, root=root, details=details, host=host) for host in hosts]


def lines_of(at: HostStep, answers: t.Sequence[Result], key: str) -> list[str]:
    """Returns the `evidence` of a pass, for the report, or the `remark` that people see at once."""
    texts = dict.fromkeys(answer.get("observed", {}).get(key) for answer in answers)
    return [f"{at.step.tier} on {at.host}: {text}" for text in texts if text]
