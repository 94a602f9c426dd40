# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the private CA is made, as ansible-playbook decides it."""

from __future__ import annotations

import pathlib
import re

import pytest
import yaml
from plays import HERE, run_playbook, write_files
from templates import REPOSITORY, evaluate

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


STAGING, PRODUCTION = (f"https://acme{part}-v02.api.letsencrypt.org/directory" for part in ("-staging", ""))


@pytest.mark.parametrize(
    ("recorded", "issuer", "wanted", "due"),
    [
        (STAGING, "any", PRODUCTION, True),
        (PRODUCTION, "E7", PRODUCTION, False),
        (STAGING, "(STAGING) Puzzling Parsnip E7", STAGING, False),
        ("", "(STAGING) Puzzling Parsnip E7", PRODUCTION, True),
        ("", "(STAGING) Puzzling Parsnip E7", STAGING, False),
        ("", "E7", PRODUCTION, False),
    ],
)
def test_a_certificate_of_another_acme_server_is_replaced(tmp_path: pathlib.Path, recorded: str, issuer: str, wanted: str, due: bool) -> None:
    write_files(tmp_path, {"acme/directory.url": f"{recorded}\n"} if recorded else {})
    present = {"issuer": {"commonName": issuer}, "subject_alt_name": ["DNS:example.org"], "not_after": "29990101000000Z"}
    given = {"platform_pki_dir": str(tmp_path), "tls_acme_directory": wanted, "tls_acme_names": ["example.org"], "__tls_acme_present": present}
    assert evaluate("tls", "{{ __tls_acme_reason }}", **given) == ("another server than tls_acme_directory issued it" if due else "")


def test_each_acme_order_may_create_the_account() -> None:
    _told, obtain = yaml.safe_load((REPOSITORY / "roles/tls/tasks/acme_issue.yml").read_text(encoding="utf-8"))
    orders = [task.get("community.crypto.acme_certificate") for part in obtain["block"] for task in part.get("block", ())]
    assert [order["modify_account"] for order in orders if order] == [True, True]
