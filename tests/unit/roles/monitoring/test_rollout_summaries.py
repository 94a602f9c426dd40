# SPDX-License-Identifier: GPL-3.0-or-later
"""The summary of a rollout on the entry page."""

from __future__ import annotations

import pathlib

import pytest

from ansible_collections.novacorrente.platform.programs.watch import metrics, rollouts

CHANGE = "node1: image 50dbb61f0826 -> 48a9fb95dcf3"


@pytest.mark.parametrize(
    ("text", "summary"),
    [
        (f"web: node1\n    {CHANGE}\n\n", f"web: node1\n{CHANGE}"),
        (f"    {CHANGE}\n" * 30, f"{CHANGE}\n" * 9 + "…"),
        ("48a9fb95dcf3 " * 40, "48a9fb95dcf3 " * 30 + "…"),
        ("a" * 400, "a" * 400),
        ("a" * 400 + "\nb", "a" * 400 + "\n…"),
        ("a" * 401, "…"),
    ],
    ids=["lines", "many lines", "a long line", "the limit", "a line at the limit", "a long word"],
)
def test_a_summary_keeps_its_lines_and_whole_words(tmp_path: pathlib.Path, text: str, summary: str) -> None:
    rollouts.record(tmp_path, {"run": "first", "outcome": "succeeded", "started": 1, "text": text, "report": ""}, 2)
    samples = metrics.parse((tmp_path / "metrics/rollouts.prom").read_text(encoding="utf-8"))
    assert {sample.labels["text"] for sample in samples} == {summary}
