# SPDX-License-Identifier: GPL-3.0-or-later
"""Templates of roles, rendered with what `corrente init` writes for one host and for three, with all services."""

import json
import re

import pytest
import yaml
from new_projects import RUN, SECRETS, STORES, THREE, new_project
from templates import REPOSITORY, evaluate, inventory

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.addresses import LOCAL_VIP

TREES = {
    **dict.fromkeys(("edge", *STORES), ("release", "live")),
    **dict.fromkeys(("backup", "prometheus", "registry"), ("files", "private")),
    **dict.fromkeys(("docker", "healing", "volume_backup"), ("files",)),
    "host": ("files", "network", "hardening"),
}


class Project:
    """Renders the templates of a role once, on its first host."""

    def __init__(self, folder, hosts):
        self.addresses = hosts.split(",")
        self.inventory = inventory(new_project(folder, SECRETS, hosts=hosts, services=",".join(STORES)))
        self.run = {**RUN, "__platform_catalog": evaluate("platform", "{{ __platform_catalog }}", self.inventory)}
        self.rendered = {}

    def files(self, role):
        """Returns the texts by their paths below templates/, without the empty ones."""
        if role not in self.rendered:
            folder = REPOSITORY / "roles" / role / "templates"
            paths = [path for tree in TREES[role] for path in sorted((folder / tree).rglob("*.j2"))]
            given = {**self.run, "paths": list(map(str, paths)), "ansible_search_path": [str(folder.parent)]}
            texts = evaluate(role, "{{ query('ansible.builtin.template', *paths) }}", self.inventory, **given)
            names = [str(path.relative_to(folder).with_suffix("")) for path in paths]
            self.rendered[role] = {name: text for name, text in zip(names, texts, strict=True) if text}
        return self.rendered[role]

    def read(self, role, path):
        return yaml.safe_load(self.files(role)[path])


@pytest.fixture(scope="module", params=["192.0.2.1", THREE], ids=["one host", "three hosts"])
def project(request, tmp_path_factory):
    return Project(tmp_path_factory.mktemp("project"), request.param)


@pytest.mark.parametrize("role", TREES)
def test_each_template_renders_and_its_yaml_or_json_can_be_read(project, role):
    files = project.files(role)
    assert files
    for name, text in files.items():
        if name.endswith((".yml", ".json")) and text.strip():
            assert isinstance((json.loads if name.endswith(".json") else yaml.safe_load)(text), dict | list), name


@pytest.mark.parametrize("role", ["edge", *STORES])
def test_containers_have_a_locked_image_and_a_memory_limit_and_show_no_secret(project, role):
    services = project.read(role, "release/compose.yml")["services"].values()
    assert services and all("@sha256:" in each["image"] and each["mem_limit"] for each in services)
    assert "the-secret-" not in project.files(role)["release/compose.yml"]


def test_the_edge_has_a_web_application_firewall_and_the_local_address(project):
    files = project.files("edge")
    assert "modsecurity on;" in files["release/config/nginx/nginx.conf"]
    assert LOCAL_VIP in files["live/keepalived/address.conf"]


def test_only_the_site_is_open_to_all(project):
    rules = project.files("host")["network/etc/nftables.d/platform.nft"]
    assert set(re.findall(r"proto-dst \{ (.*?) \}.* goto public", rules)) == {"80, 443"}


def test_each_store_is_backed_up_to_each_backup_host(project):
    settings = project.read("backup", "files/etc/platform-backup/settings.json")
    assert set(STORES) <= set(settings)
    assert settings["mongodb"]["members"] == [f"{address}:27017" for address in project.addresses]
    hosts = ["192.0.2.1"] if len(project.addresses) == 1 else ["192.0.2.3", "192.0.2.1"]
    assert settings["repositories"] == [f"rest:https://{address}:8440/backup" for address in hosts]


def test_each_host_and_each_store_is_measured(project):
    scraped = project.read("prometheus", "files/etc/prometheus/platform/prometheus.yml")["scrape_configs"]
    jobs = {job["job_name"]: job["static_configs"] for job in scraped}
    assert [item["targets"] for item in jobs["hosts"]] == [[f"{address}:9110"] for address in project.addresses]
    assert {"edge", *STORES} <= {item["labels"]["tier"] for item in jobs["members"]}
