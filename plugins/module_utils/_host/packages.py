# SPDX-License-Identifier: GPL-3.0-or-later
"""Installs the packages of a new host in the background, while the run does other things.

It only saves time. What it fails to install is installed by the role that needs it, which then reports the error.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import fcntl
import glob
import pathlib
import subprocess
import typing as t

from .maintenance import ENVIRONMENT, KEEP, UNFINISHED

# A reboot ends the installation, and empties this directory.
RUN = "/run"
# The arguments are the lock of the batch before, a file of presets, and apt's command.
SCRIPT = 'before=$1 presets=$2; shift 2; flock --shared "$before" true; "$@"; rm -f "$presets"'
APT = ("apt-get", "install", "--yes", "--quiet", "--no-install-recommends", "--no-remove", "--no-upgrade")
OPTIONS = ("DPkg::Lock::Timeout=120", "Dpkg::Use-Pty=0", *(f"Dpkg::Options::={option}" for option in KEEP))


class Wanted(t.TypedDict):
    names: list[str]
    # By package, the units that it must neither enable nor start, since they have no settings or firewall yet.
    idle: dict[str, list[str]]


def missing(names: t.Iterable[str]) -> list[str]:
    """A name with a version or a pattern counts as missing, since only apt can judge it."""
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


@dataclasses.dataclass(frozen=True)
class Batch:
    """One call of apt. Its file lists the packages, and is locked until the call has ended."""

    file: pathlib.Path

    def is_running(self) -> bool:
        with self.file.open() as stream:
            try:
                fcntl.flock(stream, fcntl.LOCK_SH | fcntl.LOCK_NB)
            except BlockingIOError:
                return True
        return False

    def wait(self) -> None:
        with self.file.open() as stream:
            fcntl.flock(stream, fcntl.LOCK_SH)

    def names(self) -> list[str]:
        return self.file.read_text(encoding="utf-8").split()


class Installation:
    def __init__(self, run: str = RUN) -> None:
        self.folder = pathlib.Path(run, "platform-packages")
        self.presets = pathlib.Path(run, "systemd", "system-preset")

    def batches(self) -> list[Batch]:
        return [Batch(file) for file in sorted(self.folder.glob("*.names"))]

    def begin(self, batches: t.Sequence[Wanted], environment: t.Mapping[str, str]) -> list[str]:
        """Returns the packages that are on their way. The installation of a killed run goes on instead."""
        if any(batch.is_running() for batch in self.batches()):
            return []
        begun: list[str] = []
        before = pathlib.Path("/dev/null")
        for number, wanted in enumerate(batches):
            if names := [name for name in missing(wanted["names"]) if name not in begun]:
                units = [unit for name in names for unit in wanted["idle"].get(name, ())]
                before = self.start(number, names, units, before, environment)
                begun += names
        return begun

    def start(
        self,
        number: int,
        names: list[str],
        units: list[str],
        before: pathlib.Path,
        environment: t.Mapping[str, str],
    ) -> pathlib.Path:
        """Debian's packages obey systemd's presets when they are first installed."""
        self.folder.mkdir(0o700, exist_ok=True)
        self.presets.mkdir(parents=True, exist_ok=True)
        file, presets = self.folder / f"{number}.names", self.presets / f"00-platform-{number}.preset"
        presets.write_text("".join(f"disable {unit}\n" for unit in units), encoding="utf-8")
        apt = [*APT, *(f"--option={option}" for option in OPTIONS), "--", *names]
        # The run does not wait for a later batch until the members have started.
        apt = ["nice", "--adjustment=19", *apt] if number else apt
        with file.open("w", encoding="utf-8") as lock, file.with_suffix(".log").open("w") as log:
            fcntl.flock(lock, fcntl.LOCK_EX)
            print(*names, file=lock, flush=True)
            subprocess.Popen(
                ["/bin/sh", "-c", SCRIPT, "platform-packages", before, presets, *apt],
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                pass_fds=[lock.fileno()],
                start_new_session=True,
                cwd="/",
                env={**environment, **ENVIRONMENT},
            )
        return file

    def wait_for(self, names: t.Sequence[str]) -> list[str]:
        """Returns those that are still missing. If there are any, apt is free."""
        for batch in self.batches():
            if set(names) & set(batch.names()):
                batch.wait()
        if missing(names):
            for batch in self.batches():
                batch.wait()
        return missing(names)
