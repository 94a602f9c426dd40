# SPDX-License-Identifier: GPL-3.0-or-later
"""What init concludes from the facts of hosts, and from a repository's own files."""

import dataclasses
import json
import os
import subprocess
import sys

import pytest
import yaml
from plays import REPOSITORY

from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import answers, existing, files, machines

DEFAULTS = {name.removeprefix("init_"): value for name, value in yaml.safe_load((REPOSITORY / "roles/init/defaults/main.yml").read_text()).items()}


def given(**typed):
    return answers.read({**DEFAULTS, "hosts": "root@203.0.113.5", "domain": "shop.example.org", "image": "team/shop:1", **typed})


def host(ssh_address, machine="x86_64", **interfaces):
    return machines.Facts("root", machine, 1, 1967, ssh_address, 22, {"lo": "127.0.0.1", "docker0": "172.17.0.1", **interfaces})


@pytest.mark.parametrize(
    ("hosts", "vip", "addresses"),
    [
        ([host("203.0.113.5", eth1="10.0.0.2")], "", ["203.0.113.5"]),
        ([host("172.31.4.9", ens5="172.31.4.9")], "", ["172.31.4.9"]),
        ([host("2001:db8::1", eth0="203.0.113.5")], "", ["203.0.113.5"]),
        ([host("203.0.113.5", eth1="10.0.0.2"), host("203.0.113.6", eth1="10.0.0.3")], "", ["10.0.0.2", "10.0.0.3"]),
        ([host("203.0.113.5", eth1="10.0.0.2"), host("203.0.113.6", eth1="10.0.0.3")], "203.0.113.9", ["203.0.113.5", "203.0.113.6"]),
        ([host("203.0.113.5", eth1="10.0.0.2"), host("203.0.113.6")], "", ["203.0.113.5", "203.0.113.6"]),
        ([host("10.0.2.15", eth1="192.168.56.2"), host("10.0.2.15", eth1="192.168.56.3")], "", ["192.168.56.2", "192.168.56.3"]),
    ],
    ids=["public", "nat", "ipv6 login", "private network", "public vip", "no shared network", "the same address behind each nat"],
)
def test_where_the_hosts_reach_each_other(hosts, vip, addresses):
    assert machines.platform_addresses(hosts, vip) == addresses


def test_a_host_behind_nat_gets_its_own_address_port_and_size():
    (entry,) = machines.variables_of(given(hosts="root@203.0.113.5:2222"), [host("10.0.0.2")])
    assert entry == {
        "ansible_host": "203.0.113.5",
        "ansible_port": 2222,
        "platform_address": "10.0.0.2",
        "host_ssh_port": 22,
        "platform_host_cpus": 1,
        "platform_host_memory_mib": 1967,
    }


@pytest.mark.parametrize(("interfaces", "written"), [(["eth0"], True), (["tailscale0", "docker0"], None)])
def test_ipv6_counts_on_the_host_s_own_interfaces(interfaces, written):
    (entry,) = machines.variables_of(given(), [dataclasses.replace(host("10.0.0.2"), ipv6_interfaces=interfaces)])
    assert entry.get("platform_host_ipv6") is written


def test_the_architecture_is_that_of_the_hosts():
    arm, intel = host("10.0.0.2", "aarch64"), host("10.0.0.3")
    assert [machines.architecture_of(given(), hosts) for hosts in ([arm], [intel], [])] == ["arm64", "amd64", "amd64"]
    with pytest.raises(answers.InitError, match="amd64 and arm64"):
        machines.architecture_of(given(), [arm, intel])
    with pytest.raises(answers.InitError, match="Accepted is arm64"):
        machines.architecture_of(given(architecture="amd64"), [arm])


@pytest.mark.parametrize(("architecture", "runner"), [("amd64", "ubuntu-24.04"), ("arm64", "ubuntu-24.04-arm")])
def test_the_workflow_builds_for_the_hosts(architecture, runner):
    written = {item.path: item.content for item in files.files_of(given(architecture=architecture), [], [{"ansible_host": "a"}])}
    assert yaml.safe_load(written[".github/workflows/deploy.yml"])["jobs"]["build"]["runs-on"] == runner


def test_the_script_prints_the_facts_that_init_reads():
    environment = {**os.environ, "SSH_CONNECTION": "192.0.2.9 50000 10.0.0.2 2222"}
    facts = machines.Facts(**json.loads(subprocess.check_output([sys.executable, REPOSITORY / "roles/init/files/host/facts.py"], env=environment)))
    assert (facts.ssh_address, facts.ssh_port, facts.interfaces["lo"]) == ("10.0.0.2", 2222, "127.0.0.1")


@pytest.mark.parametrize(
    ("there", "wanted"),
    [
        (b"node_modules", b"node_modules\n# The platform's secrets and CA.\ninventories\n"),
        (b"a\r\n", b"a\r\n# The platform's secrets and CA.\r\ninventories\r\n"),
        (b"/inventories/\n", b"/inventories/\n"),
    ],
)
def test_a_dockerignore_keeps_its_lines(there, wanted):
    assert existing.with_inventories_ignored(there) == wanted


@pytest.mark.parametrize(("system", "is_old"), [("ubuntu 24.04", True), ("ubuntu 26.04", False), ("debian 12", False)])
def test_a_system_with_old_clients_gets_pinned_ones(system, is_old):
    hosts = [dataclasses.replace(host("203.0.113.5"), system=system)]
    assert machines.fitted_to_systems(given(), hosts).sources == ({"restic": "build:"} if is_old else {})
    assert machines.variables_of(given(), hosts)[0].get("host_pinned_clients", False) is is_old


@pytest.mark.parametrize("in_use", [True, False])
def test_root_keeps_its_login_on_a_host_with_containers(in_use):
    hosts = [dataclasses.replace(host("203.0.113.5"), has_containers=in_use)]
    assert machines.fitted_to_systems(given(), hosts).closes_root is not in_use


@pytest.mark.parametrize(
    ("kernel", "installed", "typed", "source"),
    [
        ("6.12.48+deb13-amd64", [], {}, None),
        ("7.0.0-30-generic", [], {}, "docker.io/library/mongo:7.0-jammy"),
        ("6.17.0-9-generic", ["vmlinuz-7.0.0-30-generic"], {}, "docker.io/library/mongo:7.0-jammy"),
        ("7.1.2-1-generic", ["vmlinuz-7.0.0-30-generic"], {}, None),
        ("7.0.0-30-generic", [], {"services": "redis"}, None),
        ("7.0.0-30-generic", [], {"sources": {"mongodb": "team/mongo:8"}}, "team/mongo:8"),
    ],
)
def test_mongodb_starts_on_the_hosts_kernel(kernel, installed, typed, source):
    hosts = [dataclasses.replace(host("203.0.113.5"), kernel=kernel, kernel_images=installed)]
    fitted = machines.fitted_to_systems(given(**{"services": "mongodb", **typed}), hosts)
    assert fitted.sources.get("mongodb") == source
    assert fitted.mongodb_version == ("7.0" if "7.0" in str(source) else "")


@pytest.mark.parametrize(("upstream", "version"), [("7.0.12", "7.0"), ("7.0.14", "")])
def test_ubuntus_fixed_kernel_gets_the_default_mongodb(upstream, version):
    facts = {"kernel": "7.0.0-38-generic", "kernel_signature": f"Ubuntu 7.0.0-38.38-generic {upstream}"}
    hosts = [dataclasses.replace(host("203.0.113.5"), **facts)]
    assert machines.fitted_to_systems(given(services="mongodb"), hosts).mongodb_version == version
