# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a run goes on without a host that does not answer. Pure."""

from __future__ import annotations

import contextlib
import json
import typing as t

from ..._base.lock_hosts import COUNT

# The healer's settings tell that a host was deployed, and that its applications stop if they have missed a rollout.
COMMAND = "tr -d '\\n' </etc/platform-watch/healer.json 2>/dev/null; echo"
# SSH has one exit status for all errors. With these words the host has answered, or its name is wrong.
NOT_OFF = ("permission denied", "authentication", "host key", "identification has changed", "resolve", "sudo")
OFF = (
    "{host} does not answer, so this run goes on without it. If one of its applications changes meanwhile, that "
    "member stays stopped after the host's return, until the next deployment. A person who is removed meanwhile keeps "
    "access to it until then. Run `corrente deploy` when it is back."
)


def is_off(answer: t.Mapping[str, t.Any]) -> bool:
    return bool(answer.get("lost")) and not any(word in answer.get("stderr", "").lower() for word in NOT_OFF)


def settings_in(answer: t.Mapping[str, t.Any]) -> t.Mapping[str, t.Any]:
    """Decodes the healer's settings from the last line. A login may print other lines."""
    with contextlib.suppress(ValueError, TypeError):
        return dict(json.loads(answer.get("stdout", "").strip().rpartition("\n")[2]))
    return {}


def spared(answers: t.Mapping[str, t.Mapping[str, t.Any]], addresses: t.Mapping[str, str]) -> list[str]:
    """Returns the host that is off, if it is the only one and the ``answers`` to COMMAND know it by that address."""
    off = [host for host, answer in answers.items() if is_off(answer)]
    if len(off) != 1:
        return []
    for settings in map(settings_in, answers.values()):
        if len(settings.get("lock_hosts", ())) == COUNT and settings["addresses"].get(off[0]) == addresses[off[0]]:
            return off
    return []
