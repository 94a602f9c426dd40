#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write the table of keys in docs/reference/tier-descriptor.md from the descriptor's schema.

tools/docs_descriptor.py            write the table
tools/docs_descriptor.py --check    change nothing, exit 1 where it differs
"""

from __future__ import annotations

import argparse
import importlib
import sys

from docs_variables import ROOT, rows  # type: ignore[import-not-found]

PAGE = ROOT / "docs/reference/tier-descriptor.md"
MARK = "<!-- The rest is written by tools/docs_descriptor.py from plugins/plugin_utils/_catalog/descriptor.py. -->"


def table() -> str:
    sys.path.insert(0, str(ROOT / ".ansible/collections"))
    schema = importlib.import_module("ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.descriptor")
    return "\n".join(["| key | type | default | meaning |", "|---|---|---|---|", *rows(schema.DESCRIPTOR)])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("--check", action="store_true", help="change nothing; exit 1 where the table differs")
    check = parser.parse_args().check
    old = PAGE.read_text(encoding="utf-8")
    new = f"{old.partition(MARK)[0]}{MARK}\n\n{table()}\n"
    if new != old and check:
        print(f"{PAGE.relative_to(ROOT)} differs from the schema: run tools/docs_descriptor.py", file=sys.stderr)
        return 1
    if new != old:
        PAGE.write_text(new, encoding="utf-8")
        print(f"{PAGE.relative_to(ROOT)} written")
    return 0


if __name__ == "__main__":
    sys.exit(main())
