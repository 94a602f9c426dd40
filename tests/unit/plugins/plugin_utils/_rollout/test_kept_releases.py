# SPDX-License-Identifier: GPL-3.0-or-later
"""Which releases are kept, and where `rollback --to` leads."""

import os

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._desired.model import Desired
from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import add_known_good
from ansible_collections.novacorrente.platform.plugins.module_utils._release.on_disk import Releases
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning import rollback

KEPT = [{"set": f"2026010{number}T000000-aaa{number}", "release": f"r{number}"} for number in (4, 3, 2, 1)]
IMAGES = {f"r{number}": [f"r:5000/web:v{min(number, 3)}@sha256:{number}", "r:5000/proxy:9"] for number in (4, 3, 2, 1)}
REPORTED = {"web": {"a": {"current": "r2", "proven": KEPT[2:], "kept": KEPT, "release_images": IMAGES}}}


@pytest.mark.parametrize(
    ("to", "tiers"),
    [
        ("20260101T000000-aaa1", {"web": {"a": "r1"}}),
        ("aaa3", {"web": {"a": "r3"}}),
        ("v3", {"web": {"a": "r4"}}),
        ("v2", {"web": {"a": "r2"}}),
        ("9", {}),
        ("aaa", {}),
    ],
)
def test_a_named_release(to, tiers):
    assert {tier: one.releases for tier, one in rollback.target(REPORTED, Desired(), to=to).sets.items()} == tiers


@pytest.mark.parametrize(
    ("passed", "kept"),
    [("1234567", "76543"), ("123451", "54321"), ("1234514", "54321"), ("1234516", "65431"), ("1234546", "64321")],
)
def test_five_releases_stay_also_after_a_rollback(tmp_path, passed, kept):
    releases = Releases(str(tmp_path), "web")
    for name in passed:
        os.makedirs(releases.path(name), exist_ok=True)
        releases.set_known_good(add_known_good(releases.known_good(), name, name))
        releases.prune(0)
    assert "".join(each["set"] for each in releases.kept()) == kept
    assert sorted(os.listdir(releases.folder)) == sorted(kept)
