# SPDX-License-Identifier: GPL-3.0-or-later
"""What site.yml may skip: a part whose inputs and live state are those of the last run."""

from __future__ import annotations

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._base.manifests import Manifests
from ansible_collections.novacorrente.platform.plugins.module_utils._host.converged import SYSTEM
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import build
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._host.fingerprints import UNKNOWN, host_inputs, inputs, skipped

GROUPS = {"all": ["a", "b"], "redis": ["a", "b"], "mongodb": ["a"], "api": ["b"], "worker": ["b"]}
CATALOG = build(own_sources(), GROUPS)
PARTS = {SYSTEM, "redis", "mongodb", "api", "worker"}


def fingerprints(groups=GROUPS, **values):
    return inputs(build(own_sources(), groups), groups, {"a": values, "b": {}})


def differing(one, other):
    return {part for part in PARTS if one.get(part) != other.get(part)}


@pytest.mark.parametrize(
    ("name", "parts"),
    [
        ("redis_max_clients", {"redis"}),
        ("api_image", {"api"}),
        ("redis_api_password", {"redis", "api"}),
        ("host_sysctl", {SYSTEM}),
        ("platform_job_timeout", {"api", "worker"}),
        ("platform_apps", {"redis", "mongodb"}),
        ("platform_address", PARTS),
        ("platform_pki_dir", set()),
        ("rollout_gate_interval", set()),
    ],
)
def test_a_variable_of_any_host_changes_the_parts_that_use_it(name, parts):
    assert differing(fingerprints(**{name: "one"}), fingerprints(**{name: "other"})) == parts


def test_groups_source_files_and_certificates_are_inputs(tmp_path):
    assert differing(fingerprints(), fingerprints({**GROUPS, "redis": ["a"]})) == PARTS
    seen, file = [], tmp_path / "hosts" / "b" / "api.pem"
    file.parent.mkdir(parents=True)
    for content in ("one", "other"):
        file.write_text(content)
        seen.append((fingerprints(worker_source_files=[{"src": str(file)}]), host_inputs(fingerprints(), CATALOG, "b", str(tmp_path))))
    assert [differing(*pair) for pair in zip(*seen, strict=True)] == [{"worker"}, PARTS - {"mongodb"}]


def test_a_part_with_a_value_that_is_not_known_has_no_fingerprint():
    assert PARTS - set(fingerprints(redis_max_clients=UNKNOWN)) == {"redis"}


def system(**fact):
    return {"inputs": "x", "tiers": [], "apps": [], "jobs": [], **fact}


@pytest.mark.parametrize(
    ("on_b", "restart", "systems", "tiers"),
    [
        ({SYSTEM: system(), "redis": {"inputs": "x"}}, "", ["a", "b"], ["redis"]),
        ({SYSTEM: system(), "redis": {"inputs": "x"}}, "redis", ["a", "b"], []),
        ({SYSTEM: system(inputs="y"), "redis": {"inputs": "y"}}, "", ["a"], []),
        ({}, "", ["a"], []),
        # The others' firewalls still admit it.
        ({SYSTEM: system(tiers=["mongodb"])}, "", [], []),
        ({SYSTEM: system(apps=["gone"])}, "", [], []),
    ],
)
def test_what_is_skipped(on_b, restart, systems, tiers):
    wanted = dict.fromkeys("ab", {SYSTEM: "x", "redis": "x"})
    seen = {"a": {SYSTEM: system(), "redis": {"inputs": "x"}}, "b": on_b}
    assert skipped(CATALOG, wanted, seen, restart) == {"systems": systems, "tiers": tiers}


@pytest.mark.parametrize("drift", ["content", "mode", "removed", "unwanted", "holds", "interrupted"])
def test_a_tree_with_drift_is_not_intact(tmp_path, drift):
    manifests, (file, unwanted, flag) = Manifests(str(tmp_path)), (tmp_path / name for name in ("file", "unwanted", "flag"))
    file.write_text("wanted")
    flag.touch()
    manifests.record("tree", "request", [str(file), str(unwanted)], [["test", "-e", str(flag)]])
    assert manifests.intact() == {"tree": "request"}
    changes = {"content": lambda: file.write_text("edited"), "mode": lambda: file.chmod(0o777), "interrupted": lambda: manifests.forget("tree")}
    {**changes, "removed": file.unlink, "unwanted": unwanted.touch, "holds": flag.unlink}[drift]()
    assert manifests.intact() == {"tree": ""}
