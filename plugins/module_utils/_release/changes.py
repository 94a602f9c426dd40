# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What changed between two versions of configuration files, in words for a plan. Pure, without any I/O.

Files are read by their indentation and not by a parser of their format: a host has no YAML library, and what is said here informs.
Little is decided by it: only_scales, the kind of a change, and update.refused of a tier's descriptor.

Private to this collection.
"""

from __future__ import annotations

import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import MAX_DIFF_BYTES, TreeFile, changed_lines

from .model import CERTIFICATE, INVENTORY, OTHER, PROXY, Change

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
# The labels that change with a certificate or an authority that a server reads at its start.
RENEWED = ("labels.novacorrente.ca", "labels.novacorrente.certificate")
INVENTORY_SECRETS = ("secrets/shared/", "secrets/mounted/", "secrets/external/")
# What the short wording leaves out: files and keys that only follow from another change, and beginnings of names.
FOLLOWING = re.compile(r"(before_\w+|after_\w+|smoke_test|job)\.yml|secrets/proxy/.*|proxy.environment.PLATFORM_IMAGE")
OBVIOUS = re.compile(r"^(app\d*(\.environment\.|\.|$)|secrets/shared/(env|files)/)")
# The key of an application's variable, with the number of a further container. A secret one is a file instead.
VARIABLE = re.compile(r"(?:services\.)?app(\d*)\.environment\.(.+)")
SECRET_VARIABLES = "secrets/shared/env/"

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


def describe_tree(before: t.Iterable[TreeFile], after: t.Sequence[TreeFile]) -> list[Change]:
    """Names what changed in a tree, file by file, and each variable once. Of secrets it says only that they did."""
    left, new = {item.path: item.content for item in before}, {item.path: item.content for item in after}
    was, now = (variables_of(files.get("compose.yml", b"")) for files in (left, new))
    differing = {name for name in {*was, *now} if was.get(name) != now.get(name)}
    # These have become a secret, or have stopped being one.
    moved = {SECRET_VARIABLES + name: name for name in differing if SECRET_VARIABLES + name in left.keys() ^ new.keys()}
    changes = []
    for item in after:
        old = left.pop(item.path, None)
        if old is None:
            changes.append(of_file(item.path, "now a secret" if item.path in moved else "new"))
        elif old != item.content and item.secret:
            changes.append(of_file(item.path, "changed"))
        elif old != item.content:
            told = moved.values() if item.path == "compose.yml" else differing
            changes += describe(item.path, old, item.content, told)
    return changes + [of_file(path, "now a plain variable" if path in moved else "removed") for path in sorted(left)]


def variables_of(compose_file: bytes) -> Keys:
    """Returns the plain variables of an application by name."""
    keys = keys_of(compose_file.decode("utf-8", "replace"))
    return {match[2]: keys[match[0]] for match in map(VARIABLE.fullmatch, keys) if match and not match[1]}


def of_file(path: str, full: str, short: str = "") -> Change:
    shown = "" if FOLLOWING.fullmatch(path) else f"{OBVIOUS.sub('', path)}: {short or full}"
    return Change(f"{path}: {full}", shown, INVENTORY if path.startswith(INVENTORY_SECRETS) else OTHER)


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


def volumes_left(before: t.Iterable[TreeFile], after: t.Iterable[TreeFile]) -> list[Change]:
    """Names the directories of data that a release no longer mounts."""

    def mounted(files: t.Iterable[TreeFile]) -> set[str]:
        return {name for item in files if item.path == "compose.yml" for name in VOLUME.findall(item.content.decode("utf-8", "replace"))}

    lost = sorted(mounted(before) - mounted(after))
    return [Change.of(f"loses the volume {name}, whose files stay on the host", INVENTORY) for name in lost]


def describe(path: str, old: bytes, new: bytes, told: t.Collection[str] = ()) -> list[Change]:
    """Names what changed in a file that is no secret: each image, and a few of the other settings.

    It leaves out the variables that are ``told`` elsewhere, and those of an application's further containers.
    """
    before: Keys = {}
    after: Keys = {}
    if path.endswith(SETTINGS) and max(len(old), len(new)) <= MAX_DIFF_BYTES:
        before, after = (keys_of(content.decode("utf-8", "replace")) for content in (old, new))
    images, moved, settings, has_repeats = [], [], [], False
    for key in dict.fromkeys([*after, *before]):
        was, now = before.get(key, []), after.get(key, [])
        name = key[len("services.") :] if key.startswith("services.") else key
        variable = VARIABLE.fullmatch(key)
        if variable and (variable[1] or variable[2] in told):
            has_repeats |= was != now
        elif set(was) == set(now):
            if was != now and sorted(was) == sorted(now):
                moved.append(of_setting(name or "lines", "in another order"))
        elif path == "compose.yml" and name.endswith(".image") and len(was) == len(now) == 1:
            images.append(of_image(name[: -len(".image")], was[0], now[0]))
        elif name.endswith(RENEWED) and len(was) == len(now) == 1:
            settings.append(Change(f"{name} {replaced(was[0], now[0])[0]}", "another certificate", CERTIFICATE))
        else:
            settings.append(of_setting(name or "lines", *wordings(name, was, now)))
    # First, as a plan refuses some of these (update.refused of a descriptor).
    settings = moved + settings
    if not settings and has_repeats:
        return images
    if not settings:
        return images or [of_file(path, f"{changed_lines(old, new)} lines", "changed")]
    full, brief = a_few(each.full for each in settings), a_few(each.short for each in settings)
    if path != "compose.yml":
        return [of_file(path, full, brief)]
    return [*images, Change(f"{path}: {full}", brief, settings[0].kind if len(settings) == 1 else OTHER)]


def a_few(texts: t.Iterable[str]) -> str:
    """Joins the first of the different texts. The containers of an application have the same short ones."""
    found = list(dict.fromkeys(filter(None, texts)))
    more = [f"and {len(found) - SHOWN} more"] if len(found) > SHOWN else []
    return ", ".join(found[:SHOWN] + more)


def of_setting(name: str, full: str, short: str = "") -> Change:
    shown = "" if FOLLOWING.fullmatch(name) else f"{OBVIOUS.sub('', name)} {short or full}"
    return Change(f"{name} {full}", shown)


def wordings(name: str, was: t.Sequence[str], now: t.Sequence[str]) -> tuple[str, str]:
    """Says how the values of a key changed, in full and in short. What looks like a secret is left out."""
    gone, come = [value for value in was if value not in now], [value for value in now if value not in was]
    if not name or any(map(SECRET_WORD.search, [name, *gone, *come])) or any(map(SECRET_VALUE.search, gone + come)):
        return "changed", "changed"
    if len(gone) == len(come) == 1:
        return replaced(gone[0], come[0])
    dropped, added = (", ".join(map(clipped, values)) for values in (gone, come))
    if not now:
        return f"removed (was {dropped})", "removed"
    if not was and len(now) == 1:
        return f"set to {added}", f"set to {added}"
    parts = [f"adds [{added}]" if come else "", f"drops [{dropped}]" if gone else ""]
    return " and ".join(filter(None, parts)), "changed"


def of_image(service: str, old: str, new: str) -> Change:
    full, short = replaced(old, new)
    named = f"image {OBVIOUS.sub('', service)}".rstrip()
    return Change(f"image {service} {full}", f"{named} {short}", OTHER if service == PROXY else INVENTORY)


def replaced(old: str, new: str) -> tuple[str, str]:
    """Names two values, in full and in short. An image has the beginning of its digest, and its tag if that differs."""
    first, second = DIGEST.match(old), DIGEST.match(new)
    if first and second and first[2] and second[2] and first[2] != second[2]:
        return f"{first[2]} ({first[3][:12]}) -> {second[2]} ({second[3][:12]})", f"{first[2]} -> {second[2]}"
    text = f"{first[3][:12]} -> {second[3][:12]}" if first and second else f"{clipped(old)} -> {clipped(new)}"
    return text, text


def clipped(value: str) -> str:
    if not value:
        return "(empty)"
    return value if len(value) <= LONGEST else value[: LONGEST - 3] + "..."
