# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds what speaks against a rollout, before anything is changed."""

from __future__ import annotations

import re
import typing as t

from ....module_utils._gate.contract import DEADLINES, FAIL, FORCED, NO_WORSE, STRICT, UNKNOWN, WAIT
from ....module_utils._release.model import CHANGED, NEW
from .members import OUTSIDE, SILENT, Finding, Gate, Tier

FORCE = f"announce the outage and run with -e rollout_policy={FORCED} and rollout_forced_because"


def refusals(tier: Tier, fixing: t.Collection[str], policy: str, outages: t.Container[str]) -> t.Iterator[str]:
    """Yields why the tier must not change, and what would help. In ``outages``, an only member may restart."""
    if policy != FORCED:
        yield from unsupported(tier)
    outside = ", ".join(each.host for each in tier.members if each.state == OUTSIDE and each.host not in tier.off)
    if outside and tier.together:
        split = f"all members must restart together, and --limit leaves out {outside}"
        yield f"{tier.name}: {split}. Add them to the limit."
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
    for change in tier.refused:
        if any(change["difference"] in member.why for member in tier.rolled):
            yield f"{tier.name}: {change['advice']}"
    if not tier.stopping:
        return
    if not tier.gates:
        yield f"{tier.name}: nobody asked its gate, so whether {tier.stopping[0].host} may go is not known."
    for cluster, gate in tier.gates.items():
        title = tier.name if cluster == tier.name else f"{tier.name} {cluster}"
        if gate.failure:
            yield f"{title}: its gate did not answer ({gate.failure}). What is unknown is never taken for good."
            continue
        findings = [each for each in gate.findings if each.code not in DEADLINES and not is_fixed(each, tier, fixing)]
        grave = [each for each in findings if is_grave(each, policy)]
        for finding in grave:
            yield f"{title}: {finding} ({finding.code}) {advice(finding)}"
        if not grave and policy != FORCED and not (tier.name in outages and len(tier.members) == 1):
            yield from shortage(title, tier, gate)


def unsupported(tier: Tier) -> t.Iterator[str]:
    """Refuses versions outside the descriptor's range, unless a member runs that series or can roll back to it."""
    if not tier.versions:
        return
    oldest, newest = tier.versions["oldest"], tier.versions["newest"]
    in_use = {numbers(version)[:2] for member in tier.members for version in member.versions_in_use}
    refused: dict[str, list[str]] = {}
    for member in tier.members:
        version = numbers(member.version)
        supported = numbers(oldest) <= version and version[: len(numbers(newest))] <= numbers(newest)
        if member.state in (NEW, CHANGED) and version and not supported and version[:2] not in in_use:
            refused.setdefault(member.version, []).append(member.host)
    for text, names in refused.items():
        yield (
            f"{tier.name}: the image for {', '.join(names)} has version {text}. Supported are {oldest} to {newest}.x. "
            f"Use an image of a supported version, or run with -e rollout_policy={FORCED} and rollout_forced_because."
        )


def numbers(version: str) -> tuple[int, ...]:
    return tuple(int(part) for part in re.findall(r"\d+", version))


def is_grave(finding: Finding, policy: str) -> bool:
    return finding.verdict == UNKNOWN or finding.refuses or (finding.verdict == FAIL and policy == STRICT)


def advice(finding: Finding) -> str:
    if finding.verdict == UNKNOWN:
        return finding.advice or "Make it visible and run again; what is unknown is never taken for good."
    return finding.advice or f"Fix it and run again, or leave it as it is by -e rollout_policy={NO_WORSE}."


def is_fixed(finding: Finding, tier: Tier, fixing: t.Collection[str]) -> bool:
    """Tells whether the finding ends with this rollout, or follows from something that does."""
    cause = tier.name if finding.follows == "self" else finding.follows
    if finding.fixed or finding.host in tier.fixed or cause in fixing:
        return True
    # Members that do not know each other have a gate about the containers of one host, and those are replaced.
    is_member = any(member.host == finding.host for member in tier.members)
    return bool(finding.host) and not is_member and finding.code.startswith("CONTAINER_")


def cure(tier: Tier) -> str:
    """Says how the tier gets enough members."""
    silent = [member.host for member in tier.members if member.state == SILENT and not member.has_failed]
    if silent:
        return f"Bring {', '.join(silent)} back"
    broken = [member.host for member in tier.members if member.broken]
    return f"Repair {tier.name} on {', '.join(broken)}" if broken else "Add members"


def shortage(title: str, tier: Tier, gate: Gate) -> t.Iterator[str]:
    """Refuses a restart if the cluster can lose no member, even with those that are about to become healthy."""
    margin = gate.margin
    if margin is None or tier.starts_first or tier.together:
        return
    late = {finding.host for finding in gate.findings if finding.verdict == WAIT or finding.follows}
    coming = len(tier.members) if "" in late else len(late | tier.fixed)
    if margin + coming < 1:
        names = ", ".join(member.host for member in tier.stopping)
        state = f"it can lose none of its {len(tier.members)}" if margin == 0 else f"it has {-margin} members too few already"
        always = f" rollout_accept_outages: [{tier.name}] allows that in every run." if len(tier.members) == 1 else ""
        yield f"{title}: {names} must restart, which takes one member away at a time, and {state}. {cure(tier)}, or {FORCE}.{always}"
