# SPDX-License-Identifier: GPL-3.0-or-later
"""Answers the calls by which hosts and services learn of other applications, from what their roles state."""

from __future__ import annotations

import typing as t

from .._pki import leaves, renewal
from .._pki.certificates import CertificateError
from .._rollout.calls import kinds
from .._rollout.inventory.roles import Role, validated
from .._rollout.steps.context import Unresolved
from .session import Answer
from .site import Site

# Its templates find their certificate by the variable `tier`, which for the other roles is the role's name.
TIERS = {"healing": "healer"}
Work = t.Callable[[], Answer]


def role_on(site: Site, host: str, name: str) -> Role:
    context = site.context(host)
    return context.role(name, tier=TIERS.get(name, name), ansible_check_mode=False, **context.own_facts())


def failure(error: Exception) -> Answer:
    return {"failed": True, "msg": str(error)}


def work_of(site: Site, call: kinds.IssueCertificates | kinds.RenewCertificates | kinds.WriteTrees) -> Work:
    """Resolves what the call needs, in the main thread, and returns the rest of its work."""
    try:
        match call:
            case kinds.RenewCertificates():
                return renew_certificates(site, call.host, call.orders)
            case kinds.WriteTrees():
                return write_trees(site, call.host, call.role)
        answer = issue_certificates(site, call.hosts)
    except (CertificateError, Unresolved) as error:
        answer = failure(error)
    return lambda: answer


def issue_certificates(site: Site, hosts: t.Iterable[str]) -> Answer:
    warnings = []
    for host in hosts:
        options = validated(leaves.ARGUMENTS, role_on(site, host, "tls").value("__tls_leaves_options"))
        issuer = leaves.Leaves(options, host)
        issuer.issue_due()
        warnings += issuer.warnings
    # What was rendered ahead may have a certificate that has just been replaced.
    site.rendered.clear()
    return {"warnings": warnings}


def renew_certificates(site: Site, host: str, orders: bool) -> Work:
    """Stores the successors, or orders. A certificate that is missing or was not renewed is a warning."""
    role, session = role_on(site, host, "tls"), site.session(host)
    has_public, options = role.value("__tls_orders"), {} if orders else role.value("__tls_renewal_options")

    def call(arguments: Answer) -> Answer:
        return session.module("_certificate_renewal", arguments, secret=True)

    def work() -> Answer:
        try:
            answer = call({"order": True}) if orders else renewal.configure(options, call)
        except CertificateError as error:
            return failure(error)
        lines = [*(f"{host}: {problem}" for problem in answer.get("problems", ())), *answer.get("notes", ())]
        return {**answer, "warnings": lines if orders or not has_public else []}

    return work if has_public or not orders else dict


def write_trees(site: Site, host: str, name: str) -> Work:
    """Writes those trees of a role that are due on the host, and that it does not have as they are."""
    role, present = role_on(site, host, name), site.context(host).inspected(host)["trees"]
    stated, session = role.variables[f"__{name}_app_trees"], site.session(host)
    due = [role.tree(role.resolved(stated[tree]), present.items()) for tree in role.value(f"__{name}_due_trees")]

    def work() -> Answer:
        answers = (session.module("files", options) for options in due if options)
        return next((answer for answer in answers if answer.get("failed")), {})

    return work
