# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs validation for all drivers: it checks the inventory, and asks the hosts meanwhile. It changes nothing."""

from __future__ import annotations

import time
import typing as t

from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ...module_utils._host.checks import check_clock
from .._apps.tier import ROLE
from .._base import hosts_off
from .._base.values import Values, number, plain
from .._state import run
from .._validation import new_address
from .._validation.first_run import only_checks
from .._validation.placeholders import placeholder_report
from .._validation.preflight import wanted_of
from .._validation.run import Validation
from .session import Answer, Channel
from .site import Site, answers_to


def validation_of(variables: Values, loader: DataLoader) -> Validation:
    given = dict(variables)
    return Validation(given, Templar(loader, given), loader, only_checks(given))


def preflight(session: Channel, arguments: Answer) -> Answer:
    before = time.time()
    answer = session.module("_preflight", arguments)
    if "findings" in answer:
        tolerance = number(arguments.get("clock_tolerance"), 5)
        answer["findings"] += check_clock(float(answer["time"]), before, time.time(), tolerance)
    return answer


def register(site: Site, checked: Answer, answers: t.Mapping[str, Answer]) -> None:
    """Gives each host the variables `validate_checked` and `validate_asked`, which roles read too."""
    for host in site.hosts:
        site.register(host, validate_checked=checked, validate_asked=answers.get(host, {}))


def inspect(site: Site, online: bool) -> dict[str, list[str]]:
    """Returns the hosts that are `unasked`, and those that have to try a `new_address`.

    Ansible asks a host that is new or gives no clear answer, since it can tell what is wrong with the login.
    """
    inputs = site.context()
    online = online and inputs.flag("validate_online", True)
    hosts = inputs.managed if online and not placeholder_report(inputs.raw) else []
    roots = {host: {"root": site.value("platform_root", host=host)} for host in hosts}
    drifting = site.ask_hosts(hosts, lambda host, session: session.module("converged", roots[host]))
    for host in hosts:
        site.session(host).preload("_preflight", "_rollout_lock", "release", "app_gate")
    validation = validation_of(site.controller.variables(site.hosts[0]), site.inventory.loader)
    checked = plain(validation.of_inventory(online=online))
    if not checked["error_count"]:
        hosts = [host for host in hosts if host in inputs.concerned]
    drift = {host: answer for host, answer in answers_to(drifting).items() if host in hosts and answer.get("unchanged")}
    wanted = {}
    for host in drift:
        given = {**site.variables(host), "validate_checked": checked}
        wanted[host] = plain({**wanted_of(given, site.context(host).variables.get), "drift": False})
    asked = site.ask_hosts(wanted, lambda host, session: preflight(session, wanted[host]))

    register(site, checked, drift)
    unchanged = site.unchanged()
    tiers = [tier for tier in site.run.catalog if tier not in unchanged.tiers]
    if unchanged.services and not checked["error_count"]:
        # The hosts are still working, so there is time to render the releases that will probably be staged.
        for tier in [tier for tier in tiers if site.run.catalog[tier]["role"] == ROLE]:
            site.prepare_staging(tier)
    answers = {host: {**said, **drift[host]} for host, said in answers_to(asked).items() if "findings" in said}
    register(site, checked, answers)
    run.note("validated", {"checked": checked, "asked": answers, "is_new": True})

    # A host in no tier may still run one. That needs no check while nothing has changed.
    is_due = hosts and not inputs.variables.get("rollout_only") and not (unchanged.services and site.is_deployment)
    unasked = [host for host in [*hosts, *(site.survey().others if is_due else ())] if host not in answers]
    edges = [host for host in hosts if "edge" in checked["hosts"].get(host, {})]
    known = {host: answers.get(host, {}) for host in checked["hosts"]}
    may_share = len(edges) > 1 and set(edges) & set(unasked)
    trying = [host for host in edges if may_share or new_address.peer_of(host, checked, known)]
    return {"unasked": unasked, "new_address": trying}


def evaluate(site: Site) -> Validation:
    """Adds the answers of the hosts to the findings. Leaves the whole result in `site.validated`."""
    inputs = site.context()
    hosts = [host for host in hosts_off.present(site.hosts) if host not in inputs.left_out]
    checked = plain(inputs.raw["validate_checked"])
    for host in hosts:
        tried = site.inventory.hostvars.raw_get(host).get("__validate_address", {})
        checked["findings"] = [*checked["findings"], *plain(tried.get("findings", []))]
    validation = validation_of(site.controller.variables(site.hosts[0]), site.inventory.loader)
    site.validated = validation.with_hosts(checked, {host: plain(inputs.inspected(host)) for host in hosts})
    return validation
