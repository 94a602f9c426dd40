# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out who takes the platform's lock, and whether an earlier holder on this controller is gone."""

from __future__ import annotations

import contextlib
import getpass
import hashlib
import os
import pathlib
import platform
import re
import secrets
import time
import typing as t

from ....module_utils._base.processes import started
from ..._base.git import git
from ..._base.inventory import run_directory

# The process that has waited for the lock, and holds it for the playbooks that it starts.
HELD_BY = "PLATFORM_LOCK_HELD_BY"
# The directory in which that process and those playbooks note that they hold it.
NOTED_IN = "PLATFORM_LOCK_NOTED_IN"
PROC = pathlib.Path("/proc")
COLLECTION = pathlib.Path(__file__).resolve().parents[4]
MACHINE_ID = pathlib.Path("/etc/machine-id")


def machine() -> str:
    """Returns a name for this boot of this machine or container, within which a process number is valid."""
    try:
        boot = (PROC / "sys/kernel/random/boot_id").read_text("ascii").strip()
        return f"{boot} {os.readlink(PROC / 'self/ns/pid')}"
    except OSError:
        return machine_without_proc()


def machine_without_proc() -> str:
    """Returns the machine's name with a random one, since two laptops may have the same. Empty if that fails."""
    cache = os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")
    link = pathlib.Path(cache, "corrente", "machine")
    try:
        link.parent.mkdir(0o700, parents=True, exist_ok=True)
        # A link is there whole or not at all, also if two runs make it.
        with contextlib.suppress(FileExistsError):
            link.symlink_to(secrets.token_hex(16))
        return f"{link.readlink()} {platform.node()}"
    except OSError:
        return ""


def computer() -> str:
    """Returns a name of this machine that outlasts a reboot. Empty where it has none, as in most containers."""
    try:
        name = MACHINE_ID.read_text("ascii").strip()
    except OSError:
        return ""
    # Without the boot's ID, a reboot cannot be told.
    return f"{name} {platform.node()}" if name and (PROC / "sys/kernel/random/boot_id").exists() else ""


def is_gone(holder: dict[str, t.Any]) -> bool:
    """Tells whether a holder's process ran on this machine and has ended, also if its number is used again."""
    if not machine():
        return False
    if holder["machine"] == machine():
        return bool(started(holder["pid"]) != holder["pid_started"])
    # Nothing has outlived a new start of the machine.
    return bool(computer() and holder.get("computer") == computer() and holder["machine"].split()[:1] != machine().split()[:1])


def person() -> dict[str, str]:
    return {"user": os.environ.get("SUDO_USER") or getpass.getuser(), "controller": platform.node()}


def name(variables: t.Mapping[str, t.Any]) -> str:
    """Returns the person's name, from AWX, GitHub or Git if possible. Logins such as `deploy` are shared."""
    given = variables.get("awx_user_name") or os.environ.get("GITHUB_TRIGGERING_ACTOR")
    return str(given or git(".", "config", "user.name").strip() or person()["user"])


def version() -> str:
    """Returns the collection's version, from galaxy.yml in a checkout or MANIFEST.json in an installation."""
    for file in (COLLECTION / "galaxy.yml", COLLECTION / "MANIFEST.json"):
        text = file.read_text("utf-8") if file.exists() else ""
        if found := re.search(r'(?:^version|"version"): "?([^"\s]+)', text, re.MULTILINE):
            return found[1]
    return ""


def process(pid: int) -> int:
    """Returns the process that lives as long as the run: a command that has started the playbook, or else this one."""
    return int(os.environ.get(HELD_BY) or pid)


def described(pid: int, variables: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Returns the option `holder` of the module rollout_lock."""
    pid = process(pid)
    own = {"machine": machine(), "computer": computer(), "pid": pid, "pid_started": started(pid)}
    return {**person(), "person": name(variables), "version": version(), **own}


def new_run() -> str:
    return f"{time.strftime('%Y%m%dT%H%M%S', time.gmtime())}-{secrets.token_hex(2)}"


def notes_directory() -> str:
    return os.environ.get(NOTED_IN) or run_directory()


def note_of(run: str) -> pathlib.Path:
    """Returns the file that exists from when a run has the lock until it gives the lock up itself.

    The heartbeat is in another process than the release. The lock hosts refuse it alike after a release and a takeover.
    """
    return pathlib.Path(notes_directory(), f"lock-{hashlib.sha256(run.encode()).hexdigest()[:16]}")


def ask_for_lock(
    ask: t.Callable[[dict[str, t.Any]], t.Mapping[str, t.Any]],
    given: dict[str, t.Any],
) -> dict[str, t.Any]:
    """Runs the module by ``ask``, and replaces a holder that has died on this controller."""
    answer = ask(given)
    if answer.get("refused") and given.get("state", "taken") == "taken" and is_gone(answer["held_by"]):
        answer = ask({**given, "dead": answer["held_by"]["run"]})
    return dict(answer)
