# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts that were in use before: what is refused, and that the advice is enough."""

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._host import checks, existing, takeover
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.preflight import planned_of

HOST = {"ports": [{"port": 443}], "tiers": ["web", "backup"]}
CE = {"docker-ce": "5:28.0.4-1~ubuntu.24.04~noble"}
KEPT = {"docker_daemon_options": dict.fromkeys(["bip", "icc", "log-driver", "no-new-privileges", "userland-proxy"])}
BLOG = {"projects": {"blog-1": "blog"}}
DNS = {**BLOG, "ports": {"53/udp": "blog-1", "443/tcp": "blog-1"}}
RULES = "host_firewall_extra_rules"


@pytest.mark.parametrize(
    ("found", "inventory", "refused"),
    [
        ({}, {}, []),
        ({"packages": CE, "has_dockerd": True}, {}, []),
        ({"packages": CE}, {"docker_engine": "ce"}, []),
        ({"packages": CE}, {"docker_engine": "distribution"}, ["docker_engine"]),
        ({"packages": {"docker.io": "26.1.5"}}, {"docker_engine": "ce"}, ["docker_engine"]),
        ({"has_snap": True}, {}, ["engine"]),
        ({"has_dockerd": True}, {}, ["engine"]),
        ({"packages": {"podman-docker": "4.9"}}, {}, ["engine"]),
        ({"packages": CE, "in_swarm": True}, {}, ["engine"]),
        ({"daemon_options": ["data-root"]}, {}, [existing.DAEMON]),
        ({"daemon_options": ["data-root"]}, {"docker_daemon_options": {"data-root": "/data"}}, []),
        ({"daemon_options": ["icc"], "is_managed": True}, {}, []),
        ({"packages": {"docker.io": "20.10.24", "docker-compose": "1.29.2-3"}}, {}, ["docker.io", "docker-compose"]),
        ({"packages": {"docker-ce": "5:24.0.7-1", "docker-compose": "1.29.2-3"}}, {}, ["docker-ce"]),
        ({"packages": {"restic": "0.14.0-1+b5", "python3-pymongo": "4.10.1-6"}}, {}, ["restic"]),
        ({"system": "ubuntu 24.04"}, {}, ["python3-pymongo", "python3-redis", "restic"]),
        ({"system": "ubuntu 24.04"}, {"host_pinned_clients": True, "platform_images": {"restic": "r"}}, []),
        ({"system": "ubuntu 26.04"}, {}, []),
        (BLOG, {}, ["docker_daemon_options"]),
        (BLOG, KEPT, []),
        ({**DNS, "is_managed": True}, {}, []),
        ({"projects": {"old": "web-b"}, "is_managed": True}, {}, ["Compose project"]),
        (DNS, {**KEPT, RULES: [{"tier": "app", "ports": [53], "protocol": "udp"}]}, []),
        (DNS, {**KEPT, RULES: [{"tier": "ops", "ports": [53], "protocol": "udp"}]}, [RULES]),
        (DNS, {**KEPT, RULES: [{"tier": "all", "ports": [53]}, {"tier": "all", "ports": 53}, "53"]}, [RULES]),
        ({**BLOG, "bridges": ["docker0", "br-mail", "vpn0"]}, KEPT, ["host_firewall_bridges"]),
        ({**BLOG, "registries": ["ghcr.io"]}, KEPT, ["docker_registry_logins"]),
        ({**BLOG, "registries": ["ghcr.io"]}, {**KEPT, "docker_registry_logins": {"ghcr.io": {}}}, []),
    ],
)
def test_what_is_refused(found, inventory, refused):
    planned = takeover.Planned(**planned_of(HOST, ["app"], inventory.get))
    engine = inventory.get("docker_engine", "auto")
    findings = takeover.check(existing.Existing(**found), planned, engine, HOST["tiers"])
    assert [finding["variable"] for finding in findings] == refused


def test_no_secret_is_sent_to_the_host():
    inventory = {"docker_daemon_options": {"proxies": "hush"}, "docker_registry_logins": {"a": {"password": "hush"}}}
    assert "hush" not in str(planned_of(HOST, [], inventory.get))


def test_a_removed_package_is_not_installed():
    states = {"a": "hold ok installed", "b": "deinstall ok config-files", "c": "install ok half-installed"}
    status = "".join(f"Package: {name}\nStatus: {state}\nVersion: 1\n\n" for name, state in states.items())
    assert existing.parse_packages(status) == {"a": "1"}


def test_registries_have_the_names_of_the_inventory():
    client = {"auths": {"https://index.docker.io/v1/": {}}, "credHelpers": {"example.org:5000": "pass"}}
    assert existing.registries_of(client) == ["docker.io", "example.org:5000"]


def test_all_ubuntu_hosts_share_one_warning():
    findings = Findings()
    for version in ("24.04", "26.04"):
        for finding in checks.check_os({"ID": "ubuntu", "VERSION_ID": version}, checks.SUPPORTED):
            findings.add_dict({**finding, "hosts": [version]})
    assert [(each.level, each.hosts) for each in findings.sorted()] == [("warning", ["24.04", "26.04"])]
