# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the replay of PostgreSQL's log ends.

The server stops at the first commit that is dated at or after a target time, so one commit from a clock that was ahead
would end it early. The target is therefore a position, unless the dates in the log are in order.
"""

from __future__ import annotations

import datetime
import math
import pathlib
import re
import typing as t

from ..backup_base.containers import client
from ..backup_base.order import TOLERANCE
from ..backup_base.settings import Json
from . import wal
from .client import programs_of

# Prints the commits of the log in /set. pg_waldump does not know the suffix .partial, and has no other form of output.
COMMITS = r"""
cd /tmp && for file in /set/0*; do name=${file##*/}; ln -sf "$file" "${name%.partial}"; done
TZ=UTC "$@" --path=/tmp --rmgr=Transaction 2>/dev/null |
  sed -nE 's/^.* lsn: ([0-9A-F/]+), [^:]*: (KINDS)(_PREPARED [0-9]+:)? ([0-9-]+ [0-9:.]+) UTC.*/\4 \1/p' | FILTER
"""
Settings = dict[str, str]


class Commit(t.NamedTuple):
    time: float
    position: int


class Reader(t.NamedTuple):
    """pg_waldump on a directory of segments."""

    image: str
    major: int
    folder: pathlib.Path

    def read(self, timeline: int, begin: int, kinds: str, only: str) -> list[Commit]:
        script = COMMITS.replace("KINDS", kinds).replace("FILTER", only)
        dump = [f"{programs_of(self.major)}/pg_waldump", f"--timeline={timeline}", f"--start={wal.spelled(begin)}"]
        command = ["sh", "-c", script, "sh", *dump]
        said = client("postgresql-waldump", self.image, command, {str(self.folder): "/set:ro"}, "none")
        found = []
        for date, position in re.findall(r"^(\S+ \S+) (\w+/\w+)$", said, re.MULTILINE):
            found.append(Commit(datetime.datetime.fromisoformat(f"{date}+00:00").timestamp(), wal.position(position)))
        return found

    def last(self, timeline: int, begin: int) -> Commit | None:
        return next(iter(self.read(timeline, begin, "COMMIT", "tail -n 1")), None)

    def seconds(self, timeline: int, begin: int) -> list[Commit]:
        """The first end of a transaction in each second."""
        return self.read(timeline, begin, "COMMIT|ABORT", "uniq --check-chars=19")


def beginnings(manifest: Json, base: Json) -> dict[int, int]:
    """By timeline, the position from which a replay of this base reads its segments."""
    found: dict[int, int] = {}
    for piece in manifest["slices"]:
        name = piece["file"].rpartition("/")[2]
        number = wal.number_of(name)
        if number is not None and number >= base["position"] // wal.SEGMENT:
            found.setdefault(int(name[:8], 16), max(number * wal.SEGMENT, base["position"]))
    return found


def first_after(commits: t.Sequence[Commit], moment: float, span: tuple[float, float]) -> Commit | None:
    """The commit at which the log passes the moment, as most dates agree. None if that is after the last one.

    Dates outside the `span` of the backup are wrong for certain, and do not count.
    """
    found, score, best = None, 0, 0
    for commit in commits:
        if not span[0] - TOLERANCE <= commit.time <= span[1] + TOLERANCE:
            continue
        if commit.time < moment:
            score += 1
            if score >= best:
                found, best = None, score
        else:
            found, score = found or commit, score - 1
    return found


def before(position: int) -> Settings:
    return {"recovery_target_lsn": wal.spelled(position), "recovery_target_inclusive": "off"}


def by_time(moment: float) -> Settings:
    date = datetime.datetime.fromtimestamp(moment, datetime.UTC).isoformat(" ")
    return {"recovery_target_time": date, "recovery_target_inclusive": "off"}


def newest(reader: Reader, manifest: Json, base: Json) -> Settings:
    if "last_commit" in manifest:
        return {"recovery_target_lsn": wal.spelled(manifest["last_commit"]["position"])}
    if "mark" in manifest:
        return before(manifest["mark"])
    # Format version 3 has only the position after its mark, where no record may follow.
    near_end = (manifest["position"] // wal.SEGMENT - 1) * wal.SEGMENT
    begin = max(near_end, beginnings(manifest, base).get(manifest["timeline"], 0))
    commit = reader.last(manifest["timeline"], begin)
    if commit and commit.time >= manifest["to"]:
        return {"recovery_target_lsn": wal.spelled(commit.position)}
    return by_time(manifest["to"])


def target_of(reader: Reader, manifest: Json, base: Json, moment: float | None) -> Settings:
    """The server's settings. It ends with an error if the log ends before them."""
    if moment is None or moment >= manifest["to"] or moment > manifest.get("last_commit", {}).get("time", math.inf):
        return newest(reader, manifest, base)
    commits = []
    for timeline, begin in beginnings(manifest, base).items():
        commits += reader.seconds(timeline, begin)
    by_server = next((commit for commit in commits if commit.time >= moment), None)
    agreed = first_after(commits, moment, (base["began"], manifest["to"]))
    # Commits that run at the same time may be a moment out of order.
    if agreed == by_server or (agreed and by_server and abs(agreed.time - by_server.time) < 2):
        return by_time(moment)
    return before(agreed.position) if agreed else newest(reader, manifest, base)
