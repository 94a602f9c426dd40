# SPDX-License-Identifier: GPL-3.0-or-later
"""Inventories as people write them, laid over the staging example. Validation runs offline, templates are rendered here, and no host is contacted."""

from __future__ import annotations

import datetime
import json
import re
import secrets

import pytest
import templates
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from plays import HERE, REPOSITORY, run_playbook, write_files

from inventories import Inventory, found

STAGING = yaml.safe_load((REPOSITORY / "inventories/staging/hosts.yml").read_text())["all"]
DOMAIN = yaml.safe_load((REPOSITORY / "inventories/staging/group_vars/all/main.yml").read_text())["platform_domain"]
OUTSIDERS = ["localhost ansible_connection=local", "bastion ansible_host=bastion.example.org"]
BRACES = "Zq7{{uW2Kd9vBtRm4Lp}}Xse5"
AS_TEXT = {"api_cache_mib": "128", "api_drain_seconds": "10", "host_upgrade_hour": "4", "neo4j_memory_mib": "2048", "host_upgrades": "false"}


def as_ini(name_of, more=()):
    lines = [
        f"{name_of(name)} platform_zone={host['platform_zone']}" + f" ansible_host={host['ansible_host']}" * (name_of(name) == name)
        for name, host in STAGING["hosts"].items()
    ]
    for group, content in STAGING["children"].items():
        more = [*more, f"[{group}]", *map(name_of, content["hosts"])]
    return "\n".join([*lines, *more, ""])


def staging(folder, files, vault=""):
    """`vault` is YAML that replaces entries of a vault with strong secrets."""
    inventory = Inventory(folder, "staging")
    if "hosts.ini" in files:
        (inventory.path / "hosts.yml").unlink()
    names = yaml.safe_load((inventory.path / "group_vars/all/vault.yml.example").read_text())
    text = "".join(f"{name}: Q{secrets.token_hex(19)}\n" for name in names if not re.search(rf"^{name}:", vault, re.MULTILINE)) + vault
    secret = VaultSecret(inventory.password.read_bytes().strip())
    templates.LOADER.set_vault_secrets([("platform", secret)])
    write_files(inventory.path, {**files, "group_vars/all/vault.yml": VaultLib([("platform", secret)]).encrypt(text, vault_id="platform").decode()})
    return inventory


def glued_chain():
    """A certificate and its issuer's without a line end between them, and the key."""
    now, authority, key = datetime.datetime.now(datetime.UTC), ec.generate_private_key(ec.SECP256R1()), ec.generate_private_key(ec.SECP256R1())
    issuer, day, pems = x509.Name.from_rfc4514_string("CN=CA"), datetime.timedelta(days=1), []
    for subject, own in ((x509.Name.from_rfc4514_string(f"CN={DOMAIN}"), key), (issuer, authority)):
        builder = x509.CertificateBuilder(issuer, subject, own.public_key(), x509.random_serial_number(), now - day, now + 90 * day)
        certificate = builder.add_extension(x509.SubjectAlternativeName([x509.DNSName(DOMAIN)]), False).sign(authority, hashes.SHA256())
        pems.append(certificate.public_bytes(serialization.Encoding.PEM).decode().strip())
    return "".join(pems), key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()).decode()


@pytest.fixture(scope="module")
def ordinary(tmp_path_factory):
    """Unusual but right: hosts named by address, two hosts in no tier, other spellings of sizes, and secrets by other names."""
    chain, key = glued_chain()
    lookup = "{{{{ lookup('file', inventory_dir ~ '/group_vars/{}.pem') }}}}"
    files = {
        "hosts.ini": as_ini(lambda name: STAGING["hosts"][name]["ansible_host"], OUTSIDERS),
        "group_vars/c.pem": chain,
        "group_vars/k.pem": key,
        "group_vars/edge.yml": {"edge_certificate": lookup.format("c"), "edge_certificate_key": lookup.format("k")},
        "group_vars/minio.yml": {"minio_memory_limit": "2Gi"},
        "group_vars/mongodb.yml": {"mongodb_memory_limit": "2Gi", "mongodb_set_name": "rs0", "mongodb_database": "app"},
        "group_vars/redis.yml": {"redis_cache_maxmemory": "0.125 GiB"},
        "group_vars/neo4j.yml": {"neo4j_edition": "community"},
        "group_vars/all/zz_case.yml": {
            "prometheus_memory_max": "512m",
            "registry_memory_max": "1GB",
            "awx_job_id": 7,
            "awx_token": "x",
            "platform_alert_smtp_host": "smtp.example.org",
            "platform_alert_email_to": ["data@example.org"],
            "platform_alert_smtp_username": "CORP\\nagios$1",
            "api_secret_key": "{{ vault_api_secret_key }}",
        },
    }
    vault = f"api_admin_password: !unsafe '{BRACES}'\nvault_api_secret_key: Q{secrets.token_hex(20)}\napi_secret_key: x\nunused_by_us: '{{{{ 1 +'\n"
    return staging(tmp_path_factory.mktemp("ordinary"), files, vault)


