# SPDX-License-Identifier: GPL-3.0-or-later
"""The page of findings against the table of codes."""

from __future__ import annotations

import pathlib
import re

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.codes import CODES, ERROR


def test_all_codes_are_documented_with_their_level() -> None:
    page = pathlib.Path(__file__).resolve().parents[5] / "docs" / "validation.md"
    documented = []
    for title, items in re.findall(r"(?m)^### (.*)\n\n((?:- .*\n)+)", page.read_text(encoding="utf-8")):
        names = re.findall(r"`(\w+)`", "".join(item.partition(":")[0] for item in items.splitlines()))
        documented += [(name, "error" in title.lower(), "accept" in title) for name in names]
    assert sorted(documented) == sorted((code, entry.level == ERROR, entry.acceptable) for code, entry in CODES.items())
