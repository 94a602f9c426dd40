# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of playbooks/restore_beside.yml, and what it tells the operator. Pure."""

from __future__ import annotations

import dataclasses
import typing as t

from .._apps.spec import App
from .._apps.volume_backup import DRIVER as VOLUMES
from .._base.problem import Problem

Values = t.Mapping[str, t.Any]


@dataclasses.dataclass(frozen=True)
class Choice:
    """``stores`` are restored from the backups, and the stateful ``services`` are started on the restored volumes."""

    stores: list[str]
    services: list[str]


def startable(apps: t.Mapping[str, App]) -> list[str]:
    """One that uses other services would need copies of those too."""
    return [name for name, app in apps.items() if app["stateful"] and not app["uses"]]


def choice_of(asked: t.Sequence[str], stores: t.Sequence[str], apps: t.Mapping[str, App]) -> Choice:
    """``stores`` are those that have backups. Raises Problem."""
    services = startable(apps) if VOLUMES in stores else []
    accepted = [*stores, *(name for name in services if name not in stores)]
    if not asked or not set(asked) <= set(accepted):
        choices = f"one or more of {', '.join(accepted)}, separated by commas"
        problem = "names something that has no backup of its own" if asked else "is missing"
        advice = f"{choices}, or -e restore_end=true to remove what an earlier run has restored"
        raise Problem("restore_tier", ",".join(asked) or None, problem, advice)
    named = [name for name in services if VOLUMES in asked or (name in asked and name not in stores)]
    return Choice([name for name in stores if name in asked or (name == VOLUMES and named)], named)


def report(restored: t.Mapping[str, Values], started: t.Mapping[str, str], host: str, command: str) -> list[str]:
    """``restored`` is the answer of `platform-backup beside`. ``started`` has the problem of each service, if any."""
    lines = []
    for store, found in restored.items():
        lines.append(f"{store} is restored as of {found['moment']}.")
        lines += [f"  Warning: {text}" for text in (*found["wrong"], *found["notes"])]
        if store == VOLUMES:
            lines.append(f"  On {host}, the files are in {found['reached']}.")
            continue
        if store == "postgresql":
            lines.append(f"  Connect: {command} db shell APPLICATION postgresql --restored")
        lines.append(f"  On {host}: {found['reached']}")
        lines.append(f"  The password is in {found['password']} there, which only root can read.")
    for name, problem in started.items():
        if problem:
            lines.append(f"{name} was not started on its restored files: {problem}")
        else:
            lines += [f"{name} runs on its restored files.", f"  Connect: {command} db shell {name} --restored"]
    until = min(found["until"] for found in restored.values())
    lines.append(f"The live data is unchanged. All this is removed at {until}, or earlier by:")
    lines.append(f"  {command} playbook restore_beside -e restore_end=true")
    return [*lines, "docs/runbooks/restore.md#copy-single-items says how to copy rows and files back."]
