# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host has noted about applications. The fact platform.fact has the same ``apps`` and ``former``.

Private to this collection.
"""

from __future__ import annotations

import glob
import json
import os
import re
import typing as t

from .._base.tree import read_file
from .._desired import holds, stored
from .._desired.model import Desired

STATE = "/var/lib/platform-applications"
# The data that no application has any more.
FORMER = f"{STATE}/former.json"
# The clusters that have applications, so that a run finds them after they have left the inventory.
CLUSTERS = f"{STATE}/clusters.json"


def former() -> dict[str, t.Any]:
    return dict(json.loads(read_file(FORMER) or b"{}"))


def record_of(member: str) -> dict[str, t.Any]:
    """One of format version 3 names no data. It gets the `number` of the database that its proxy selects."""
    record = dict(json.loads(read_file(os.path.join(member, "live", "app.json")) or b"{}"))
    if "data" not in record and (proxy := read_file(os.path.join(member, "current", "config", "proxy", "proxy.cfg"))):
        greeting = re.search(rb'lua\.greet ".* (\d+)"$', proxy, re.MULTILINE)
        record["number"] = int(greeting[1]) if greeting else 0
    return record


def report(root: str) -> dict[str, t.Any]:
    apps = {}
    for path in sorted(glob.glob(os.path.join(glob.escape(root), "*", "live", "app.json"))):
        apps[path.split(os.sep)[-3]] = record_of(os.path.dirname(os.path.dirname(path)))
    desired = Desired.of(stored.read(root))
    held = sorted({*desired.held, *holds.observe(root, desired).unrecorded})
    is_restoring = bool(desired.operations or desired.stale or holds.marks() or holds.pages(root))
    members = {path.split(os.sep)[-2] for path in glob.glob(os.path.join(glob.escape(root), "*", "current"))}
    found = {"apps": apps, "former": former(), "held": held, "tiers": sorted(members - set(apps))}
    return {**found, "is_restoring": is_restoring, "clusters": json.loads(read_file(CLUSTERS) or b"{}")}
