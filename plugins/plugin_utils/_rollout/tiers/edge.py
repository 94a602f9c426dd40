# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
import shlex
import typing as t

from ....module_utils._gate.contract import AFTER, BEFORE, FINAL, PASS, PREFLIGHT
from ....module_utils._release.model import NEW
from ..._catalog.probes import is_new
from ..calls.answers import GateAnswer
from ..calls.kinds import Command, HandOver, Repair
from ..calls.requests import Call, ask
from ..model import Json, Result
from ..steps import steps
from .member import Calls, Hook, Member, gate_options

# The fact with the paths of the applications that have answered through a member before its turn.
PASSING = "edge_passes"
NEW_INTERVAL = 0.5
# The files that staging has brought, so a single member also takes its new virtual address now.
# A keepalived that does not run reads them when it starts.
LEARN_PEERS = """set -e
cd {root}
# A release before 0.5 keeps its own address until it restarts. As a peer it would keep the others from a new one.
conf=current/config/keepalived/keepalived.conf
if grep -qsF 'virtual_ipaddress ' $conf && ! grep -qF {address} $conf; then
  exit 0
fi
mkdir -p live/keepalived
cp --force --preserve=mode staged-live/keepalived/*.conf live/keepalived/
for container in $(docker ps --quiet --filter 'name=^edge-keepalived-1$'); do
  docker exec "$container" bash -c 'kill -HUP 1'
done
"""
UNTOLD = "A host of the edge cannot be reached, and may hold the virtual address. A new host would take it too."


def others(member: Member) -> list[str]:
    return [host for host in member.context.run.catalog[member.tier]["hosts"] if host != member.host]


def shares_address(member: Member) -> bool:
    """Tells whether the members pass one virtual address among themselves."""
    return not member.value("__edge_balanced") and not member.value("__edge_apart")


def show_address(member: Member) -> Call:
    """Prints something if the host has the virtual address."""
    words = ["ip", "-oneline", "address", "show", "to", member.value("platform_vip")]
    return Command(shlex.join(words), reads=True)


def leader(member: Member) -> Calls:
    """Finds out whether the member holds the virtual address. That one is updated last."""
    held = yield from ask(show_address(member))
    return {"facts": {"edge_leader": bool(held.output.strip()) and not member.value("__edge_apart")}}


# Gates


def gate(member: Member) -> Calls:
    """Checks the edge's own page, and that each application which has answered before a turn answers after it."""
    step, options = t.cast(steps.Asking, member.at.step), gate_options(member)
    # Before the last reload, another member may answer at the virtual address with the certificate that is replaced.
    # The only member gets a new virtual address only in its turn.
    if step.reloads or (step.phase == PREFLIGHT and not others(member)):
        options.pop("through", None)
    # A new edge runs our own servers, and nobody uses it yet. Its applications are watched for the usual time.
    if step.phase == FINAL and is_new(member.context.run.plan["tiers"].get(member.tier, {})):
        options["interval"] = min(float(options["interval"]), NEW_INTERVAL)
    result: Result = {}
    # No member has to be spared for a reload.
    if not (step.reloads and step.phase == BEFORE):
        result = yield from member.make(member.gate("http_gate", options))
    if result.get("failed") or isinstance(step, steps.Canary):
        return result
    if step.phase == BEFORE:
        return {**result, **(yield from find_passing(member, options))}
    paths = member.context.run.listed(member.host, PASSING) if step.phase == AFTER else ()
    # The gate above has waited. All paths are asked, since one that fails weighs more than one that is unknown.
    at_once = {**options, "min_healthy_time": 0}
    again = yield from member.make(*(through_member(member, at_once, path) for path in paths))
    return again if again.get("failed") else result


def through_member(member: Member, options: Json, path: str) -> Call:
    """Asks an application's path through the member. It may answer with any document."""
    arguments = {name: value for name, value in options.items() if name not in ("through", "through_address")}
    own = [each for each in t.cast(list[Json], options["members"]) if each["name"] == member.host]
    return member.gate("http_gate", {**arguments, "members": own, "path": path, "dependencies_key": ""})


def find_passing(member: Member, options: Json) -> Calls:
    once, paths = {**options, "phase": PREFLIGHT, "wait": False, "required": False}, []
    for entry in member.context.run.catalog.values():
        backend = entry["backend"]
        if backend and backend["through"] and not backend["maintenance"]:
            answer = GateAnswer((yield through_member(member, once, backend["through"])))
            if answer.failed:
                return answer.result
            if answer.verdict == PASS:
                paths.append(backend["through"])
    return {"facts": {PASSING: paths}}


