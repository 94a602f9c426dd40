# SPDX-License-Identifier: GPL-3.0-or-later
"""Rollouts of the tiers that only the demo has: MinIO, Neo4j, and the applications that use them."""

from __future__ import annotations

import json
import pathlib

import pytest

from harness import load, rollouts, support

pytestmark = pytest.mark.long

STORES = {"minio": {"minio_stale_upload_hours": 170}, "neo4j": {"neo4j_tx_log_retention": "3 days 1G"}}
PRESETS = ("applier", "worker", "frontend")


def test_a_new_image_of_the_api_restarts_no_database(tmp_path: pathlib.Path):
    """It comes first, since the other tests leave their settings."""
    images, file = support.hostvars(support.hosts()[0])["platform_images"], tmp_path / "plan.json"
    # A plan starts nothing, so any other image will do.
    asked = rollouts.extra(platform_images={**images, "api": images["pipeline"]}, plan_file=str(file))
    support.succeed("plan-new-api", "-e", asked, playbook="playbooks/plan.yml")
    rolled = {tier for tier, plan in json.loads(file.read_text())["tiers"].items() if plan["roll"]}
    assert "api" in rolled and not rolled & {"minio", "mongodb", "neo4j", "redis"}


def test_they_are_rolled_out_and_back_and_no_request_fails():
    before = rollouts.running()
    changes = {**STORES["minio"], **STORES["neo4j"], **rollouts.new_preset_release(1, *PRESETS)}
    with load.without_failure():
        run = rollouts.converge("example-forward", **changes)
        tiers = {*STORES, *PRESETS}
        rollouts.assert_forward_and_back(tiers, run, before, lambda: rollouts.back("example-back"))


@pytest.mark.parametrize("tier", STORES)
def test_a_rollout_that_was_killed_after_a_switch_is_finished_by_the_next(tier):
    before = rollouts.releases()
    with load.without_failure():
        with rollouts.rolling(f"killed-{tier}", tier, rollout_probe=False, **STORES[tier]) as rollout:
            rollout.reach("gate after")
        rollouts.finish(f"killed-{tier}-next", tier, **STORES[tier])
    changed = {member for member, names in rollouts.releases().items() if names != before[member]}
    assert changed == {(tier, host) for host in support.group(tier)}
    rollouts.assert_nothing_left_open()
