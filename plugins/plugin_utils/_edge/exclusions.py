# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns the edge's log into proposed exclusions of the web application firewall. Pure.

Visitors choose paths, names of arguments and request IDs. So only text that an exclusion accepts gets into a proposal.

Private to this collection.
"""

from __future__ import annotations

import collections
import dataclasses
import json
import re
import typing as t

import yaml

from ansible_collections.novacorrente.platform.plugins.plugin_utils._edge.protection import TARGET

# The platform's rules on bodies that cannot be parsed. Each blocks by itself.
UNPARSED = {10, 11, 12}
# The score has reached the threshold.
VERDICT = 949110
# The rules that add to the score.
SCORING = range(910000, 949000)
APPLICATION = re.compile(r"[a-z0-9][a-z0-9_-]{0,63}")
SEGMENT = re.compile(r"(?!\.+$)[A-Za-z0-9._~-]{1,100}")
# A number, a UUID or a hash: the next request has another one.
IDENTIFIER = re.compile(r"[0-9]+|[0-9a-fA-F-]{16,}")
# Rules that have matched a request, each with its target or an empty text.
Matches = list[tuple[int, str]]


@dataclasses.dataclass
class Proposal:
    """Without a ``target``, the rules are off for the whole request."""

    application: str
    path: str
    target: str
    rules: set[int] = dataclasses.field(default_factory=set)
    requests: set[str] = dataclasses.field(default_factory=set)
    clients: set[str] = dataclasses.field(default_factory=set)

    def exclusion(self) -> dict[str, t.Any]:
        targets = {"targets": [self.target]} if self.target else {}
        reason = f"Proposed from the log. Requests: {len(self.requests)}. Client addresses: {len(self.clients)}."
        return {"application": self.application, "path": self.path, "rules": sorted(self.rules), **targets, "reason": reason}


def events(lines: t.Iterable[str]) -> t.Iterator[dict[str, t.Any]]:
    for line in lines:
        try:
            event = json.loads(line, strict=False)
        except ValueError:
            continue
        if isinstance(event, dict) and isinstance(event.get("request_id"), str):
            yield event


def stable_path(path: str) -> str:
    """The path up to its first segment that is an identifier, or that an exclusion cannot name."""
    kept = []
    for segment in path.split("/")[1:13]:
        if not SEGMENT.fullmatch(segment) or IDENTIFIER.fullmatch(segment):
            break
        kept.append(segment)
    return "/" + "/".join(kept)


def was_accepted(request: t.Mapping[str, t.Any]) -> bool:
    """Whether an application took it. What scanners send mostly gets an error."""
    return request["status"] in range(200, 400) and bool(APPLICATION.fullmatch(str(request.get("application"))))


def read_log(lines: t.Iterable[str]) -> tuple[list[dict[str, t.Any]], dict[str, Matches]]:
    """The requests, and the matches by a request's ID."""
    matches: dict[str, Matches] = collections.defaultdict(list)
    requests = []
    for event in events(lines):
        if event.get("waf") == "match" and isinstance(event.get("rule"), int):
            target = str(event.get("target"))
            matches[event["request_id"]].append((event["rule"], target if re.fullmatch(TARGET, target) else ""))
        elif "status" in event:
            requests.append(event)
    return requests, matches


def rules_by_target(matched: Matches, blocking: t.Container[int]) -> dict[str, set[int]]:
    """What has to be excluded for a request to pass. The rules in ``blocking`` need no verdict."""
    scored = any(rule == VERDICT for rule, _target in matched)
    # A rule that matches several fields is logged with only one of them. So each field gets the rules of the others too.
    shared = {rule for rule, target in matched if target and rule in SCORING}
    found: dict[str, set[int]] = {}
    for rule, target in matched:
        if rule in blocking or (scored and rule in SCORING):
            found.setdefault(target, set()).update(shared if target else (), [rule])
    return found


def proposals(lines: t.Iterable[str]) -> list[Proposal]:
    """One for each application, path and target, from the requests that were accepted and that the mode `block` would have refused."""
    requests, matches = read_log(lines)
    found: dict[tuple[str, str, str], Proposal] = {}
    for request in filter(was_accepted, requests):
        for target, rules in rules_by_target(matches[request["request_id"]], UNPARSED).items():
            key = (request["application"], stable_path(str(request.get("path"))), target)
            proposal = found.setdefault(key, Proposal(*key))
            proposal.rules.update(rules)
            proposal.requests.add(request["request_id"])
            proposal.clients.add(str(request.get("client")))
    return [found[key] for key in sorted(found)]


def as_yaml(proposed: t.Iterable[Proposal]) -> str:
    header = "# Proposals. An attack that an application accepted is among them: copy only those into the inventory that you recognise.\n"
    return header + yaml.safe_dump({"edge_waf_exclusions": [each.exclusion() for each in proposed]}, sort_keys=False, default_flow_style=None, width=160)
