#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write the reference of the playbooks from their header comments: a section for each.

tools/docs_playbooks.py            write the page
tools/docs_playbooks.py --check    change nothing, exit 1 if it differs

The header is the first block of comments. It is Markdown. Indented lines are commands, unless they continue a list item.
"""

from __future__ import annotations

import argparse
import itertools
import re
import sys
import textwrap
import typing as t
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
PAGE = "docs/reference/playbooks/README.md"
MOST_USED = ("site", "plan", "status", "rolling_update", "rollback", "backup", "restore", "maintenance")
IN_A_PROJECT = r"ansible-playbook playbooks/(\w+)\.yml -i inventories/prod"


def header(source: str) -> list[str]:
    lines = (line for line in source.splitlines() if line != "---" and "SPDX-" not in line)
    comments = itertools.takewhile(lambda line: line.startswith("#"), itertools.dropwhile(lambda line: not line, lines))
    return [line[1:].removeprefix(" ") for line in comments]


def classified(lines: t.Iterable[str]) -> t.Iterator[tuple[str, str]]:
    """Each line with its kind: blank, list, code or text."""
    kind = "blank"
    for line in lines:
        if line.startswith("- ") or (line.startswith(" ") and kind == "list"):
            kind = "list"
        else:
            kind = "blank" if not line else "code" if line.startswith(" ") else "text"
        yield kind, line


def escaped(text: str) -> str:
    """A <placeholder> outside of a code span would be read as HTML."""
    return re.sub(r"`[^`]*`|<", lambda found: "&lt;" if found[0] == "<" else found[0], text)


def linked(text: str) -> str:
    """Turns each path of a page of the manual into a link."""
    return re.sub(r"`?docs/([\w/-]+\.md)(#[\w-]+)?`?", r"[\1](../../\1\2)", text)


def blocks(lines: t.Iterable[str]) -> t.Iterator[str]:
    for kind, group in itertools.groupby(classified(lines), key=lambda pair: pair[0]):
        text = "\n".join(line for _kind, line in group)
        if kind == "code":
            # A remark that is aligned behind a command becomes a comment.
            commands = re.sub(r"(?<=\S) {3,}(?:# )?", "  # ", textwrap.dedent(text))
            commands = re.sub(IN_A_PROJECT, r"corrente playbook \1", commands)
            yield f"```sh\n{commands}\n```"
        elif kind != "blank":
            yield linked(escaped(text))


def page(playbooks: Path) -> str:
    sections = []
    for path in sorted(playbooks.glob("*.yml")):
        parts = list(blocks(header(path.read_text(encoding="utf-8"))))
        if not parts:
            raise SystemExit(f"playbooks/{path.name} has no header comment. Say what it does, and show a command.")
        # The page's introduction has the command without options.
        known = ("Options:", f"```sh\ncorrente playbook {path.stem}\n```")
        sections += [f"## {path.stem}", *(part for part in parts if part not in known)]
    origin = "<!-- Written by tools/docs_playbooks.py from the header comments in playbooks/. -->"
    about = (
        "Run one with `corrente playbook NAME`, and give the options that it lists with `-e name=value`. With Ansible\n"
        "alone, run `ansible-playbook playbooks/NAME.yml -i inventories/prod`, or `novacorrente.platform.NAME` if your\n"
        "project lacks that file."
    )
    first = f"The most used are {', '.join(f'[{name}](#{name})' for name in MOST_USED)}."
    return "\n\n".join(["# Playbooks", origin, about, first, *sections]) + "\n"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("--check", action="store_true", help="change nothing; exit 1 if the page differs")
    check = parser.parse_args().check
    path, wanted = ROOT / PAGE, page(ROOT / "playbooks")
    if path.exists() and path.read_text(encoding="utf-8") == wanted:
        return 0
    if check:
        print(f"{PAGE} is out of date: run tools/docs_playbooks.py", file=sys.stderr)
        return 1
    path.write_text(wanted, encoding="utf-8")
    print(f"{PAGE} written")
    return 0


if __name__ == "__main__":
    sys.exit(main())
