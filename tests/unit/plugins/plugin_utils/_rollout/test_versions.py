# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which versions of a server the plan refuses."""

from __future__ import annotations

import pathlib
import re
import typing as t

import pytest
import yaml

from ansible_collections.novacorrente.platform.plugins.module_utils._gate.contract import FORCED, STRICT
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.descriptor import complete
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning.plan import plan

REPOSITORY = pathlib.Path(__file__).resolve().parents[5]
TIERS = {path.parts[-3]: complete(yaml.safe_load(path.read_text(encoding="utf-8"))) for path in REPOSITORY.glob("roles/*/meta/tier.yml")}


def unsupported(tier, hosts, policy):
    refused = plan(TIERS, {tier: hosts}, {}, {}, {}, policy)["refused"]
    return [text for text in refused if "Supported are" in text]


def told(version: str, running: str = "", state: str = "", **more: t.Any) -> dict[str, t.Any]:
    return {"state": state or ("changed" if running else "new"), "version": version, "current_version": running, **more}


@pytest.mark.parametrize(
    ("tier", "members", "refused"),
    [
        ("redis", [told("6.2.22")], True),
        ("redis", [told("7.0.0"), told("8.10.1"), None], False),
        ("redis", [told("9.0.0", "8.2.2")], True),
        ("redis", [told("10.0.0")], True),
        ("redis", [told("")], False),
        ("mongodb", [told("6.0.27")], True),
        ("mongodb", [told("6.0.27", "6.0.27")], False),
        ("mongodb", [told("6.0.27", "6.0.20")], False),
        ("mongodb", [told("6.0.27", "6.0.27", "current"), told("6.0.27")], False),
        ("mongodb", [told("6.0.27", state="drifted")], False),
        ("mongodb", [told("6.0.27", "7.0.34", proven=[{"release": "old", "version": "6.0.27"}])], False),
        ("neo4j", [told("5.9.0")], True),
        ("neo4j", [told("2025.05.0", "5.26.30")], False),
        ("neo4j", [told("2027.01.0", "2026.01.0")], True),
        ("minio", [told("1.0")], False),
    ],
)
def test_versions_outside_the_range_are_refused(tier: str, members: list[dict[str, t.Any] | None], refused: bool) -> None:
    hosts = {f"data{number}": member for number, member in enumerate(members)}
    assert bool(list(unsupported(tier, hosts, STRICT))) == refused
    assert not list(unsupported(tier, hosts, FORCED))


def test_the_refusal_names_hosts_version_and_range() -> None:
    (text,) = unsupported("redis", {"a": told("6.2.22"), "b": told("6.2.22")}, STRICT)
    assert text.startswith("redis: the image for a, b has version 6.2.22. Supported are 7.0 to 8.x.")


def test_the_table_in_the_docs_is_that_of_the_descriptors() -> None:
    rows = re.findall(r"^\| `(\w+)` \| ([\d.]+) \| ([\d.]+)\.x \|", (REPOSITORY / "docs/reference/versions.md").read_text(encoding="utf-8"), re.MULTILINE)
    assert {tier: {"oldest": oldest, "newest": newest} for tier, oldest, newest in rows} == {
        tier: descriptor["versions"] for tier, descriptor in TIERS.items() if descriptor["versions"]
    }
