# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets Patroni create a new, empty cluster only if every other member answers that it has no data. etcd may have been lost while the data were not."""

from __future__ import annotations

import sys
import time
import typing as t

import member

TIMEOUT = 120


def objection(answers: t.Mapping[str, member.Json | None]) -> tuple[str, bool]:
    """Why no cluster may be created, and whether waiting can change that."""
    full = [name for name, answer in answers.items() if answer and answer.get("database_system_identifier")]
    if full:
        return f"No new cluster is created, because {', '.join(full)} has data.", False
    silent = [name for name, answer in answers.items() if not answer or "patroni" not in answer]
    return (f"Waiting for {', '.join(silent)} to answer before a new cluster is created." if silent else ""), bool(silent)


def main() -> int:
    settings, end = member.cluster(), time.monotonic() + TIMEOUT
    while True:
        text, waits = objection({name: member.ask(address, settings["ports"]["patroni"], "/patroni") for name, address in member.others(settings).items()})
        if not text:
            return 0
        member.say(text)
        if not waits or time.monotonic() > end:
            return 1
        time.sleep(2)


if __name__ == "__main__":
    sys.exit(main())
