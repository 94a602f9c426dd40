# SPDX-License-Identifier: GPL-3.0-or-later
"""The archives in tests/frozen/data, which the released commits have written, and what is in them."""

from __future__ import annotations

import pathlib
import subprocess

from backup_host import programs

DATA = pathlib.Path(__file__).resolve().parents[1] / "frozen/data"
COMMITS = {1: "b96ef1f", 2: "4380a3c6", 3: "eeddf71b", 4: "c6f5911d", 5: "6e1bd402", 6: "8ef605b1"}


def archive(number: int, part: str) -> pathlib.Path:
    """The file with one part of a format."""
    return DATA / f"{number}-{part}.tar.xz"


def unpacked(number: int, part: str, folder: pathlib.Path, *names: str) -> pathlib.Path:
    """Unpacks one part of a format, or only these ``names`` of it, into the folder, and returns that."""
    folder.mkdir(parents=True, exist_ok=True)
    subprocess.run(["tar", "-xpf", archive(number, part), "--no-same-owner", "-C", folder, *names], check=True)
    return folder


def restore_latest(repository: pathlib.Path, password: str, folder: pathlib.Path) -> None:
    """Writes the files of a repository's last snapshot into the folder."""
    options = ["--quiet", "--no-cache", "--no-lock", f"--repo={repository}", f"--target={folder}"]
    command = [str(programs() / "restic"), "restore", "latest", *options]
    subprocess.run(command, env={"RESTIC_PASSWORD": password}, check=True)
