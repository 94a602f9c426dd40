# SPDX-License-Identifier: GPL-3.0-or-later
"""The platform's images, which tools/images.py builds when a test first asks for them."""

from __future__ import annotations

import functools
import json
import subprocess
import sys

from harness import support

# The servers for central logs and traces.
STORES = ("logsearch", "tracestore", "tracereceiver")


@functools.cache
def build(*names: str) -> dict[str, dict[str, str]]:
    command = [sys.executable, str(support.REPO / "tools/images.py"), "--json", "host", *names]
    return dict(json.loads(subprocess.run(command, stdout=subprocess.PIPE, check=True, timeout=3600).stdout))


def entries(*names: str) -> list[dict[str, str]]:
    """As in registry_images."""
    built = build(*sorted(names))
    return [{"name": name, **{key: built[name][key] for key in ("tag", "digest", "source")}} for name in sorted(built)]


def sources(*names: str) -> dict[str, str]:
    """As in registry_sources."""
    return {entry["name"]: entry["source"] for entry in entries(*names)}


def is_known(name: str) -> bool:
    return any((support.REPO / folder / name / "Dockerfile").exists() for folder in ("images", "examples/pipeline/source"))
