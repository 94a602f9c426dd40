# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the commands of the manual as they are written. Only the inventory's path and the <placeholders> are filled in."""

from __future__ import annotations

import re
import subprocess

from harness import support

COMMAND = re.compile(r"(?m)^\s*((?:ansible|ansible-playbook|docker|make|openssl) (?:.*\\\n)*.*)$|`(ansible-playbook [^`]+)`")


def section(page: str, title: str = "") -> str:
    """The text under the first heading that begins with ``title``, or before the first one."""
    parts = re.split(r"(?m)^## ", (support.REPO / page).read_text())
    return next(part for part in parts[1:] if part.startswith(title)) if title else parts[0]


def commands(text: str, **values: str) -> list[str]:
    found = [block or inline for block, inline in COMMAND.findall(text)]
    assert found, f"no command in: {text}"
    return [re.sub(r"<(\w+)>", lambda match: values[match[1]], command) for command in found]


def run(command: str) -> support.Run:
    """The lab's inventory takes the place of `inventories/prod`, whose hosts no test may contact."""
    command = command.replace("inventories/prod", str(support.INVENTORY))
    options = {"cwd": support.REPO, "env": support.environment(), "stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    done = subprocess.run(["bash", "-c", command], **options, text=True, timeout=2400, check=False)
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
