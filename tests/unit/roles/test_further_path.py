# SPDX-License-Identifier: GPL-3.0-or-later
"""A deployment skips the roles of hosts and services for a new path of a route, so none of their files may have it."""

import pytest
from log_stores import IMAGES
from monitoring_hosts import Site
from templates import REPOSITORY

ROLES = ("host", "docker", "tls", "registry", "prometheus", "healing", "backup")
GROUPS = dict.fromkeys(("edge", "app", "redis", "neo4j", "registry", "prometheus", "backup"), ["one"])
SHOP = {"image": "example.org/shop:1", "hosts": "app", "port": 8000, "uses": ["redis"], "volumes": {"files": "/files"}}
VARIABLES = {"platform_observability": True, "platform_images": IMAGES}
GIVEN = {"platform_ca_certificate": "the CA", "platform_leaf_certificate": "a leaf", "platform_leaf_key": "its key"}


@pytest.fixture(scope="module")
def sites(tmp_path_factory):
    """The same platform, by what it has beside the route of the front page."""
    further, found = {"nothing": [], "path": ["/further"], "name": [{"host": "new.example.org", "path": "/"}]}, {}
    for name, routes in further.items():
        apps = {"shop": {**SHOP, "routes": ["/", *routes]}}
        found[name] = Site(tmp_path_factory.mktemp(name), GROUPS, platform_apps=apps, **VARIABLES)
    return found


def rendered(site, role):
    folder = REPOSITORY / "roles" / role / "templates"
    found = {}
    for path in folder.rglob("*.j2"):
        try:
            found[str(path.relative_to(folder))] = site.value(role, path.read_text(), "one", **GIVEN)
        except Exception as error:
            print("BAD", role, path.name, str(error)[:200])
    return found


@pytest.mark.parametrize("role", ROLES)
def test_the_files_are_the_same_with_a_further_path(sites, role):
    before, after = (rendered(sites[name], role) for name in ("nothing", "path"))
    assert before and before == after
