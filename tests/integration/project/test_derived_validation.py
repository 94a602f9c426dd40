# SPDX-License-Identifier: GPL-3.0-or-later
"""What playbooks/validate.yml says about derived settings, and what the preflight reads from a real nftables."""

import json
import os
import re
import shutil
import subprocess

import pytest
from new_projects import OPEN, THREE, WRITTEN, new_project
from plays import REPOSITORY
from templates import inventory, render

from ansible_collections.novacorrente.platform.plugins.module_utils._host.edge_addresses import open_among
from inventories import PLAYBOOKS, found

NODES = ["node1", "node2", "node3"]
BALANCER = {"edge_load_balancer_networks": ["10.0.1.0/28"]}
WRONG_APP = {"APP_HOSTS", "OPERATIONS_NETWORKS_EMPTY"}
# These projects have no vault and no alert channel.
UNRELATED = {"SECRET_MISSING", "ALERTS_NO_CHANNEL", "BACKUP_NO_ESCROW", "BACKUP_SAME_HOST", "PROTECTION_OFF"}


def validate(path, *words):
    """The findings that are shown, the accepted risks, and the whole output."""
    command = [PLAYBOOKS, "playbooks/validate.yml", "-i", path, "-e", "validate_online=false", *words]
    environment = {**os.environ, "ANSIBLE_NOCOLOR": "1"}
    shown = subprocess.run(command, cwd=REPOSITORY, env=environment, capture_output=True, text=True, check=False).stdout
    assert "SECRET_MISSING" in shown, shown
    accepted = re.findall(r"\w+", "".join(re.findall(r"Accepted risks: (.*)", shown)))
    return found(shown) - UNRELATED, set(accepted), " ".join(shown.split())


def test_one_host_has_the_same_findings_with_written_and_derived_settings(tmp_path):
    services = "postgresql,mongodb,redis,neo4j,minio"
    new = validate(new_project(tmp_path / "new", services=services))
    old = validate(new_project(tmp_path / "old", WRITTEN, services=services))
    assert new[:2] == old[:2] and set(WRITTEN["platform_accept_risks"]) == new[0] | new[1], new[2]


@pytest.mark.parametrize(
    ("settings", "codes"),
    [
        ({}, set()),
        (BALANCER, {"VIP_LOCAL"}),
        ({"platform_apps": {"web": {"image": "shop:1", "hosts": "lost"}}, "platform_ssh_tunnel": False}, WRONG_APP),
    ],
)
def test_several_edge_hosts_need_no_free_address(tmp_path, settings, codes):
    shown = validate(new_project(tmp_path, settings, {"edge": NODES}, hosts=THREE))
    assert shown[:2] == (codes, set()), shown[2]


def test_what_the_command_hands_to_its_playbook_is_no_unknown_variable(tmp_path):
    """It hands over before validation if only Ansible can log in to the hosts that have the CA."""
    given = "rollout_sequence=validation rollout_command='corrente restart web' rollout_only=edge"
    codes, _accepted, shown = validate(new_project(tmp_path), "-e", given)
    assert "VARIABLE_UNKNOWN" not in codes, shown


def test_the_settings_of_one_host_are_named_on_three(tmp_path):
    settings = {**WRITTEN, "platform_vip": "192.0.2.100", "rollout_keeper": "node1"}
    path = new_project(tmp_path, settings, {"ops": ["node1"]}, hosts=THREE, vip="192.0.2.100", services="redis,minio")
    codes, accepted, shown = validate(path)
    assert (codes, accepted) == ({"SETTING_SUPERSEDED"}, {"MINIO_TOO_FEW_NODES"}), shown
    for fix in (
        "Remove platform_state_hosts.",
        "Remove rollout_keeper.",
        "Remove EDGE_TOO_FEW_HOSTS and REDIS_TOO_FEW_NODES from platform_accept_risks.",
        "Remove edge, redis and minio from rollout_accept_outages.",
    ):
        assert fix in shown


@pytest.mark.servers
@pytest.mark.skipif(not shutil.which("nft") or os.geteuid() != 0, reason="needs nft, and root for a network namespace")
@pytest.mark.parametrize(
    ("settings", "ports"),
    [
        ({}, [80, 443]),
        ({"platform_vip": "192.0.2.100"}, []),
        ({"platform_vip": "192.0.2.100", "host_firewall_extra_rules": [{**OPEN, "ports": [443], "to": "own"}]}, [443]),
        ({"platform_vip": "192.0.2.100", **BALANCER, "host_firewall_connections_per_client": 0}, [80, 443]),
        ({"platform_vip": "192.0.2.100", **BALANCER, "edge_proxy_protocol": True}, []),
    ],
)
def test_the_preflight_sees_what_is_open_to_everybody(tmp_path, settings, ports):
    rules = render("host", "etc/nftables.d/platform.nft", "network", of=inventory(new_project(tmp_path, settings)))
    script = "nft --file - && nft --json list chain inet platform services"
    command = ["unshare", "--net", "sh", "-c", script]
    done = subprocess.run(command, input=rules, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    assert open_among([80, 443], json.loads(done.stdout)["nftables"], "192.0.2.1") == ports
