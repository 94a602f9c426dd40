# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a step asks of a gate, and which modules it runs on which hosts if it needs no task file. Pure.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import shlex
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._gate.contract import BEFORE, FINAL, FORCED, PREFLIGHT
from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import SLOTS, project_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.model import Step, Values


@dataclasses.dataclass(frozen=True)
class Call:
    """A ``module`` of the collection or a shell ``command``, on another ``host`` than the member's if one is named."""

    module: str = ""
    arguments: Values = dataclasses.field(default_factory=dict)
    command: str = ""
    host: str = ""
    # Its failure does not fail the step. Neither does a lost host, if that is another one than the member's.
    optional: bool = False
    # It is made only if the member's gate has just failed.
    after_failure: bool = False


@dataclasses.dataclass(frozen=True)
class Application:
    """An application's member. ``peers`` has the addresses of the others, and ``old_slot`` is empty if both go."""

    entry: Values
    host: str
    address: str
    peers: t.Mapping[str, str]
    edges: t.Sequence[str]
    old_slot: str
    drain_seconds: int
    # Other applications and TCP connections are drained in the member's own proxy.
    drains_itself: bool


def question(step: Step, host: str, members: int, variables: Values) -> dict[str, t.Any]:
    """The options that all gates share. ``members`` is the size of the tier."""
    if not step.phase:
        return {}
    if step.phase == PREFLIGHT:
        # Members that still start, as after a power cut, have a minute to become healthy.
        deadlines = dict.fromkeys(("healthy_deadline", "progress_deadline", "hard_deadline"), 60)
        return {"phase": PREFLIGHT, "required": False, "expect_version": step.version, "successes": 1, **deadlines}
    found = {
        "phase": step.phase,
        "policy": variables["rollout_policy"],
        "forced_because": variables["rollout_forced_because"],
        "baseline": variables.get("rollout_steps", {}).get("baseline", []),
        "interval": variables["rollout_gate_interval"],
        "healthy_deadline": variables["rollout_gate_deadline"],
    }
    if step.phase != FINAL:
        found["target"] = host
    if step.phase == BEFORE and members == 1 and step.tier in variables["rollout_accept_outages"]:
        found.update(policy=FORCED, forced_because=found["forced_because"] or "rollout_accept_outages names the tier")
    if step.once:
        found["successes"] = 1
    if step.since == "switch" and "begun" in variables["rollout_switched"]:
        found["not_before"] = variables["rollout_switched"]["begun"]
    if step.since == "reboot" and variables.get("host_reboot", {}).get("rebooted"):
        found["not_before"] = variables["host_maintained"]["time"]
    return {**found, **timing(step, variables)}


def timing(step: Step, variables: Values) -> dict[str, t.Any]:
    # After a reload nothing has started that could crash later.
    if step.step == "first answer" or (step.step == "gate after" and step.reloads):
        return {"min_healthy_time": 0}
    if step.step == "gate after":
        return {"min_healthy_time": float(variables["rollout_gate_healthy_time"])}
    if step.step == "canary":
        seconds = variables["platform_canary_seconds"]
        deadline = max(int(variables["platform_canary_patience"]), int(seconds) + 1)
        return {"min_healthy_time": seconds, "healthy_deadline": deadline, "required": True}
    return {}


def switch(step: Step, variables: Values) -> Call:
    arguments = {"state": step.state, "tier": step.tier, "root": variables["platform_root"]}
    arguments.update(release=variables["platform_release"]["release"], wait_timeout=variables["rollout_start_deadline"])
    if step.tier == variables["platform_restart"]:
        arguments["restarted_since"] = variables["rollout"]["started"]
    return Call("release", arguments)


def retire(step: Step, variables: Values) -> Call:
    return Call("release", {"state": "retired", "tier": step.tier, "root": variables["platform_root"]})


def silence(step: Step, host: str, variables: Values) -> dict[str, t.Any]:
    """The options of alert_silence for a member, or for the whole host in a step without a tier."""
    longest_turn = int(float(variables["rollout_start_deadline"]) + float(variables["rollout_gate_deadline"])) + 300
    return {
        "state": step.state,
        "labels": {"member": host, "tier": step.tier} if step.tier else {"member": host},
        "seconds": step.seconds or longest_turn,
        "comment": f"{step.tier} on {host} is changed by rollout {variables.get('rollout', {}).get('run', '')}",
        "created_by": variables["platform_name"],
        "username": variables["platform_prometheus_username"],
        "password": variables["platform_prometheus_password"],
        "ca_file": f"{variables['platform_pki_dir']}/ca.crt" if variables["groups"].get("prometheus") else None,
    }


