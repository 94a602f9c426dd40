# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists the files that a host needs for a build. What .dockerignore names stays on the controller."""

from __future__ import annotations

import hashlib
import os
import pathlib
import posixpath
import re
import stat
import typing as t

from ...module_utils._base.files import Json, text_of
from ...module_utils._images.errors import ImageError

WILDCARDS = {"*": "[^/]*", "?": "[^/]", "**": "(.*/)?", "**/": "(.*/)?"}
# It has the private CA and all images.
STATE = "inventories/*/.platform"


class Rule(t.NamedTuple):
    """``fixed`` is the text before the first wildcard."""

    pattern: re.Pattern[str]
    ignores: bool
    fixed: str


def rule_of(line: str) -> Rule:
    text = posixpath.normpath(line.removeprefix("!").strip()).lstrip("/")
    words, parts = re.findall(r"\*\*/?|\\.|\[[^]]+\]|.", text), []
    for word in words:
        parts.append(WILDCARDS.get(word) or (word if word.startswith("[") else re.escape(word[-1])))
    if words[-1:] == ["**"]:
        parts[-1] = ".*"
    # Docker reads `**.log` as any path with that end.
    if re.fullmatch(r"\*\*[^/*?[\\][^*?[\\]*", text):
        parts[0] = ".*"
    try:
        pattern = re.compile("".join(parts) + "(/.*)?", re.DOTALL)
    except re.error:
        raise ImageError(f".dockerignore has {line!r}, which is no pattern") from None
    return Rule(pattern, not line.startswith("!"), re.split(r"[*?[\\]", text)[0])


def rules_of(text: str) -> list[Rule]:
    lines = text.removeprefix("\ufeff").split("\n")
    return [rule_of(line.strip()) for line in lines if line.strip() and not line.startswith("#")]


def is_ignored(name: str, rules: t.Sequence[Rule]) -> bool:
    return next((rule.ignores for rule in reversed(rules) if rule.pattern.fullmatch(name)), False)


def may_have_exceptions(folder: str, rules: t.Sequence[Rule]) -> bool:
    starts = [rule.fixed for rule in rules if not rule.ignores]
    return any(start.startswith(f"{folder}/") or f"{folder}/".startswith(start) for start in starts)


def names_in(
    context: pathlib.Path,
    rules: t.Sequence[Rule],
    folder: str = "",
    wanted: t.Callable[[str, bool], bool] = lambda _name, _is_folder: True,
) -> list[str]:
    """A directory comes before its files. One that is not ``wanted`` is not entered."""
    found = []
    for entry in sorted(os.scandir(context / folder), key=lambda each: each.name):
        name, inside = posixpath.join(folder, entry.name), []
        ignored = is_ignored(name, rules)
        if entry.is_dir(follow_symlinks=False) and (not ignored or may_have_exceptions(name, rules)):
            inside = names_in(context, rules, name, wanted) if wanted(name, True) else []
        if inside or (not ignored and (entry.is_symlink() or entry.is_dir() or entry.is_file())):
            found += [name, *inside]
    return found


def entry_of(name: str, path: pathlib.Path) -> Json:
    mode = path.lstat().st_mode
    if stat.S_ISLNK(mode):
        return {"path": name, "link": os.readlink(path)}
    entry: Json = {"path": name, "mode": stat.S_IMODE(mode)}
    if stat.S_ISREG(mode):
        with path.open("rb") as stream:
            entry["digest"] = f"sha256:{hashlib.file_digest(stream, 'sha256').hexdigest()}"
    return entry


def rules_for(context: str, dockerfile: str) -> list[Rule]:
    """A Dockerfile's own .dockerignore replaces that of the context. Raises ImageError."""
    own = f"{dockerfile}.dockerignore"
    return [*rules_of(text_of(own if os.path.isfile(own) else f"{context}/.dockerignore")), rule_of(f"**/{STATE}")]


def unreadable(error: OSError) -> ImageError:
    return ImageError(f"{error.filename} cannot be read ({error.strerror}). Add it to .dockerignore")


def listed(context: str, dockerfile: str) -> tuple[list[Json], dict[str, pathlib.Path]]:
    """The entries below `context/` and `recipe/`, and a file for each digest. Raises ImageError."""
    root, rules = pathlib.Path(context).resolve(), rules_for(context, dockerfile)
    paths = {"recipe/Dockerfile": pathlib.Path(dockerfile).resolve(), "context": root}
    try:
        paths.update({f"context/{name}": root / name for name in names_in(root, rules)})
        entries = [entry_of(name, path) for name, path in paths.items()]
    except OSError as error:
        raise unreadable(error) from None
    return entries, {entry["digest"]: paths[entry["path"]] for entry in entries if "digest" in entry}
