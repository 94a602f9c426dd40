# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""playbooks/contract.yml, with a Docker that plays the releases."""

from __future__ import annotations

import pathlib

from plays import HERE, run_playbook, write_files

RUNNING = """#!/bin/bash
# Each member has a container that is named as what it runs, and answers by its schema.
cd "$(dirname "$0")/.."
case "$*" in
  ps*tier=applier*) echo applier ;;
  ps*tier=api*) cat api-runs ;;
  "exec applier"*release) cat applier 2>/dev/null || { echo "python3: No module named app.migrations" >&2; exit 1; } ;;
  "exec api"*release) echo '{"schema": 2}' ;;
  "exec api"*"launch.sh"*"contract --running"*)
    words="$*"; echo "${words##*running }" >>contracted
    echo '{"ran": [{"name": "2-close"}], "msg": "2-close: 0 changed"}' ;;
  *) exit 99 ;;
esac
"""


def test_contracting_asks_all_members_what_they_run(tmp_path: pathlib.Path) -> None:
    hosts = {"api": {"hosts": {"app1": {}, "app2": {}}}, "neo4j": {"hosts": {"data1": {}}}, "ops": {"hosts": {"ops1": {}}}}
    hosts.update(dict.fromkeys(["edge", "redis", "minio"], hosts["ops"]))
    inventory = {"all": {"vars": {**HERE, "platform_root": str(tmp_path)}, "children": hosts}}
    write_files(tmp_path, {"bin/docker": RUNNING, "api-runs": "api\n", "hosts.json": inventory})

    def contract(*arguments: str) -> tuple[int, str]:
        return run_playbook(tmp_path, "playbooks/contract.yml", *arguments)

    contracted = tmp_path / "contracted"
    code, output = contract()
    assert (code != 0, "-e contract_confirm=novacorrente" in output, contracted.exists()) == (True, True, False), output
    code, output = contract("-e", "contract_confirm=novacorrente")
    assert (code != 0, "verified by a restore" in output, contracted.exists()) == (True, True, False), output
    confirmed = ("-e", "contract_confirm=novacorrente", "-e", "without_backup=tested")
    code, output = contract(*confirmed)
    assert (code, contracted.read_text()) == (0, "2 1 2 1 2 1\n"), output  # each host finds both; the applier has no migrations: schema 1
    contracted.unlink()
    (tmp_path / "api-runs").write_text("")
    code, output = contract(*confirmed)
    assert (code != 0, "app1: The API does not run" in output, contracted.exists()) == (True, True, False), output
    # Nobody has to wait for the lock of a run that was refused.
    assert not (tmp_path / "journal/lock.json").exists()
