# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides what a build does with the files that Git ignores: most count for the image, and private ones stay out."""

from __future__ import annotations

import dataclasses
import fnmatch
import os
import pathlib
import posixpath
import re
import shutil
import typing as t

from ...module_utils._base.files import text_of
from .._apps.build import Build
from .._base.git import git
from . import build_context, dockerfile
from .checkout_gaps import listing, refuse_gaps

UNVERSIONED = (".git", ".venv", "__pycache__", "node_modules")
# They change without the sources, and can be large. They count only if the Dockerfile names them.
CACHES = (*UNVERSIONED, "venv", ".tox", ".*_cache", ".DS_Store")
# Libraries ship SQL files and sample keys that their programs need.
LIBRARIES = re.compile(r"(^|/)(node_modules|vendor|site-packages|deps)/")
PRIVATE = re.compile(
    r"(.*\.)?env|\.env[._-].+|\.envrc|\.dev\.vars|.*\.(key|p8|p12|pfx|ppk|jks|keystore|kdbx|tfstate|tfvars)"
    r"|id_(rsa|dsa|ecdsa|ed25519)|\.(netrc|pgpass|pypirc|git-credentials)|(secrets?|credentials)(\.(ya?ml|json|toml))?"
    r"|.*\.(dump|dmp|pgdump|backup|bak|rdb|bson|archive|db|sqlite3?)(-wal|-journal|\.(gz|bz2|xz|zst|zip))?"
    r"|.*\.sql\.(gz|bz2|xz|zst|zip)|(.*[._-])?(dump|backup)s?([._-].*)?\.(tar|tgz|gz|zip)",
    re.IGNORECASE,
)
SAMPLE = re.compile(r"[._-](example|sample|template|dist)$", re.IGNORECASE)
# For files whose name does not tell.
READ = (".sql", ".pem", ".json", ".txt", "")
PRIVATE_CONTENT = re.compile(
    rb"-----BEGIN [A-Z ]*PRIVATE KEY-----(\s|\\n)+[\w+/:, -]{20}|\APGDMP|\ASQLite format|_authToken=[^$\s]"
    rb"|-- (PostgreSQL database|MySQL|MariaDB) (cluster )?dump"
)


@dataclasses.dataclass
class Ignored:
    """Holds the files that Git ignores and the Dockerfile would copy, by their path in the context."""

    counted: list[str] = dataclasses.field(default_factory=list)
    left_out: list[str] = dataclasses.field(default_factory=list)


def listed_by_git(folder: str) -> set[str]:
    """Returns the names that Git does not ignore. There are none outside a repository."""
    return set(git(folder, "ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0")) - {"", "./"}


def files_in(folder: str) -> list[str]:
    """Those that Git does not ignore."""
    found = []
    for name in sorted(listed_by_git(folder) or set(os.listdir(folder)) - set(UNVERSIONED)):
        path = os.path.normpath(os.path.join(folder, name))
        # Git lists a submodule as a directory.
        found += files_in(path) if os.path.isdir(path) and not os.path.islink(path) else [path]
    return found


def is_read(name: str, sources: t.Iterable[str], is_folder: bool = False) -> bool:
    """Tells whether a source takes a path, or a part of a folder."""
    parts = name.split("/")
    for source in sources:
        # In `COPY --parents`, ** stands for any depth.
        wanted = [] if source == "." else source.partition("**")[0].split("/")
        if (is_folder or len(wanted) <= len(parts)) and all(map(fnmatch.fnmatchcase, parts, filter(None, wanted))):
            return True
    return False


def is_private(context: str, name: str, is_among_sources: bool) -> bool:
    """Tells whether an ignored file is a .env file, a dump or a key. Compilers copy migrations to ignored folders."""
    base, path = posixpath.basename(name), os.path.join(context, name)
    if LIBRARIES.search(name) or SAMPLE.search(base):
        return False
    suffix = posixpath.splitext(base)[1].lower()
    if PRIVATE.fullmatch(base) or (suffix == ".sql" and (is_among_sources or re.search("(?i)dump|backup", name))):
        return True
    if suffix not in READ or os.path.islink(path):
        return False
    with open(path, "rb") as stream:
        return bool(PRIVATE_CONTENT.search(stream.read(8192)))


def checked(build: Build, context: str, file: str, known: t.Iterable[str]) -> Ignored:
    """Returns what the Dockerfile ``file`` copies beside the paths that are ``known`` to Git.

    Raises ImageError, also if the checkout lacks what it copies.
    """
    sources = dockerfile.sources_of(text_of(file), build.args, build.target)
    rules = build_context.rules_for(context, file)

    def is_wanted(name: str, is_folder: bool) -> bool:
        is_sent = not build_context.is_ignored(name, rules)
        is_sent = is_sent or (is_folder and build_context.may_have_exceptions(name, rules))
        return is_sent and is_read(name, sources, is_folder)

    refuse_gaps(context, is_wanted)
    named = {part for source in sources for part in source.split("/")}
    caches = [build_context.rule_of(f"**/{name}") for name in CACHES if name not in named]
    # Without Git, nothing shows that a private file is meant to be shared.
    versioned = {os.path.relpath(path, context) for path in known} if listed_by_git(context) else set()
    parents = {str(folder) for name in versioned for folder in pathlib.PurePosixPath(name).parents}
    folders, found = {"" if folder == "." else folder for folder in parents}, Ignored()
    try:
        for name in build_context.names_in(pathlib.Path(context), [*rules, *caches], wanted=is_wanted):
            path = os.path.join(context, name)
            if name not in versioned and (os.path.islink(path) or os.path.isfile(path)) and is_read(name, sources):
                stays_out = name not in sources and is_private(context, name, posixpath.dirname(name) in folders)
                (found.left_out if stays_out else found.counted).append(name)
    except OSError as error:
        raise build_context.unreadable(error) from None
    return found


def notice_of(left_out: t.Sequence[str]) -> str:
    return (
        f"The image will not have these files, which are not in Git and look private: {listing(left_out)}. "
        "If it needs one, copy it by its name in the Dockerfile. Add the others to .dockerignore"
    )


def copy_without(left_out: t.Sequence[str], context: str, file: str, target: pathlib.Path) -> None:
    """Makes a context without these files. Not every builder reads a second .dockerignore. Raises ImageError."""
    root, folders = pathlib.Path(context).resolve(), []
    target.mkdir()
    try:
        for name in sorted(set(build_context.names_in(root, build_context.rules_for(context, file))) - set(left_out)):
            original, new = root / name, target / name
            if original.is_dir() and not original.is_symlink():
                new.mkdir()
                folders.append(name)
                continue
            try:
                os.link(original, new, follow_symlinks=False)
            except (OSError, NotImplementedError):
                shutil.copy2(original, new, follow_symlinks=False)
        for name in folders:
            shutil.copystat(root / name, target / name)
    except OSError as error:
        raise build_context.unreadable(error) from None
