# SPDX-License-Identifier: GPL-3.0-or-later
"""Programs that tests fetch once into .cache, also when several pytest workers ask at the same time."""

from __future__ import annotations

import fcntl
import pathlib
import shutil
import subprocess
import typing as t

import pytest

CACHE = pathlib.Path(__file__).resolve().parents[2] / ".cache"


def cached(name: str, fill: t.Callable[[pathlib.Path], object]) -> pathlib.Path:
    """The directory of this name. ``fill`` creates it, unless an earlier call has completed."""
    folder = CACHE / name
    CACHE.mkdir(exist_ok=True)
    with (CACHE / f"{name}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (folder / "whole").exists():
            shutil.rmtree(folder, ignore_errors=True)
            fill(folder)
            (folder / "whole").touch()
    return folder


def from_conda(package: str) -> pathlib.Path:
    """The directory with the programs of a package of conda-forge, given as NAME=VERSION."""

    def create(prefix: pathlib.Path) -> None:
        if not shutil.which("micromamba"):
            pytest.skip(f"needs micromamba to fetch {package}")
        options = ["--quiet", "--yes", "--override-channels", "--channel=conda-forge", f"--prefix={prefix}"]
        subprocess.run(["micromamba", "create", *options, package], check=True)

    return cached(package.replace("=", "-"), create) / "bin"
