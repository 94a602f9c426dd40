# SPDX-License-Identifier: GPL-3.0-or-later
"""Installs the packages of a new host in the background, while the run does other things.

It only saves time. What it fails to install is installed by the role that needs it, which then reports the error.

Private to this collection.
"""

from __future__ import annotations

import fcntl
import glob
import os
import pathlib
import subprocess
import typing as t

from .maintenance import ENVIRONMENT, KEEP, UNFINISHED

# A reboot ends the installation, and empties this directory.
RUN = "/run"
# The arguments are a file of presets, whether to fetch the package lists, and apt's command.
SCRIPT = """presets=$1 update=$2; shift 2
{ [ "$update" = no ] || apt-get update --quiet; } && nice -n 19 "$@"
rm -f "$presets"
"""
APT = ("apt-get", "install", "--yes", "--quiet", "--no-install-recommends", "--no-remove", "--no-upgrade")
OPTIONS = ("DPkg::Lock::Timeout=120", "Dpkg::Use-Pty=0", *(f"Dpkg::Options::={option}" for option in KEEP))


def missing(names: t.Iterable[str]) -> list[str]:
    """A name with a version or a pattern counts as missing, since only apt can resolve it."""
    words = ["dpkg-query", "--show", "--showformat", "${db:Status-Status} ${Package}\n"]
    lines = subprocess.run(words, capture_output=True, text=True, check=False).stdout.splitlines()
    installed = {line.split()[1] for line in lines if line.startswith("installed ")}
    return [name for name in dict.fromkeys(names) if name not in installed]


def is_apt_ready() -> bool:
    """Whether there are package lists, and dpkg has nothing to finish."""
    if not glob.glob("/var/lib/apt/lists/*_Packages*") or glob.glob(UNFINISHED):
        return False
    audit = subprocess.run(["dpkg", "--audit"], capture_output=True, check=False)
    return not audit.returncode and not audit.stdout


class Installation:
    """One call of apt at a time. A file lists the packages that it was asked for, and is locked until it has ended."""

    def __init__(self, run: str = RUN) -> None:
        self.file = pathlib.Path(run, "platform-packages", "wanted")
        self.presets = pathlib.Path(run, "systemd", "system-preset", "00-platform.preset")

    def begin(self, names: list[str], idle: t.Mapping[str, list[str]], updates: bool = False) -> list[str]:
        """Returns the packages that are on their way. An installation that a killed run has begun ends first.

        ``idle`` has the units of a package that must not start yet. Its first installation obeys systemd's presets.
        """
        self.file.parent.mkdir(0o700, exist_ok=True)
        with self.file.open("a", encoding="utf-8") as lock, self.file.with_name("apt.log").open("a") as log:
            fcntl.flock(lock, fcntl.LOCK_EX)
            lock.write(" ".join(names) + "\n")
            lock.flush()
            if not (lacking := missing(names)):
                return []
            self.presets.parent.mkdir(parents=True, exist_ok=True)
            lines = [f"disable {unit}\n" for name in lacking for unit in idle.get(name, ())]
            self.presets.write_text("".join(lines), encoding="utf-8")
            apt = [*APT, *(f"--option={option}" for option in OPTIONS), "--", *lacking]
            subprocess.Popen(
                ["/bin/sh", "-c", SCRIPT, "platform-packages", self.presets, "yes" if updates else "no", *apt],
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                pass_fds=[lock.fileno()],
                start_new_session=True,
                cwd="/",
                env={**os.environ, **ENVIRONMENT},
            )
        return lacking

    def wait(self) -> list[str]:
        """Returns the packages that it was asked for and that are installed, when apt is free again."""
        if not self.file.exists():
            return []
        with self.file.open(encoding="utf-8") as lock:
            fcntl.flock(lock, fcntl.LOCK_SH)
            wanted = lock.read().split()
        return sorted(set(wanted) - set(missing(wanted)))
