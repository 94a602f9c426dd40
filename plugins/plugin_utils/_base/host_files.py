# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the options of the module files from a rendered tree, for its action and for the engine."""

from __future__ import annotations

import hmac
import json
import typing as t

from ...module_utils._base.tree import TreeFile
from .render import pack

# Part of each request, so that the module runs once for trees that it wrote before it registered certificates.
FORMAT = 3
MODE = "0644"
# The options that say how a tree is rendered. The host does not get them.
RENDERING = ("mode", "modes", "extra_files", "files_from", "program")


def options_of(given: t.Mapping[str, t.Any], files: t.Sequence[TreeFile], key: str) -> dict[str, t.Any]:
    """Adds the `payload`, and the `request` that the host keeps. With the ``key``, that gives away no secret."""
    options = {name: value for name, value in given.items() if name not in RENDERING}
    text = json.dumps([FORMAT, options, [(item.path, item.mode, item.digest) for item in files]], sort_keys=True)
    return {**options, "payload": pack(files), "request": hmac.new(key.encode(), text.encode(), "sha256").hexdigest()}
