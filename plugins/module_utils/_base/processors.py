# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Docker refuses a container whose limit is above the host's processors. So a release's limits are capped on the host, before its hash is taken.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import os
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile

COMPOSE_FILE = re.compile(r"release/[^/]+\.yml")
# A key of a service, or of an anchor. What users write, such as the environment, is indented further.
LIMIT = re.compile(rb"(?m)^((?:  |    )cpus: )[\"']?([0-9]+(?:\.[0-9]*)?)[\"']?$")


def processors() -> int:
    """As Docker counts them."""
    return len(os.sched_getaffinity(0))


def capped(files: t.Iterable[TreeFile], count: int) -> list[TreeFile]:
    """A file whose limits fit keeps every byte."""

    def cap(match: re.Match[bytes]) -> bytes:
        return match[0] if float(match[2]) <= count else match[1] + f"{count}.0".encode()

    return [dataclasses.replace(item, content=LIMIT.sub(cap, item.content)) if COMPOSE_FILE.fullmatch(item.path) else item for item in files]
