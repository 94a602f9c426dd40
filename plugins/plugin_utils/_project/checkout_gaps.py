# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds what Git should have brought into a checkout and has not: files of LFS, submodules, and sparse paths."""

from __future__ import annotations

import os
import typing as t

from ...module_utils._images.errors import ImageError
from .._base.git import git

POINTER, LONGEST_POINTER = b"version https://git-lfs.github.com/spec/", 1024
SUBMODULE = "160000"
LFS = "Git LFS has not fetched {}. Install Git LFS, and run `git lfs install` and `git lfs pull` in {}."
SUBMODULES = "A submodule is empty or behind: {}. Run `git submodule update --init --recursive` in {}."
SPARSE = "The sparse checkout lacks {}. Run `git sparse-checkout disable` in {}."
MOST_NAMED = 20
# Takes a path, and whether it is a directory whose files are unknown.
Wanted = t.Callable[[str, bool], bool]


def listing(names: t.Sequence[str]) -> str:
    more = len(names) - MOST_NAMED
    return ", ".join(names[:MOST_NAMED]) + (f" and {more} more" if more > 0 else "")


def is_pointer(path: str) -> bool:
    if not os.path.isfile(path) or os.path.getsize(path) > LONGEST_POINTER:
        return False
    with open(path, "rb") as stream:
        return stream.read(len(POINTER)) == POINTER


def has_commit(submodule: str, commit: str) -> bool:
    """Tells whether a submodule is at the recorded commit, or has work on top of it."""
    if not os.path.exists(os.path.join(submodule, ".git")):
        return os.path.isdir(submodule) and bool(os.listdir(submodule))
    return git(submodule, "merge-base", commit, "HEAD").strip() == commit


def gaps_in(folder: str, is_wanted: Wanted, prefix: str = "") -> list[str]:
    """Returns a sentence for each kind of gap below ``folder``. ``prefix`` is its path in the context."""
    missing: dict[str, list[str]] = {LFS: [], SUBMODULES: [], SPARSE: []}
    below = []
    for line in filter(None, git(folder, "ls-files", "-z", "-t", "--stage").split("\0")):
        facts, _tab, name = line.partition("\t")
        state, mode, commit, _stage = facts.split()
        path = os.path.join(folder, name)
        if state == "S" and not os.path.lexists(path) and is_wanted(prefix + name, mode == SUBMODULE):
            missing[SPARSE].append(name)
        elif mode == SUBMODULE and is_wanted(prefix + name, True):
            if not has_commit(path, commit):
                missing[SUBMODULES].append(name)
            elif os.path.exists(os.path.join(path, ".git")):
                below += gaps_in(path, is_wanted, f"{prefix}{name}/")
    for name in filter(None, git(folder, "ls-files", "-z", "--", ":(attr:filter=lfs)").split("\0")):
        if is_wanted(prefix + name, False) and is_pointer(os.path.join(folder, name)):
            missing[LFS].append(name)
    return [*(text.format(listing(names), folder) for text, names in missing.items() if names), *below]


def refuse_gaps(folder: str, is_wanted: Wanted) -> None:
    """Raises ImageError if the checkout lacks a path that is wanted."""
    if gaps := gaps_in(folder, is_wanted):
        raise ImageError("\n".join(["This checkout lacks files that the build needs.", *gaps]))
