# SPDX-License-Identifier: GPL-3.0-or-later
"""What members of the edge that run are told before a new one starts, with a Docker that only notes what it is asked."""

from __future__ import annotations

import os
import pathlib
import re
import subprocess
import typing as t

import pytest
from hook_calls import context_of, take
from plays import write_files
from templates import render

from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps import steps

DOCKER = """#!/bin/bash
# One has no keepalived at the moment.
case "$1 $PWD" in
  "ps "*drifted*) ;;
  "ps "*) echo 0123 ;;
  *) echo "$*" >>told ;;
esac
"""


@pytest.mark.parametrize(
    ("phase", "states", "told"),
    [
        ("expand", {"first": "new", "holder": "reload", "changes": "changed", "drifted": "drifted", "silent": ""}, ["changes", "holder"]),
        ("expand", {"holder": "current", "first": "changed"}, []),
        ("migrate", {"first": "new", "holder": "reload"}, []),
    ],
    ids=["one is new", "none is", "later"],
)
def test_those_that_run_know_a_new_host_before_it_starts(tmp_path: pathlib.Path, phase: str, states: dict[str, str], told: list[str]) -> None:
    result = start(tmp_path, phase, states)
    assert not result.get("failed"), result
    found = {path.parts[-3]: path.read_text() for path in tmp_path.glob("*/edge/told")}
    assert found == dict.fromkeys(told, "exec 0123 bash -c kill -HUP 1\n")
    read = {host for host in states if (tmp_path / host / "edge/live/keepalived/peers.conf").exists()}
    assert read == ({*told, "drifted"} if told else set())


@pytest.mark.parametrize(("address", "is_told"), [("192.0.2.10", True), ("198.19.255.1", False)])
def test_an_older_release_learns_only_of_peers_with_its_address(tmp_path: pathlib.Path, address: str, is_told: bool):
    conf = f"    virtual_ipaddress {{\n        {address}/32\n    }}\n"
    write_files(tmp_path, {"holder/edge/current/config/keepalived/keepalived.conf": conf})
    result = start(tmp_path, "expand", {"first": "new", "holder": "changed"})
    assert not result.get("failed"), result
    assert (tmp_path / "holder/edge/told").exists() == is_told


def start(home: pathlib.Path, phase: str, states: dict[str, str]) -> dict[str, t.Any]:
    """Takes the step on the first host, and runs its commands. Each host's files are in a directory of its name."""
    staged = {f"{host}/edge/staged-live/keepalived/peers.conf": "priority 254\n" for host in states}
    write_files(home, {"bin/docker": DOCKER, **staged})
    environment = {**os.environ, "PATH": f"{home}/bin:{os.environ['PATH']}"}

    def run(call: t.Any) -> dict[str, t.Any]:
        words = ["/bin/sh", "-c", call.command]
        done = subprocess.run(words, cwd=home / call.host, env=environment, capture_output=True, text=True, check=False)
        return {"failed": done.returncode != 0, "stdout": done.stdout, "msg": done.stderr}

    reported = {host: {"state": state} if state else {} for host, state in states.items()}
    context = context_of("edge", reported, __edge_root="./edge")
    return take(steps.Migrate(tier="edge", migrate=phase), context, run)[1]


def test_the_longest_domain_fits_the_hash_tables_of_nginx() -> None:
    domain = ".".join(["a" * 63] * 3 + ["b" * 61])
    text = render("edge", "config/nginx/nginx.conf", platform_domain=domain)
    sizes = dict(re.findall(r"(map|server_names)_hash_bucket_size (\d+);", text[: text.index("    map $")]))
    # A bucket holds a pointer, the length, the name padded to 8 bytes, and a closing pointer. nginx reads the size before the first map only.
    assert f"{domain} {domain};" in text
    assert {name: int(size) >= 8 + (2 + len(domain) + 7) // 8 * 8 + 8 for name, size in sizes.items()} == {"map": True, "server_names": True}
