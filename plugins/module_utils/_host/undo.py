# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How temporary changes that a run left open are undone, by the ``kind`` under which they are in the journal.

Each function gets the journal and the record's ``inverse``. It may find that the change was never made, or is undone already. The record is
closed by :func:`repair`. Private to this collection.
"""

from __future__ import annotations

import os
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base import docker
from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal
from ansible_collections.novacorrente.platform.plugins.module_utils._desired import stored
from ansible_collections.novacorrente.platform.plugins.module_utils._haproxy.client import Haproxy
from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import (
    LABEL_PROJECT,
    SLOTS,
    parse_containers,
    project_of,
)

# Seconds for a command of Docker.
WAIT_TIMEOUT = 60


def haproxy(journal: Journal, inverse: dict[str, t.Any]) -> None:
    """A server that was drained: ``socket``, ``server``."""
    Haproxy(inverse["socket"], journal).give_back([inverse["server"]])


def containers(journal: Journal, inverse: dict[str, t.Any]) -> None:
    """Containers of a Compose ``project`` that were stopped. What is missing altogether is noticed when its release is staged."""
    for app in stored.fenced(os.path.dirname(journal.base)):
        # A member that is fenced stays stopped until a deployment starts it.
        if inverse["project"] in [project_of(app, slot) for slot in SLOTS]:
            return
    rows = docker.output("ps", "--all", f"--filter=label={LABEL_PROJECT}={inverse['project']}", "--format={{json .}}", timeout=WAIT_TIMEOUT)
    # What was to replace another one would want the same port.
    found = [container.name for container in parse_containers(rows) if not container.left_over]
    if found:
        docker.output("start", *found, timeout=WAIT_TIMEOUT)


KINDS: dict[str, t.Callable[[Journal, dict[str, t.Any]], None]] = {"haproxy": haproxy, "containers": containers}


def repair(journal: Journal, names: t.Container[str] | None = None) -> tuple[list[dict[str, t.Any]], list[str]]:
    """Undo what is open, or those of these ``names``, the newest first. Returns what was undone, and why the rest was not."""
    undone, problems = [], []
    for record in reversed(journal.open()):
        if names is not None and record["name"] not in names:
            continue
        undo = KINDS.get(record["kind"])
        if undo is None:
            problems.append(f"{record['name']} ({record['why']}): this version cannot undo a change of kind {record['kind']!r}")
            continue
        try:
            undo(journal, record["inverse"])
        except Exception as exc:  # one change that cannot be undone must not keep the others
            problems.append(f"{record['name']} ({record['why']}): {exc}")
        else:
            journal.end(record["name"])
            undone.append(record)
    return undone, problems
