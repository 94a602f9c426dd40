# SPDX-License-Identifier: GPL-3.0-or-later
"""What Git knows of the checkout."""

from __future__ import annotations

import hashlib
import pathlib
import subprocess


def git(root: pathlib.Path, *words: str) -> str:
    return subprocess.run(["git", *words], cwd=root, capture_output=True, text=True, check=True).stdout


def hashes_of(root: pathlib.Path) -> dict[str, str]:
    """Returns by its name a hash of each file of the checkout as it is, also of those that are not committed."""
    names = git(root, "ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0")
    return {name: hashlib.sha256((root / name).read_bytes()).hexdigest() for name in names if (root / name).is_file()}


def commit_of(root: pathlib.Path) -> str:
    return git(root, "describe", "--always", "--dirty", "--abbrev=8", "--exclude=*").strip()


def changed_since(root: pathlib.Path, commit: str) -> set[str]:
    """The files that differ from where the checkout has left ``commit``, with those that are not committed."""
    base = git(root, "merge-base", commit, "HEAD").strip()
    differing = git(root, "diff", "-z", "--name-only", "--no-renames", base)
    new = git(root, "ls-files", "-z", "--others", "--exclude-standard")
    return set(filter(None, (differing + new).split("\0")))
