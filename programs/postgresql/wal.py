# SPDX-License-Identifier: GPL-3.0-or-later
"""Which files of PostgreSQL's write-ahead log lead from one position to another, across failovers. Pure.

A position is a number of bytes. A failover begins a new timeline, whose history file lists where each earlier one ended.
"""

from __future__ import annotations

import dataclasses
import re
import typing as t

SEGMENT = 16 * 2**20
BLOCK = 4096
# The reason that a history file gives for a timeline that a promotion has ended, and no restore.
PROMOTION = "no recovery target specified"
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


def name_of(timeline: int, number: int) -> str:
    return f"{timeline:08X}{number >> 8:08X}{number & 0xFF:08X}"


def needed(begin: int, end: int, timeline: int, history: History) -> list[str]:
    """The segments that a recovery reads. The one in which a timeline ends is read from the next timeline, which has a copy of its first part."""
    names = []
    for number in range(begin // SEGMENT, (end - 1) // SEGMENT + 1):
        line = next((earlier for earlier, ended in history if number < ended // SEGMENT), timeline)
        names.append(name_of(line, number))
    return names


@dataclasses.dataclass(frozen=True)
class Log:
    """The end of a log. `history` is the text of its timeline's history file."""

    system: str
    timeline: int
    position: int
    history: str = ""


def shared_end(collected: Log, server: Log) -> int:
    """Up to where the server should have the same log. A failover may discard writes that nobody saw acknowledged."""
    return min(collected.position, dict(history_of(server.history)).get(collected.timeline, collected.position))


def break_in(collected: Log, stored: int, server: Log) -> str:
    """Why the server's log cannot continue the collected one; nothing if it may. The backups reach to the position `stored`."""
    if server.system != collected.system:
        return "the cluster is a new one"
    if server.timeline == collected.timeline:
        return "the server has returned to an earlier state" if server.position < collected.position else ""
    ending = [line for line in server.history.splitlines() if line.startswith(f"{collected.timeline}\t")]
    if not ending or not ending[0].endswith(PROMOTION):
        return "the cluster was restored"
    return "a failover has discarded the end of the log" if shared_end(collected, server) < stored else ""


def agree(collected: bytes, served: bytes) -> bool:
    """Whether both are the same log. A power cut of this host leaves zeros in blocks of a segment that was not complete."""
    return all(served.startswith(collected[at : at + BLOCK].rstrip(b"\0"), at) for at in range(0, len(collected), BLOCK))
