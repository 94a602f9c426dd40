# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates a deployment, and finds out whether the direct driver can do all of it. It changes nothing."""

from __future__ import annotations

import json
import os
import time
import typing as t

from ansible.template import Templar

from ansible_collections.novacorrente.platform.plugins.module_utils._host.checks import check_clock
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import ROLE
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import places
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import number
from ansible_collections.novacorrente.platform.plugins.plugin_utils._host.fingerprints import Unchanged
from ansible_collections.novacorrente.platform.plugins.plugin_utils._state import copies
from ansible_collections.novacorrente.platform.plugins.plugin_utils._state.local import Local
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Finding
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.notices import remember
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.preflight import wanted_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.run import Validation
from corrente.direct.session import Answer, Session
from corrente.direct.site import Site, Unsuited
from corrente.errors import Failure


class Invalid(Failure):
    """Validation has found errors."""

    def __init__(self, result: t.Mapping[str, t.Any]) -> None:
        self.report = f"{result['report']}\n"
        super().__init__(self.report, "Nothing was changed.", 2)


def check_settings(site: Site) -> None:
    """Raises Unsuited for what only a playbook can do."""
    reasons = {
        "platform_kubernetes": "applications run on Kubernetes",
        "platform_extra_tiers": "a tier has a role from outside the collection",
        "platform_inventory_source": "platform_inventory_source is set",
    }
    for variable, reason in reasons.items():
        if site.value(variable):
            raise Unsuited(reason)
    if site.value("probe_host", "localhost") != "localhost":
        raise Unsuited("the probe runs on probe_host")


def check_tiers(site: Site, tiers: t.Iterable[str]) -> None:
    for tier in tiers:
        entry = site.run.catalog[tier]
        if entry["role"] != ROLE:
            raise Unsuited(f"{tier} has to be checked")
        if entry["update"]["tested"]:
            raise Unsuited(f"{tier} requires a release test")


def check_sessions(site: Site) -> None:
    """A login may need a password, which only Ansible asks for."""
    for host, answer in site.on_hosts(site.sessions, lambda _host, session: session.command("true")).items():
        if answer.get("lost"):
            raise Unsuited(f"{host} does not answer")


def check_authority(site: Site) -> None:
    """The controller must have the CA that the hosts keep."""
    hosts = site.value("platform_state_hosts") or []
    if not hosts:
        return
    if not set(hosts) <= set(site.hosts):
        raise Unsuited("platform_state_hosts names an unknown host")
    commands = {host: copies.read_command(site.value("platform_root", host=host)) for host in hosts}
    answers = site.on_hosts(hosts, lambda host, session: session.command(commands[host]))
    home = os.path.join(site.project.directory, places.HIDDEN)
    local = Local(site.value("platform_pki_dir"), site.value("platform_verified_backup"), home)
    known = local.known()
    for host, answer in answers.items():
        if answer.get("lost"):
            raise Unsuited(f"{host} does not answer")
        if copies.checksum(copies.read_in(answer.get("stdout", "")) or "") != known.get("checksum"):
            raise Unsuited(f"the copy of the CA on {host} differs from this one")
    if copies.digest(local.files(), site.value("platform_ca_passphrase")) != known["digest"]:
        raise Unsuited("the CA has to be saved on the hosts")


def preflight(session: Session, arguments: dict[str, t.Any]) -> Answer:
    before = time.time()
    answer = session.module("preflight", arguments)
    if "findings" in answer:
        tolerance = number(arguments.get("clock_tolerance"), 5)
        answer["findings"] += check_clock(float(answer["time"]), before, time.time(), tolerance)
    return answer


def validate(site: Site) -> list[Finding]:
    """Does what playbooks/validate.yml does. Returns the warnings. Raises Invalid and Unsuited."""
    variables = site.variables(site.hosts[0])
    validation = Validation(variables, Templar(site.inventory.loader, variables), site.inventory.loader)
    checked = validation.of_inventory()
    if checked["error_count"]:
        raise Invalid(checked)
    for host in site.hosts:
        site.register(host, validate_checked=checked)

    wanted = {}
    for host in site.hosts:
        inputs = site.context(host)
        wanted[host] = json.loads(json.dumps(wanted_of(inputs.raw, inputs.variables.get)))
    answers = site.on_hosts(site.hosts, lambda host, session: preflight(session, wanted[host]))
    for host, answer in answers.items():
        if host in checked["hosts"] and "findings" not in answer:
            raise Unsuited(f"{host} does not answer")
        site.register(host, validate_asked=answer)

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
    has_left = [host for host in deployed.running if deployed.running[host] and host not in inputs.managed]
    if has_left or deployed.former() or deployed.is_narrowed():
        raise Unsuited("the data of an application change")
    return unchanged


def inspect(site: Site, validated: t.Callable[[], None]) -> list[Finding]:
    """Prepares the run of a deployment. Returns the warnings of validation. Raises Invalid and Unsuited."""
    check_settings(site)
    if site.context().flag("image_scan_gate"):
        raise Unsuited("image_scan_gate is on")
    if not os.path.isfile(os.path.join(site.value("platform_pki_dir"), "ca.crt")):
        raise Unsuited("this is the first deployment from here")
    for host in site.context().managed:
        site.session(host).preload("preflight", "rollout_lock", "release", "app_gate")
    # Validation asks the registry with the CA.
    check_authority(site)
    findings = validate(site)
    validated()
    unchanged = site.run.record.unchanged = find_unchanged(site)
    for host, facts in unchanged.staged.items():
        t.cast(t.MutableMapping[str, t.Any], site.run.facts[host]).update(facts)
    remember(findings, str(site.project.directory))
    return findings
