# SPDX-License-Identifier: GPL-3.0-or-later
"""Exercises of the training path."""

from __future__ import annotations

import re

import pytest

from harness import pages, rollouts

pytestmark = pytest.mark.long


def exercise(number: int) -> dict[str, str]:
    """The text of its Fault, Repair and Check."""
    parts = re.split(r"(?m)^# (Fault|Repair|Check)\b", pages.section("docs/guides/training.md", f"{number}. "))
    return dict(zip(parts[1::2], parts[2::2], strict=True))


def test_a_stopped_member():
    steps = exercise(1)
    pages.follow(steps["Fault"])
    assert pages.run(*pages.commands(steps["Check"])).code != 0
    pages.follow(steps["Repair"])
    pages.follow(steps["Check"])


def test_a_release_that_does_not_start():
    steps, before = exercise(2), rollouts.releases()
    failed = pages.run(*pages.commands(steps["Fault"]))
    assert failed.code != 0 and "was rolled back to release" in failed.text, failed.text[-4000:]
    pages.follow(steps["Check"])
    assert rollouts.releases() == before


def test_a_deleted_firewall():
    steps = exercise(5)
    pages.follow(steps["Fault"])
    assert pages.run(*pages.commands(steps["Check"])).code != 0
    pages.follow(steps["Repair"])
    assert "policy drop" in pages.follow(steps["Check"])


def test_a_bad_release_that_passes_its_gates():
    steps, before = exercise(3), rollouts.releases()
    pages.follow(steps["Fault"])
    assert rollouts.releases() != before
    pages.follow(steps["Repair"])
    assert "Nothing to change" in pages.follow(steps["Check"])
    assert rollouts.releases() == before
