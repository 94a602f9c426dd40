# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks a member's answers against what its own release expects, so a rollback is not held to a newer `probe`.

Private to this collection.
"""

from __future__ import annotations

import json
import pathlib
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base import content, https


def expected_by(release: str) -> list[dict[str, t.Any]]:
    path = pathlib.Path(release, "config/proxy/inbound.cfg")
    text = path.read_text(encoding="utf-8") if path.exists() else ""
    return [json.loads(line) for line in re.findall(r"^ *# app_gate expects (.*)$", text, re.MULTILINE)]


def mismatches(proxy: https.Client, entries: t.Sequence[t.Mapping[str, t.Any]]) -> t.Iterator[str]:
    """Requests that fail are left to the smoke test and the canary's counts."""
    for entry in entries:
        headers = {"Host": entry["host"], "X-Forwarded-Proto": "https", "Accept": "*/*"}
        answer = https.Client(proxy.place, proxy.context, proxy.timeout, headers).get(entry["path"], keep=False)
        if not answer.problem and answer.status < 400 and (wrong := content.mismatch(entry, answer.body)):
            yield f"answers {answer.status} to GET {entry['path']}, but {wrong}. See the key probe."
