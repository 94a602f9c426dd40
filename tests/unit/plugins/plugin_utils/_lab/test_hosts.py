# SPDX-License-Identifier: GPL-3.0-or-later
"""Which hosts of the lab are kept, and how a new one is created."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._lab import hosts

LAB = hosts.Lab(
    name="lab",
    hosts={"a": 11, "b": 12},
    add_only=False,
    image="lab/host:latest",
    subnet="198.18.0.0/24",
    bridge="nc-lab",
    checkout="/checkout",
    identity="abc",
    authorized_key="ssh-ed25519 KEY lab",
)
V1, V2 = hosts.Machine("sha256:1", has_cgroup_v2=False), hosts.Machine("sha256:1", has_cgroup_v2=True)


def container(host, specification="wanted", state="running"):
    return {"Names": [f"/lab-{host}"], "State": state, "Labels": {hosts.HOST: host, hosts.SPECIFICATION: specification}}


@pytest.mark.parametrize(
    ("there", "add_only", "remove", "create", "start"),
    [
        ([], False, [], ["a", "b"], []),
        ([container("a"), container("b")], False, [], [], []),
        ([container("a", state="exited")], False, [], ["b"], ["a"]),
        ([container("a", "other"), container("b")], False, ["lab-a"], ["a"], []),
        ([container("a", "other", "exited"), container("b")], True, ["lab-a"], ["a"], []),
        ([container("a"), container("b"), container("c")], False, ["lab-c"], [], []),
        ([container("c"), container("d", "other", "exited")], True, [], ["a", "b"], []),
    ],
)
def test_plan(there, add_only, remove, create, start):
    lab = dataclasses.replace(LAB, add_only=add_only)
    assert hosts.plan(lab, "wanted", there) == hosts.Plan(remove, create, start)


@pytest.mark.parametrize(
    ("machine", "label"),
    [
        (V1, "84244276078882a14d2385ca2943a081907dae3b1c1b1eaf9c4d57a656a98765"),
        (V2, "b85b23f0e2e70d8621caa37da1d3515821f3584f6d61bca709a589d1e3c5f5d6"),
    ],
)
def test_hosts_of_release_0_4_are_kept(machine, label):
    assert hosts.specification(LAB, machine) == label


@pytest.mark.parametrize(
    ("changes", "is_kept"),
    [
        ({"checkout": "/other"}, False),
        ({"identity": "other"}, False),
        ({"authorized_key": "other"}, False),
        ({"subnet": "198.18.7.0/24"}, False),
        ({"hosts": {"a": 11}, "add_only": True}, True),
    ],
)
def test_what_recreates_a_host(changes, is_kept):
    assert (hosts.specification(dataclasses.replace(LAB, **changes), V1) == hosts.specification(LAB, V1)) is is_kept


@pytest.mark.parametrize(
    ("machine", "namespace", "binds"),
    [(V1, "host", ["/sys/fs/cgroup:/sys/fs/cgroup:rw"]), (V2, "private", None)],
)
def test_a_new_host_has_its_address_and_can_run_systemd(machine, namespace, binds):
    arguments = hosts.create_arguments(LAB, machine, "b")
    config = arguments["host_config"]
    assert (config["CgroupnsMode"], config.get("Binds")) == (namespace, binds)
    assert config["MaskedPaths"] == config["ReadonlyPaths"] == []
    assert arguments["networking_config"]["EndpointsConfig"]["lab"]["IPAMConfig"] == {"IPv4Address": "198.18.0.12"}
    listed = {"Names": [f"/{arguments['name']}"], "State": "running", "Labels": arguments["labels"]}
    assert hosts.plan(LAB, hosts.specification(LAB, machine), [listed]) == hosts.Plan([], ["a"], [])


@pytest.mark.parametrize(
    ("name", "labels", "is_current"),
    [
        ("lab", {hosts.LAB: "lab", hosts.NETWORK: "198.18.0.0/24 nc-lab"}, True),
        ("lab", {hosts.LAB: "lab", hosts.NETWORK: "198.18.7.0/24 nc-lab"}, False),
        ("lab-2", {hosts.LAB: "lab", hosts.NETWORK: "198.18.0.0/24 nc-lab"}, False),
        ("lab", None, False),
    ],
)
def test_has_network(name, labels, is_current):
    assert hosts.has_network(LAB, [{"Name": name, "Labels": labels}]) is is_current


def test_only_routes_of_other_networks_conflict():
    other = "198.18.0.0/15 dev tun0 scope link"
    routes = ["default via 192.0.2.1 dev eth0 ", "blackhole 198.18.0.0/16 ", "198.18.0.0/24 dev nc-lab scope link "]
    assert hosts.conflicts(LAB, [*routes, f"{other} ", f"{other} "]) == [other]
