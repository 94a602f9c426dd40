# SPDX-License-Identifier: GPL-3.0-or-later
"""The platform's images, which tools/images.py builds when a test first asks for them."""

from __future__ import annotations

import functools
import json
import os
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


def execution_environment() -> str:
    """Build execution-environment.yml on the lab's Python image, and return its tag. Docker's cache makes it quick."""
    base, tag = "python:3.13-slim-trixie", f"{support.LAB}/execution-environment:latest"
    build(base)
    words = ["--container-runtime=docker", f"--context={support.REPO}/.cache/execution-environment", f"--tag={tag}"]
    words += ["--extra-build-cli-args=--network=host"]
    if os.environ.get("LAB_IMAGES") != "registry":
        words.append(f"--build-arg=EE_BASE_IMAGE={support.LAB}/{base}")
    subprocess.run([support.BIN / "ansible-builder", "build", *words], cwd=support.REPO, check=True, timeout=1800)
    return tag


def is_known(name: str) -> bool:
    return any((support.REPO / folder / name / "Dockerfile").exists() for folder in ("images", "examples/pipeline/source"))
