# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the commands of the manual as they are written. Only the <placeholders> are filled in."""

from __future__ import annotations

import pathlib
import re
import shutil
import subprocess
import sys

from harness import support

COMMAND = re.compile(r"(?m)^\s*((?:corrente|docker|make) .*)$|`(corrente [^`]+)`")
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


def commands(text: str, **values: str) -> list[str]:
    found = [block or inline for block, inline in COMMAND.findall(text)]
    assert found, f"no command in: {text}"
    return [re.sub(r"<(\w+)>", lambda match: values[match[1]], command) for command in found]


def run(command: str) -> support.Run:
    """With the checkout's `corrente`, on the lab's inventory. The command finds only those in inventories/."""
    environment = support.environment(CORRENTE_ENVIRONMENT=support.INVENTORY.name)
    environment["PATH"] = f"{support.REPO}/tools:{environment['PATH']}"
    streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
    inventory = support.REPO / "inventories" / support.INVENTORY.name
    if not inventory.exists():
        inventory.symlink_to(support.INVENTORY)
    try:
        done = subprocess.run(["bash", "-c", command], cwd=support.REPO, env=environment, timeout=2400, **streams)
    finally:
        if inventory.is_symlink():
            inventory.unlink()
    support.OUTPUT.mkdir(exist_ok=True)
    with open(support.OUTPUT / "manual.log", "a") as log:
        log.write(f"$ {command}\n{done.stdout}\n")
    return support.Run(done.returncode, done.stdout, 0)


def follow(text: str, **values: str) -> str:
    """All commands have to succeed. Returns what the last one has printed."""
    for command in commands(text, **values):
        done = run(command)
        assert done.code == 0, f"{command}: {done.text[-4000:]}"
    return done.text
