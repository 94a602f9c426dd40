# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads tests/parts.yml, and decides which parts a change needs and which skips are accepted."""

from __future__ import annotations

import dataclasses
import fnmatch
import hashlib
import pathlib
import re
import typing as t

import yaml

# The parts of one lane run one after another. These two run at the same time, and ALONE after them.
SIDE_BY_SIDE = ("one-host", "beside")
ALONE = "alone"
LANES = (*SIDE_BY_SIDE, ALONE)
FILE = "tests/parts.yml"
# What users get, and the images that stand in for theirs. A change here has every part run again.
PRODUCT: tuple[str, ...] = (
    "cli",
    "examples",
    "images",
    "inventories",
    "meta",
    "playbooks",
    "plugins",
    "programs",
    "roles",
)
PRODUCT += ("ansible.cfg", "galaxy.yml", "pyproject.toml", "requirements.txt", "site.yml", "tests/images")


@dataclasses.dataclass(frozen=True)
class Part:
    """``minutes`` is its usual time. ``paths`` are patterns of the files whose change it tests."""

    name: str
    run: str
    lane: str
    minutes: float
    paths: t.Sequence[str] = ()
    rare: bool = False
    disk_gib: float = 20

    def __post_init__(self) -> None:
        if self.lane not in LANES:
            raise ValueError(f"The lane of {self.name} is '{self.lane}'. Accepted is one of {', '.join(LANES)}.")

    @property
    def time_limit(self) -> float:
        """In seconds. It leaves room for building images and for a first deployment."""
        return (2 * self.minutes + 15) * 60

    def tests(self, file: str) -> bool:
        own = [word for word in self.run.split() if word.startswith("tests/")]
        return any(is_below(file, pattern) for pattern in (*self.paths, *own))

    def sources(self, hashes: t.Mapping[str, str]) -> str:
        """Returns a hash of what its result is about: its command, the product, and its own tests and pages."""
        own = [(file, hashes[file]) for file in sorted(hashes) if is_product(file) or self.tests(file)]
        return hashlib.sha256(repr([self.run, own]).encode()).hexdigest()


def is_product(file: str) -> bool:
    return not file.endswith(".md") and any(is_below(file, folder) for folder in PRODUCT)


def is_below(file: str, pattern: str) -> bool:
    return fnmatch.fnmatchcase(file, pattern) or fnmatch.fnmatchcase(file, f"{pattern}/*")


def load(root: pathlib.Path) -> list[Part]:
    described = yaml.safe_load((root / FILE).read_text())
    return [Part(name, **keys) for name, keys in described.items()]


def with_minutes(text: str, measured: t.Mapping[str, float]) -> str:
    """Returns the text of parts.yml with other minutes for some parts. Its comments and layout stay."""
    for name, minutes in measured.items():
        key = rf"(?m)^({re.escape(name)}:\n(?:  .*\n)*?  minutes: ).*"
        text = re.sub(key, rf"\g<1>{max(1, round(minutes))}", text)
    return text


def touched(parts: t.Iterable[Part], files: t.Collection[str]) -> list[Part]:
    return [part for part in parts if any(map(part.tests, files))]


def minutes_of(parts: t.Collection[Part]) -> float:
    """The usual time of a run of these parts."""
    lanes = {lane: sum(part.minutes for part in parts if part.lane == lane) for lane in LANES}
    return max(lanes[lane] for lane in SIDE_BY_SIDE) + lanes[ALONE]


def unlisted(skipped: t.Iterable[str], accepted: t.Collection[str]) -> list[str]:
    """The skipped tests that match none of the patterns in tests/skips.yml."""
    return [test for test in skipped if not any(fnmatch.fnmatchcase(test, pattern) for pattern in accepted)]
