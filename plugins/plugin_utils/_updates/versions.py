# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which tags of an image are newer, and which of them a policy allows. Pure."""

from __future__ import annotations

import re
import typing as t

# How many leading numbers of the version each policy keeps. `digest` keeps all.
KEPT = {"patch": 2, "minor": 1}
# Their major version is one number. MariaDB, MySQL, MongoDB and others have two.
SHORT_MAJOR = re.compile("postgres|postgis")


class Version(t.NamedTuple):
    """Only tags of one ``shape`` are compared, so 1.4.2-alpine leads neither to 1.5 nor to 1.4.3-rc1."""

    numbers: tuple[int, ...]
    shape: str


def version_of(tag: str) -> Version:
    if found := re.fullmatch(r"([A-Za-z_-]*)([0-9]+(?:\.[0-9]+)*)([-_].*)?", tag):
        numbers = tuple(map(int, found[2].split(".")))
        return Version(numbers, f"{found[1]} {len(numbers)} {found[3]}")
    return Version((), tag)


def major_length(repository: str) -> int:
    """Of a database."""
    return 1 if SHORT_MAJOR.search(repository.rpartition("/")[2]) else 2


def kept_numbers(version: Version, policy: str, major: int) -> int:
    """``major`` is 0 unless it is a database. Before version 1, a minor version may change anything."""
    if policy not in KEPT:
        return len(version.numbers)
    return major or (2 if version.numbers[:1] == (0,) else KEPT[policy])


def newer(tag: str, tags: t.Iterable[str], policy: str, major: int = 0) -> tuple[list[str], list[str]]:
    """Those within the policy, and the others. The newest come first."""
    own, versions = version_of(tag), {each: version_of(each) for each in tags}
    found = [each for each, other in versions.items() if other.shape == own.shape and other.numbers > own.numbers]
    found.sort(key=versions.__getitem__, reverse=True)
    kept = kept_numbers(own, policy, major)
    allowed = [each for each in found if versions[each].numbers[:kept] == own.numbers[:kept]]
    return allowed, [each for each in found if each not in allowed]


def series_of(tag: str, own: str) -> str:
    """Up to the first number that differs. People hear once of each series that the policy leaves to them."""
    found = []
    for number, before in zip(version_of(tag).numbers, version_of(own).numbers, strict=True):
        found.append(str(number))
        if number != before:
            break
    return ".".join(found)
