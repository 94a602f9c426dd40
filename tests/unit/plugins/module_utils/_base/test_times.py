# SPDX-License-Identifier: GPL-3.0-or-later
"""Waiting, with a clock that only sleeping moves."""

from __future__ import annotations

import types

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._base import times


@pytest.fixture
def slept(monkeypatch):
    pauses = []
    monkeypatch.setattr(times, "time", types.SimpleNamespace(sleep=pauses.append, monotonic=lambda: sum(pauses)))
    return pauses


@pytest.mark.parametrize(
    ("answers", "seconds", "expected", "pauses"),
    [
        (["yes"], 5, "yes", 0),
        ([None, "", "yes"], 5, "yes", 2),
        ([None, None, "in time"], 2, "in time", 2),
        ([None, None, "", "late"], 2, "", 2),
        (["asked once"], -1, "asked once", 0),
    ],
)
def test_it_returns_the_first_true_answer_or_the_last_one(slept, answers, seconds, expected, pauses):
    assert times.wait_until(iter(answers).__next__, seconds, 1) == expected
    assert slept == [1] * pauses


@pytest.mark.parametrize(("seconds", "expected"), [(1, "b"), (5, "")])
def test_what_is_still_missing_is_the_last_answer(slept, seconds, expected):
    assert times.still_missing(iter(["a", "b", ""]).__next__, seconds, 1) == expected
