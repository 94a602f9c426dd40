# SPDX-License-Identifier: GPL-3.0-or-later
"""Sentinels and their majority, and the memory of the servers."""

from __future__ import annotations

import pathlib
import typing as t

import pytest
import yaml

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.report import report
from ansible_collections.novacorrente.platform.tests.unit.plugins.plugin_utils._validation.platforms import check_mistake, judge, platform, shrink

REPOSITORY = pathlib.Path(__file__).resolve().parents[5]


@pytest.mark.parametrize(
    ("members", "codes"),
    [
        ({"redis": ["data1"]}, {"REDIS_TOO_FEW_NODES"}),
        ({"redis": ["data1", "data2"]}, {"REDIS_TOO_FEW_NODES"}),
        ({"redis": ["data1", "data2", "data3", "data4"]}, {"REDIS_EVEN", "REDIS_ZONE_LOSS"}),
        ({"redis": ["data1", "data4", "data3"]}, {"REDIS_ZONE_LOSS"}),
    ],
)
def test_members_of_redis(members: dict[str, list[str]], codes: set[str]) -> None:
    findings = shrink(**members)
    assert set(findings.codes()) == codes, report(findings.sorted())


@pytest.mark.parametrize(
    ("server", "data", "limit", "text"),
    [("queue", "1gb", "640m", "limit of 640 MiB"), ("cache", "350mb", "384m", "up to 288mb"), ("queue", 0, "640m", "not 0")],
)
def test_data_that_do_not_fit_into_the_container(server: str, data: t.Any, limit: str, text: str) -> None:
    check_mistake("data2", {f"redis_{server}_maxmemory": data, f"redis_{server}_memory_limit": limit}, "REDIS_MEMORY", text)


@pytest.mark.parametrize("inventory", ["lab", "staging", "prod"])
def test_the_memory_of_the_inventories_fits(inventory: str) -> None:
    files = [REPOSITORY / "roles/redis/defaults/main.yml", REPOSITORY / f"inventories/{inventory}/group_vars/redis.yml"]
    values = {name: value for file in files if file.exists() for name, value in yaml.safe_load(file.read_text(encoding="utf-8")).items() if "memory" in name}
    assert judge(*platform(data1=values)).codes() == []
