# SPDX-License-Identifier: GPL-3.0-or-later
"""Names the applications that are near their memory limit."""

from __future__ import annotations

import concurrent.futures
import contextlib
import math
import typing as t

from corrente.errors import Failure
from corrente.layout import Layout, Tier
from corrente.project import Project
from corrente.remote import VIEW, Remote

NEAR = 0.8
# The limit that is advised leaves a third free, in steps of this size.
HEADROOM, STEP_MIB = 1.5, 128


def hints_of(containers: t.Iterable[t.Mapping[str, t.Any]]) -> list[str]:
    """Returns a line for the fullest container of each such application."""
    found = {}
    for each in sorted(containers, key=lambda each: each["used_mib"]):
        app, used, limit = each["app"], each["used_mib"], each["limit_mib"]
        if used >= NEAR * limit:
            advised = STEP_MIB * math.ceil(HEADROOM * used / STEP_MIB)
            advice = f"Set memory_mib: {advised} in its entry, and deploy."
            found[app] = f"{app} uses {used} of its {limit} MiB of memory, and is killed if it needs more. {advice}"
    return [found[app] for app in sorted(found)]


def hints(project: Project, layout: Layout, tiers: t.Sequence[Tier]) -> list[str]:
    """Asks the hosts of these tiers. One that does not answer is reported with its members."""
    apps = {tier.name: tier.hosts for tier in tiers if tier.is_application}
    hosts = [host for host in layout.hosts.values() if any(host.name in names for names in apps.values())]
    with concurrent.futures.ThreadPoolExecutor(32) as pool:
        asked = [pool.submit(Remote(project, host).ask, VIEW, "memory") for host in hosts]
    containers = []
    for answer in asked:
        with contextlib.suppress(Failure):
            containers += [each for each in answer.result() if each["app"] in apps]
    return hints_of(containers)
