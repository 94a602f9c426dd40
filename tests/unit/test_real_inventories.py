# SPDX-License-Identifier: GPL-3.0-or-later
"""Templates, rendered with inventories as people write them."""

from __future__ import annotations

import pytest
import templates
import yaml
from owner_system import System
from plays import REPOSITORY
from written_inventories import BRACES, ordinary_inventory


@pytest.fixture(scope="module")
def ordinary(tmp_path_factory):
    return ordinary_inventory(tmp_path_factory.mktemp("ordinary"))


@pytest.fixture(scope="module")
def rendered(ordinary):
    def render(role, path, tree="release", **changes):
        return templates.render(role, path, tree, of=templates.inventory(ordinary.path), **changes)

    return render


@pytest.fixture(scope="module")
def system(ordinary):
    return System(ordinary.path, templates.LOADER)


def service(rendered, role, name=None, **changes):
    return yaml.safe_load(rendered(role, "compose.yml", **changes))["services"][name or role]


def test_hosts_named_by_address_have_a_registry(ordinary):
    assert templates.evaluate("platform", "{{ platform_registry }}", of=templates.inventory(ordinary.path)) == "192.0.2.13:5000"


def test_hosts_in_no_tier_are_in_no_firewall(rendered):
    rules = rendered("host", "etc/nftables.d/platform.nft", "network", inventory_hostname="192.0.2.13")
    assert "192.0.2.11" in rules and "localhost" not in rules and "bastion" not in rules and "127.0.0.1" not in rules


def test_sizes_arrive_as_each_program_spells_them(rendered):
    assert (service(rendered, "minio")["mem_limit"], service(rendered, "mongodb")["mem_limit"]) == ("2g", "2g")
    assert yaml.safe_load(rendered("mongodb", "config/mongod.conf"))["storage"]["wiredTiger"]["engineConfig"]["cacheSizeGB"] == 0.5
    assert "maxmemory 128mb" in rendered("redis", "config/cache.conf").splitlines()
    for role, unit, size in (("prometheus", "prometheus", "512M"), ("registry", "docker-registry", "1G")):
        assert f"MemoryMax={size}" in rendered(role, f"etc/systemd/system/{unit}.service.d/60-platform.conf", "files").splitlines()


@pytest.mark.parametrize("role", ["api", "applier"])
def test_clients_get_the_settings_of_mongodb(system, role):
    environment = system.environment(role)
    assert environment["MONGODB_URI"].endswith("replicaSet=rs0") and environment["MONGODB_DATABASE"] == "app"


def test_the_api_gets_the_edition_of_neo4j():
    groups, hostvars = templates.inventory()
    changed = {host: {**values, "neo4j_edition": "enterprise"} if host in groups["neo4j"] else values for host, values in hostvars.items()}
    assert templates.evaluate("api", "{{ api_neo4j_edition }}", hostvars=changed) == "enterprise"


@pytest.mark.parametrize("role", ["worker", "scheduler"])
def test_a_backslash_and_a_dollar_sign_stay_text(system, role):
    assert system.container(role)["environment"]["ALERT_SMTP_USERNAME"] == "CORP\\nagios$$1"


def test_a_secret_marked_unsafe_arrives_whole(system):
    assert system.environment("api")["API_ADMIN_PASSWORD"] == BRACES


def test_glued_certificates_are_separated(rendered):
    for path in ("tls/tls.crt", "tls/private/haproxy.pem"):
        assert rendered("edge", path, "live").splitlines().count("-----BEGIN CERTIFICATE-----") == 2


# Three playbooks need no inventory.
@pytest.mark.parametrize(
    "path", sorted(path for path in REPOSITORY.glob("playbooks/*.yml") if path.stem not in ("awx", "init", "lab")), ids=lambda path: path.stem
)
def test_each_playbook_checks_for_that_first(path):
    while "import_playbook" in (first := yaml.safe_load(path.read_text())[0]):
        path = path.parent / first["import_playbook"]
    assert "lookup('novacorrente.platform._hosts'" in first["hosts"]
