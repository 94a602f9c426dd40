# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the commands and edits of the manual, which tests follow as written. Only <placeholders> are filled in."""

from __future__ import annotations

import pathlib
import re
import shutil
import sys
import typing as t

import runbook_text
import yaml

from harness import support

# Git and SSH, and what both macOS and Linux come with.
PROGRAMS = ["git", "ssh", "scp", "sftp", "ssh-add", "ssh-keygen", "uname"]
PROGRAMS += ["bash", "cat", "chmod", "cp", "curl", "date", "dirname", "env", "mkdir", "ps", "rm", "sh", "sleep"]


def readers_path(corrente: pathlib.Path) -> str:
    """A value of PATH that has only the installed command, and what the README asks for."""
    programs = {"python3": pathlib.Path(sys.executable).resolve(), **{name: shutil.which(name) for name in PROGRAMS}}
    for name, program in programs.items():
        (corrente.parent / name).unlink(missing_ok=True)
        (corrente.parent / name).symlink_to(program)
    return str(corrente.parent)


def section(page: str, title: str = "") -> str:
    """The text under the first heading that begins with ``title``, or before the first one."""
    parts = re.split(r"(?m)^## ", (support.REPO / page).read_text())
    return next(part for part in parts[1:] if part.startswith(title)) if title else parts[0]


def commands(text: str, having: str = "", **values: str) -> list[str]:
    """Those that contain ``having``."""
    found = [line for line in runbook_text.commands(text) if having in line]
    assert found, f"no command with {having!r} in: {text}"
    return [runbook_text.filled(line, values) for line in found]


def command(page: str, having: str, **values: str) -> str:
    """The first one on the page that contains ``having``."""
    text = (support.REPO / page).read_text()
    first = next((line for line in runbook_text.commands(text) if having in line), "")
    assert first, f"{page} has no command with {having!r}"
    return runbook_text.filled(first, values)


def settings(page: str, having: str) -> t.Any:
    """The first block of YAML on the page that contains ``having``."""
    blocks = re.findall(r"(?s)```(?:yaml|text)\n(.*?)```", (support.REPO / page).read_text())
    return yaml.safe_load(next(block for block in blocks if having in block))
