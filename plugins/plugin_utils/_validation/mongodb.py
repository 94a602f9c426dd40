# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Members of MongoDB's replica set: votes, memory and keys.

Private to this collection.
"""

from __future__ import annotations

import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import Hosts, Values, mebibytes, number
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.secret_templates import PLACEHOLDER
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.secrets import SECRET_MINIMUMS, weakness
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.tier import Tier
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import listing, quantity, show
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.zones import several_zones, zones_of

# https://www.mongodb.com/docs/manual/reference/limits/#replica-sets
MONGODB_MEMBERS, MONGODB_VOTERS = 50, 7
# https://www.mongodb.com/docs/manual/core/security-internal-authentication/#keyfiles; a weak key is found as a weak secret is.
MONGODB_KEY = re.compile(r"^[A-Za-z0-9+/=]{6,1024}$")
# Part of the memory limit that the cache may take, and the least limit in MiB: the rest is for connections, sorts and the file system's cache.
MONGODB_CACHE_PART, MONGODB_LEAST = 0.6, 512


def check_mongodb(findings: Findings, name: str, tier: Tier, members: t.Sequence[str], hosts: Hosts) -> None:
    """A set that servers accept, with an odd number of votes, a majority after the loss of a zone, memory for more than the cache, good keys."""
    for host in members:
        _check_mongodb_memory(findings, host, hosts.get(host, {}))
    _check_mongodb_keys(findings, members, hosts)
    votes = {host: int(number(hosts.get(host, {}).get("mongodb_votes"), 1)) for host in members}
    voters = [host for host in members if votes[host]]
    if not _check_mongodb_set(findings, members, voters, hosts):
        return
    for host in voters:
        delay = number(hosts.get(host, {}).get("mongodb_delay"), 0)
        if delay:
            findings.add(
                "MONGODB_SLOW_VOTER",
                f"The member on {host} is {delay:.0f} s behind on purpose, and votes: while another voter is lost, majority writes may wait that long.",
                host,
                variable="mongodb_votes",
                value="1",
                accepted="0 for a delayed member",
                fix=f"Set mongodb_votes: 0 for {host}, and let another host vote in its place.",
            )
    count = len(voters)
    if count >= tier.minimum and count % 2 == 0:
        findings.add(
            "MONGODB_EVEN",
            f"{count} members of MongoDB vote: {count} survive no more losses than {count - 1}, and a split into two halves leaves none with the majority.",
            members,
            variable="mongodb_votes",
            value=show(voters),
            accepted="an odd number of voting members, 3 to 7",
            fix="Add or remove a host of the group mongodb, or set mongodb_votes: 0 for one.",
        )
    if count < min(tier.minimum, len(members)):
        findings.add(
            "MONGODB_TOO_FEW_MEMBERS",
            f"{quantity(count, 'member')} of MongoDB vote ({listing(voters)}): {tier.why}.",
            members,
            variable="mongodb_votes",
            value=show(voters),
            accepted=f"{tier.minimum} or more members that vote",
            fix="Set mongodb_votes: 1 for more hosts, or accept the risk: platform_accept_risks: [MONGODB_TOO_FEW_MEMBERS].",
        )
    if count < tier.minimum or not several_zones(hosts):
        return
    majority = count // 2 + 1
    for zone, names in sorted(zones_of(hosts, voters).items()):
        if count - len(names) < majority:
            findings.add(
                "MONGODB_ZONE_LOSS",
                f"MongoDB does not survive the loss of zone {zone}: it holds {listing(names)}, {len(names)} of {count} votes; a primary needs {majority}.",
                members,
                variable="platform_zone",
                value=show(zone),
                accepted=f"at most {count - majority} voting members of mongodb in one zone",
                fix=f"Move members of mongodb from zone {zone} to other zones.",
            )


def _check_mongodb_set(findings: Findings, members: t.Sequence[str], voters: t.Sequence[str], hosts: Hosts) -> bool:
    """Whether servers accept the set."""
    problems: list[tuple[str, str, str, list[str]]] = []
    if len(members) > MONGODB_MEMBERS or len(voters) > MONGODB_VOTERS:
        accepted = f"at most {MONGODB_MEMBERS} members, of which {MONGODB_VOTERS} vote"
        problems.append((f"The set has {len(members)} members, of which {len(voters)} vote.", "mongodb_votes", accepted, list(members)))
    electable = False
    for host in members:
        values = hosts.get(host, {})
        priority = number(values.get("mongodb_priority"), 1)
        why = [
            word
            for word, holds in (
                ("hidden", values.get("mongodb_hidden") is True),
                ("delayed", number(values.get("mongodb_delay"), 0) > 0),
                ("without vote", host not in voters),
            )
            if holds
        ]
        electable |= priority > 0 and not why
        if priority and why:
            message = f"The member on {host} has priority {priority:g} and is {listing(why)}, so it must never be primary."
            problems.append((message, "mongodb_priority", "0 for such a member", [host]))
    if not electable:
        problems.append(("No member of MongoDB may become primary.", "mongodb_priority", "a priority above 0 for a member that votes", list(members)))
    names = sorted({str(hosts[host]["mongodb_set_name"]) for host in members if hosts.get(host, {}).get("mongodb_set_name")})
    if len(names) > 1:
        problems.append((f"The members of MongoDB name different sets ({listing(names)}).", "mongodb_set_name", "one name for all", list(members)))
    for message, variable, accepted, concerned in problems:
        value = listing(sorted({show(hosts.get(host, {}).get(variable)) for host in concerned}))
        fix = f"Correct {variable}, for the group mongodb or for single hosts."
        findings.add("MONGODB_SET", message, concerned, variable=variable, value=value, accepted=accepted, fix=fix)
    return not problems


def _check_mongodb_memory(findings: Findings, host: str, values: Values) -> None:
    limit = mebibytes(values.get("mongodb_memory_limit"))
    cache = number(values.get("mongodb_cache_gb"), 0) * 1024
    if limit and (limit < MONGODB_LEAST or cache > limit * MONGODB_CACHE_PART):
        findings.add(
            "MONGODB_CACHE",
            f"A cache of {cache:.0f} MiB leaves {limit - cache:.0f} MiB of the member's limit of {limit:.0f} MiB for connections, sorts and index builds.",
            host,
            variable="mongodb_memory_limit",
            value=show(values.get("mongodb_memory_limit")),
            accepted=f"{MONGODB_LEAST}m or more, of which the cache takes at most {MONGODB_CACHE_PART:.0%}",
            fix="Raise mongodb_memory_limit, and leave mongodb_cache_gb to its default.",
        )


def _check_mongodb_keys(findings: Findings, members: t.Sequence[str], hosts: Hosts) -> None:
    variants: dict[tuple[str, ...], list[str]] = {}
    for host in members:
        value = hosts.get(host, {}).get("mongodb_keyfile")
        if value in (None, "", PLACEHOLDER):
            continue
        keys = tuple(str(key) for key in value) if isinstance(value, (list, tuple)) else (str(value),)
        variants.setdefault(keys, []).append(host)
    problems = [("The members of MongoDB have different keys: they would not let each other in.", list(members))] if len(variants) > 1 else []
    for keys, concerned in variants.items():
        if not keys or len(set(keys)) != len(keys):
            problems.append(("mongodb_keyfile is a list without a key, or with the same key twice.", concerned))
        for key in keys:
            reason = f"it has {len(key)} characters" if len(key) < SECRET_MINIMUMS["mongodb_keyfile"] else weakness("mongodb_keyfile", key)
            if not MONGODB_KEY.match(key):
                problems.append((f"A key of mongodb_keyfile ({len(key)} characters) is not made of 6 to 1024 characters of the base64 set.", concerned))
            elif reason:
                problems.append((f"A key of mongodb_keyfile is too weak: {reason}.", concerned))
    for message, concerned in problems:
        findings.add(
            "MONGODB_KEYFILE",
            message,
            concerned,
            variable="mongodb_keyfile",
            value="<secret>",
            accepted="32 to 1024 random characters of the base64 set (A-Z a-z 0-9 + / =) without white space, or a list of such keys, the same on all members",
            fix="Put a new key into the vault, for example from: openssl rand -base64 48",
        )