# Drains


def drain(member: Member) -> Calls:
    if not others(member):
        return {}
    if member.value("__edge_balanced"):
        return (yield from leave_load_balancer(member))
    if not shares_address(member):
        return {}
    held = yield from ask(show_address(member))
    if held.is_error:
        return held.result
    # A host that has not answered may hold the address.
    return (yield from hand_over(member)) if held.lost or held.output.strip() else {}


def leaving(member: Member, state: t.Literal["left", "drained"], **more: object) -> Call:
    """Returns the call that waits for the requests that are open."""
    options = {
        "virtual_address": member.value("platform_vip"),
        "leaving": member.value("__edge_keepalive_seconds") + 3,
        "timeout": member.value("edge_stop_grace_seconds"),
        "root": member.root,
    }
    return HandOver(state=state, options={**options, **more}, dry=member.at.step.dry, secret=True)


def hand_over(member: Member) -> Calls:
    """Hands the address over. The others pass open connections on to this host for as long as it may take to stop."""
    seconds = member.value("__edge_keepalive_seconds") + int(member.value("edge_stop_grace_seconds")) * 2 + 30
    expected = {"virtual_address": member.value("platform_vip"), "timeout": seconds}
    expected["holder"] = member.value("__platform_ip")
    prepared = []
    for host, address in zip(others(member), member.context.addresses(others(member)), strict=True):
        options = {**expected, "address": address}
        prepared.append(HandOver(state="expected", options=options, host=host, dry=member.at.step.dry, secret=True))
    result = yield from member.make(*prepared)
    if result.get("failed"):
        return result
    left = yield from member.make(leaving(member, "left"))
    return {**left, "silent": [*result["silent"], *left["silent"]], "said": [*result["said"], *left["said"]]}


def leave_load_balancer(member: Member) -> Calls:
    """Fails the load balancer's health check."""
    addresses = [member.value("__platform_ip"), *member.context.addresses(others(member))]
    own, *other = [f"http://{address}:{member.value('__edge_health_port')}/ready" for address in addresses]
    seconds = member.value("edge_load_balancer_seconds")
    return member.make(leaving(member, "drained", health_url=own, other_health_urls=other, noticed_after=seconds))


def undrain(member: Member) -> Calls:
    """Ends the drain, and leaves the address where it is. Without a switch, as after a reboot, it starts the edge."""
    return member.make(Repair(root=member.root, names=["edge.handover"], dry=member.at.step.dry, secret=True))


# New members and new routes


def introduce_new(member: Member) -> Calls:
    """Tells running members of new ones. The holder announces the address only to those, so others would take it."""
    step, run = member.at.step, member.context.run
    states = {host: run.staged(member.tier, host).get("state") for host in run.catalog[member.tier]["hosts"]}
    is_due = isinstance(step, steps.Migrate) and step.migrate == "expand" and NEW in states.values()
    if not is_due or not shares_address(member):
        return {}
    address = shlex.quote(f" {member.value('platform_vip')}/")
    command = LEARN_PEERS.format(root=shlex.quote(member.value("__edge_root")), address=address)
    running = [host for host, state in states.items() if state not in (None, NEW)]
    result = yield from member.make(*(Command(command, host=host) for host in running))
    if result["silent"]:
        return {"failed": True, "msg": UNTOLD}
    return {**result, "changed": bool(running)}


def without_routes(member: Member) -> Calls:
    """Stages the release without the routes of new applications, unless one moves from another application."""
    step = t.cast(steps.Restage, member.at.step)
    file = f"{member.value('__edge_root')}/current/config/nginx/routes.json"
    served = yield from ask(Command(shlex.join(["cat", file]), reads=True))
    # Releases before format 3 do not have the file.
    if served.failed:
        return {}
    routes, present = member.value("__edge_routing")["routes"], json.loads(served.output)
    if any(route in present for name in step.unrouted for route in routes.get(name, ())):
        return {}
    staged = yield from ask(member.context.tier_staging(member.tier, {"__edge_unrouted": list(step.unrouted)}))
    if staged.failed:
        return staged.result
    return {"facts": {f"{step.prefix}_release": staged.result, "rollout_restaged": True}}


HOOKS: dict[str, Hook] = {
    "leader": leader,
    "gate": gate,
    "drain": drain,
    "undrain": undrain,
    "migrate": introduce_new,
    "without_routes": without_routes,
}
