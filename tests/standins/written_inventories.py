# SPDX-License-Identifier: GPL-3.0-or-later
"""Inventories as people write them, laid over the staging example."""

from __future__ import annotations

import datetime
import pathlib
import re
import secrets
import typing as t

import templates
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from owner_system import DOMAIN, answered
from plays import REPOSITORY, write_files

from inventories import Inventory

STAGING = yaml.safe_load(answered((REPOSITORY / "inventories/staging/hosts.yml").read_text()))["all"]
OUTSIDERS = ["localhost ansible_connection=local", "bastion ansible_host=bastion.example.org"]
BRACES = "Zq7{{uW2Kd9vBtRm4Lp}}Xse5"


def as_ini(name_of: t.Callable[[str], str], more: t.Sequence[str] = ()) -> str:
    lines = [
        f"{name_of(name)} platform_zone={host['platform_zone']}" + f" ansible_host={host['ansible_host']}" * (name_of(name) == name)
        for name, host in STAGING["hosts"].items()
    ]
    for group, content in STAGING["children"].items():
        more = [*more, f"[{group}]", *map(name_of, content["hosts"])]
    return "\n".join([*lines, *more, ""])


def staging(folder: pathlib.Path, files: t.Mapping[str, t.Any], vault: str = "") -> Inventory:
    """`vault` is YAML that replaces entries of a vault with strong secrets."""
    inventory = Inventory(folder, "staging")
    if "hosts.ini" in files:
        (inventory.path / "hosts.yml").unlink()
        write_files(inventory.path, {"group_vars/all/site.yml": STAGING["vars"]})
    names = yaml.safe_load((REPOSITORY / "inventories/prod/group_vars/all/vault.yml.example").read_text())
    text = "".join(f"{name}: Q{secrets.token_hex(19)}\n" for name in names if not re.search(rf"^{name}:", vault, re.MULTILINE)) + vault
    secret: t.Any = VaultSecret(inventory.password.read_bytes().strip())  # type: ignore[no-untyped-call]
    templates.LOADER.set_vault_secrets([("platform", secret)])
    encrypted = VaultLib([("platform", secret)]).encrypt(text, vault_id="platform")  # type: ignore[no-untyped-call]
    write_files(inventory.path, {**files, "group_vars/all/vault.yml": encrypted.decode()})
    return inventory


def glued_chain() -> tuple[str, str]:
    """A certificate and its issuer's without a line end between them, and the key."""
    now, authority, key = datetime.datetime.now(datetime.UTC), ec.generate_private_key(ec.SECP256R1()), ec.generate_private_key(ec.SECP256R1())
    issuer, day, pems = x509.Name.from_rfc4514_string("CN=CA"), datetime.timedelta(days=1), []
    for subject, own in ((x509.Name.from_rfc4514_string(f"CN={DOMAIN}"), key), (issuer, authority)):
        builder = x509.CertificateBuilder(issuer, subject, own.public_key(), x509.random_serial_number(), now - day, now + 90 * day)
        certificate = builder.add_extension(x509.SubjectAlternativeName([x509.DNSName(DOMAIN)]), False).sign(authority, hashes.SHA256())
        pems.append(certificate.public_bytes(serialization.Encoding.PEM).decode().strip())
    return "".join(pems), key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()).decode()


def ordinary_inventory(folder: pathlib.Path) -> Inventory:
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
    return staging(folder, files, vault)
