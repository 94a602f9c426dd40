# SPDX-License-Identifier: GPL-3.0-or-later
"""DNS names as addresses of hosts. The resolver is a stand-in, so that no query leaves the machine."""

from __future__ import annotations

import socket

import pytest

from ansible_collections.novacorrente.platform.plugins.filter._for_roles import host_firewall
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.addresses import addresses, ipv4
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import build
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources

ZONE = {"one.test": ["192.0.2.7"], "moves.test": ["192.0.2.8"], "two.test": ["192.0.2.1", "192.0.2.2"]}


@pytest.fixture(autouse=True)
def zone(monkeypatch):
    def answer(name, *_others):
        if name not in ZONE:
            raise socket.gaierror
        return [(0, 0, 0, "", (address, 0)) for address in ZONE[name]]

    monkeypatch.setattr(socket, "getaddrinfo", answer)


def test_a_name_is_an_address_wherever_the_inventory_has_it():
    hostvars = {"a": {"ansible_host": "one.test"}, "b": {"ansible_host": "192.0.2.9", "platform_address": "one.test"}, "one.test": {}}
    assert addresses(list(hostvars), hostvars) == ["192.0.2.7"] * 3


def test_another_task_of_the_run_gets_the_first_answer(monkeypatch):
    assert ipv4("moves.test") == "192.0.2.8"
    monkeypatch.setitem(ZONE, "moves.test", ["192.0.2.99"])
    ipv4.cache_clear()
    assert ipv4("moves.test") == "192.0.2.8"


@pytest.mark.parametrize("name", ["two.test", "none.test", "192.0.2.1 }"])
def test_a_name_without_exactly_one_address_reaches_no_firewall(name):
    groups = {"all": ["a"], "redis": ["a"]}
    with pytest.raises(ValueError, match="Accepted is an IPv4 address"):
        host_firewall(build(own_sources(), groups), host="a", groups=groups, hostvars={"a": {"ansible_host": name}})
