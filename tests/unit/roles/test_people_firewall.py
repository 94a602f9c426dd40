# SPDX-License-Identifier: GPL-3.0-or-later
"""The firewall's rules for people who are not admins, in the example with thirteen hosts."""

import re

import pytest
from staff import PEOPLE
from templates import render, thirteen_hosts

from ansible_collections.novacorrente.platform.plugins.module_utils._host.people import uids_of

UIDS = {"ana": ["40000"], "bruno": ["40001"], "carla-s": ["40002", "100000-165535"], "former": ["40003"]}


def firewall(host, uids, **changes):
    groups, hostvars = thirteen_hosts()
    here = {"groups": groups, "inventory_hostname": host, "platform_people": PEOPLE, "host_people": {"uids": uids}}
    given = {**hostvars[host], **here, **changes}
    return render("host", "etc/nftables.d/platform.nft", "network", of=thirteen_hosts(), **given)


def test_all_but_admins_are_confined():
    assert "meta skuid { 100000-165535, 40001, 40002, 40003 } " in firewall("app3", UIDS)
    assert "hook output" not in firewall("app3", {"ana": ["40000"]})


@pytest.mark.parametrize("changes", [{}, {"edge_load_balancer_networks": ["198.51.100.0/24"]}])
def test_they_reach_only_ports_with_a_login_on_every_host(changes):
    extra = [{"tier": "api", "ports": [port], "from": [word]} for port, word in ((81, "operations"), (82, "ops"))]
    chain = firewall("edge1", UIDS, host_firewall_extra_rules=extra, **changes).partition("chain people")[2]
    logins = re.findall(r"([\d.]+) \. (\d+)", chain)
    stores = {6379, 6380, 26379, 27017, 7473, 7687, 9000, 9001}
    assert {int(port) for _address, port in logins} == {22, 81, 9090, 9093, 9096, *stores}
    assert [port for address, port in logins if address == "192.0.2.16"] == ["22", "81"]
    assert re.findall(r"(?m)^ +tcp dport (\d+) accept", chain) == ["22", "80", "443"]
    (refused,) = re.findall(r"ip daddr \{ (.*) \} goto refused", chain)
    assert set(refused.split(", ")) == {"192.0.2.11", *(each["ansible_host"] for each in thirteen_hosts()[1].values())}


def test_a_person_has_the_subordinate_numbers_of_their_name_and_of_their_number():
    listed = "ana:100000:65536\nanabel:200000:10\n40000:300000:1\nana:400000:0\n"
    assert uids_of("ana", 40000, listed) == ["40000", "100000-165535", "300000-300000"]
