# SPDX-License-Identifier: GPL-3.0-or-later
"""Queries and settings that each supported Neo4j accepts."""

from __future__ import annotations

import re
import typing as t

import pytest
from templates import render

from ansible_collections.novacorrente.platform.plugins.module_utils._neo4j.configure import COMPONENTS
from ansible_collections.novacorrente.platform.plugins.module_utils._neo4j.fetch import CommunityFetcher


class Server:
    """Answers dbms.components() as 2025.05 does. The order of the rows is not documented."""

    def query(self, _database: str, text: str) -> tuple[list[dict[str, t.Any]], str]:
        rows = [{"name": "Cypher", "version": "5", "edition": ""}, {"name": "Neo4j Kernel", "version": "2025.05.0", "edition": "community"}]
        only = re.search(r"components\(\) YIELD name\b.* WHERE name = '([^']+)'", text)
        rows = [row for row in rows if "dbms.components" in text and (not only or row["name"] == only[1])]
        return [{**row, "started": 1000, "position": 7, "diverged": None} for row in rows], "2025.05.0"


def test_the_kernel_tells_version_and_edition() -> None:
    member = CommunityFetcher({}, "neo4j", None).poll(t.cast(t.Any, Server()))
    assert (member.version, member.edition, member.position) == ("2025.05.0", "community", 7)
    assert [row["edition"] for row in Server().query("neo4j", COMPONENTS)[0]] == ["community"]


def settings(edition: str, given: dict[str, t.Any]) -> list[tuple[str, str]]:
    text = render("neo4j", "config/neo4j.conf", neo4j_edition=edition, neo4j_settings=given)
    return [(line.partition("=")[0], line.partition("=")[2]) for line in text.splitlines() if line and not line.startswith("#")]


@pytest.mark.parametrize("edition", ["community", "enterprise"])
def test_each_default_can_be_replaced_and_is_declared_once(edition: str) -> None:
    defaults = settings(edition, {})
    options = [value for name, value in defaults if name == "server.jvm.additional"]
    given = {name: "mine" for name, _value in defaults}
    assert len(given) > 20
    assert sorted(settings(edition, given)) == sorted([*given.items(), *(("server.jvm.additional", option) for option in options)])
    assert set(settings(edition, {"db.tx_log.preallocate": True})) ^ set(defaults) == {("db.tx_log.preallocate", "true"), ("db.tx_log.preallocate", "false")}


@pytest.mark.parametrize(
    ("version", "image", "is_set"),
    [
        (None, "locked", False),
        ("5.26.30", "locked", False),
        ("2026.04.1", "locked", False),
        ("2026.05.0", "locked", True),
        ("2026.10.0", "locked", True),
        ("2026.05.0", "another", False),
    ],
)
def test_fleet_discovery_is_turned_off_where_the_server_has_it(version, image, is_set):
    given = {"neo4j_image": image, "platform_images": {"neo4j": "locked"}}
    locked = {"registry_locked": {"neo4j": {"version": version} if version else {}}}
    text = render("neo4j", "config/neo4j.conf", **given, **locked)
    setting = "server.fleet_discovery.enabled=false\n"
    assert (setting in text) == is_set
    assert text.replace(setting, "") == render("neo4j", "config/neo4j.conf", **given)
