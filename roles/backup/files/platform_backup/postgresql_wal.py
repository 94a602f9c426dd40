# SPDX-License-Identifier: GPL-3.0-or-later
"""Which files of PostgreSQL's write-ahead log lead from one position to another, across failovers. Pure.

A position is a number of bytes. A failover begins a new timeline, whose history file lists where each earlier one ended.
"""

from __future__ import annotations

import re
import typing as t

SEGMENT = 16 * 2**20
FILE = re.compile(r"([0-9A-F]{8})([0-9A-F]{8})([0-9A-F]{8})(\.partial)?")
# Each earlier timeline with the position at which it ended.
History = t.Sequence[tuple[int, int]]


def position(text: str) -> int:
    high, low = text.split("/")
    return int(high, 16) << 32 | int(low, 16)


def spelled(at: int) -> str:
    return f"{at >> 32:X}/{at & 0xFFFFFFFF:X}"


def history_file(timeline: int) -> str:
    return f"{timeline:08X}.history"


def history_of(text: str) -> History:
    rows = [line.split() for line in text.splitlines() if line[:1].isdigit()]
    return [(int(row[0]), position(row[1])) for row in rows]


def number_of(name: str) -> int | None:
    """The number of the segment in a file; None for other files."""
    found = FILE.fullmatch(name)
    return (int(found[2], 16) << 8) + int(found[3], 16) if found else None


def needed(begin: int, end: int, timeline: int, history: History) -> list[str]:
    """The segments that a recovery reads. The one in which a timeline ends is read from the next timeline, which has a copy of its first part."""
    names = []
    for number in range(begin // SEGMENT, (end - 1) // SEGMENT + 1):
        line = next((earlier for earlier, ended in history if number < ended // SEGMENT), timeline)
        names.append(f"{line:08X}{number >> 8:08X}{number & 0xFF:08X}")
    return names


def reached(chain: t.Mapping[str, t.Any], files: t.Iterable[str]) -> dict[str, t.Any]:
    """The chain as far as its files go. A run that was killed has collected more than the manifest says, and has moved the slot."""
    found = [(number + (not name.endswith(".partial")), int(name[:8], 16)) for name in files if (number := number_of(name)) is not None]
    following, timeline = max(found, default=(0, 0))
    return {**chain, "position": following * SEGMENT, "timeline": timeline} if following * SEGMENT > chain["position"] else dict(chain)


def break_in(chain: t.Mapping[str, t.Any], server: t.Mapping[str, t.Any]) -> str:
    """Why the server's log does not continue what has been collected; nothing where it does. `kept` is the oldest position that its slot keeps."""
    if server["system"] != chain["system"]:
        return "the cluster is a new one"
    ended = dict(server["history"]).get(chain["timeline"], -1)
    if server["timeline"] != chain["timeline"] and ended < chain["position"]:
        return "a failover has discarded the end of the log"
    if server["kept"] is None or server["kept"] // SEGMENT > chain["position"] // SEGMENT:
        return "the server no longer keeps the log since the last backup"
    return ""
