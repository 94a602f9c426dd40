# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates a deployment, and finds out whether it can run in one go. It changes nothing."""

from __future__ import annotations

import os
import time
import typing as t

from ansible.template import Templar

from ...module_utils._host.checks import check_clock
from .._apps.tier import ROLE
from .._base.values import number, plain
from .._host.fingerprints import Unchanged
from .._validation.findings import Finding
from .._validation.notices import remember
from .._validation.preflight import wanted_of
from .._validation.run import Validation
from .controller import Controller
from .errors import HasErrors, Unsuited
from .limits import ask_authority, check_authority, check_settings, check_tiers
from .session import Answer, Channel
from .site import Site, answers_to


class Inspected(t.NamedTuple):
    """The warnings of validation, and its text."""

    findings: list[Finding]
    report: str


def validation_of(controller: Controller[t.Any]) -> Validation:
    variables, loader = dict(controller.variables(controller.inventory.groups["all"][0])), controller.inventory.loader
    return Validation(variables, Templar(loader, variables), loader)


def blame_inventory(controller: Controller[t.Any]) -> None:
    """A wrong value can cause any error before validation. Raises HasErrors if the inventory has one."""
    checked = validation_of(controller).of_inventory()
    if checked["error_count"]:
        raise HasErrors(checked) from None


def preflight(session: Channel, arguments: dict[str, t.Any]) -> Answer:
    before = time.time()
    answer = session.module("preflight", arguments)
    if "findings" in answer:
        tolerance = number(arguments.get("clock_tolerance"), 5)
        answer["findings"] += check_clock(float(answer["time"]), before, time.time(), tolerance)
    return answer


def likely_staged(
    site: Site,
    checked: t.Mapping[str, t.Any],
    drift: t.Mapping[str, Answer],
    lenient: bool,
) -> list[str]:
    """The applications that will be staged, unless the hosts' other answers speak against it."""
    for host in site.hosts:
        site.register(host, validate_checked=checked, validate_asked=drift.get(host, {}))
    unchanged = site.context().unchanged(lenient)
    tiers = [tier for tier in site.run.catalog if tier not in unchanged.tiers]
    return tiers if unchanged.services and all(site.run.catalog[tier]["role"] == ROLE for tier in tiers) else []


def validate(site: Site, lenient: bool) -> Inspected:
    """Does what playbooks/validate.yml does. Raises HasErrors and Unsuited."""
    authority, managed = ask_authority(site), site.context().managed
    roots = {host: {"root": site.value("platform_root", host=host)} for host in managed}
    drifting = site.ask_hosts(managed, lambda host, session: session.module("converged", roots[host]))
    for host in managed:
        site.session(host).preload("preflight", "rollout_lock", "release", "app_gate", "cleanup")

    validation = validation_of(site.controller)
    checked = validation.of_inventory()
    # Validation has asked the registry with this CA.
    check_authority(site, authority)
    site.checked = checked
    # A missing image may be due to a change of address, which only the hosts can tell.
    if checked["error_count"] > sum(each["code"] == "IMAGE_NOT_FOUND" for each in checked["findings"]):
        raise HasErrors(checked)

    wanted = {}
    for host in managed:
        given = {**site.variables(host), "validate_checked": checked}
        wanted[host] = plain({**wanted_of(given, site.context(host).variables.get), "drift": False})
    asked = site.ask_hosts(managed, lambda host, session: preflight(session, wanted[host]))
    drift = {host: {"unchanged": answer.get("unchanged", {})} for host, answer in answers_to(drifting).items()}
    for tier in likely_staged(site, checked, drift, lenient):
        site.prepare_staging(tier)

    answers = answers_to(asked)
    for host, answer in answers.items():
        if "findings" not in answer:
            raise Unsuited(f"{host} does not answer" if answer.get("lost") else f"the checks of {host} have failed")
        site.register(host, validate_asked={**answer, **drift.get(host, {})})
    result = validation.with_hosts(checked, answers)
    if result["error_count"]:
        raise HasErrors(result)
    return Inspected(validation.findings, result["report"])


def find_unchanged(site: Site, lenient: bool) -> Unchanged:
    """Raises Unsuited if more than the releases of applications differs from the last run that succeeded."""
    inputs = site.context()
    unchanged, deployed = inputs.unchanged(lenient), inputs.deployed
    if changed := [host for host in inputs.managed if host not in unchanged.systems]:
        raise Unsuited(f"more than the release of an application has changed for {', '.join(changed)}")
    if not unchanged.services:
        raise Unsuited("the certificates and services have to be checked")
    check_tiers(site, [tier for tier in inputs.tiers if tier not in unchanged.tiers])
    if any(report.get("is_restoring") for report in deployed.reports.values()):
        raise Unsuited("a restore has not ended")
    if deployed.former() or deployed.is_narrowed():
        raise Unsuited("the data of an application change")
    if deployed.cluster_lists(has_ended=True):
        raise Unsuited("a cluster still has applications")
    return unchanged


def inspect(site: Site, validated: t.Callable[[], None], lenient: bool) -> Inspected:
    """Prepares the run of a deployment. Raises HasErrors and Unsuited.

    If it is ``lenient``, the certificates and services need no check while their last one is recent.
    """
    check_settings(site)
    if site.context().flag("image_scan_gate"):
        raise Unsuited("image_scan_gate is on")
    if not site.context().flag("platform_fast_path", True):
        raise Unsuited("platform_fast_path is off")
    if site.value("leave_data") or site.value("forget_data"):
        raise Unsuited("the data of an application change")
    if not os.path.isfile(os.path.join(site.value("platform_pki_dir"), "ca.crt")):
        raise Unsuited("this is the first deployment from here")
    inspected = validate(site, lenient)
    validated()
    unchanged = site.run.record.unchanged = find_unchanged(site, lenient)
    for host, facts in unchanged.staged.items():
        site.run.record.apply(host, {"facts": facts})
    if not site.run.dry:
        remember(inspected.findings, site.value("inventory_dir"))
    return inspected
