# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: host_firewall
short_description: Firewall rules of a host
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Turns the ports of the tier descriptors and further rules into the rules of one host, with their sources as addresses.
options:
  _input:
    description: The tiers, as P(novacorrente.platform.catalog#lookup) gives them.
    type: dict
    required: true
  host:
    description: Inventory name of the host.
    type: str
    required: true
  groups:
    description: The magic variable C(groups).
    type: dict
    required: true
  hostvars:
    description: The magic variable C(hostvars).
    type: dict
    required: true
  operations:
    description: Networks of the operators.
    type: list
    elements: str
  variables:
    description: Values of the variables that ports of the descriptors name.
    type: dict
  extra:
    description: Further rules, in the form of C(host_firewall_extra_rules).
    type: list
    elements: dict
"""

EXAMPLES = r"""
- name: Show the result
  ansible.builtin.debug:
    msg: "{{ lookup('novacorrente.platform.catalog') | novacorrente.platform.host_firewall(host='app1', groups=groups, hostvars=hostvars) }}"
"""

RETURN = r"""
_value:
  description: >-
    C(rules), each with C(name), C(ports), C(protocol), C(sources), C(any), C(containers) and C(to). C(vrrp) has the addresses of the hosts with which
    this one shares the virtual address.
  type: dict
"""

import functools
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.leftovers import fact_of, with_leftovers
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.addresses import addresses
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.firewall import Network, check_source, host_rules, vrrp_peers


def host_firewall(
    catalog: t.Any, *, host: str, groups: t.Any, hostvars: t.Any, operations: t.Any = (), variables: t.Any = None, extra: t.Any = ()
) -> dict[str, t.Any]:
    # Each access to hostvars collects all variables of the host again.
    variables_of = functools.cache(hostvars.__getitem__)

    def address(name: str) -> str:
        return addresses([name], {name: variables_of(name)})[0]

    facts = {name: fact_of(variables_of(name)) for name in groups["all"]}
    remote = [row for name in groups["all"] for row in variables_of(name).get("app_kubernetes_left") or ()]
    network = Network(with_leftovers(catalog, facts, remote), groups, functools.cache(address), lambda name: facts[name].get("tiers", ()), operations)
    rules, peers = host_rules(network, host, variables or {}, extra), vrrp_peers(network, host)
    for source in {*peers, *(source for rule in rules for source in rule["sources"])}:
        check_source(source, f"A source in the firewall of {host}")
    return {"rules": rules, "vrrp": peers}


class FilterModule:
    """See DOCUMENTATION."""

    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {"host_firewall": host_firewall}
