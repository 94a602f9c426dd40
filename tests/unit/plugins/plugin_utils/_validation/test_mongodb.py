# SPDX-License-Identifier: GPL-3.0-or-later
"""Members, votes, memory and keys of MongoDB."""

from __future__ import annotations

import typing as t

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.report import report
from ansible_collections.novacorrente.platform.tests.unit.plugins.plugin_utils._validation.platforms import judge, platform, table

KEY = "dR4kWz8TnX2vLq6MhY9pJc3GbS7fKt5N"
OTHER_KEY = "Vu7yQm3HxZ9sBw2KdP6nRf8JtC4gLa5E"


def with_mongodb(members: list[str], single: dict[str, dict[str, t.Any]], **values: t.Any) -> tuple[dict[str, dict[str, t.Any]], dict[str, list[str]]]:
    """The good platform with MongoDB on these hosts, as its role's defaults have it. ``single`` holds values of single hosts."""
    hosts, groups = platform()
    groups["mongodb"] = members
    for host in members:
        own = {**values, **single.get(host, {})}
        plain = not (own.get("mongodb_hidden") or own.get("mongodb_delay") or own.get("mongodb_votes") == 0)
        defaults = {"mongodb_votes": 1, "mongodb_hidden": False, "mongodb_delay": 0, "mongodb_priority": 1 if plain else 0, "mongodb_set_name": "platform"}
        hosts[host].update({**defaults, "mongodb_memory_limit": "1024m", "mongodb_cache_gb": 0.25, "mongodb_keyfile": KEY, **own})
    return hosts, groups


FIVE = ["data1", "data2", "data3", "data5", "data6"]
APART = ["data1", "data2", "data3", "app1", "app2", "edge1", "edge2", "ops1"]


@pytest.mark.parametrize(
    ("members", "values", "single", "codes", "says"),
    [
        (["data1", "data2", "data3"], {}, {}, [], ""),
        (FIVE, {}, {}, [], ""),
        (["data1"], {}, {}, ["MONGODB_TOO_FEW_MEMBERS"], "has 1 member"),
        (["data1", "data2"], {}, {}, ["MONGODB_TOO_FEW_MEMBERS"], "3 or more members"),
        (["data1", "data2", "data3", "data4"], {}, {}, ["MONGODB_ZONE_LOSS", "MONGODB_EVEN"], "4 survive no more losses than 3"),
        (["data1", "data2", "data3", "data4"], {}, {"data4": {"mongodb_votes": 0}}, [], ""),
        (["data1", "data4", "data3"], {}, {}, ["MONGODB_ZONE_LOSS"], "data1 and data4, 2 of 3 votes"),
        (["data1", "data2", "data3"], {}, {"data3": {"mongodb_votes": 0}}, ["MONGODB_TOO_FEW_MEMBERS"], "data1 and data2"),
        (APART, {}, {}, ["MONGODB_SET"], "8 members, of which 8 vote"),
        (["data1", "data2", "data3"], {"mongodb_priority": 0}, {}, ["MONGODB_SET"], "may become primary"),
        (FIVE, {}, {"data6": {"mongodb_hidden": True, "mongodb_priority": 1}}, ["MONGODB_SET"], "priority 1 and is hidden"),
        (FIVE, {}, {"data6": {"mongodb_votes": 0, "mongodb_delay": 60, "mongodb_priority": 2}}, ["MONGODB_SET"], "delayed and without vote"),
        (FIVE, {}, {"data6": {"mongodb_set_name": "other"}}, ["MONGODB_SET"], "other and platform"),
        (FIVE, {}, {"data6": {"mongodb_delay": 3600, "mongodb_hidden": True}}, ["MONGODB_SLOW_VOTER"], "3600 s behind"),
        (FIVE, {"mongodb_cache_gb": 0.7}, {}, ["MONGODB_CACHE"], "leaves 307 MiB"),
        (FIVE, {"mongodb_cache_gb": 0.6}, {}, [], ""),
        (FIVE, {"mongodb_memory_limit": "400m"}, {}, ["MONGODB_CACHE"], "512m or more"),
        (FIVE, {"mongodb_keyfile": [KEY, OTHER_KEY]}, {}, [], ""),
        (FIVE, {"mongodb_keyfile": []}, {}, ["MONGODB_KEYFILE"], "without a key"),
        (FIVE, {"mongodb_keyfile": [KEY, KEY]}, {}, ["MONGODB_KEYFILE"], "twice"),
        (FIVE, {"mongodb_keyfile": [KEY, "short"]}, {}, ["MONGODB_KEYFILE"], "5 characters"),
        (FIVE, {"mongodb_keyfile": [KEY, "abc123" * 3]}, {}, ["MONGODB_KEYFILE"], "18 characters"),
        (FIVE, {"mongodb_keyfile": [KEY + "!"]}, {}, ["MONGODB_KEYFILE"], "base64"),
        (FIVE, {"mongodb_keyfile": [KEY * 40]}, {}, ["MONGODB_KEYFILE"], "1280 characters"),
        (FIVE, {"mongodb_keyfile": ["ab" * 20]}, {}, ["MONGODB_KEYFILE"], "too weak"),
        (FIVE, {}, {"data6": {"mongodb_keyfile": OTHER_KEY}}, ["MONGODB_KEYFILE"], "would not let each other in"),
        # What has another type is reported as such, and breaks nothing here.
        (FIVE, {"mongodb_votes": "many", "mongodb_delay": None, "mongodb_cache_gb": "x", "mongodb_memory_limit": "much"}, {}, [], ""),
    ],
)
def test_mongodb(members: list[str], values: dict[str, t.Any], single: dict[str, dict[str, t.Any]], codes: list[str], says: str) -> None:
    findings = judge(*with_mongodb(members, single, **values))
    assert findings.codes() == codes, report(findings.sorted())
    text = report(findings.sorted())
    assert says in text
    assert KEY not in text and OTHER_KEY not in text


def test_a_platform_without_mongodb_lacks_nothing() -> None:
    assert "mongodb" not in table(platform()[1])
    assert "mongodb" in table(with_mongodb(["data1"], {})[1])
