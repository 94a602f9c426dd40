# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What changed between two versions of configuration files, in words for a plan. Pure, without any I/O.

Files are read by their indentation and not by a parser of their format: a host has no YAML library, and what is said here informs.
Little is decided by it: only_scales, _release.RENEWED and update.refused of a tier's descriptor.

Private to this collection.
"""

from __future__ import annotations

import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import MAX_DIFF_BYTES, TreeFile, changed_lines

# Names of files that consist of keys and values; of all others only the number of changed lines is told.
SETTINGS = (".yml", ".yaml", ".conf", ".cfg", ".ini", ".env", ".properties")
# Changes of one file that are told, and characters of a value.
SHOWN = 3
LONGEST = 40

# "key: value" with the colon before a blank or the end, so that "./data:/data" and addresses are no keys; "key = value" and "key value".
YAML_KEY = re.compile(r"""^["']?([\w./${}-]+)["']?:(?:\s+(.*))?$""")
PLAIN_KEY = re.compile(r"^([\w./-]+)(?:\s*=\s*|\s+)(.*)$")
# In a key, or in a value that is a list of further keys. Rather a harmless value too many is left out.
SECRET_WORD = re.compile(r"pass|pwd|secret|token|credential|private|auth|key|salt|hash|cookie|\buser\b", re.IGNORECASE)
# A password in a URL, or as an access list of Redis has it.
SECRET_VALUE = re.compile(r"://[^/\s@]*:[^/\s@]*@|(^|\s)[>#]\S")
DIGEST = re.compile(r"^(?:.*/)?([\w.-]+?)(?::([\w.-]+))?@sha256:([0-9a-f]{64})$")
VOLUME = re.compile(r"""^\s*- ["']?(?:\.\./)+((?:[\w-]+/)?data/[\w.-]+):""", re.MULTILINE)
# By file, the lines that the role app writes for its second and later containers.
FURTHER_CONTAINERS = {
    "compose.yml": re.compile(rb"(?m)^  app\d+:\n(?:    .*\n)+"),
    "config/proxy/inbound.cfg": re.compile(rb"(?m)^    server app\d+ .*\n"),
}

Keys = t.Dict[str, t.List[str]]


def keys_of(text: str) -> Keys:
    """Dotted keys and all their values, in the order of the file. An item of a list is a value of the list's key."""
    found: Keys = {}
    above: list[tuple[int, str]] = []
    for line in text.splitlines():
        words = line.strip()
        if not words or words.startswith(("#", ";", "---")):
            continue
        indent = len(line) - len(line.lstrip())
        # YAML allows the items of a list to stand as far left as its key.
        item = words.startswith("- ")
        while above and (indent < above[-1][0] or (indent == above[-1][0] and not item)):
            above.pop()
        if item:
            words, indent = words[2:].strip(), indent + 2
        prefix = above[-1][1] + "." if above else ""
        match = YAML_KEY.match(words)
        if match and not match.group(2):
            above.append((indent, prefix + match.group(1)))
            continue
        match = match or (None if item else PLAIN_KEY.match(words))
        key, value = (prefix + match.group(1), match.group(2)) if match else (prefix.rstrip("."), words)
        found.setdefault(key, []).append(value.strip().strip("\"'"))
    return found


def describe_tree(before: t.Iterable[TreeFile], after: t.Sequence[TreeFile]) -> list[str]:
    """Reasons that name what changed in a tree, file by file. Of secrets they say only that they did."""
    left = {item.path: item.content for item in before}
    reasons = []
    for item in after:
        old = left.pop(item.path, None)
        if old is None:
            reasons.append(f"{item.path}: new")
        elif old != item.content:
            reasons.extend([f"{item.path}: changed"] if item.secret else describe(item.path, old, item.content))
    return reasons + [f"{path}: removed" for path in sorted(left)]


def only_scales(before: t.Iterable[TreeFile], after: t.Iterable[TreeFile]) -> bool:
    """Whether two releases of an application differ in nothing but the number of its containers."""

    def with_one_container(files: t.Iterable[TreeFile]) -> dict[str, bytes]:
        found = {item.path: item.content for item in files}
        for path, pattern in FURTHER_CONTAINERS.items():
            found[path] = pattern.sub(b"", found.get(path, b""))
        return found

    old, new = list(before), list(after)
    composed = {item.content for item in (*old, *new) if item.path == "compose.yml"}
    return len(composed) == 2 and with_one_container(old) == with_one_container(new)


def volumes_left(before: t.Iterable[TreeFile], after: t.Iterable[TreeFile]) -> list[str]:
    """Reasons that name the directories of data that a release no longer mounts."""

    def mounted(files: t.Iterable[TreeFile]) -> set[str]:
        return {name for item in files if item.path == "compose.yml" for name in VOLUME.findall(item.content.decode("utf-8", "replace"))}

    return [f"loses the volume {name}, whose files stay on the host" for name in sorted(mounted(before) - mounted(after))]


def describe(path: str, old: bytes, new: bytes) -> list[str]:
    """Reasons that name what changed in a file, at most a few. Values of keys that look like secrets are left out.

    Not to be called for secret files.
    """
    if not path.endswith(SETTINGS) or max(len(old), len(new)) > MAX_DIFF_BYTES:
        return [f"{path}: {changed_lines(old, new)} lines"]
    before, after = (keys_of(content.decode("utf-8", "replace")) for content in (old, new))
    images, moved, changes = [], [], []
    for key in dict.fromkeys([*after, *before]):
        gone = [value for value in before.get(key, []) if value not in after.get(key, [])]
        come = [value for value in after.get(key, []) if value not in before.get(key, [])]
        name = key[len("services.") :] if key.startswith("services.") else key
        if not gone and not come:
            if before[key] != after[key] and sorted(before[key]) == sorted(after[key]):
                moved.append(f"{name} in another order")
            continue
        if path == "compose.yml" and name.endswith(".image") and gone and come:
            images.append(f"image {name[: -len('.image')]} {change(gone, come)}")
        elif any(map(SECRET_WORD.search, [key, *gone, *come])) or any(map(SECRET_VALUE.search, gone + come)):
            changes.append(f"{name} changed")
        else:
            changes.append(f"{name} {change(gone, come)}".strip())
    # First, as a plan refuses some of these (update.refused of a descriptor).
    changes = moved + changes
    if not images and not changes:
        return [f"{path}: {changed_lines(old, new)} lines"]
    more = [f"and {len(changes) - SHOWN} more"] if len(changes) > SHOWN else []
    return images + ([f"{path}: {', '.join(changes[:SHOWN] + more)}"] if changes else [])


def change(gone: t.Sequence[str], come: t.Sequence[str]) -> str:
    """Old and new value; of an image the beginning of its digest, and its tag where that differs."""
    if len(gone) == 1 and len(come) == 1:
        matches = DIGEST.match(gone[0]), DIGEST.match(come[0])
        if matches[0] and matches[1]:
            tags = matches[0].group(2), matches[1].group(2)
            if all(tags) and tags[0] != tags[1]:
                return f"{tags[0]} ({matches[0].group(3)[:12]}) -> {tags[1]} ({matches[1].group(3)[:12]})"
            return f"{matches[0].group(3)[:12]} -> {matches[1].group(3)[:12]}"
        return f"{short(gone[0])} -> {short(come[0])}"
    parts = [f"without {short(value)}" for value in gone] + [f"with {short(value)}" for value in come]
    return " ".join(parts)


def short(value: str) -> str:
    if not value:
        return "(empty)"
    return value if len(value) <= LONGEST else value[: LONGEST - 3] + "..."
