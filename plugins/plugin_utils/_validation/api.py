# SPDX-License-Identifier: GPL-3.0-or-later
"""The rule of the preset api, after app/settings.py and app/passwords.py of the example."""

from __future__ import annotations

import base64
import re
import typing as t

from .._base.values import Hosts, Values
from .findings import Findings
from .preset_settings import check_job_limits, check_not_null, no_match, refuse, texts_of
from .tier import Tier
from .wording import listing, show
from .worker import NAME, gold_names

USER_ROLES = ("reader", "admin")
COLLECTIONS = ("api_users", "api_cors_origins", "api_public_tables", "api_sentinels", "api_trusted_proxies")
HASH = "what `PYTHONPATH=examples/pipeline/source/api python3 -m app.passwords` prints for a password"


def is_password_hash(text: t.Any) -> bool:
    """Checks the form scrypt$n$r$p$salt$hash, and that it is neither too weak nor too costly."""
    try:
        scheme, *numbers, salt, digest = str(text).split("$")
        n, r, p = map(int, numbers)
        salt_bytes, digest_bytes = (len(base64.b64decode(part, validate=True)) for part in (salt, digest))
    except ValueError:
        return False
    is_strong = n >= 2**14 and n.bit_count() == 1 and r >= 8 and salt_bytes >= 16 and digest_bytes >= 32
    return scheme == "scrypt" and is_strong and 128 * n * r <= 63 * 2**20 and 1 <= p <= 16


def check_users(findings: Findings, host: str, users: t.Any) -> None:
    """Shows the names only. Any value may be a password."""
    for name, entry in users.items() if isinstance(users, dict) else ():
        variable = f"api_users.{name}"
        if not isinstance(entry, dict) or set(entry) - {"password_hash", "roles"}:
            # Without a space after its colon, a name has the value in it.
            variable = variable.partition(":")[0]
            refuse(findings, host, variable, "does not have the accepted keys", "password_hash and roles")
            continue
        if not is_password_hash(entry.get("password_hash")):
            refuse(findings, host, f"{variable}.password_hash", "is missing, or is no hash that the API takes", HASH)
        roles = entry.get("roles", [])
        if not isinstance(roles, list) or any(role not in USER_ROLES for role in roles):
            accepted = f"a list with any of {listing(USER_ROLES)}"
            refuse(findings, host, f"{variable}.roles", "is no list of known roles", accepted)
        if name == "admin":
            no_match(findings, host, variable, "has no effect: api_admin_password replaces it", "another name")


def check_matches(findings: Findings, host: str, values: Values, tables: list[str]) -> None:
    """Refuses what the API takes, and never finds. ``tables`` are those that the workers write."""
    for table in texts_of(values, "api_public_tables"):
        if tables and NAME.fullmatch(table) and table not in tables:
            problem = f"has {show(table)}, which is no gold table of worker_tables"
            no_match(findings, host, "api_public_tables", problem, f"*, or any of {listing(tables)}")
    for origin in texts_of(values, "api_cors_origins"):
        is_odd = origin != origin.lower() or re.fullmatch(r"https:.*:443|http:.*:80", origin)
        if is_odd and origin != f"https://{values.get('platform_domain')}":
            problem = f"has {show(origin)}, which no browser sends"
            no_match(findings, host, "api_cors_origins", problem, "an origin in lower case, without the default port")


def check_api(findings: Findings, _name: str, _tier: Tier, members: t.Sequence[str], hosts: Hosts) -> None:
    tables: set[str] = set()
    for values in hosts.values():
        tables.update(gold_names(values.get("worker_tables")))
    for host in members:
        check_job_limits(findings, host, hosts[host])
        check_not_null(findings, host, hosts[host], COLLECTIONS)
        check_users(findings, host, hosts[host].get("api_users"))
        check_matches(findings, host, hosts[host], sorted(tables))
