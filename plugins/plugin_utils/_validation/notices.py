# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remembers which warnings a checkout has shown. Later runs name them in one line.

A notice of a protection that the inventory has not decided on is reported only once.
"""

from __future__ import annotations

import contextlib
import hashlib
import os
import pathlib
import re
import typing as t

from ...module_utils._base.inert import inert
from .._base.inventory import run_directory
from .._base.places import HIDDEN
from .._state import run
from .codes import WARNING
from .findings import Finding, Findings
from .report import heading, in_full, warning_line

CODE = "PROTECTION_OFF"
DOCTOR = "`corrente doctor`"
# An inventory that sets one of these, to any value, has decided on monitoring.
MONITORING = (
    "platform_observability",
    "platform_small_monitoring",
    "platform_self_healing",
    "platform_service_metrics",
    "platform_central_logs",
)


def marker(inventory: str, name: str) -> pathlib.Path:
    return pathlib.Path(inventory, HIDDEN, "notices", name)


def check_protections(findings: Findings, stated: t.Container[str], inventory: str) -> None:
    """`stated` has the names of the variables that the inventory sets, and `inventory` is its directory."""
    variable = MONITORING[0]
    if any(name in stated for name in MONITORING) or (inventory and os.path.exists(marker(inventory, variable))):
        return
    message = "Self-healing, uptime, central logs and most alerts of the databases are off."
    fix = (
        "Set it to true, or platform_small_monitoring on one host. Both need the group prometheus "
        "(docs/guides/monitoring.md). To keep them off, set it to false. This is shown once in each checkout."
    )
    findings.add(CODE, message, variable=variable, value="not set", fix=fix)


def check_missing_images(findings: Findings, waiting: t.Iterable[t.Mapping[str, t.Any]], inventory: str) -> None:
    """`waiting` has the tiers that would run if platform_images had their images."""
    for entry in waiting:
        names = entry["images"]
        variable = f"platform_images.{names[0]}"
        if not (inventory and os.path.exists(marker(inventory, variable))):
            message = f"Without {' and '.join(names)} in platform_images, {entry['title']} and its page are off."
            fix = f"Add what is missing, or with a lock file run playbooks/images.yml -e images_update={names[0]}."
            findings.add(CODE, message, variable=variable, value="not set", fix=f"{fix} This is shown once.")


def name_of(finding: Finding) -> str:
    """Names a warning's marker. It stays the same if only a number changes, such as the days that are left."""
    if finding.code == CODE:
        return str(finding.variable)
    about = [finding.variable, sorted(finding.hosts), re.sub(r"\d+", "", finding.message)]
    return f"{finding.code}-{hashlib.sha256(ascii(about).encode()).hexdigest()[:12]}"


def is_known(finding: Finding, inventory: str) -> bool:
    """Tells whether an earlier run has shown the warning. A marker names the run that has written it."""
    with contextlib.suppress(OSError):
        return bool(inventory) and marker(inventory, name_of(finding)).read_text("utf-8") != run_directory()
    return False


def warnings_text(
    findings: t.Sequence[Finding],
    inventory: str,
    short: bool,
    doctor: str = DOCTOR,
    every_host: t.Collection[str] = (),
) -> str:
    """Words the findings of a validation that has passed. ``inventory`` is the inventory's directory.

    Warnings of earlier runs share one line, and those that this run has shown are left out. The text may be empty.
    """
    shown = run.recall("warnings") or []
    due = [finding for finding in findings if not finding.accepted_risk and name_of(finding) not in shown]
    run.note("warnings", [*shown, *map(name_of, due)])
    new = [finding for finding in due if not is_known(finding, inventory)]
    lines = [] if short else heading(findings)
    if codes := dict.fromkeys(finding.code for finding in due if finding not in new):
        lines.append(f"Warnings: {', '.join(codes)}. {doctor} explains them.")
    lines += [warning_line(finding) if short else in_full(finding, every_host) for finding in new]
    return inert("\n".join(lines))


def remember(shown: t.Iterable[Finding], inventory: str) -> None:
    """Notes the warnings as shown. An inventory that cannot be written to gets them in full again."""
    for finding in shown:
        if inventory and finding.level == WARNING and not finding.accepted_risk:
            path = marker(inventory, name_of(finding))
            with contextlib.suppress(OSError):
                path.parent.mkdir(parents=True, exist_ok=True)
                with path.open("x", encoding="utf-8") as stream:
                    stream.write(run_directory())
