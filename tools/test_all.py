#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the parts of tests/parts.yml, and write their results as a table to tests/output/test-all.md.

Without names it runs each part that has not passed on the same product, tests and pages, so a run may take
several sittings.
"""

from __future__ import annotations

import argparse
import pathlib
import signal
import subprocess
import sys

from suite import checkout, disk, parts, results, running

ROOT = pathlib.Path(__file__).resolve().parents[1]


def parser() -> argparse.ArgumentParser:
    made = argparse.ArgumentParser(description=__doc__)
    made.add_argument("names", nargs="*", metavar="PART", help="Run these parts, also if they have passed.")
    made.add_argument("--rare", action="store_true", help="Take the rare parts in place of the others.")
    made.add_argument("--changed", metavar="COMMIT", help="Take only the parts that the changes since COMMIT touch.")
    made.add_argument("--list", action="store_true", help="Print the names of the parts, and run none.")
    made.add_argument("--record", action="store_true", help="Write the measured minutes into parts.yml, and run none.")
    made.add_argument("--minutes", type=float, default=0, help="Stop a part after this time, and not after its own.")
    return made


def chosen(root: pathlib.Path, known: list[parts.Part], options: argparse.Namespace) -> list[parts.Part]:
    if options.names:
        return [part for part in known if part.name in options.names]
    found = [part for part in known if part.rare == options.rare]
    return parts.touched(found, checkout.changed_since(root, options.changed)) if options.changed else found


def record(root: pathlib.Path, measured: dict[str, float]) -> int:
    """Writes the minutes of the parts that have passed into parts.yml, and prints those of both targets."""
    results.replace(root / parts.FILE, parts.with_minutes((root / parts.FILE).read_text(), measured))
    for target, rare in (("test-all", False), ("test-rare", True)):
        own = [part for part in parts.load(root) if part.rare == rare]
        known = sum(part.name in measured for part in own)
        print(f"make {target} takes {parts.minutes_of(own):.0f} minutes. {known} of {len(own)} parts are measured.")
    return 0


def main(root: pathlib.Path, arguments: list[str]) -> int:
    known, options = parts.load(root), parser().parse_args(arguments)
    names = [part.name for part in known]
    if unknown := [name for name in options.names if name not in names]:
        parser().error(f"There is no part {', '.join(unknown)}. Accepted are {', '.join(names)}.")
    try:
        wanted = chosen(root, known, options)
    except subprocess.CalledProcessError:
        parser().error(f"--changed is '{options.changed}'. Accepted is a commit that shares history with HEAD.")
    if options.list:
        print(*(part.name for part in wanted), sep="\n")
        return 0
    last, hashes = results.load(root), checkout.hashes_of(root)
    if options.record:
        return record(root, {name: each.seconds / 60 for name, each in last.items() if each.result == results.PASSED})
    due = [part for part in wanted if options.names or results.is_due(last.get(part.name), part.sources(hashes))]
    needed = max((part.disk_gib for part in due), default=0)
    if lacking := disk.shortages(root, needed):
        print(f"These parts need {needed:.0f} GiB of free disk, and {', '.join(lacking)}. Try `make clean`.")
        return 1
    print(f"{len(due)} of {len(wanted)} parts have to run. They take about {parts.minutes_of(due):.0f} minutes.")
    run = running.Run(root, [part.name for part in wanted], live=len(due) == 1, limit=options.minutes * 60)
    return 0 if run.passes(due) else 1


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    sys.exit(main(ROOT, sys.argv[1:]))
