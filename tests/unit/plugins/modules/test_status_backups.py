# SPDX-License-Identifier: GPL-3.0-or-later
"""What the module status reports about backups."""

from __future__ import annotations

from plays import write_files


def test_a_failed_copy_and_volumes_are_reported(run_module, tmp_path, monkeypatch):
    files = {
        "sets/redis.json": {"recovery_point": 1797500000, "problem": "GONE: the bucket"},
        "sets/redis.kept.json": {"prune_problem": "TOO_MANY"},
        "sets/mongodb.json": {"problem": ""},
        "shop/releases/r1/compose.yml": "",
        "shop/data/media/a.png": "",
        "site/releases/r1/compose.yml": "",
        "bin/docker": "#!/bin/sh\n",
    }
    write_files(tmp_path, files)
    monkeypatch.setenv("PATH", str(tmp_path / "bin"), prepend=":")
    result = run_module("status", tiers=["shop", "site"], root=str(tmp_path), backups=str(tmp_path))
    assert result["backup_problems"] == ["Backup of redis: GONE: the bucket", "Backup of redis: TOO_MANY"]
    assert {name: member["has_data"] for name, member in result["tiers"].items()} == {"shop": True, "site": False}
    without_redis = run_module("status", tiers=[], root=str(tmp_path), backups=str(tmp_path), backup_tiers=["mongodb"])
    assert without_redis["backup_problems"] == []
