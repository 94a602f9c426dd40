# SPDX-License-Identifier: GPL-3.0-or-later
"""What the makers of the frozen data share."""

from __future__ import annotations

import pathlib
import subprocess
import typing as t

from frozen_formats import archive


def pack(number: int, part: str, folder: pathlib.Path, *names: str, without: t.Iterable[str] = ()) -> None:
    """Writes the archive of one part of a format."""
    options = ["--sort=name", "--owner=0", "--group=0", *(f"--exclude={pattern}" for pattern in without)]
    subprocess.run(["tar", "-cJf", archive(number, part), *options, "-C", folder, *names], check=True)


def recovery_key(folder: pathlib.Path) -> str:
    """Writes a throw-away age key to recovery-key.txt, and returns its public part."""
    subprocess.run(["age-keygen", f"--output={folder}/recovery-key.txt"], capture_output=True, check=True)
    return subprocess.check_output(["age-keygen", "-y", folder / "recovery-key.txt"], text=True).strip()
