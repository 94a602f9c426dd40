# SPDX-License-Identifier: GPL-3.0-or-later
"""init refuses a virtual address that is known to be taken."""

import io
import runpy
import socket
import sys

import pytest
import yaml
from plays import REPOSITORY

from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import answers, machines

DEFAULTS = yaml.safe_load((REPOSITORY / "roles/init/defaults/main.yml").read_text())
GIVEN = {
    **{name.removeprefix("init_"): value for name, value in DEFAULTS.items()},
    **{"hosts": "192.0.2.5,192.0.2.6,192.0.2.7", "domain": "shop.example.org", "image": "team/shop:1"},
}


@pytest.mark.parametrize(
    ("vip", "others", "owner"),
    [
        ("192.0.2.6", {}, "a host in init_hosts"),
        ("192.0.2.99", {"operations_networks": "198.51.100.0/24, 192.0.2.99"}, "an operator"),
        ("192.0.2.99", {"operations_networks": ["192.0.2.99/24"]}, "an operator"),
        ("192.0.2.255", {"operations_networks": "192.0.2.0/24"}, "the broadcast address"),
        ("192.0.2.0", {"operations_networks": "192.0.2.0/24"}, "the address of the network"),
        ("192.0.2.9", {"push_to": "192.0.2.9:5000/team"}, "the server in init_push_to"),
        ("192.0.2.9", {"acme_directory": "https://192.0.2.9/directory"}, "the server in init_acme_directory"),
    ],
)
def test_an_address_of_another_answer_is_refused(vip, others, owner):
    with pytest.raises(answers.InitError, match=f"init_vip is .*{vip}.*and this is {owner}"):
        answers.read({**GIVEN, **others, "vip": vip})
    assert answers.read({**GIVEN, **others, "vip": "192.0.2.100"}).vip == "192.0.2.100"


@pytest.mark.parametrize(
    ("vip", "owner"),
    [("192.0.2.1", "a gateway of"), ("192.0.2.99", "from which you reach"), ("192.0.2.16", "an address of")],
)
def test_an_address_that_a_host_knows_is_refused(vip, owner):
    known = {"ssh_client": "192.0.2.99", "gateways": ["192.0.2.1"]}
    hosts = [machines.Facts("root", "x86_64", 1, 2000, f"192.0.2.{last}", 22, {"eth1": f"192.0.2.1{last}"}, **known) for last in (5, 6, 7)]
    with pytest.raises(answers.InitError, match=f"init_vip is .*{owner} 192"):
        machines.variables_of(answers.read({**GIVEN, "vip": vip}), hosts)
    assert len(machines.variables_of(answers.read({**GIVEN, "vip": "192.0.2.100"}), hosts)) == 3


def test_the_gateways_are_read_from_the_kernels_table():
    gateway = int.from_bytes(socket.inet_aton("192.0.2.1"), sys.byteorder)
    table = f"Iface\tDestination\tGateway \tFlags\neth0\t00000000\t{gateway:08X}\t0003\neth0\t000200C0\t00000000\t0001\n"
    script = runpy.run_path(str(REPOSITORY / "roles/init/files/host/facts.py"), {"open": lambda *_path, **_options: io.StringIO(table)})
    assert script["gateways"]() == ["192.0.2.1"]