def backups(step: Step, host: str, directory: str, seconds: int) -> Call:
    """The mark on the backup host is a file whose time is ten minutes ahead, so a run that dies holds nothing longer.

    A tier whose last backup is older than a quarter of an hour gets no mark. A running backup has ``seconds`` to end.
    """
    lines = [f"cd {shlex.quote(directory)}/sets 2>/dev/null || exit 0"]
    if step.state != "held":
        lines += [f"rm -f {tier}.rollout" for tier in step.of]
        return Call(command="\n".join(lines), host=host, optional=True)
    # First the marks, so that no other backup begins while one is awaited.
    for tier in step.of:
        lines.append(f"""test -z "$(find {tier}.json -mmin -15)" || touch --date='+600 seconds' {tier}.rollout""")
    for tier in step.of:
        runs = f"A backup of {tier} still runs. The rollout has waited for it, and goes on."
        dumps = f"A new base of {tier} is being dumped. It is not waited for, and starts again if its member restarts."
        lines.append(f"flock --wait={seconds} {tier}.lock true || echo '{runs}'")
        lines.append(f"test ! -e {tier}-base.lock || flock --nonblock {tier}-base.lock true || echo '{dumps}'")
    return Call(command="\n".join(lines), host=host, optional=True)


def application(step: Step, app: Application, variables: Values) -> list[Call]:
    """An edge host that cannot be reached finds out by its own checks."""
    root = variables["platform_root"]
    if step.hook == "drain":
        slots = [app.old_slot] if app.old_slot else SLOTS
        arguments = drained(app, slots, app.drain_seconds, f"a rollout of {app.host}")
        return at_edges(app, arguments, root) + in_proxies(app, slots, str(app.drain_seconds))
    if step.hook == "undrain":
        # Both slots, since after a rollback it is the other one that is empty. A failed canary stays drained.
        slots = [app.old_slot] if step.old_only else SLOTS
        arguments = {"state": "ready", "servers": servers(app, slots), "wait_up": False}
        return at_edges(app, arguments, root) + in_proxies(app, slots, "undo")
    gate = {
        **question(step, app.host, len(app.entry["hosts"]), variables),
        "tier": step.tier,
        "root": root,
        "member": {"name": app.host, "address": app.address} if app.entry["ports"] else None,
        "peers": app.peers,
        "slots": app.entry["update"]["slots"],
        "enough_requests": variables["platform_canary_requests"],
        "canary": step.hook == "canary",
    }
    if step.hook != "local_canary":
        return [Call("app_gate", gate)]
    gate.update(beside_seconds=variables["platform_canary_seconds"])
    gate.update(min_healthy_time=variables["rollout_gate_healthy_time"])
    gate.update(healthy_deadline=variables["rollout_gate_deadline"])
    # The diagnostics come before the rollback and take some seconds, so a failed canary is drained at once.
    failed = drained(app, [variables["rollout_switched"]["slot"]], 1, f"a failed canary on {app.host}")
    return [Call("app_gate", gate), *at_edges(app, failed, root, optional=True, after_failure=True)]


def servers(app: Application, slots: t.Iterable[str]) -> list[str]:
    """The slots' names in the edge's HAProxy."""
    return [f"{app.entry['backend']['name']}/{app.host}-{slot}" for slot in slots] if app.edges else []


def drained(app: Application, slots: t.Sequence[str], seconds: int, why: str) -> dict[str, t.Any]:
    instead = servers(app, [slot for slot in SLOTS if slot not in slots])
    return {"state": "drained", "servers": servers(app, slots), "instead": instead, "timeout": seconds, "why": why}


def at_edges(app: Application, arguments: Values, root: str, **flags: t.Any) -> list[Call]:
    return [Call("haproxy_server", {**arguments, "root": root}, host=edge, **flags) for edge in app.edges]


def in_proxies(app: Application, slots: t.Iterable[str], argument: str) -> list[Call]:
    """A slot that does not run has nothing to drain. The operator sees all output, so Docker must not be asked to enter it."""
    found = []
    for slot in slots if app.drains_itself else ():
        proxy = f"{project_of(app.entry['name'], slot)}-proxy-1"
        running = shlex.join(["docker", "ps", "--quiet", f"--filter=name=^{proxy}$"])
        drain = shlex.join(["docker", "exec", proxy, "/.platform/busybox", "sh", "/etc/platform/drain.sh", argument])
        found.append(Call(command=f'test -z "$({running})" || {drain} >/dev/null', optional=True))
    return found
