# SPDX-License-Identifier: GPL-3.0-or-later
"""What the module status reports about backups."""

from __future__ import annotations

import health_hosts
from plays import write_files


def test_a_failed_copy_and_volumes_are_reported(run_module, tmp_path, monkeypatch):
    root = health_hosts.build(tmp_path, monkeypatch, problem="GONE: the bucket")
    files = {
        "backup/sets/redis.kept.json": {"prune_problem": "TOO_MANY"},
        "backup/sets/removed.json": {"problem": "GONE: the store"},
        "shop/releases/r1/compose.yml": "",
        "shop/data/media/a.png": "",
        "site/releases/r1/compose.yml": "",
    }
    write_files(root, files)
    host = {"root": str(root), "backups": str(root / "backup"), "backup_place": 1}
    result = run_module("_status", tiers=["shop", "site"], **host)
    failing, pruning = result["backup_problems"]
    assert "redis fails: GONE: the bucket." in failing and pruning == "Old backups of redis: TOO_MANY"
    assert {name: member["has_data"] for name, member in result["tiers"].items()} == {"shop": True, "site": False}
    without_redis = run_module("_status", tiers=[], backup_tiers=["mongodb"], **host)
    assert without_redis["backup_problems"] == []
