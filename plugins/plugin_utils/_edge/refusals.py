# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds in one edge host's log what it has refused, why, and what would allow it. Pure.

Private to this collection.
"""

from __future__ import annotations

import bisect
import dataclasses
import datetime
import ipaddress
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._edge import exclusions, spelling
from ansible_collections.novacorrente.platform.plugins.plugin_utils._edge.log import Matches, read_log
from ansible_collections.novacorrente.platform.plugins.plugin_utils._edge.protection import Values

# The rules of roles/edge/templates/release/config/nginx/waf. Each blocks by itself.
OWN_RULES = {
    10: "too many arguments",
    11: "a body that is malformed or larger than edge_waf_body_kib",
    12: "a malformed multipart body",
    100: "script",
    101: "script in a header",
    110: "SQL injection",
    120: "path traversal",
    121: "secret file",
    130: "command injection",
    131: "Log4Shell or Shellshock",
    140: "scanner",
    141: "too many arguments in the query",
}
# The Core Rule Set, by the first three digits of a rule.
FAMILIES = {
    911: "method not allowed",
    913: "scanner",
    920: "protocol violation",
    921: "protocol attack",
    922: "multipart attack",
    930: "local file inclusion",
    931: "remote file inclusion",
    932: "command injection",
    933: "PHP injection",
    934: "code injection",
    941: "cross-site scripting",
    942: "SQL injection",
    943: "session fixation",
    944: "Java attack",
}
# By the key of edge_limits. The log does not say which of them was exceeded.
LIMITS = {
    "rate": ["edge_request_rate", "edge_auth_rate"],
    "connections": ["edge_connections_per_client", "edge_max_connections"],
}
SHOWN = ("time", "request_id", "client", "method", "host", "path", "status", "application")


@dataclasses.dataclass(frozen=True)
class Policy:
    """The inventory's edge_limits and edge_ban_seconds."""

    limits: t.Sequence[Values]
    ban_seconds: int


@dataclasses.dataclass(frozen=True)
class Refusal:
    """``allow`` has lines of YAML, by the list variable to which they are added. ``warnings`` are about them."""

    request: Values
    kind: str
    why: str
    allow: dict[str, list[str]] = dataclasses.field(default_factory=dict)
    warnings: list[str] = dataclasses.field(default_factory=list)


def address_of(text: str) -> ipaddress.IPv4Address | ipaddress.IPv6Address:
    address = ipaddress.ip_address(text)
    return getattr(address, "ipv4_mapped", None) or address


def by_address(bans: t.Iterable[tuple[float, str]]) -> dict[object, list[float]]:
    """When each address was banned, in order."""
    found: dict[object, list[float]] = {}
    for begin, address in sorted(bans):
        found.setdefault(address_of(address), []).append(begin)
    return found


def is_banned(request: Values, bans: t.Mapping[object, t.Sequence[float]], seconds: int) -> bool:
    moment = datetime.datetime.fromisoformat(request["time"]).timestamp()
    begins = bans.get(address_of(request["client"]), ())
    # nginx logs whole seconds.
    earlier = bisect.bisect_right(begins, moment, key=int)
    return earlier > 0 and moment <= begins[earlier - 1] + seconds


def by_firewall(request: Values, matched: Matches) -> Refusal:
    reasons, lines, warnings = [], [], []
    for rule, target in dict.fromkeys(matched):
        if rule in OWN_RULES or rule in exclusions.SCORING:
            name = OWN_RULES.get(rule) or FAMILIES.get(rule // 1000, "Core Rule Set")
            reasons.append(f"rule {rule} ({name})" + (f" in {target}" if target else ""))
    why = f"The firewall matched {', '.join(reasons) or 'a rule that the log does not name'}."
    if not request["application"]:
        return Refusal(request, "waf", f"{why} No application has this path.")
    scope = exclusions.scope_of(request["path"])
    if not scope.path:
        return Refusal(request, "waf", f"{why} The path {scope.cut}.")
    for target, rules in exclusions.rules_by_target(matched, OWN_RULES).items():
        proposal = exclusions.Proposal(request["application"], scope, target, rules)
        entry = {**proposal.exclusion(), "reason": f"Blocked request {request['request_id']}."}
        lines.append(f"- {exclusions.dumped(entry, flow=True).strip()}")
        warnings += proposal.warnings()
    return Refusal(request, "waf", why, {"edge_waf_exclusions": lines} if lines else {}, list(dict.fromkeys(warnings)))


def exemption(request: Values) -> dict[str, list[str]]:
    return {"edge_unlimited_networks": [f'- "{ipaddress.ip_network(address_of(request["client"]))}"']}


def by_limit(request: Values, kind: str, limits: t.Sequence[Values]) -> Refusal:
    """An edge without firewall, bans and edge_limits logs no ``kind``."""
    names = []
    for number, limit in enumerate(limits):
        below = spelling.is_below(request["path"], limit.get("path") or "/", re.IGNORECASE)
        if below and limit.get("application") == request["application"] and limit.get(kind):
            names.append(f"edge_limits[{number}].{kind}")
    names += LIMITS.get(kind) or [*LIMITS["rate"], *LIMITS["connections"]]
    return Refusal(request, kind or "limit", f"It exceeded one of {', '.join(names)}.", exemption(request))


def refusals(lines: t.Iterable[str], bans: t.Sequence[tuple[float, str]], policy: Policy) -> list[Refusal]:
    """``lines`` are nginx's. ``bans`` has the time and the address of each ban in HAProxy's log."""
    found, banned = [], by_address(bans)
    for event, matches in read_log(lines):
        request, kind = {key: event.get(key, "") for key in SHOWN}, event.get("refused", "")
        by_nginx = str(event["status"]) not in event["upstream_status"]
        if kind == "waf":
            found.append(by_firewall(request, matches))
        elif event["status"] == 429 and by_nginx:
            found.append(by_limit(request, kind, policy.limits))
        elif event["status"] == 429 and is_banned(request, banned, policy.ban_seconds):
            why = f"The address reached edge_ban_after refused requests, and was banned for {policy.ban_seconds} s."
            found.append(Refusal(request, "ban", why, exemption(request)))
        elif event["status"] == 413 and by_nginx:
            why = "The body was too large. Raise the application's max_body_mib, or edge_max_body_mib."
            found.append(Refusal(request, "size", why))
    return found
