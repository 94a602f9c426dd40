# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How secrets are changed without a failed login: the values of the variables in each step. Pure.

Each step is a run of site.yml. Private to this collection.
"""

from __future__ import annotations

import hashlib
import typing as t

STEPS = 4
SECOND = "redis_second_passwords"
SEED = "platform_app_secret"
SECOND_SEED = "platform_second_app_secret"
PASSPHRASE = "platform_ca_passphrase"
# Redis accepts two passwords for a user.
REDIS_USERS = {f"redis_{user}_password": user for user in ("admin", "sentinel", "replication", "api", "pipeline")}
# Their servers know one password for a user, so a new password comes with a new user name.
LOGINS = {
    SEED,
    "minio_api_secret_key",
    "minio_pipeline_secret_key",
    "postgresql_member_password",
    *(f"{tier}_{user}_password" for tier in ("mongodb", "neo4j") for user in ("api", "applier")),
}
# One run changes them. A secret that is in none of these tables is refused.
AT_ONCE = {
    "api_admin_password",
    "api_secret_key",
    "backup_minio_secret_key",
    "backup_mongodb_password",
    "backup_postgresql_password",
    "backup_redis_password",
    "backup_server_password",
    "edge_vrrp_password",
    "platform_registry_password",
    "postgresql_admin_password",
    "prometheus_password",
}
KNOWN = {*REDIS_USERS, *LOGINS, *AT_ONCE, PASSPHRASE, "mongodb_admin_password", "mongodb_keyfile", "neo4j_password"}
REFUSED = {
    "backup_encryption_password": "it opens the existing backups (docs/runbooks/security.md#a-backup-password-has-leaked)",
    "minio_root_password": "all nodes of MinIO have to stop together (inventories/README.md)",
}
# Its members refuse each other's sessions until all have the new one, which the probe and the canary would take for a bad release.
UNWATCHED = "api_secret_key"
Values = dict[str, t.Any]


class RotationError(Exception):
    """The message is meant for the operator."""


def check_names(names: t.Sequence[str], accepted: t.Collection[str]) -> None:
    accepted = sorted({*accepted, SEED} & KNOWN)
    for name in names:
        if name in REFUSED:
            raise RotationError(f"rotate_secrets names {name}, which this playbook does not change: {REFUSED[name]}.")
    if not names or not set(names) <= set(accepted):
        raise RotationError(f"rotate_secrets is {', '.join(names) or 'empty'}. Accepted are any of {', '.join(accepted)}.")
    if UNWATCHED in names and len(set(names)) > 1:
        raise RotationError(f"rotate_secrets names {UNWATCHED} beside others. Change it alone, because the probe is off for it.")


def with_dependents(names: t.Sequence[str], stored: t.Mapping[str, t.Any]) -> list[str]:
    """Without a secret of their own, the applications' passwords follow from the CA's passphrase, and have to change with it."""
    return sorted({*names, *([SEED] if PASSPHRASE in names and not stored.get(SEED) else [])})


def probe_password(admin: str) -> str:
    """As redis_acl_passwords derives it."""
    return hashlib.sha256(f"{admin}:probe".encode()).hexdigest()


def redis_passwords(values: t.Mapping[str, t.Any], names: t.Iterable[str], derived: t.Callable[[str], Values]) -> Values:
    """By user, the passwords that follow from the secrets ``names``."""
    found: Values = {}
    for name in names:
        found.update({REDIS_USERS[name]: values[name]} if name in REDIS_USERS else derived(values[name]) if name == SEED else {})
        if name == "redis_admin_password":
            found["platform-probe"] = probe_password(values[name])
    return found


def steps(old: t.Mapping[str, t.Any], new: t.Mapping[str, str], derived: t.Callable[[str], Values]) -> list[Values]:
    """For each step, all variables that any step sets. None removes one. ``derived`` gives the applications' Redis passwords for a seed."""
    old = {**old, SEED: old.get(SEED) or old.get(PASSPHRASE)}
    if missing := [name for name in new if not old.get(name)]:
        raise RotationError(f"The file of secrets does not have {', '.join(missing)}. Secrets from a lookup are changed in their own store.")
    if old.get(SECOND) or old.get("neo4j_previous_password") or any(isinstance(old[name], list) and len(old[name]) > 1 for name in new):
        raise RotationError(f"A change by hand is not finished. Remove {SECOND}, neo4j_previous_password or the second key first, and run site.yml.")
    series: dict[str, list[t.Any]] = {}
    for name, after in new.items():
        before = old[name][0] if isinstance(old[name], list) else old[name]
        if name in REDIS_USERS or name in LOGINS:
            series[name] = [before, after, after, after]
        elif name == "mongodb_keyfile":
            series[name] = [[before, after], [after, before], after, after]
        elif name == "mongodb_admin_password":
            # The probe's password follows from it, so it changes when no member does.
            series[name] = [before, before, before, after]
        else:
            series[name] = [after] * STEPS
        if name == SEED:
            series[SECOND_SEED] = [after, before, None, None]
        if name == "neo4j_password":
            series["neo4j_previous_password"] = [before, None, None, None]
    if coming := redis_passwords(new, new, derived):
        series[SECOND] = [coming, redis_passwords(old, new, derived), None, None]
    if LOGINS & new.keys():
        logins = old.get("platform_logins") or "a"
        series["platform_logins"] = [logins, *["b" if logins == "a" else "a"] * 3]
    return [{name: values[step] for name, values in series.items()} for step in range(STEPS)]


def variables(values: t.Mapping[str, t.Any], step: int) -> Values:
    """What the run of a step, counted from 0, gets: its ``values``, and options that are not stored."""
    found = {name: ({} if name == SECOND else "") if value is None else value for name, value in values.items()}
    if "platform_logins" in values and step == STEPS - 1:
        found["platform_other_logins"] = "removed"
    if UNWATCHED in values:
        found.update(rollout_probe=False, platform_canary_metrics={})
    return found
