# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A series is a leaf certificate and its successors, which the controller has signed in advance and the host installs one after the other.

The controller always renders the first of a series. The host reads that as "the one that is in use", so a renewal is no change and is never undone.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import glob
import json
import os
import typing as t

STATE = "/var/lib/platform-certificates"
# Seconds for which a leaf is valid before it is due.
BACKDATED = 3600


@dataclasses.dataclass(frozen=True)
class Leaf:
    """A certificate and its key as PEM texts without a final line break. It is installed at ``due``; times are seconds since the epoch."""

    certificate: str
    key: str = dataclasses.field(repr=False)
    due: float
    expires: float


@dataclasses.dataclass
class Series:
    """``name`` is that of the tier, ``terms`` names the lifetimes with which the successors were signed, and ``current`` is the index of the leaf in use."""

    identity: str
    name: str
    terms: str
    leaves: list[Leaf]
    current: int = 0

    @classmethod
    def of(cls, stored: t.Mapping[str, t.Any]) -> Series:
        return cls(**{**stored, "leaves": [Leaf(**leaf) for leaf in stored["leaves"]]})

    def due(self, now: float) -> int:
        """Index of the leaf to use now. An older one comes back only if the current one is not valid yet and it is."""
        latest = max([0, *(index for index, leaf in enumerate(self.leaves) if leaf.due <= now)])
        current = self.leaves[self.current]
        if latest >= self.current:
            return latest
        # The first leaf has no time at which it is due, and lives about as long as the others.
        has_begun = latest > 0 or now >= self.leaves[0].expires - self.lifetime() - BACKDATED
        return latest if has_begun and now < current.due - BACKDATED else self.current

    def lifetime(self) -> float:
        return max(leaf.expires - leaf.due for leaf in self.leaves[1:])

    def occurs_in(self, content: bytes) -> bool:
        return any(leaf.certificate.encode() in content for leaf in self.leaves)

    def replace(self, content: bytes, index: int) -> bytes:
        """The content with the leaf ``index`` in place of any other of the series."""
        wanted = self.leaves[index]
        for leaf in self.leaves:
            content = content.replace(leaf.certificate.encode(), wanted.certificate.encode()).replace(leaf.key.encode(), wanted.key.encode())
        return content


def series_path(identity: str) -> str:
    return os.path.join(STATE, "series", f"{identity}.json")


def stored_series() -> list[Series]:
    """The series of this host. Only root sees any."""
    found = []
    for path in sorted(glob.glob(series_path("*"))):
        with open(path, encoding="utf-8") as stream:
            found.append(Series.of(json.load(stream)))
    return found


def holds_pem(content: bytes) -> bool:
    return b"-----BEGIN " in content


def with_current(content: bytes) -> bytes:
    """The content with the certificates and keys that the host uses now."""
    for series in stored_series() if holds_pem(content) else []:
        content = series.replace(content, series.current)
    return content


def with_first(content: bytes) -> bytes:
    """The content as the controller renders it, which stays the same over renewals."""
    for series in stored_series() if holds_pem(content) else []:
        content = series.replace(content, 0)
    return content
