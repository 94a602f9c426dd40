# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from ....module_utils._release.model import NEW
from ..._catalog.probes import is_new
from ..calls.requests import CONTROLLER, ask
from ..run.state import Run
from .member import Calls, Hook, Member, configure, gate_options


def gate(member: Member) -> Calls:
    """Asks the gate. While MongoDB or the appliers are new, nobody follows the outbox yet, so that is not checked."""
    options = gate_options(member)
    planned = member.context.run.plan["tiers"]
    if is_new(planned.get("mongodb", {})) or is_new(planned.get("applier", {})):
        options.pop("outbox", None)
    return member.make(member.gate("neo4j_gate", options, CONTROLLER))


def unconfigured(run: Run, tier: str) -> list[str]:
    """Returns the members that this rollout has started, and those that run and never passed a final gate."""
    found = []
    for host in run.catalog[tier]["hosts"]:
        staged = run.staged(tier, host)
        if staged.get("state") == NEW or (staged.get("current") and not staged.get("proven")):
            found.append(host)
    return found


def configure_new(member: Member) -> Calls:
    """Gives new members of Community their users. One that lacks the applier's does not follow the outbox.

    A failure is left to the gate, since this rollout may be what fixes the member.
    """
    hosts = unconfigured(member.context.run, member.tier)
    if not hosts or member.value("neo4j_edition") != "community":
        return {}
    arguments = member.options("settle", neo4j_members=member.context.addresses(hosts))
    answer = yield from ask(member.call("neo4j_settings", arguments, CONTROLLER))
    if answer.failed:
        return {"said": [f"{', '.join(hosts)}: not configured yet. {answer.message}"]}
    return answer.result


HOOKS: dict[str, Hook] = {
    "gate": gate,
    "settle": configure("neo4j_settings", on_controller=True),
    "settle_new": configure_new,
}
