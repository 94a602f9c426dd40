# SPDX-License-Identifier: GPL-3.0-or-later
"""Exercises of docs/guides/lab.md, with its commands."""

import re

import pytest

from harness import demo, pages

pytestmark = [pytest.mark.long, pytest.mark.tidy, pytest.mark.rare]


@pytest.mark.parametrize("number", [1, 5], ids=["a stopped member", "a deleted firewall"])
def test_the_check_fails_after_the_fault_and_passes_after_the_repair(number):
    parts = re.split(r"(?m)^# (Fault|Repair|Check)\b.*$", pages.section("docs/guides/lab.md", f"Exercise {number}"))
    steps = {}
    for step, text in zip(parts[1::2], parts[2::2], strict=True):
        steps[step] = " && ".join(re.findall(r"(?m)^(?:corrente|docker) .*$", text))
    demo.typed(steps["Fault"])
    demo.typed(steps["Check"], succeeds=False)
    demo.typed(steps["Repair"])
    demo.typed(steps["Check"])
