# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores the diagnostics of a failure on the controller."""

from __future__ import annotations

import base64
import os

from ...module_utils._base.tree import TreeFile, write_file
from .._rollout.model import Values
from .._rollout.steps.calls import Call


def archive_of(directory: str, tier: str, host: str) -> str:
    return f"{directory}/{tier}-{host}.tar.gz"


def save_diagnostics(answer: Values, directory: str, call: Call, host: str) -> Values:
    """``answer`` is that of the module diagnostics. Returns it without the archive."""
    found = dict(answer)
    if content := found.pop("content", ""):
        path = archive_of(directory, call.arguments["tier"], host)
        try:
            os.makedirs(directory, 0o750, exist_ok=True)
            write_file(path, TreeFile(os.path.basename(path), base64.b64decode(content), "0644"), None)
        except OSError as error:
            return {**found, "failed": True, "msg": str(error)}
    return found
