# SPDX-License-Identifier: GPL-3.0-or-later
"""A deployment skips the roles of hosts and services for a new path of a route, so none of their files may have it."""

import pytest
from log_stores import IMAGES
from monitoring_hosts import Site
from templates import REPOSITORY

ROLES = ("host", "docker", "tls", "registry", "prometheus", "healing", "backup")
GROUPS = dict.fromkeys(("edge", "app", "redis", "neo4j", "registry", "prometheus", "backup"), ["one"])
SHOP = {"image": "example.org/shop:1", "hosts": "app", "port": 8000, "uses": ["redis"], "volumes": {"files": "/files"}}
VARIABLES = {"platform_observability": True, "platform_images": {**IMAGES, "neo4j": "neo4j:1", "redis": "redis:1"}}
VARIABLES.update(platform_registry_password="a-secret", neo4j_password="a-secret")
# What a run provides.
RUN = {
    **dict.fromkeys(("platform_ca_certificate", "platform_leaf_certificate", "platform_leaf_key"), "a key"),
    "ansible_facts": {"virtualization_tech_guest": [], "env": {}, "distribution": "Debian"},
    **dict.fromkeys(("__host_ssh_kex", "__host_upgrade_origins", "__host_needrestart"), ""),
    "__docker_packages": [],
    "__backup_member": "one",
    "__backup_member_address": "127.0.0.1",
    "__backup_member_root": "/srv",
}


@pytest.fixture(scope="module")
def sites(tmp_path_factory):
    """The same platform, with other routes."""
    given = {"before": ["/"], "further": ["/", "/further"], "moved": ["/moved"]}
    found, same = {}, {"platform_pki_dir": str(tmp_path_factory.mktemp("pki")), **VARIABLES}
    for name, routes in given.items():
        apps = {"shop": {**SHOP, "routes": routes}}
        found[name] = Site(tmp_path_factory.mktemp(name), GROUPS, platform_apps=apps, **same)
    return found


def rendered(site, role):
    templates = (REPOSITORY / "roles" / role / "templates").rglob("*.j2")
    return {path: site.value(role, path.read_text(), "one", **RUN) for path in templates}


@pytest.mark.parametrize("role", ROLES)
def test_the_files_are_the_same_with_a_further_path(sites, role):
    before, after = (rendered(sites[name], role) for name in ("before", "further"))
    assert before and before == after


def test_the_comparison_notices_a_route_that_monitoring_follows(sites):
    assert rendered(sites["before"], "prometheus") != rendered(sites["moved"], "prometheus")