@pytest.fixture(scope="module")
def rendered(ordinary):
    def render(role, path, tree="release", **changes):
        return templates.render(role, path, tree, of=templates.inventory(ordinary.path), **changes)

    return render


def service(rendered, role, name=None, **changes):
    return yaml.safe_load(rendered(role, "compose.yml", **changes))["services"][name or role]


def test_ordinary_input_is_accepted(ordinary):
    code, output = ordinary.validate(*(f"-e{name}={value}" for name, value in AS_TEXT.items()))
    assert code == 0 and "Validation: 0 errors" in output, output


def test_hosts_named_by_address_have_a_registry(ordinary):
    assert templates.evaluate("platform", "{{ platform_registry }}", of=templates.inventory(ordinary.path)) == "192.0.2.161:5000"


def test_hosts_in_no_tier_are_in_no_firewall(rendered):
    rules = rendered("host", "etc/nftables.d/platform.nft", "files", inventory_hostname="192.0.2.161")
    assert "192.0.2.131" in rules and "localhost" not in rules and "bastion" not in rules and "127.0.0.1" not in rules


def test_hosts_in_no_tier_are_in_no_play_that_changes_hosts(ordinary):
    plays = ordinary.run("site", "--list-hosts").stdout.split("play #")[1:]
    reached = [re.search(r"\): (.*?)\s+TAGS", play)[1] for play in plays if re.search(r"^\s+(localhost|bastion)$", play, re.MULTILINE)]
    assert reached == ["Validate the inventory and the hosts", "Ask the hosts in no tier which applications they have"]
    assert all(sum(f"  {host['ansible_host']}\n" in play for play in plays) > 5 for host in STAGING["hosts"].values())


def test_sizes_arrive_as_each_program_spells_them(rendered):
    assert (service(rendered, "minio")["mem_limit"], service(rendered, "mongodb")["mem_limit"]) == ("2g", "2g")
    assert yaml.safe_load(rendered("mongodb", "config/mongod.conf"))["storage"]["wiredTiger"]["engineConfig"]["cacheSizeGB"] == 0.5
    assert "maxmemory 128mb" in rendered("redis", "config/cache.conf").splitlines()
    for role, unit, size in (("prometheus", "prometheus", "512M"), ("registry", "docker-registry", "1G")):
        assert f"MemoryMax={size}" in rendered(role, f"etc/systemd/system/{unit}.service.d/60-platform.conf", "files").splitlines()


@pytest.mark.parametrize("role", ["api", "applier"])
def test_clients_get_the_settings_of_mongodb(rendered, role):
    environment = service(rendered, role)["environment"]
    assert environment["MONGODB_URI"].endswith("replicaSet=rs0") and environment["MONGODB_DATABASE"] == "app"


def test_the_api_gets_the_edition_of_neo4j():
    groups, hostvars = templates.inventory()
    changed = {host: {**values, "neo4j_edition": "enterprise"} if host in groups["neo4j"] else values for host, values in hostvars.items()}
    assert templates.evaluate("api", "{{ api_neo4j_edition }}", hostvars=changed) == "enterprise"


@pytest.mark.parametrize("role", ["worker", "scheduler"])
def test_a_backslash_and_a_dollar_sign_stay_text(rendered, role):
    assert service(rendered, role)["environment"]["ALERT_SMTP_USERNAME"] == "CORP\\nagios$$1"


def test_a_secret_marked_unsafe_arrives_whole(rendered):
    assert rendered("api", "secrets/admin_password").strip() == BRACES


def test_glued_certificates_are_separated(rendered):
    for path in ("tls/tls.crt", "tls/private/haproxy.pem"):
        assert rendered("edge", path, "live").splitlines().count("-----BEGIN CERTIFICATE-----") == 2


@pytest.fixture(scope="module")
def refused(tmp_path_factory):
    files = {
        "hosts.ini": "\ufeff# Staging\n" + as_ini(str),
        "more.yml": "all:\n  hosts:\n    edge1: {ansible_host: 192.0.2.131\n",
        "group_vars/scheduler.yml": {"scheduler_cron": "@daily"},
        "group_vars/minio.yml": {"minio_memory_limit": 2048},
        "group_vars/all/zz_case.yml": {
            "platform_registry": "registry.example.org",
            "host_ssh_networks": ["vpn.example.org"],
            "edge_trusted_proxies": ["192.0.2.1; include /etc/passwd"],
            "vault_prometheus_password": "Hx7Wq2Kd9vBtRm4LpZs8",
        },
    }
    vault = f"""
api_admin_password: '{BRACES}'
neo4j_password: 'Hn3{{%Tc8RwQ5yLb2VgMd6Ka'
mongodb_api_password: 'Pw4nYc7{{#Gt6Jr#}}Vb9Xd2Ls5Qe'
mongodb_admin_password: '{{{{Ru8Fk3Nz6Tm1Bw4Cy}}}}'
vault_redis_admin_password: 'Ej5Uo9Ai2{{{{ 6*7 }}}}Sg3Dv7Mh'
redis_admin_password: "{{{{ vault_redis_admin_password }}}}"
vault_api_secret_key: change-me
api_secret_key: "{{{{ vault_api_secret_key }}}}"
vault_redis_replication_password: 'Zq7Hx"uW2Kd9vBtRm4Lp'
redis_replication_password: "{{{{ vault_redis_replication_password }}}}"
prometheus_password: "{{{{ vault_prometheus_password }}}}"
"""
    code, output = staging(tmp_path_factory.mktemp("refused"), files, vault).validate()
    assert code != 0
    return output


