#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write the tables of the descriptor's keys and of validation's findings from the code.

tools/docs_tables.py            write the tables
tools/docs_tables.py --check    change nothing, exit 1 where one differs
"""

from __future__ import annotations

import argparse
import importlib
import sys
import typing as t

from docs_variables import ROOT, rows

MARK = "<!-- The rest is written by tools/docs_tables.py. -->"


def library(name: str) -> t.Any:
    sys.path.insert(0, str(ROOT / ".ansible/collections"))
    return importlib.import_module(f"ansible_collections.novacorrente.platform.plugins.plugin_utils.{name}")


def keys() -> list[str]:
    return ["| key | type | default | meaning |", "|---|---|---|---|", *rows(library("_catalog.descriptor").DESCRIPTOR)]


def findings() -> list[str]:
    codes = library("_validation.codes")
    lines = ["| code | level | acceptable | meaning |", "|---|---|---|---|"]
    for name, code in codes.CODES.items():
        acceptable = "yes" if code.acceptable else "no" if code.level == codes.ERROR else "-"
        lines.append(f"| `{name}` | {code.level} | {acceptable} | {code.summary} |")
    return lines


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("--check", action="store_true", help="change nothing; exit 1 where the table differs")
    check = parser.parse_args().check
    for page, table in {"docs/reference/tier-descriptor.md": keys(), "docs/validation.md": findings()}.items():
        old = (ROOT / page).read_text(encoding="utf-8")
        new = "\n".join([old.partition(MARK)[0] + MARK, "", *table, ""])
        if new != old and check:
            print(f"{page} differs from the code: run tools/docs_tables.py", file=sys.stderr)
            return 1
        if new != old:
            (ROOT / page).write_text(new, encoding="utf-8")
            print(f"{page} written")
    return 0


if __name__ == "__main__":
    sys.exit(main())
