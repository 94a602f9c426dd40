# SPDX-License-Identifier: GPL-3.0-or-later
"""Which hosts try a virtual address, and what the user is told."""

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._host import address_test
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.addresses import LOCAL_VIP
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation import new_address
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.codes import CODES
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.host_views import HostView, host_summary

VIP = "192.0.2.10"


def peers(held, vip=VIP, balanced=False, errors=0):
    """``held`` has the virtual address that each edge host has now, or None if it has not answered."""
    hosts = {name: {"edge": {"vip": vip, "balanced": balanced}} for name in held} | {"data": {}}
    answers = {name: {} if now is None else {"edge": {"virtual_address": now}} for name, now in held.items()}
    found = {name: new_address.peer_of(name, {"hosts": hosts, "error_count": errors}, answers) for name in hosts}
    return {name: peer for name, peer in found.items() if peer}


@pytest.mark.parametrize(
    ("held", "settings", "expected"),
    [
        ({"a": "", "b": ""}, {}, {"a": "b", "b": "a"}),
        ({"a": LOCAL_VIP, "b": "", "c": ""}, {}, {"a": "b", "b": "a", "c": "a"}),
        ({"a": VIP, "b": ""}, {}, {}),
        ({"a": None, "b": ""}, {}, {}),
        ({"a": ""}, {}, {}),
        ({"a": "", "b": ""}, {"balanced": True}, {}),
        ({"a": "", "b": ""}, {"vip": LOCAL_VIP}, {}),
        ({"a": "", "b": ""}, {"errors": 1}, {}),
    ],
)
def test_only_a_new_shared_address_is_tried(held, settings, expected):
    assert peers(held, **settings) == expected


@pytest.mark.parametrize(
    ("outcome", "codes"),
    [
        (address_test.HELD, []),
        (address_test.NOT_TRIED, []),
        (address_test.IN_USE, ["VIP_IN_USE"]),
        (address_test.NOT_DELIVERED, ["VIP_NOT_DELIVERED"]),
    ],
)
def test_a_finding_names_the_way_out_and_can_be_accepted(outcome, codes):
    found = new_address.findings_of("a", VIP, outcome)
    assert [each["code"] for each in found] == codes
    for each in found:
        assert "edge_load_balancer_networks" in each["fix"] and each["value"] == VIP and CODES[each["code"]].acceptable


@pytest.mark.parametrize(
    ("values", "port"),
    [({}, 22), ({"ansible_port": 1}, 1), ({"ansible_ssh_port": 2}, 2), ({"ansible_port": 1, "ansible_ssh_port": 2}, 2)],
)
def test_the_peer_is_reached_at_the_port_that_ansible_uses(values, port):
    view = HostView("a", {}, {})
    view.values.update(values)
    assert new_address.ssh_port(host_summary(view, {})) == port
