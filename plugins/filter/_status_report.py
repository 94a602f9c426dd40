# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Joins what the module _status tells of each host with the gates' answers, and makes a table of it."""

from __future__ import annotations

DOCUMENTATION = "{name: _status_report, short_description: Private, description: It may change.}"

import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.inert import inert
from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import image_name
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import left_data
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup import place
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.tables import aligned
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Catalog
from ansible_collections.novacorrente.platform.plugins.plugin_utils._health import verdict
from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring import channels
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock.holder import is_gone
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning.members import clusters_of

Values = t.Mapping[str, t.Any]

COLUMNS = ("tier", "member", "state", "version", "role", "lag", "release", "cert days", "last backup")
# What a person should see at a glance is in words, what is not known is a dash.
UNKNOWN = "-"


def status_report(
    hosts: t.Mapping[str, Values | None],
    wanted: t.Mapping[str, t.Sequence[str]],
    gates: t.Mapping[str, Values],
    backups: t.Mapping[str, str] | None = None,
    catalog: Catalog | None = None,
    repositories: t.Sequence[str] = (),
    backup_problems: t.Sequence[str] = (),
    alerting: Values | None = None,
    former: left_data.Former | None = None,
    reports: t.Mapping[str, dict[str, t.Any]] | None = None,
    people: t.Mapping[str, t.Sequence[Values]] | None = None,
    lock_hosts: t.Sequence[str] = (),
) -> dict[str, t.Any]:
    clusters = {tier: clusters_of(tier, gates.get(tier) or {"msg": "no member of it could be asked"}) for tier in wanted}
    members = [
        {**member(tier, host, hosts.get(host), clusters[tier]), "last_backup": (backups or {}).get(tier, "")}
        for tier, names in wanted.items()
        for host in names
    ]
    tiers = {tier: {name: cluster(result) for name, result in found.items()} for tier, found in clusters.items()}
    known = {host: report for host, report in (reports or {}).items() if report}
    seen = verdict.Observed(
        members=list(map(for_verdict, members)),
        reports=known,
        silent={host: f"{host} does not answer." for host in reports or {} if host not in known},
        placed=wanted,
        people=people or {},
        runs=[run for run in verdict.holders_of(known, lock_hosts) if not is_gone(run)],
        further=[*cluster_problems(tiers), *backup_problems],
    )
    found = verdict.evaluate(seen, lambda words: f"`corrente {words}`")
    warnings = [*found.notes, *left_data.warnings_of(former or {})]
    if catalog and (warning := place.warning_of(catalog, repositories, with_volumes(catalog, hosts))):
        warnings.append(f"{warning} {place.FIX}")
    if alerting is not None and (warning := channels.warning_of(alerting, "prometheus" in alerting["group_names"])):
        warnings.append(warning)
    text = text_of(members, tiers, warnings, found)
    sentences = {"problems": found.problems, "warnings": warnings}
    return {"ok": found.ok, "tiers": tiers, "members": members, **sentences, "text": text}


def for_verdict(item: Values) -> verdict.Member:
    tier, host = item["tier"], item["host"]
    return verdict.Member(tier, host, [f"{tier} {host}: {fault}" for fault in item["faults"]])


def title_of(tier: str, name: str) -> str:
    return tier if name == tier else f"{tier} {name}"


def cluster_problems(tiers: t.Mapping[str, t.Mapping[str, Values]]) -> list[str]:
    """Returns a sentence for each cluster whose gate does not pass."""
    gates = {title_of(tier, name): gate for tier, clusters in tiers.items() for name, gate in clusters.items()}
    return [f"The health check of {title} does not pass." for title, gate in gates.items() if gate["verdict"] != "pass"]


def with_volumes(catalog: Catalog, hosts: t.Mapping[str, Values | None]) -> set[str]:
    found = set()
    for status in hosts.values():
        for name, seen in (status or {}).items():
            if seen.get("has_data") and catalog[name]["kind"] == "application":
                found.add(name)
    return found


def member(tier: str, host: str, status: Values | None, gates: Values) -> dict[str, t.Any]:
    """A member as its host and its cluster's gates see it. What several gates know of it is joined, such as the roles in two clusters."""
    # A member that runs on no host is known to its gate only.
    status = next(({tier: result["remote"]} for result in gates.values() if "remote" in result), status)
    seen = (status or {}).get(tier)
    known = [(name, result.get("observed", {}).get("members", {}).get(host) or {}) for name, result in gates.items()]

    def joined(key: str) -> str:
        values = {name: str(facts[key]) for name, facts in known if facts.get(key) not in (None, "")}
        if len(values) in (0, len(known)) and len(set(values.values())) <= 1:
            return next(iter(values.values()), "")
        return ", ".join(f"{name} {value}" for name, value in values.items())

    services = seen["services"] if seen else []
    versions = {service["version"] or digest(service["image"]) for service in services} - {""}
    return {
        "tier": tier,
        "host": (seen or {}).get("place", host),
        "version": joined("version") or ", ".join(sorted(versions)),
        "role": joined("role"),
        "lag": joined("lag"),
        "release": seen["release"] if seen else "",
        "certificate_days": seen["certificate_days"] if seen else None,
        "faults": ["the host does not answer"] if status is None else list(seen["faults"]) if seen else ["nothing of it runs"],
    }


def digest(image: str) -> str:
    """Enough of ``registry/name:tag@sha256:...`` to tell images apart, where no label says which version is in them."""
    name = image_name(image)
    return name if "@" in image and ":" in name else image.partition("@")[2].partition(":")[2][:12]


def cluster(result: Values) -> dict[str, t.Any]:
    """What a gate says of a cluster. A gate that could not be asked is unknown."""
    reasons = [f"{reason['code']}{' ' + reason['subject'] if reason.get('subject') else ''}: {reason['text']}" for reason in result.get("reasons", [])]
    if "verdict" not in result:
        reasons = [str(result.get("msg", "the gate did not answer"))]
    return {"verdict": result.get("verdict", "unknown"), "margin": result.get("margin"), "reasons": reasons}


def text_of(
    members: t.Sequence[Values],
    tiers: t.Mapping[str, t.Mapping[str, Values]],
    warnings: list[str],
    found: verdict.Verdict,
) -> str:
    lines = [*aligned([COLUMNS, *(row_of(item) for item in members)]), ""]
    for tier, clusters in tiers.items():
        for name, gate in clusters.items():
            lines.append(f"{title_of(tier, name)}: {gate['verdict']}{margin_text(gate['margin'])}")
            lines.extend(f"    {reason}" for reason in gate["reasons"])
    for heading, sentences in (("Warnings:", warnings), ("Problems:", found.problems)):
        if sentences:
            lines += ["", heading, *(f"    {inert(sentence, secrets=())}" for sentence in sentences)]
    lines += ["", found.summary]
    return "\n".join(lines)


def row_of(item: Values) -> tuple[str, ...]:
    days = item["certificate_days"]
    cells = (item["version"], item["role"], item["lag"], item["release"], "" if days is None else str(days), item["last_backup"])
    return (item["tier"], item["host"], "not healthy" if item["faults"] else "healthy", *(cell or UNKNOWN for cell in cells))


def margin_text(margin: t.Any) -> str:
    if margin is None:
        return ""
    return f", can lose {margin} more" if margin > 0 else ", can lose none" if margin == 0 else f", {-margin} too few"


class FilterModule:
    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {"_status_report": status_report}
