# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The edge's settings for a load balancer, the web application firewall and limits.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import ipaddress
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import Hosts, Values, texts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._edge.protection import problems
from ansible_collections.novacorrente.platform.plugins.plugin_utils._edge.rule_set import read_rule_set
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.clusters import check_members
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.tier import Tier
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import show

PAGES = ("403", "404", "413", "429", "502", "503", "504", "default")


def check_edge_settings(findings: Findings, name: str, tier: Tier, members: t.Sequence[str], hosts: Hosts) -> None:
    # The zones of a tier with a rule are left to that rule.
    check_members(findings, name, dataclasses.replace(tier, rule=None), members, hosts)
    for host in members:
        values = hosts.get(host, {})
        own = (*load_balancer_problems(values), *ipv6_problems(values), *page_problems(values), *rule_set_problems(values))
        for problem in (*own, *problems(values, applications(values))):
            fields = {"variable": problem.variable, "value": show(problem.value), "accepted": problem.accepted}
            findings.add("VARIABLE_VALUE", f"{problem.variable} is {show(problem.value)}.", host, fix="Correct it in the inventory.", **fields)


def applications(values: Values) -> set[str]:
    """The tiers that may have routes. Staging checks the settings again, against the routes themselves."""
    apps, extra = (given if isinstance(given := values.get(name), dict) else {} for name in ("platform_apps", "platform_extra_tiers"))
    own = {each.name for each in own_sources() if each.descriptor.get("routes") or each.descriptor.get("example")}
    return {*own, *extra, *(name for name, keys in apps.items() if isinstance(keys, dict) and keys.get("routes"))}


def load_balancer_problems(values: Values) -> t.Iterator[Problem]:
    networks = texts(values.get("edge_load_balancer_networks"))
    if any(network.endswith("/0") for network in networks):
        yield Problem("edge_load_balancer_networks", networks, "", "the networks of the load balancer alone, since they may reach S3 and claim any address")
    if values.get("edge_proxy_protocol") is True and not networks:
        yield Problem("edge_proxy_protocol", True, "", "false, unless edge_load_balancer_networks names who may send the PROXY protocol")
    if values.get("edge_proxy_protocol") is True and values.get("edge_trusted_proxies"):
        yield Problem("edge_trusted_proxies", values["edge_trusted_proxies"], "", "[] with edge_proxy_protocol, since nginx takes the client from one source")


def ipv6_problems(values: Values) -> t.Iterator[Problem]:
    if values.get("edge_ipv6") is True and values.get("edge_load_balancer_networks"):
        yield Problem("edge_ipv6", True, "", "false with edge_load_balancer_networks, whose load balancer takes IPv6")
    if address := values.get("edge_vip6"):
        try:
            ipaddress.IPv6Address(str(address))
        except ValueError:
            yield Problem("edge_vip6", address, "", "an IPv6 address")
        if values.get("edge_ipv6") is not True:
            yield Problem("edge_vip6", address, "", "an address together with edge_ipv6: true")


def page_problems(values: Values) -> t.Iterator[Problem]:
    pages = values.get("edge_error_pages")
    for status, page in pages.items() if isinstance(pages, dict) else ():
        if str(status) not in PAGES:
            yield Problem("A key of edge_error_pages", status, "", f"one of {', '.join(PAGES)}")
        elif not isinstance(page, str) or "<" not in page:
            yield Problem(f"edge_error_pages.{status}", page, "", "the HTML itself, such as \"{{ lookup('file', 'error.html') }}\"")


def rule_set_problems(values: Values) -> t.Iterator[Problem]:
    given = values.get("edge_waf_rule_set")
    if not given or not isinstance(given, dict):
        return
    if given.keys() != {"src", "sha256"}:
        yield Problem("edge_waf_rule_set", given, "", "a dictionary with src and sha256")
        return
    try:
        read_rule_set(str(given["src"]), str(given["sha256"]))
    except ValueError as error:
        yield Problem("edge_waf_rule_set.src", given["src"], "", f"a release archive of the Core Rule Set; this file {error}")
