# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Has the private filters that only pass the arguments of our roles on to plugin_utils."""

from __future__ import annotations

DOCUMENTATION = "{name: _for_roles, short_description: Private, description: It may change.}"

import datetime
import functools
import os
import typing as t

from ansible.errors import AnsibleFilterError

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tunnel import reachable_url
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.leftovers import fact_of, with_leftovers
from ansible_collections.novacorrente.platform.plugins.plugin_utils._awx.findings import findings_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._awx.objects import notification_differs, objects
from ansible_collections.novacorrente.platform.plugins.plugin_utils._awx.settings import completed
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.addresses import addresses
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.roles import options_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.scalars import compose_text, yaml_text
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.sizes import size_in_bytes
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog import monitoring as described
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog import probes
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import managed_hosts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.certificates import Table, certificate_table, host_leaves
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.firewall import (
    Network,
    check_source,
    derived_rules,
    for_people,
    host_rules,
    vrrp_peers,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.routing import routing
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import ROLES
from ansible_collections.novacorrente.platform.plugins.plugin_utils._edge.load_balancer import behind_load_balancer
from ansible_collections.novacorrente.platform.plugins.plugin_utils._edge.protection import protection
from ansible_collections.novacorrente.platform.plugins.plugin_utils._edge.rule_set import read_rule_set
from ansible_collections.novacorrente.platform.plugins.plugin_utils._host.audit_report import audit_report, audit_targets
from ansible_collections.novacorrente.platform.plugins.plugin_utils._host.people import people_accounts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring.alerting import configuration
from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring.dashboards import dashboard_of, definitions
from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring.healing import tiers_for
from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring.uptime import targets
from ansible_collections.novacorrente.platform.plugins.plugin_utils._postgresql.extensions import with_libraries
from ansible_collections.novacorrente.platform.plugins.plugin_utils._postgresql.parameters import PRELOADED, config


def alert_routing(catalog: t.Any, *, channels: t.Any, oncall: t.Any, heartbeat: str) -> dict[str, t.Any]:
    return configuration(catalog, plain(channels), plain(oncall), heartbeat, datetime.datetime.now(datetime.UTC).year)


def awx_objects(
    given: t.Mapping[str, t.Any],
    templates: t.Mapping[str, t.Any],
    questions: t.Mapping[str, t.Any],
    stored: t.Any = (),
    checks: bool = False,
) -> dict[str, t.Any]:
    options = options_of(os.path.join(ROLES, "awx"))
    found = objects(plain(given), options, plain(templates), plain(questions), plain(stored))
    if checks and not found["problems"]:
        findings = findings_of(completed(plain(given), options)["awx_environments"])
        found.update(problems=findings.errors, warnings=findings.warnings)
    return found


def edge_routing(catalog: t.Any, hostvars: t.Any, domain: str, overrides: t.Any, unrouted: t.Container[str] = ()) -> dict[str, t.Any]:
    routed = {name: entry for name, entry in catalog.items() if name not in unrouted}
    return routing(routed, domain, lambda host: addresses([host], hostvars)[0], overrides)


def edge_rule_set(given: t.Mapping[str, t.Any], directory: str) -> dict[str, str]:
    try:
        files = read_rule_set(str(given.get("src")), str(given.get("sha256"))) if given else {}
    except ValueError as error:
        raise AnsibleFilterError(f"edge_waf_rule_set.src is {given.get('src')!r}, which {error}.") from None
    return {f"{directory}/{name}": content for name, content in files.items()}


def grafana_dashboards(catalog: t.Any, *, switches: t.Any) -> dict[str, t.Any]:
    return {name: dashboard_of(name, definition) for name, definition in definitions(catalog, switches).items()}


def healing_tiers(catalog: t.Any, *, host: str, hostvars: t.Any, excluded: t.Any) -> dict[str, t.Any]:
    if unknown := sorted(set(excluded) - set(catalog)):
        raise AnsibleFilterError(f"healing_excluded names {', '.join(unknown)}. Accepted are: {', '.join(catalog)}.")
    return tiers_for(catalog, host, excluded, lambda member, name: hostvars[member].get(name))


def host_certificates(catalog: t.Any, *, table: t.Any, groups: t.Any, host: str, address: str, domain: str, directory: str) -> dict[str, t.Any]:
    leaves = host_leaves(catalog, table, groups, host, address, domain)
    ports = [port for leaf in leaves.values() for port in leaf.pop("ports")]
    return {"certificates": [{"path": f"{directory}/{name}.pem", **leaf} for name, leaf in leaves.items()], "ports": ports}


def host_firewall(
    catalog: t.Any,
    *,
    host: str,
    groups: t.Any,
    hostvars: t.Any,
    operations: t.Any = (),
    variables: t.Any = None,
    extra: t.Any = (),
    people: bool = False,
    vip: str = "",
    balanced: bool = False,
) -> dict[str, t.Any]:
    # Each access to hostvars collects all variables of the host again.
    variables_of = functools.cache(hostvars.__getitem__)

    def address(name: str) -> str:
        return addresses([name], {name: variables_of(name)})[0]

    # The engine gathers no facts, and validation has found the same.
    found = {name: variables_of(name).get("validate_asked", {}).get("applications", {}) for name in groups["all"]}
    facts = {name: fact_of(variables_of(name)) or found[name] for name in groups["all"]}
    remote = [row for name in groups["all"] for row in variables_of(name).get("app_kubernetes_left") or ()]
    network = Network(with_leftovers(catalog, facts, remote), groups, functools.cache(address), lambda name: facts[name].get("tiers", ()), operations)
    extra = [*derived_rules(network, host, extra, vip, balanced), *extra]
    rules, peers = host_rules(network, host, variables or {}, extra), vrrp_peers(network, host)
    for source in {*peers, *(source for rule in rules for source in rule["sources"])}:
        check_source(source, f"A source in the firewall of {host}")
    if not people:
        return {"rules": rules, "vrrp": peers}
    reached = for_people(network, variables_of, variables or {}, extra, vip)
    for target in reached["addresses"]:
        check_source(target, f"An address in the firewall of {host}")
    return {"rules": rules, "vrrp": peers, "people": reached}


def monitoring(catalog: t.Any, *, groups: t.Any, hostvars: t.Any, variables: t.Any = None) -> dict[str, t.Any]:
    hosts = managed_hosts(catalog, groups)
    return described.monitoring(catalog, hosts, dict(zip(hosts, addresses(hosts, hostvars), strict=True)).__getitem__, variables or {})


def postgresql_config(
    parameters: t.Mapping[str, t.Any],
    members: int,
    memory: t.Any,
    cpus: float,
    connections: int,
    wal_limit: t.Any,
    ttl: int,
    backed_up: bool,
    extensions: t.Any = (),
    locked: t.Any = None,
) -> dict[str, t.Any]:
    parameters = with_libraries(parameters, extensions, locked, PRELOADED)
    return config(parameters, members, size_in_bytes(memory), cpus, connections, size_in_bytes(wal_limit), ttl, backed_up)


def probe_plan(
    catalog: t.Any,
    *,
    rates: t.Any = None,
    budget: t.Any = None,
    planned: t.Any = None,
    sessions: t.Any = None,
    reaches_tcp: bool = True,
) -> dict[str, t.Any]:
    return probes.probe_plan(catalog, rates or {}, budget or {}, planned or {}, sessions, reaches_tcp)


def tier_certificates(catalog: t.Any, *, domain: str, vip: str = "", variables: t.Any = None, internal: str = "") -> Table:
    return certificate_table(catalog, domain, vip, variables or {}, internal)


def uptime_targets(catalog: t.Any, *, domain: str, objective: float, objectives: t.Any) -> dict[str, t.Any]:
    found = targets(catalog, domain, objective, objectives)
    if unknown := sorted(set(objectives) - set(found)):
        raise AnsibleFilterError(f"prometheus_uptime_objectives names {', '.join(unknown)}. Accepted are applications with routes: {', '.join(found)}.")
    return found


class FilterModule:
    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {
            "_alert_routing": alert_routing,
            "_audit_report": audit_report,
            "_audit_targets": audit_targets,
            "_awx_notification_differs": notification_differs,
            "_awx_objects": awx_objects,
            "_behind_load_balancer": behind_load_balancer,
            "_compose_text": compose_text,
            "_edge_protection": protection,
            "_edge_routing": edge_routing,
            "_edge_rule_set": edge_rule_set,
            "_grafana_dashboards": grafana_dashboards,
            "_healing_tiers": healing_tiers,
            "_host_certificates": host_certificates,
            "_host_firewall": host_firewall,
            "_monitoring": monitoring,
            "_people_accounts": people_accounts,
            "_postgresql_config": postgresql_config,
            "_probe_plan": probe_plan,
            "_reachable": reachable_url,
            "_size_in_bytes": size_in_bytes,
            "_tier_certificates": tier_certificates,
            "_uptime_targets": uptime_targets,
            "_yaml_text": yaml_text,
        }
