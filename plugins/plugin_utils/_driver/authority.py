# SPDX-License-Identifier: GPL-3.0-or-later
"""Loads the CA from its copies on platform_state_hosts, and saves it there."""

from __future__ import annotations

from ...module_utils._base import stored_format
from .._base import hosts_off, places
from .._migration import project
from .._state import copies, run
from .._state.exchange import Exchange
from .._state.local import Local
from .._validation.placeholders import placeholder_report
from .session import Answer
from .site import Site


def exchange_of(site: Site) -> Exchange:
    home = places.home_of(site.value("inventory_dir"))
    local = Local(site.value("platform_pki_dir"), site.value("platform_verified_backup"), home)
    hosts, passphrase = site.value("platform_state_hosts") or [], site.value("platform_ca_passphrase") or ""
    return Exchange(local, hosts, site.value("platform_name"), passphrase)


def load(site: Site, validates: bool, asks: bool) -> Answer:
    """Answers `refused` if the hosts cannot be asked, or for their format. The role tls then tries, and names the cause.

    Unless it ``asks``, it loads only for a run that ``validates`` and has no CA. That run reports placeholders itself.
    """
    if not site.value("platform_state_hosts") or (validates and not site.context().flag("validate_online", True)):
        return {}
    exchange = exchange_of(site)
    hosts = exchange.hosts
    if placeholder_report(site.context().raw, "" if validates else "ansible_host"):
        return {"refused": not validates}
    if not exchange.passphrase:
        return {"refused": not validates or site.value("platform_images") is not None}
    if not isinstance(hosts, list) or len(set(hosts) & set(site.hosts)) != len(hosts):
        return {"refused": True}
    known = exchange.local.known()
    if not asks and (known or not validates):
        return {}
    commands = {host: copies.read_command(site.value("platform_root", host=host)) for host in hosts}
    said = site.on_hosts(hosts, lambda host, session: session.command(commands[host]))
    answers = {host: copies.read_in(answer.get("stdout", "")) for host, answer in said.items()}
    formats = {host: stored_format.printed_in(answer.get("stdout", "")) for host, answer in said.items()}
    if project.refusal(formats, site.context().raw, site.context().templar):
        return {"refused": True}
    run.note("answers", answers)
    try:
        return {"warnings": exchange.load(answers), "changed": exchange.local.known() != known}
    except (copies.StateError, OSError):
        return {"refused": True}


def save(site: Site) -> Answer:
    """Returns a task's result. It replaces only the copies that this run has read."""
    answers = run.recall("answers") or {}
    if site.checks or not site.value("platform_state_hosts"):
        return {}
    exchange = exchange_of(site)
    try:
        sealed = exchange.seal(answers)
        if not sealed or not (due := hosts_off.present(sealed.due(exchange.hosts, answers))):
            return {}
        given = {}
        for host in due:
            root, seen = site.value("platform_root", host=host), copies.checksum(answers[host])
            given[host] = {"root": root, "content": sealed.text, "replaces": seen}
        said = site.on_hosts(due, lambda host, session: session.module("state_copy", given[host], secret=True))
        answers.update({host: answer.get("content") for host, answer in said.items()})
        run.note("answers", answers)
        exchange.confirm(sealed, answers)
    except copies.StateError as error:
        causes = [f"{host}: {answer['msg']}" for host, answer in said.items() if answer.get("failed")]
        return {"failed": True, "msg": " ".join([str(error), *causes])}
    except OSError as error:
        return {"failed": True, "msg": f"{error.filename}: {error.strerror}."}
    return {"changed": True}
