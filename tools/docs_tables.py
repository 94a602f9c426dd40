#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write the lists of the descriptor's keys and of validation's findings from the code.

tools/docs_tables.py            write the lists
tools/docs_tables.py --check    change nothing, exit 1 where one differs
"""

from __future__ import annotations

import argparse
import importlib
import re
import sys
import typing as t

from docs_variables import ROOT, default, kind, markdown

MARK = "<!-- The rest is written by tools/docs_tables.py. -->"
# By the level of a finding, and whether platform_accept_risks takes it.
SECTIONS = {
    ("error", True): "Errors that you can accept",
    ("warning", True): "Warnings that you can accept",
    ("error", False): "Other errors",
    ("warning", False): "Other warnings",
}


def library(name: str) -> t.Any:
    sys.path.insert(0, str(ROOT / ".ansible/collections"))
    return importlib.import_module(f"ansible_collections.novacorrente.platform.plugins.plugin_utils.{name}")


def keys(options: dict[str, t.Any], prefix: str = "") -> t.Iterator[str]:
    """Yields a list item for each key, with its default, or with its type if the default is empty."""
    for name, option in options.items():
        text = markdown(option["description"]).replace("\\|", "|")
        choices = [f"`{choice}`" for choice in option.get("choices", ()) if choice]
        if not all(choice in text for choice in choices):
            text += f" One of {', '.join(choices)}."
        form = kind(option) if option.get("default") in (None, "", [], {}) else default(option)
        yield f"- `{prefix}{name}` ({form}{', required' if option.get('required') else ''}): {text}"
        yield from keys(option.get("options", {}), prefix + name + ("[]." if option.get("type") == "list" else "."))


def findings() -> t.Iterator[str]:
    """Yields a section for each kind of finding. The same finding of several clusters is one item."""
    codes = library("_validation.codes").CODES
    for wanted, title in SECTIONS.items():
        names: dict[str, list[str]] = {}
        for name, code in codes.items():
            if (code.level, code.acceptable) == wanted:
                names.setdefault(re.sub(r"^The cluster \w+ ", "The cluster ", code.summary), []).append(f"`{name}`")
        items = (f"- {', '.join(each)}: {summary}" for summary, each in names.items())
        yield "\n".join([f"### {title}", "", *items])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("--check", action="store_true", help="change nothing; exit 1 where a list differs")
    check = parser.parse_args().check
    lists = {
        "docs/reference/tier-descriptor.md": "\n".join(keys(library("_catalog.descriptor").DESCRIPTOR)),
        "docs/validation.md": "\n\n".join(findings()),
    }
    for page, text in lists.items():
        old = (ROOT / page).read_text(encoding="utf-8")
        new = "\n".join([old.partition(MARK)[0] + MARK, "", text, ""])
        if new != old and check:
            print(f"{page} differs from the code: run tools/docs_tables.py", file=sys.stderr)
            return 1
        if new != old:
            (ROOT / page).write_text(new, encoding="utf-8")
            print(f"{page} written")
    return 0


if __name__ == "__main__":
    sys.exit(main())
