# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which secrets there are, and whether they are good ones.

Private to this collection.
"""

from __future__ import annotations

import collections
import math
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import Hosts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.secret_templates import PLACEHOLDER
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import listing, quantity, show

# What is hidden for its name alone, also where no role says that it is a secret.
SECRET_NAME = re.compile(r"_(?:password|passwd|passphrase|secret|secret_key|private_key|token)$|_leaf_key$")
SOPS_PREFIX = "ENC[AES256_GCM,"
SECRET_MINIMUM = 16
SECRET_MINIMUMS = {"platform_ca_passphrase": 24, "minio_root_password": 24, "api_secret_key": 32, "mongodb_keyfile": 32, "backup_encryption_password": 32}
COMMON_WORDS = (
    "minioadmin",
    "administrator",
    "changethis",
    "change-me",
    "change_me",
    "changeme",
    "passphrase",
    "password",
    "passw0rd",
    "p@ssw0rd",
    "p4ssw0rd",
    "default",
    "example",
    "letmein",
    "welcome",
    "replace",
    "secret",
    "qwerty",
    "123456",
    "dragon",
    "admin",
    "redis",
    "minio",
    "mongodb",
    "neo4j",
    "root",
    "test",
    "user",
    "key",
)
MINIMUM_BITS = 48
MINIMUM_DISTINCT = 8


def minimum_length(name: str) -> int:
    return SECRET_MINIMUMS.get(name, SECRET_MINIMUM)


def shannon_bits(text: str) -> float:
    """Shannon entropy of a text's characters, times its length: a floor for variety, not a measure of how it was made."""
    counts = collections.Counter(text)
    return -sum(count * math.log2(count / len(text)) for count in counts.values()) if text else 0.0


# What a system takes at most: MinIO's secret keys, bcrypt in the password files of registry, Prometheus and backups, VRRP's password.
# Sources: madmin's IsSecretKeyValid, htpasswd(1), keepalived.conf(5).
SECRET_MAXIMUMS = ((re.compile(r"^(backup_)?minio_.*secret_key$"), 40), (re.compile(r"^(platform_registry|prometheus|backup_server)_password$"), 72))
# Characters that would end a value in the files of a system that has no way to quote them.
SECRET_FORBIDDEN = ((re.compile(r"^redis_"), '"\\'),)


def misfit(name: str, value: str) -> str | None:
    """Why the system that a strong secret is for could not take it, or none."""
    for pattern, maximum in SECRET_MAXIMUMS:
        if pattern.match(name) and len(value.encode()) > maximum:
            return f"has {len(value.encode())} bytes, and at most {maximum} are accepted"
    for pattern, characters in SECRET_FORBIDDEN:
        found = [character for character in characters if pattern.match(name) and character in value]
        if found:
            return "has a double quote or a backslash in it"
    # MinIO removes them when it reads its file of settings.
    if name == "minio_root_password" and value[0] == value[-1] and value[0] in "'\"":
        return "begins and ends with a quote"
    return None


def weakness(name: str, value: str) -> str | None:
    """Why a secret is too weak, or none."""
    minimum = minimum_length(name)
    if len(value) < minimum:
        return f"it has {quantity(len(value), 'character')}"
    rest = value.lower()
    for word in COMMON_WORDS:
        rest = rest.replace(word, "")
    if len(rest) < len(value) and len(re.sub(r"[^a-z0-9]", "", rest)) < SECRET_MINIMUM * 2 // 3:
        return "it is made of common words"
    steps = [ord(after) - ord(before) for before, after in zip(value, value[1:], strict=False)]
    if sum(abs(step) <= 1 for step in steps) * 2 > len(steps):
        return "it is a sequence or a repetition"
    if len(set(value)) < MINIMUM_DISTINCT:
        return f"it has only {quantity(len(set(value)), 'different character')}"
    if shannon_bits(value) < MINIMUM_BITS:
        return "its characters have too little variety"
    return None


MAKE_SECRET = "`corrente playbook secrets` or playbooks/secrets.yml writes one with strong secrets"


def missing_secret(findings: Findings, name: str, hosts: t.Iterable[str]) -> None:
    findings.add(
        "SECRET_MISSING",
        f"The secret {name} is not defined.",
        hosts,
        variable=name,
        value="undefined",
        accepted=f"a random value of {minimum_length(name)} or more characters",
        fix=f"Run `corrente secrets set {name}`, or add it to group_vars/all/vault.yml; if there is no vault yet, {MAKE_SECRET}.",
    )


def check_secrets(findings: Findings, hosts: Hosts, secrets: t.Iterable[str], own: t.Callable[[str, str], bool] = lambda host, name: True) -> None:
    """Strength and difference of the secrets that are there. C(own) says whether a value is given by the inventory (and not derived from another)."""
    by_value: dict[str, dict[str, list[str]]] = {}
    for name in sorted(set(secrets)):
        for host, values in hosts.items():
            value = values.get(name)
            if not isinstance(value, str) or value in ("", PLACEHOLDER) or "-----BEGIN" in value or not own(host, name):
                continue
            fields = {
                "variable": name,
                "value": show(value, True),
                "accepted": f"{minimum_length(name)} or more random characters without white space",
                "fix": f"Put a new value into the vault, for example from: openssl rand -base64 {max(24, minimum_length(name))}",
            }
            if value.startswith(SOPS_PREFIX):
                fields["fix"] = "In ansible.cfg, set vars_plugins_enabled = host_group_vars, community.sops.sops, in this order."
                findings.add("SECRET_FORMAT", f"The secret {name} is still encrypted with SOPS.", host, **fields)
            elif any(character.isspace() or not character.isprintable() for character in value):
                where = "begins or ends with white space" if value != value.strip() else "has white space or control characters in it"
                findings.add("SECRET_FORMAT", f"The secret {name} {where}.", host, **fields)
            elif misfit(name, value):
                findings.add("SECRET_FORMAT", f"The secret {name} {misfit(name, value)}.", host, **fields)
            reason = weakness(name, value)
            if reason:
                findings.add("SECRET_WEAK", f"The secret {name} is too weak: {reason}.", host, **fields)
            by_value.setdefault(value, {}).setdefault(name, []).append(host)
    for value, names in by_value.items():
        if len(names) > 1:
            first, *others = sorted(names)
            findings.add(
                "SECRET_REUSED",
                f"{listing([first, *others])} have the same value: who learns one has the other too.",
                [host for host in hosts if any(host in found for found in names.values())],
                variable=", ".join([first, *others]),
                value=show(value, True),
                accepted="a value of its own for each secret",
                fix=f"Put new values for {listing(others)} into the vault.",
            )
