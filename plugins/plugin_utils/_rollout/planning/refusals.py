# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What speaks against a rollout, before anything is changed.

Private to this collection.
"""

from __future__ import annotations

import re
import typing as t

from ....module_utils._gate.contract import DEADLINES, FAIL, FORCED, NO_WORSE, STRICT, UNKNOWN, WAIT
from ....module_utils._release.model import CHANGED, NEW
from ..model import Values
from .members import SILENT, Tier, host_of

SELF = "self"
# Rules for findings that any tier may have, as a descriptor's gate.findings has them.
COMMON: dict[str, Values] = {"HTTP_THROUGH": {"follows": SELF}}
FORCE = f"announce the outage and run with -e rollout_policy={FORCED} and rollout_forced_because"


def rule_for(reason: Values, tier: Tier) -> Values:
    """What the tier's descriptor says about a finding of its gate."""
    return next((rule for rule in tier.descriptor["gate"]["findings"] if rule["code"] == reason["code"]), COMMON.get(reason["code"], {}))


def refusals(tier: Tier, fixing: t.Collection[str], policy: str, outages: t.Container[str]) -> t.Iterator[str]:
    """Why nothing of the tier may be changed, each a sentence with what would help. ``outages`` has the tiers whose only member may restart."""
    if tier.tested.get("refusal"):
        yield tier.tested["refusal"]
    if policy == STRICT:
        for member in tier.members:
            if member.has_failed:
                yield f"{tier.name} on {member.host} could not be prepared. Fix the reported error, and run again."
            elif member.state == SILENT:
                yield f"{tier.name} {member.host} did not answer. Bring the host back, or leave it as it is by -e rollout_policy={NO_WORSE}, and run again."
    if policy == STRICT and tier.off and tier.descriptor["kind"] != "application" and (tier.new or tier.rolled):
        yield (
            f"{tier.name} would change while {', '.join(tier.off)} is off, and only applications may. Bring the host "
            f"back, or undo the change. To repair {tier.name} without it, run with -e rollout_policy={NO_WORSE}."
        )
        return
    for change in tier.descriptor["update"]["refused"]:
        if any(change["difference"] in member.why for member in tier.rolled):
            yield f"{tier.name}: {change['advice']}"
    if not tier.stopping:
        return
    if not tier.gates:
        yield f"{tier.name}: nobody asked its gate, so whether {tier.stopping[0].host} may go is not known."
    for cluster, result in tier.gates.items():
        title = tier.name if cluster == tier.name else f"{tier.name} {cluster}"
        if "verdict" not in result:
            yield f"{title}: its gate did not answer ({result.get('msg') or 'no reason was told'}). What is unknown is never taken for good."
            continue
        findings = [reason for reason in result.get("reasons") or () if reason["code"] not in DEADLINES and not is_fixed(reason, tier, fixing)]
        grave = [reason for reason in findings if is_grave(reason, tier, policy)]
        for reason in grave:
            subject = f"{reason['subject']} " if reason.get("subject") else ""
            yield f"{title}: {subject}{reason['text']} ({reason['code']}) {advice(reason, tier)}"
        if not grave and policy != FORCED and not (tier.name in outages and len(tier.members) == 1):
            yield from shortage(title, tier, result)


def unsupported(name: str, descriptor: Values, hosts: t.Mapping[str, Values | None], policy: str) -> t.Iterator[str]:
    """Staged servers of a version outside the descriptor's range. A series (such as 6.0) that a member runs, or can roll back to, is accepted."""
    if not descriptor["versions"] or policy == FORCED:
        return
    oldest, newest = descriptor["versions"]["oldest"], descriptor["versions"]["newest"]
    staged = {host: told for host, told in hosts.items() if told}
    in_use = {numbers(version)[:2] for told in staged.values() for version in versions_in_use(told)}
    refused: dict[str, list[str]] = {}
    for host, told in staged.items():
        version = numbers(told.get("version"))
        supported = numbers(oldest) <= version and version[: len(numbers(newest))] <= numbers(newest)
        if told.get("state") in (NEW, CHANGED) and version and not supported and version[:2] not in in_use:
            refused.setdefault(str(told["version"]), []).append(host)
    for text, names in refused.items():
        yield (
            f"{name}: the image for {', '.join(names)} has version {text}. Supported are {oldest} to {newest}.x. "
            f"Use an image of a supported version, or run with -e rollout_policy={FORCED} and rollout_forced_because."
        )


def versions_in_use(told: Values) -> list[t.Any]:
    """Versions that a member runs, or has run as a last known good release."""
    running = told.get("current_version") if told.get("state") in (NEW, CHANGED) else told.get("current_version", told.get("version"))
    return [running, *(each.get("version") for each in told.get("proven") or ())]


def numbers(version: t.Any) -> tuple[int, ...]:
    return tuple(int(part) for part in re.findall(r"\d+", str(version or "")))


def is_grave(reason: Values, tier: Tier, policy: str) -> bool:
    return bool(reason["verdict"] == UNKNOWN or rule_for(reason, tier).get("refuses") or (reason["verdict"] == FAIL and policy == STRICT))


def advice(reason: Values, tier: Tier) -> str:
    if rule_for(reason, tier).get("advice"):
        return str(rule_for(reason, tier)["advice"])
    if reason["verdict"] == UNKNOWN:
        return "Make it visible and run again; what is unknown is never taken for good."
    return f"Fix it and run again, or leave it as it is by -e rollout_policy={NO_WORSE}."


def is_fixed(reason: Values, tier: Tier, fixing: t.Collection[str]) -> bool:
    """Whether the finding ends with this rollout, or follows from what does."""
    code, rule = reason["code"], rule_for(reason, tier)
    hosts = {member.host for member in tier.members}
    if rule.get("fixed") or host_of(reason) in tier.fixed:
        return True
    if (tier.name if rule.get("follows") == SELF else rule.get("follows")) in fixing:
        return True
    # Members that do not know each other have a gate about the containers of one host, and those are replaced.
    return bool(host_of(reason)) and host_of(reason) not in hosts and str(code).startswith("CONTAINER_")


def cure(tier: Tier) -> str:
    """Only a host that did not answer has to be brought back."""
    silent = [member.host for member in tier.members if member.state == SILENT and not member.has_failed]
    if silent:
        return f"Bring {', '.join(silent)} back"
    broken = [member.host for member in tier.members if member.broken]
    return f"Repair {tier.name} on {', '.join(broken)}" if broken else "Add members"


def shortage(title: str, tier: Tier, result: Values) -> t.Iterator[str]:
    """Whether the cluster cannot lose the members that have to stop, one at a time, even once all is well that is on its way."""
    margin = result.get("margin")
    if margin is None or tier.starts_first or tier.together:
        return
    reasons = result.get("reasons") or ()
    late = {host_of(reason) for reason in reasons if reason["verdict"] == WAIT or rule_for(reason, tier).get("follows")}
    coming = len(tier.members) if "" in late else len(late | tier.fixed)
    if margin + coming < 1:
        names = ", ".join(member.host for member in tier.stopping)
        state = f"it can lose none of its {len(tier.members)}" if margin == 0 else f"it has {-margin} members too few already"
        always = f" rollout_accept_outages: [{tier.name}] allows that in every run." if len(tier.members) == 1 else ""
        yield f"{title}: {names} must restart, which takes one member away at a time, and {state}. {cure(tier)}, or {FORCE}.{always}"
