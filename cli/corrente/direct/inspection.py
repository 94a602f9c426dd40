# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates a deployment, and finds out whether the direct driver can do all of it. It changes nothing."""

from __future__ import annotations

import time
import typing as t

from ansible.template import Templar

from ansible_collections.novacorrente.platform.plugins.module_utils._host.checks import check_clock
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import ROLE
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import number, plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._host.fingerprints import Unchanged
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Finding
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.notices import remember
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.preflight import wanted_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.run import Validation
from corrente.direct.limits import ask_authority, check_authority, check_settings, check_tiers
from corrente.direct.session import Answer, Session
from corrente.direct.site import Site, answers_to
from corrente.errors import Invalid, Unsuited


def preflight(session: Session, arguments: dict[str, t.Any]) -> Answer:
    before = time.time()
    answer = session.module("preflight", arguments)
    if "findings" in answer:
        tolerance = number(arguments.get("clock_tolerance"), 5)
        answer["findings"] += check_clock(float(answer["time"]), before, time.time(), tolerance)
    return answer


def likely_staged(site: Site, checked: t.Mapping[str, t.Any], drift: t.Mapping[str, Answer]) -> list[str]:
    """The applications that will be staged, unless the hosts' other answers speak against it."""
    for host in site.hosts:
        site.register(host, validate_checked=checked, validate_asked=drift.get(host, {}))
    unchanged = site.context().unchanged(lenient=True)
    tiers = [tier for tier in site.run.catalog if tier not in unchanged.tiers]
    return tiers if unchanged.services and all(site.run.catalog[tier]["role"] == ROLE for tier in tiers) else []


def validate(site: Site) -> list[Finding]:
    """Does what playbooks/validate.yml does. Returns the warnings. Raises Invalid and Unsuited."""
    authority, managed = ask_authority(site), site.context().managed
    roots = {host: {"root": site.value("platform_root", host=host)} for host in managed}
    drifting = site.ask_hosts(managed, lambda host, session: session.module("converged", roots[host]))
    for host in managed:
        site.session(host).preload("preflight", "rollout_lock", "release", "app_gate", "cleanup")

    variables = site.variables(site.hosts[0])
    validation = Validation(variables, Templar(site.inventory.loader, variables), site.inventory.loader)
    checked = validation.of_inventory()
    # Validation has asked the registry with this CA.
    check_authority(site, authority)
    # A missing image may be due to a change of address, which only the hosts can tell.
    if checked["error_count"] > sum(each["code"] == "IMAGE_NOT_FOUND" for each in checked["findings"]):
        raise Invalid(checked)

    wanted = {}
    for host in managed:
        given = {**site.variables(host), "validate_checked": checked}
        wanted[host] = plain({**wanted_of(given, site.context(host).variables.get), "drift": False})
    asked = site.ask_hosts(managed, lambda host, session: preflight(session, wanted[host]))
    drift = {host: {"unchanged": answer.get("unchanged", {})} for host, answer in answers_to(drifting).items()}
    for tier in likely_staged(site, checked, drift):
        site.prepare_staging(tier)

    answers = answers_to(asked)
    for host, answer in answers.items():
        if "findings" not in answer:
            raise Unsuited(f"{host} does not answer" if answer.get("lost") else f"the checks of {host} have failed")
        site.register(host, validate_asked={**answer, **drift.get(host, {})})
    result = validation.with_hosts(checked, answers)
    if result["error_count"]:
        raise Invalid(result)
    return validation.findings


def find_unchanged(site: Site) -> Unchanged:
    """Raises Unsuited if more than the releases of applications differs from the last run that succeeded."""
    inputs = site.context()
    unchanged, deployed = inputs.unchanged(lenient=True), inputs.deployed
    if changed := [host for host in inputs.managed if host not in unchanged.systems]:
        raise Unsuited(f"more than the release of an application has changed for {', '.join(changed)}")
    if not unchanged.services:
        raise Unsuited("the certificates and services have to be checked")
    check_tiers(site, [tier for tier in inputs.tiers if tier not in unchanged.tiers])
    if deployed.held or deployed.to_resume():
        raise Unsuited("a restore has not ended")
    if deployed.former() or deployed.is_narrowed():
        raise Unsuited("the data of an application change")
    return unchanged


def inspect(site: Site, validated: t.Callable[[], None]) -> list[Finding]:
    """Prepares the run of a deployment. Returns the warnings of validation. Raises Invalid and Unsuited."""
    check_settings(site)
    if site.context().flag("image_scan_gate"):
        raise Unsuited("image_scan_gate is on")
    if not site.context().flag("platform_fast_path", True):
        raise Unsuited("platform_fast_path is off")
    if site.value("leave_data") or site.value("forget_data"):
        raise Unsuited("the data of an application change")
    if not site.inventory.has_authority():
        raise Unsuited("this is the first deployment from here")
    findings = validate(site)
    validated()
    unchanged = site.run.record.unchanged = find_unchanged(site)
    for host, facts in unchanged.staged.items():
        t.cast(t.MutableMapping[str, t.Any], site.run.facts[host]).update(facts)
    remember(findings, str(site.project.directory))
    return findings
