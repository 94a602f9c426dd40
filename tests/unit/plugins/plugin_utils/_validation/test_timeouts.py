# SPDX-License-Identifier: GPL-3.0-or-later
"""Times of a rollout that no gate would accept."""

from __future__ import annotations

import typing as t

import pytest

from ansible_collections.novacorrente.platform.tests.unit.plugins.plugin_utils._validation.platforms import check_mistake, judge, platform


@pytest.mark.parametrize(
    ("changes", "text"),
    [
        ({"rollout_gate_deadline": 4000.0}, "1 to 3600 seconds"),
        ({"rollout_gate_deadline": 20.0, "rollout_gate_healthy_time": 30.0}, "less than rollout_gate_deadline, 20"),
        ({"rollout_gate_interval": 0.0}, "0.05 to 60 seconds"),
        ({"platform_canary_seconds": -1}, "0 to 3600 seconds"),
    ],
)
def test_one_mistake_gives_one_finding(changes: dict[str, t.Any], text: str) -> None:
    check_mistake("all", changes, "VARIABLE_VALUE", text)


def test_the_longest_times_are_accepted() -> None:
    hosts, groups = platform(all={"rollout_gate_deadline": 3600.0, "rollout_gate_healthy_time": 30.0, "platform_canary_seconds": 3600})
    assert judge(hosts, groups).codes() == []
