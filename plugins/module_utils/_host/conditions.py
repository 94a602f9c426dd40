# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host reports beside its containers, for `status` and `doctor`. Private to this collection."""

from __future__ import annotations

import pathlib
import time
import typing as t

from .._base.files import Json, read_json
from .._desired import observation
from . import access, backup_health, certificate_renewal, disks, moves, platform_lock, release_watch, units
from .backup_health import NOTE, Finding

DISK, MOVE, CERTIFICATE = "disk", "move", "certificate"
RENEWER = "platform-certificates.timer"


def of_certificates(now: float) -> list[Finding]:
    """Returns the problems of the last renewal. A host that has just booted has yet to repeat it."""
    problems = certificate_renewal.recorded_problems(now)
    is_old = bool(problems) and certificate_renewal.is_report_old(now)
    is_coming = is_old and units.matching(RENEWER).get(RENEWER, units.Unit()).is_catching_up(now)
    return [(NOTE if is_coming else CERTIFICATE, f"{text.rstrip('.')}.") for text in problems]


def findings(root: str, place: int, stores: t.Container[str] | None) -> list[Finding]:
    """Returns what is wrong on this host although its containers may be healthy."""
    if objection := moves.objection():
        return [(MOVE, objection)]
    settings, now = read_json(backup_health.SETTINGS, {}) if place else {}, time.time()
    found = [(DISK, text) for text in disks.problems([*disks.in_use(root), settings.get("directory", root)])]
    found += of_certificates(now)
    return found + (backup_health.findings(settings, place, now, stores) if settings else [])


def report(root: str, place: int, stores: t.Container[str] | None = None) -> Json:
    """Returns this host's part of the verdict on the platform.

    ``place`` is its position among the backup hosts, from 1, or 0. ``stores`` limits the backups that are checked.
    """
    found = findings(root, place, stores)
    return {
        "conditions": [{"kind": kind, "text": text} for kind, text in found if kind != NOTE],
        "notes": [text for kind, text in found if kind == NOTE],
        "deployed": sorted(link.parent.name for link in pathlib.Path(root).glob("*/current")),
        "switching": sorted(file.parent.name for file in pathlib.Path(root).glob("*/switching")),
        "holder": platform_lock.live_holder(root),
        "people": access.granted(),
        "compared": observation.for_status(root),
        "worse": release_watch.reports(root, time.time()),
    }
