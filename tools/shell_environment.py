# SPDX-License-Identifier: GPL-3.0-or-later
"""Write .cache/env, which sh, bash and zsh can read: shell_environment.py deployment | lab.

Each purpose has one line of its own, and keeps the other's. The lab's values come from the environment.
"""

from __future__ import annotations

import fcntl
import os
import pathlib
import shlex
import sys

from prod_password import FILE_NAME, LAB_FILE, VARIABLE

ROOT = pathlib.Path(__file__).resolve().parent.parent
# How the line of each purpose begins.
BEGINNINGS = {"lab": "export DOCKER_HOST=", "deployment": f'case "${{{VARIABLE}:-}}" in '}


def line_of(purpose: str) -> str:
    """Return the line that sets the variables of a purpose."""
    if purpose == "lab":
        values = [f"{name}={shlex.quote(os.environ[name])}" for name in ("DOCKER_HOST", "LAB_STATE", "LAB_RUN")]
        return f"export {' '.join(values)} DOCKER_BUILDKIT=1"
    # The lab's password is left over from the demo, and is not the user's choice for prod.
    default = f"""''|*{LAB_FILE}) {VARIABLE}="$HOME/{FILE_NAME}" ;; esac"""
    return f"{BEGINNINGS[purpose]}{default}; export {VARIABLE}"


def text_for(purpose: str, before: str) -> str:
    """Return the file's new text."""
    lines = {name: line for name, start in BEGINNINGS.items() for line in before.splitlines() if line.startswith(start)}
    lines[purpose] = line_of(purpose)
    first, last = [".cache/bin", ".venv/bin"], ""
    if "lab" in lines:
        # Tests start nft and haproxy, which are not on an ordinary user's path.
        first, last = [*first, ".cache/clients/bin"], ":/usr/sbin:/sbin"
    path = shlex.quote(":".join(str(ROOT / folder) for folder in first))
    # Python keeps what it has compiled, whatever the machine says: ansible-playbook starts five times as fast then.
    shared = [f'export PATH={path}:"$PATH"{last}', "unset PYTHONDONTWRITEBYTECODE"]
    return "\n".join([*(lines[name] for name in sorted(lines)), *shared, ""])


def write(purpose: str) -> None:
    """Link `corrente` into .cache/bin, and replace .cache/env in one step if it has changed."""
    file, link = ROOT / ".cache/env", ROOT / ".cache/bin/corrente"
    link.parent.mkdir(parents=True, exist_ok=True)
    with file.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not link.is_symlink():
            link.symlink_to("../../tools/corrente")
        before = file.read_text() if file.exists() else ""
        if (text := text_for(purpose, before)) != before:
            file.with_suffix(".new").write_text(text)
            file.with_suffix(".new").replace(file)


if __name__ == "__main__":
    if len(sys.argv) != 2 or sys.argv[1] not in BEGINNINGS:
        sys.exit("Usage: shell_environment.py deployment | lab")
    write(sys.argv[1])