@pytest.mark.parametrize(
    ("code", "variable"),
    [
        ("HOST_NAME_INVALID", "inventory_hostname"),
        ("INVENTORY_UNPARSED", "inventory"),
        *(("VARIABLE_VALUE", name) for name in ("scheduler_cron", "minio_memory_limit", "platform_registry", "host_ssh_networks", "edge_trusted_proxies")),
        *(("SECRET_TEMPLATE", f"{name}_password") for name in ("api_admin", "neo4j", "mongodb_api", "mongodb_admin", "vault_redis_admin")),
        ("SECRET_WEAK", "api_secret_key"),
        ("SECRET_FORMAT", "redis_replication_password"),
        ("SECRET_PLAIN", "vault_prometheus_password"),
    ],
)
def test_wrong_input_is_refused_with_its_variable(refused, code, variable):
    assert re.search(rf"^(ERROR|WARNING) {code}\b.*\n.*\n  variable: {variable}$", refused, re.MULTILINE), refused


def test_a_refusal_says_how_to_fix_it_and_shows_no_part_of_a_secret(refused):
    assert "!unsafe" in refused and "byte order mark" in refused and "VARIABLE_TEMPLATE" not in found(refused), refused
    assert re.findall("Zq7|uW2K|Xse5|Hn3|Tc8R|Pw4n|Gt6J|Ru8F|Ej5U|Sg3D|Hx7W|change-me", refused) == []


@pytest.mark.long
@pytest.mark.parametrize(
    ("playbook", "hosts"), [("validate", "all:\n  hosts:\n    a: {b: c\n"), ("site", ""), ("status", None), ("backup", None), ("registry", None)]
)
def test_an_inventory_without_hosts_is_an_error(tmp_path, playbook, hosts):
    write_files(tmp_path, {} if hosts is None else {"hosts.yml": hosts})
    code, output = run_playbook(tmp_path, f"playbooks/{playbook}.yml", "-i", tmp_path / "hosts.yml")
    assert code != 0 and "is missing, has no hosts or cannot be parsed" in output, output


# Three playbooks need no inventory.
@pytest.mark.parametrize(
    "path", sorted(path for path in REPOSITORY.glob("playbooks/*.yml") if path.stem not in ("awx", "init", "lab")), ids=lambda path: path.stem
)
def test_each_playbook_checks_for_that_first(path):
    while "import_playbook" in (first := yaml.safe_load(path.read_text())[0]):
        path = path.parent / first["import_playbook"]
    assert "lookup('novacorrente.platform.hosts'" in first["hosts"]


@pytest.mark.parametrize(
    ("hosts", "apps", "told"), [(1001, 0, "has 1001 hosts. Accepted are at most 1000"), (1, 201, "Accepted is a dictionary of at most 200")]
)
def test_more_than_the_limits_is_refused(tmp_path, hosts, apps, told):
    variables = {"platform_apps": {f"app{number}": {} for number in range(apps)}}
    write_files(tmp_path, {"hosts.json": {"all": {"hosts": {f"h{number}": {} for number in range(hosts)}, "vars": variables}}})
    code, output = run_playbook(tmp_path, "playbooks/plan.yml")
    assert code != 0 and told in output, output


def test_a_role_gets_text_from_the_command_line_in_the_type_of_its_option(tmp_path):
    options = {"own_count": {"type": "int"}, "own_on": {"type": "bool"}}
    files = {
        "hosts.json": {"all": {"hosts": {"here": HERE}}},
        "roles/own/meta/argument_specs.yml": {"argument_specs": {"main": {"options": options}}},
        "roles/own/tasks/main.yml": [{"novacorrente.platform.files": {}}],
        f"roles/own/templates/files{tmp_path}/made.j2": "{{ [own_count * 2, own_on] | to_json }}\n",
        "play.yml": [{"hosts": "all", "gather_facts": False, "roles": ["own"]}],
    }
    write_files(tmp_path, files)
    code, output = run_playbook(tmp_path, tmp_path / "play.yml", "--check", "--diff", "-e", "own_count=21 own_on=no")
    assert code == 0 and f"+{json.dumps([42, False])}" in output, output
