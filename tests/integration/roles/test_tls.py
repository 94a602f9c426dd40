# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the private CA is made, as ansible-playbook decides it."""

from __future__ import annotations

import pathlib
import re

import pytest
from plays import HERE, run_playbook, write_files

# What df would tell of each host's directory, and whether it outlives a job of AWX.
MOUNTS = {"layer": ("/", "overlay", False), "on_top": ("/srv/pki", "overlay", False), "volume": ("/srv", "ext4", True), "network": ("/srv/pki", "nfs4", True)}


def test_a_ca_that_would_be_gone_with_the_job_is_not_made(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    answers = "".join(f"*/{name}) echo '{mount}   {kind}' ;; " for name, (mount, kind, _stays) in MOUNTS.items())
    hosts = {name: {**HERE, "platform_pki_dir": f"{tmp_path}/{name}/not/yet", "__tls_members": {"rc": 0, "stdout": ""}} for name in MOUNTS}
    make = {"name": "novacorrente.platform.tls", "tasks_from": "ca.yml", "rolespec_validate": False}
    play = {"hosts": "all", "gather_facts": False, "tasks": [{"ansible.builtin.include_role": make}]}
    program = f'#!/bin/sh\necho Mounted on Type\nfor at; do :; done\ncase "$at" in {answers}esac\n'
    write_files(tmp_path, {"hosts.json": {"all": {"hosts": hosts}}, "play.json": [play], "bin/df": program, **{f"{name}/there": "" for name in MOUNTS}})
    monkeypatch.setenv("AWX_PRIVATE_DATA_DIR", "/tmp/awx_1_x")
    _code, shown = run_playbook(tmp_path, tmp_path / "play.json", "--check")
    refused = set(re.findall(r"fatal: \[(\w+)\]: FAILED! => .*Paths to expose", shown))
    assert refused == {name for name, (_mount, _kind, stays) in MOUNTS.items() if not stays}, shown
    assert set(re.findall(r"changed: \[(\w+)\]", shown)) == set(MOUNTS) - refused, shown
