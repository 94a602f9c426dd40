# SPDX-License-Identifier: GPL-3.0-or-later
"""A good platform to spoil, and all rules at once: a mistake must be found by its own rule, and by no other."""

from __future__ import annotations

import copy
import functools
import json
import typing as t

from applications import surveyed

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Source, build, unplaced
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.ports import with_agents
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.addresses import check_addresses
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.clusters import check_clusters, check_groups
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.codes import CODES
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Finding, Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.images import check_images
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.minio import check_access_keys
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.names import check_names
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.report import report
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.resources import check_ports
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.risks import check_risks
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.secrets import check_secrets
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.tiers import tiers_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.timeouts import check_timeouts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.zones import check_zones

DIGEST = "sha256:" + "ab" * 32
NAMES = ("minio", "redis", "mongodb", "neo4j", "postgresql", "api", "pipeline", "frontend", "haproxy", "keepalived")
GOOD_SECRETS = {
    "platform_registry_password": "mT4vQz8LkR2wXn6Pj9Hd",
    "platform_ca_passphrase": "Zk7RtW3yNq9BvX5mLc2JhGd8",
    "minio_root_password": "Fp6HsD4uKx8TzM2nVb9QwYc3",
    "minio_api_secret_key": "Lw5NgC7jSv3RyP9kXd4TqZm8",
    "minio_pipeline_secret_key": "Vt8BxJ2hQk6WnF4zMr7DsLp9",
    "redis_admin_password": "Qc3YwG9dTm5KvZ7xHj2NrBf6",
    "redis_api_password": "Xn9PzR4sLd2VhK8tWg6MqJb5",
    "redis_pipeline_password": "Hj7DkT5wBv9NxQ3cFz8RmGs2",
    "redis_sentinel_password": "Rg2MvX8qZt6LcP4nJw9KdHy7",
    "redis_replication_password": "Bs5WqN3yKh7GxT9fVm4ZrDj6",
    "api_secret_key": "Kd8TzV4mQw6RnX2pLj9HcYb5GsFt7Nv3Bx",
    "api_admin_password": "Yp4JxK9sDt7WmZ3qVh5NgRc8",
    "edge_vrrp_password": "Nw6CrH2vTx8KzQ5jBm3FdLs9",
}


def platform(**changes: t.Any) -> tuple[dict[str, dict[str, t.Any]], dict[str, list[str]]]:
    """A good platform of eleven hosts and three zones: six MinIO nodes, so that it survives any zone."""
    groups = {
        "edge": ["edge1", "edge2"],
        "api": ["app1", "app2"],
        "worker": ["app1", "app2"],
        "scheduler": ["app1", "app2"],
        "minio": ["data1", "data2", "data3", "data4", "data5", "data6"],
        "redis": ["data1", "data2", "data3"],
        "registry": ["ops1"],
    }
    names = ["edge1", "edge2", "app1", "app2", *groups["minio"], "ops1"]
    zones = dict(zip(groups["minio"], "abcabc", strict=True))
    zones.update(edge1="a", edge2="b", app1="a", app2="b", ops1="c")
    hosts = {
        name: {
            "platform_address": f"192.0.2.{10 + number}",
            "platform_vip": "192.0.2.100",
            "platform_zone": zones[name],
            "platform_zones": ["a", "b", "c"],
            "platform_domain": "platform.example.org",
            "platform_time_zone": "Etc/UTC",
            "platform_operations_networks": ["192.0.2.0/29"],
            "platform_container_networks": "198.19.0.0/17",
            "platform_images": {image: f"192.0.2.20:5000/{image}@{DIGEST}" for image in NAMES},
            "platform_accept_risks": [],
            "minio_drives": 2,
            **GOOD_SECRETS,
        }
        for number, name in enumerate(names)
    }
    for name, values in changes.items():
        for host in hosts if name == "all" else [name]:
            hosts[host].update(copy.deepcopy(values))
    return hosts, groups


def shrink(**members: list[str]) -> Findings:
    """What is found where these groups have other members, and hosts that no group needs are gone."""
    hosts, groups = platform()
    groups.update(members)
    kept = {name for names in groups.values() for name in names}
    return judge({name: values for name, values in hosts.items() if name in kept}, groups)


@functools.cache
def with_presets(groups: str):
    return surveyed(json.loads(groups))[0]


def catalog_of(groups, *more):
    return {**with_presets(json.dumps(groups)), **build(more, groups)}


def table(groups, *more):
    everyone = list(dict.fromkeys(host for hosts in groups.values() for host in hosts))
    return tiers_of(with_agents(catalog_of(groups, *more), everyone))


def judge(hosts: dict[str, dict[str, t.Any]], groups: dict[str, list[str]], *more: Source) -> Findings:
    """All rules that need no disk and no network, in the order of the action."""
    findings = Findings()
    check_groups(findings, groups, catalog_of(groups, *more), unplaced([*own_sources(), *more]))
    tiers = table(groups, *more)
    check_access_keys(findings, hosts)
    check_secrets(findings, hosts, GOOD_SECRETS)
    check_addresses(findings, hosts, groups.get("edge", ()))
    check_names(findings, hosts, lambda name: name != "Mars/Olympus")
    check_timeouts(findings, hosts)
    check_zones(findings, hosts)
    check_clusters(findings, hosts, tiers)
    check_ports(findings, hosts, tiers)
    check_images(findings, hosts, tiers)
    check_risks(findings, hosts, tiers)
    return findings


def only(findings: Findings, code: str) -> Finding:
    found = [finding for finding in findings.sorted() if finding.code == code]
    assert len(found) == 1, report(findings.sorted())
    return found[0]


def check_mistake(host: str, changes: dict[str, t.Any], code: str, text: str) -> None:
    """Variables changed on a host, or on ``all``, must give one finding, of this code, which says this."""
    hosts, groups = platform(**{host: changes})
    findings = judge(hosts, groups)
    assert set(findings.codes()) == {code}, report(findings.sorted())
    finding = only(findings, code)
    assert finding.level == CODES[code].level
    assert text in " | ".join(filter(None, (finding.message, finding.value, finding.accepted, finding.fix)))
    assert finding.variable and finding.accepted and finding.fix
    for value in changes.values():
        if code.startswith("SECRET"):
            assert str(value).strip() not in report([finding])
