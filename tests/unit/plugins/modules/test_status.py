# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host tells of its members. A script stands in for Docker's command line."""

from __future__ import annotations

import json
import os


def test_a_member_is_judged_by_the_slot_in_use(tmp_path, monkeypatch, run_module):
    for release, project in (("r1", "api"), ("r2", "api-b")):
        (tmp_path / "api/releases" / release).mkdir(parents=True)
        (tmp_path / "api/releases" / release / ".env").write_text(f"COMPOSE_PROJECT_NAME={project}\n")
    (tmp_path / "api/current").symlink_to("releases/r2")
    (tmp_path / "api/previous").symlink_to("releases/r1")
    labels = {"novacorrente.tier": "api", "novacorrente.release": "r2", "com.docker.compose.service": "api", "com.docker.compose.project": "api-b"}
    (tmp_path / "inspect.json").write_text(json.dumps([{"Name": "/api-b-api-1", "State": {"Status": "running"}, "Config": {"Labels": labels}}]))
    docker = tmp_path / "bin/docker"
    docker.parent.mkdir()
    row = {"Names": "api-b-api-1", "State": "running", "Labels": ",".join(map("=".join, labels.items()))}
    cases = f"ps*json*) echo '{json.dumps(row)}';;\nps*) echo 0123abcd;;\ninspect*) cat {tmp_path}/inspect.json;;"
    docker.write_text(f'#!/bin/sh\ncase "$*" in\n{cases}\nesac\n')
    docker.chmod(0o755)
    monkeypatch.setenv("PATH", f"{docker.parent}:{os.environ['PATH']}")

    answer = run_module("_status", tiers=["api", "redis"], root=str(tmp_path), backups=str(tmp_path))
    tiers = answer["tiers"]
    assert answer["report"]["compared"]["observed"]["members"]["api"]["running"] == ["r2"]
    assert list(tiers) == ["api"]
    assert {name: tiers["api"][name] for name in ("release", "previous", "faults")} == {"release": "r2", "previous": "r1", "faults": []}
