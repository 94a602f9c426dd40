# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the people of platform_people may do in each service. Pure.

Private to this collection.
"""

from __future__ import annotations

import typing as t

Values = t.Mapping[str, t.Any]
Account = dict[str, t.Any]

VIEWER, DEPLOYER, ADMIN = "viewer", "deployer", "admin"
MONGODB = {VIEWER: ["readAnyDatabase"], DEPLOYER: ["readAnyDatabase", "clusterMonitor"], ADMIN: ["root"]}
REDIS_READ = "~* resetchannels -@all +@read -@dangerous +ping +select +info"
S3_READ = {
    "name": "people-read",
    "statements": [
        {"Effect": "Allow", "Action": ["s3:ListAllMyBuckets", "s3:ListBucket", "s3:GetBucketLocation", "s3:GetObject"], "Resource": ["arn:aws:s3:::*"]}
    ],
}
# For each service: the roles that get an account, and its further keys.
SERVICES: dict[str, tuple[tuple[str, ...], t.Callable[[str], Account]]] = {
    "mongodb": ((VIEWER, DEPLOYER, ADMIN), lambda role: {"roles": [{"role": name} for name in MONGODB[role]]}),
    "redis": ((VIEWER, DEPLOYER, ADMIN), lambda role: {"rules": "~* &* +@all" if role == ADMIN else REDIS_READ}),
    "s3": ((VIEWER, DEPLOYER, ADMIN), lambda role: {"policies": ["consoleAdmin" if role == ADMIN else S3_READ["name"]]}),
    "neo4j enterprise": ((VIEWER, DEPLOYER, ADMIN), lambda role: {"roles": ["admin" if role == ADMIN else "reader"]}),
    # Every user of Community may write.
    "neo4j community": ((ADMIN,), lambda role: {"roles": []}),
    "prometheus": ((VIEWER, DEPLOYER, ADMIN), lambda role: {}),
    "portal": ((VIEWER, DEPLOYER, ADMIN), lambda role: {"role": role}),
    "awx": ((VIEWER, DEPLOYER, ADMIN), lambda role: {"role": role}),
    # Whoever logs in there can silence alerts.
    "alertmanager": ((DEPLOYER, ADMIN), lambda role: {}),
}


def login_of(name: str) -> str:
    """The prefix keeps people apart from the accounts of tiers and applications."""
    return "person_" + name.replace("-", "_")


def people_accounts(given: Values, service: str) -> dict[str, list[Account]]:
    """``given`` has the ``people``, their ``passwords``, and the names of the ``former`` ones. Who has no password has no account."""
    roles, keys_of = SERVICES[service]
    name_key, password_key = ("access_key", "secret_key") if service == "s3" else ("name", "password")
    users: dict[str, Account] = {login_of(name): {"state": "absent"} for name in [*given["former"], *(person["name"] for person in given["people"])]}
    for person in given["people"]:
        password = given["passwords"].get(person["name"])
        if password and person.get("state") != "absent" and person["role"] in roles:
            users[login_of(person["name"])] = {"state": "present", password_key: password, **keys_of(person["role"])}
    listed = [{name_key: login, **users[login]} for login in sorted(users)]
    return {"users": listed, "present": [user for user in listed if user["state"] == "present"], "policies": [S3_READ] if users and service == "s3" else []}


def excess_of(has: Values, allowed: Values | None) -> str:
    """What a person has on a host beyond what is ``allowed``, in words. Both have a role and keys."""
    ranks = (VIEWER, DEPLOYER, ADMIN)
    if allowed is None:
        return f"access as {has['role']}"
    if ranks.index(has["role"]) > ranks.index(allowed["role"]):
        return f"the role {has['role']}"
    keys = {line.strip() for key in allowed["keys"] for line in key.splitlines()}
    return "a key that was removed" if {key.strip() for key in has["keys"]} - keys else ""


def kept_access(access: t.Mapping[str, Values], people: t.Mapping[str, t.Sequence[Values]], deploy: str) -> list[str]:
    """A sentence for each person who has lost access, but not on a host that has missed that deployment.

    By host, ``access`` has what it grants, and ``people`` its platform_people. What all hosts grant alike is no fault:
    then this checkout is behind, or its edit is not deployed yet. ``deploy`` is the command that helps.
    """
    found = []
    for host, granted in access.items():
        wanted = {person["name"]: person for person in people[host] if person.get("state") != "absent"}
        for name, has in granted.items():
            excess = excess_of(has, wanted.get(name))
            if excess and any(excess_of(has, other.get(name)) for other in access.values()):
                cause = "because the host has missed a deployment"
                found.append(f"{host}: {name} still has {excess}, {cause}. {deploy} removes it.")
    return found
