# SPDX-License-Identifier: GPL-3.0-or-later
"""Stops an installation on a Python that is not accepted, and prints the command that works.

By requires-python alone, pip stops without advice, and uv ignores the upper bound.
"""

from __future__ import annotations

import pathlib
import runpy
import sys
import typing as t

from hatchling.metadata.plugin.interface import MetadataHookInterface  # type: ignore[import-not-found]


class PythonCheck(MetadataHookInterface):  # type: ignore[misc]
    """Hatchling calls it before it writes the package's metadata."""

    def update(self, _metadata: dict[str, t.Any]) -> None:
        versions = runpy.run_path(str(pathlib.Path(self.root, "cli/corrente/python_version.py")))
        if refusal := versions["refusal"](sys.version_info[:2]):
            sys.exit(f"Error: {refusal}")
