# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns the edge's log into proposed exclusions of the web application firewall. Pure.

Visitors choose paths, names of arguments and request IDs. So only text that an exclusion accepts gets into a proposal.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import math
import posixpath
import re
import typing as t

import yaml

from ansible_collections.novacorrente.platform.plugins.plugin_utils._edge import spelling
from ansible_collections.novacorrente.platform.plugins.plugin_utils._edge.log import Matches, read_log

# The platform's rules on bodies that cannot be parsed. Each blocks by itself.
UNPARSED = {10, 11, 12}
# The score has reached the threshold.
VERDICT = 949110
# The rules that add to the score.
SCORING = range(910000, 949000)
APPLICATION = re.compile(r"[a-z0-9][a-z0-9_-]{0,63}")
# A number, a UUID or a hash: the next request has another one.
IDENTIFIER = re.compile(rb"[0-9]+|[0-9a-fA-F-]{16,}")
ADVICE = "copy only those into the inventory that you recognise"
HEADER = f"# Proposals. An attack that an application accepted is among them: {ADVICE}.\n"
TOO_LONG = f"is longer than the {spelling.PATH_BYTES} bytes that an exclusion can name"


class Scope(t.NamedTuple):
    """``cut`` says why ``path`` is shorter than the request's. ``path`` is empty if no part can be named."""

    path: str
    cut: str = ""


@dataclasses.dataclass
class Proposal:
    """Without a ``target``, the rules are off for the whole request."""

    application: str
    scope: Scope
    target: str
    rules: set[int] = dataclasses.field(default_factory=set)
    requests: int = 0
    clients: set[str] = dataclasses.field(default_factory=set)

    def exclusion(self) -> dict[str, t.Any]:
        targets = {"targets": [self.target]} if self.target else {}
        reason = f"Proposed from the log. Requests: {self.requests}. Client addresses: {len(self.clients)}."
        place = {"application": self.application, "path": self.scope.path}
        return {**place, "rules": sorted(self.rules), **targets, "reason": reason}

    def warnings(self) -> list[str]:
        """In what the exclusion is wider than the request."""
        found = []
        if self.scope.path == "/":
            found.append(f"This covers every path of {self.application}, because all of them are below /.")
        if self.scope.cut:
            found.append(f"This covers every path below {self.scope.path}, because the rest {self.scope.cut}.")
        if not self.target:
            numbers = ", ".join(map(str, sorted(self.rules)))
            found.append(f"This turns {numbers} off for the whole request, because the log names no field.")
        return found


def scope_of(path: str) -> Scope:
    """The path as the firewall compares it, up to an identifier. The first segment always stays."""
    normal = posixpath.normpath(b"/" + spelling.path_bytes(path.partition("#")[0]).lstrip(b"/"))
    kept = b""
    for segment in normal.split(b"/")[1:]:
        if kept and IDENTIFIER.fullmatch(segment):
            return Scope(spelling.written_path(kept), "begins with an identifier")
        if len(kept) + 1 + len(segment) > spelling.PATH_BYTES:
            return Scope(spelling.written_path(kept), TOO_LONG)
        kept += b"/" + segment
    return Scope(spelling.written_path(kept))


def was_accepted(request: t.Mapping[str, t.Any]) -> bool:
    """Whether an application took it. What scanners send mostly gets an error."""
    return request["status"] in range(200, 400) and bool(APPLICATION.fullmatch(str(request.get("application"))))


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
    found: dict[tuple[str, str, str], Proposal] = {}
    for request, matches in read_log(lines):
        scope = scope_of(str(request.get("path") or "/"))
        if not (was_accepted(request) and scope.path):
            continue
        for target, rules in rules_by_target(matches, UNPARSED).items():
            application = request["application"]
            proposal = found.setdefault((application, scope.path, target), Proposal(application, scope, target))
            proposal.scope = scope if scope.cut else proposal.scope
            proposal.rules.update(rules)
            proposal.requests += 1
            proposal.clients.add(str(request.get("client")))
    return [found[key] for key in sorted(found)]


def dumped(value: t.Any, flow: bool | None) -> str:
    return yaml.safe_dump(value, default_flow_style=flow, sort_keys=False, allow_unicode=True, width=math.inf)


def as_yaml(proposed: t.Sequence[Proposal]) -> str:
    parts = [HEADER, "edge_waf_exclusions:\n" if proposed else "edge_waf_exclusions: []\n"]
    for each in proposed:
        parts += [f"# {warning}\n" for warning in each.warnings()]
        parts.append(dumped([each.exclusion()], flow=None))
    return "".join(parts)
