# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What each kind of step calls on which host, and what it asks of a gate. Pure.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import json
import shlex
import typing as t

from ....module_utils._gate.contract import BEFORE, FINAL, FORCED, PREFLIGHT
from ....module_utils._release.model import CHANGED, SLOTS, project_of
from ..._backup import holds
from ..._base import hosts_off
from ..._monitoring.silences import alertmanagers_on
from ..model import BACK, DRY_RUN, MAINTENANCE, OLDER, RESTART, HostStep, Staged, Values
from ..planning.members import Reported
from ..run.state import Run
from ..turns import outcome, points
from . import steps

# The host of a module that runs on the controller.
CONTROLLER = "the controller"
# How long a member has to stay healthy after a restore. Its release has run before.
RESTARTED_SECONDS = 5


class Unresolved(Exception):
    """A variable that a call needs is missing or wrong."""


@dataclasses.dataclass(frozen=True)
class Call:
    """A ``module`` of the collection or a shell ``command``. Without a ``host`` it is for the member's own.

    The driver answers some itself: `checkout`, `clock`, `say`, `alert_silence`, `probe_program` and `rollout_lock`.
    """

    module: str = ""
    arguments: Values = dataclasses.field(default_factory=dict)
    command: str = ""
    host: str = ""
    dry: bool = False
    # Its failure does not fail the step. Neither does a lost host, if that is another one than the member's.
    optional: bool = False
    # What people are told if an optional call fails.
    warning: str = ""
    # It is made only if the member's gate has just failed.
    after_failure: bool = False
    # The command changes nothing, so it runs in check mode too.
    reads: bool = False
    # The arguments must reach no log.
    secret: bool = False
    # The standard input of the command. It reaches no log, file or process list.
    given: str = dataclasses.field(default="", repr=False)


class Application(t.NamedTuple):
    """What the catalog lacks of an application. ``addresses`` has those of its hosts."""

    addresses: t.Mapping[str, str]
    drain_seconds: int
    before_deploy_seconds: int
    has_tcp_ports: bool


class Context(t.Protocol):
    """What the calls for one host are made from."""

    @property
    def run(self) -> Run: ...

    @property
    def variables(self) -> Values: ...

    @property
    def reported(self) -> Reported:
        """What staging has said of the members that the run is about."""

    @property
    def origin(self) -> str:
        """What tells this checkout from others."""

    def flag(self, name: str, default: bool = False) -> bool: ...

    def application(self, name: str) -> Application: ...

    def addresses(self, hosts: t.Sequence[str]) -> list[str]: ...

    def role_value(self, tier: str, name: str) -> t.Any:
        """A variable as the tier's role has it. This and the next two raise Unresolved."""

    def role_options(self, tier: str, file: str, module: str, variables: Values) -> dict[str, t.Any]:
        """The options of a module in a task file of the tier's role, with further ``variables``."""

    def tier_staging(self, tier: str, variables: Values) -> Call:
        """Stages the release of one of the collection's own tiers."""


def of(at: HostStep, context: Context) -> list[Call]:
    """The calls of a step for which its tier has no hook."""
    step, run, variables = at.step, context.run, context.variables
    match step:
        case steps.Lock():
            return [lock(run, "renewed")]
        case steps.Switch():
            return [switch(at, step, context)]
        case steps.Gate():
            return gate(at, step, context)
        case steps.Drain():
            return drain(at, step, context)
        case steps.Undrain():
            return undrain(at, step, context)
        case steps.Retire():
            return [Call("release", {"state": "retired", "tier": step.tier, "root": variables["platform_root"]})]
        case steps.Stop():
            return [Call(command=holds.STOP.format(name=step.tier))]
        case steps.AfterRestore():
            return [app_command(at, step.name, context)]
        case steps.RecoveryPoint():
            return recovery_point(step, context)
        case steps.Migrate():
            return [app_command(at, step.key, context)]
        case steps.SmokeTest():
            return [app_command(at, "smoke_test", context)]
        case steps.AfterMigration():
            return after_migration(step, run)
        case steps.Silence():
            return silences(at, step, context)
        case steps.Backups():
            return backups(step, context)
        case steps.CheckPeers():
            return [Call(command="true", host=peer, optional=True) for peer in step.peers]
        case steps.Diagnose():
            return [diagnose(at, variables["platform_root"])]
    return []


def release_of(at: HostStep, run: Run) -> Staged:
    """The release that the member is to run."""
    staged = run.staged(at.step.tier or at.turn.tier, at.host)
    if at.turn.way == BACK and at.host in at.turn.members:
        return {**staged, "state": CHANGED, "release": at.turn.members[at.host].release}
    return staged


def old_slot(at: HostStep, run: Run) -> str:
    """The slot of the release that goes. Empty during maintenance, when the whole host stops."""
    if at.turn.kind == MAINTENANCE:
        return ""
    if at.turn.kind == DRY_RUN:
        return release_of(at, run).get("slot", "")
    return other_slot(at.switched.get("slot") or SLOTS[0])


def other_slot(slot: str) -> str:
    return SLOTS[1 - SLOTS.index(slot)]


def lock(run: Run, state: str, **more: t.Any) -> Call:
    return lock_of(run.record.rollout, state, **more)


def lock_of(rollout: Values, state: str, **more: t.Any) -> Call:
    """The driver asks all lock hosts (majority.py). A playbook of the user's own may have set only `keeper`."""
    hosts = rollout.get("lock_hosts") or {rollout["keeper"]: rollout["keeper_root"]}
    arguments = {"state": state, "lock_hosts": hosts, "run": rollout["run"], **more}
    return Call("rollout_lock", arguments, host=rollout["keeper"])


def list_left_open(root: str) -> Call:
    """Prints something if a dead rollout has left temporary changes."""
    return Call(command=f"ls -A {shlex.quote(root)}/journal/open", reads=True)


def repair(root: str) -> Call:
    return Call("journal", {"state": "repaired", "root": root})


def record_as_good(run: Run, tier: str, root: str) -> Call:
    name = run.good_set(tier)
    if run.catalog[tier]["remote"]:
        return Call("kubernetes_release", {"state": "proven", "tier": tier, "set": name})
    return Call("release", {"state": "proven", "tier": tier, "set": name, "root": root, "keep_releases": 0})


def read_journal(root: str) -> Call:
    """A large journal is rotated, also during a rollout."""
    folder = f"{shlex.quote(root)}/journal"
    return Call(command=f"cd {folder} && cat journal.jsonl.1 journal.jsonl 2>/dev/null | tail -n 1000")


def switch(at: HostStep, step: steps.Switch, context: Context) -> Call:
    variables = context.variables
    arguments = {"state": step.state, "tier": step.tier, "root": variables["platform_root"]}
    arguments.update(release=release_of(at, context.run)["release"], wait_timeout=variables["rollout_start_deadline"])
    if at.turn.way == OLDER:
        arguments["set"] = context.run.good_set(step.tier)
    if step.tier in context.run.desired.apps and not at.turn.goes_back:
        arguments["generation"] = context.run.desired.generation
    if step.restarts or step.tier == variables["platform_restart"]:
        arguments["restarted_since"] = context.run.record.rollout["started"]
    return Call("release", arguments)


# Gates


def question(at: HostStep, context: Context) -> dict[str, t.Any]:
    """The options that all gates share. Empty for a step that asks none."""
    step, run, variables = at.step, context.run, context.variables
    if not isinstance(step, steps.Asking) or not step.phase:
        return {}
    if step.phase == PREFLIGHT:
        # Members that still start, as after a power cut, have a minute to become healthy.
        deadlines = dict.fromkeys(("healthy_deadline", "progress_deadline", "hard_deadline"), 60)
        return {"phase": PREFLIGHT, "required": False, "expect_version": step.version, "successes": 1, **deadlines}
    planned = run.plan["tiers"].get(step.tier)
    found = {
        "phase": step.phase,
        "policy": variables["rollout_policy"],
        "forced_because": variables["rollout_forced_because"],
        "baseline": planned["baseline"] if planned else [],
        "interval": variables["rollout_gate_interval"],
        "healthy_deadline": variables["rollout_gate_deadline"],
    }
    if step.phase != FINAL:
        found["target"] = at.host
    is_alone = len(run.catalog[step.tier]["hosts"]) == 1
    if step.phase == BEFORE and is_alone and step.tier in variables["rollout_accept_outages"]:
        found.update(policy=FORCED, forced_because=found["forced_because"] or "rollout_accept_outages names the tier")
    if step.once:
        found["successes"] = 1
    if step.since == "switch" and "begun" in at.switched:
        found["not_before"] = at.switched["begun"]
    if step.since == "reboot" and (rebooted := at.earlier.get(steps.Work.name, {}).get("rebooted")):
        found["not_before"] = rebooted
    return {**found, **timing(step, variables)}


def timing(step: steps.Asking, variables: Values) -> dict[str, t.Any]:
    # After a reload nothing has started that could crash later.
    if step.step == "first answer" or (step.step == "gate after" and step.reloads):
        return {"min_healthy_time": 0}
    # Visitors wait for a member that was held. The run's last check reports one that crashes afterwards.
    if step.step == "gate restarted" and step.once:
        return {"min_healthy_time": 0, "successes": 3, "interval": min(float(variables["rollout_gate_interval"]), 0.25)}
    if step.step == "gate restarted":
        return {"min_healthy_time": RESTARTED_SECONDS}
    if step.step == "gate after" or step.lasting or isinstance(step, steps.LocalCanary) and not step.hook:
        return {"min_healthy_time": float(variables["rollout_gate_healthy_time"])}
    if step.step == "canary":
        seconds = variables["platform_canary_seconds"]
        deadline = max(int(variables["platform_canary_patience"]), int(seconds) + 1)
        return {"min_healthy_time": seconds, "healthy_deadline": deadline, "required": True}
    return {}


def gate(at: HostStep, step: steps.Gate, context: Context) -> list[Call]:
    variables, entry = context.variables, context.run.catalog[step.tier]
    addresses = context.application(step.tier).addresses
    # A host that did not answer is left as it is, if the policy allows that.
    absent = {at.host, *context.run.silent(), *context.run.left_behind(step.tier)}
    if at.turn.kind == RESTART:
        absent.update(set(addresses) - set(at.turn.hosts))
    arguments = {
        **question(at, context),
        "tier": step.tier,
        "root": variables["platform_root"],
        "member": {"name": at.host, "address": addresses[at.host]} if entry["ports"] else None,
        "peers": {host: address for host, address in addresses.items() if host not in absent},
        "slots": entry["update"]["slots"],
        "enough_requests": variables["platform_canary_requests"],
        "canary": isinstance(step, steps.Canary) and not isinstance(step, steps.MeasuredCanary),
    }
    if not isinstance(step, steps.LocalCanary):
        return [Call("app_gate", arguments)]
    # The diagnostics come before the rollback and take some seconds, so a failed canary is drained at once.
    drains = drain_at_edges(at, context, [other_slot(old_slot(at, context.run))], 1, "a failed canary on")
    drains = [dataclasses.replace(call, optional=True, after_failure=True) for call in drains]
    return [Call("app_gate", {**arguments, "beside_seconds": variables["platform_canary_seconds"]}), *drains]


# Drains


def drain(at: HostStep, step: steps.Drain, context: Context) -> list[Call]:
    """The old slot if the new release has started beside it, and otherwise the whole member."""
    is_beside = release_of(at, context.run).get("starts_first") and not step.whole
    old = old_slot(at, context.run) if is_beside else ""
    slots = [step.slot or old] if step.slot or old else SLOTS
    seconds = context.application(step.tier).drain_seconds
    in_member = [] if step.dry else in_proxies(at, context, slots, str(seconds))
    return drain_at_edges(at, context, slots, seconds, "a rollout of") + in_member


def undrain(at: HostStep, step: steps.Undrain, context: Context) -> list[Call]:
    """Both slots, since after a rollback it is the other one that is empty. A failed canary stays drained."""
    slots = [step.slot or old_slot(at, context.run)] if step.old_only else SLOTS
    arguments = {"state": "ready", "servers": servers(at, context.run, slots), "wait_up": False}
    return at_edges(at, context, arguments) + in_proxies(at, context, slots, "undo")


def servers(at: HostStep, run: Run, slots: t.Iterable[str]) -> list[str]:
    """The slots' names in the edge's HAProxy."""
    backend = run.catalog[at.step.tier]["backend"]
    return [f"{backend['name']}/{at.host}-{slot}" for slot in slots] if backend else []


def drain_at_edges(at: HostStep, context: Context, slots: t.Sequence[str], seconds: int, why: str) -> list[Call]:
    arguments = {"state": "drained", "servers": servers(at, context.run, slots), "timeout": seconds}
    arguments["instead"] = servers(at, context.run, [slot for slot in SLOTS if slot not in slots])
    return at_edges(at, context, {**arguments, "why": f"{why} {at.host}"})


def at_edges(at: HostStep, context: Context, arguments: Values) -> list[Call]:
    """An edge host that cannot be reached finds out by its own checks."""
    found, arguments = [], {**arguments, "root": context.variables["platform_root"]}
    for entry in context.run.catalog.values():
        for host in context.run.present(entry["name"]) if entry["kind"] == "edge" and arguments["servers"] else ():
            found.append(Call("haproxy_server", arguments, host=host, dry=at.step.dry))
    return found


def in_proxies(at: HostStep, context: Context, slots: t.Iterable[str], argument: str) -> list[Call]:
    """Other applications and TCP connections are drained in the member's own proxy, if that slot runs."""
    tier, found = at.step.tier, []
    for slot in slots if context.run.catalog[tier]["clients"] or context.application(tier).has_tcp_ports else ():
        proxy = f"{project_of(tier, slot)}-proxy-1"
        running = shlex.join(["docker", "ps", "--quiet", f"--filter=name=^{proxy}$"])
        script = shlex.join(["docker", "exec", proxy, "/.platform/busybox", "sh", "/etc/platform/drain.sh", argument])
        found.append(Call(command=f'test -z "$({running})" || {script} >/dev/null', optional=True))
    return found


# Around a release


def app_command(at: HostStep, key: str, context: Context) -> Call:
    tier = at.step.tier
    arguments = {"tier": tier, "root": context.variables["platform_root"], "key": key}
    arguments.update(release=release_of(at, context.run)["release"])
    return Call("app_command", {**arguments, "timeout": context.application(tier).before_deploy_seconds})


def recovery_point(step: steps.RecoveryPoint, context: Context) -> list[Call]:
    """The last two calls are made only if the first loses its connection, which does not show that the host is down."""
    seconds = float(context.variables["rollout_recovery_point_seconds"])
    command = points.command("make", point=points.before_rollout(context.run, step.tier), seconds=seconds)
    hosts = hosts_off.acting(context.variables["groups"].get("backup", ()))
    if not hosts:
        return []
    return [Call(command=command, host=hosts[0]), lock(context.run, "renewed"), Call(command=command, host=hosts[0])]


def after_migration(step: steps.AfterMigration, run: Run) -> list[Call]:
    """A member that is down must not stop the release of an application."""
    service, found = run.catalog[step.service], []
    notice = service["offers"] and service["offers"]["after_migration"]
    for host in run.present(step.service):
        if notice:
            warning = f"{step.service} on {host} was not told of the migration. {notice['advice']}"
            found.append(Call(command=f"{notice['command']} >/dev/null", host=host, optional=True, warning=warning))
    return found


def silences(at: HostStep, step: steps.Silence, context: Context) -> list[Call]:
    """Each Prometheus has its own Alertmanager. The driver adds the login. A dead run's silence ends by itself."""
    if step.state != "made":
        made = at.earlier.get(step.name, {}).get("ids", {})
        return [Call("alert_silence", {"state": step.state, "url": url, "id": made[url]}) for url in made]
    variables = context.variables
    rollout = context.run.record.rollout or variables.get("rollout", {})
    longest_turn = int(float(variables["rollout_start_deadline"]) + float(variables["rollout_gate_deadline"])) + 300
    arguments = {
        "state": step.state,
        "labels": {"member": at.host, "tier": step.tier} if step.tier else {"member": at.host},
        "seconds": step.seconds or longest_turn,
        "comment": f"{step.tier} on {at.host} is changed by rollout {rollout.get('run', '')}",
        "created_by": variables["platform_name"],
    }
    urls = alertmanagers_on(variables, context.run.off)
    return [Call("alert_silence", {**arguments, "url": url}, optional=True) for url in urls]


def backups(step: steps.Backups, context: Context) -> list[Call]:
    """The mark on the backup host is a file whose time is ten minutes ahead, so a run that dies holds nothing longer.

    A tier whose last backup is older than a quarter of an hour gets no mark.
    """
    run, hosts = context.run, hosts_off.acting(context.variables["groups"].get("backup", ()))
    if not hosts or hosts[0] in run.record.silent:
        return []
    root = run.facts[hosts[0]].get("platform_root", "/srv/platform")
    directory = run.facts[hosts[0]].get("backup_directory", f"{root}/backup")
    lines = [f"cd {shlex.quote(directory)}/sets 2>/dev/null || exit 0"]
    if step.state != "held":
        lines += [f"rm -f {tier}.rollout" for tier in step.of]
        return [Call(command="\n".join(lines), host=hosts[0], optional=True)]
    # First the marks, so that no other backup begins while one is awaited.
    for tier in step.of:
        lines.append(f"""test -z "$(find {tier}.json -mmin -15)" || touch --date='+600 seconds' {tier}.rollout""")
    seconds = 0 if step.hurried or run.back_to else context.variables["__rollout_backup_seconds"]
    for tier in step.of:
        runs = f"A backup of {tier} still runs. The rollout has waited for it, and goes on."
        dumps = f"A new base of {tier} is being dumped. It is not waited for, and starts again if its member restarts."
        lines.append(f"flock --wait={seconds} {tier}.lock true || echo '{runs}'")
        lines.append(f"test ! -e {tier}-base.lock || flock --nonblock {tier}-base.lock true || echo '{dumps}'")
    return [Call(command="\n".join(lines), host=hosts[0], optional=True)]


def diagnose(at: HostStep, root: str) -> Call:
    cause = at.earlier.get(outcome.CAUSE, {})
    told = {name: cause[name] for name in ("msg", "reasons", "observed", "history") if name in cause}
    arguments = {"tier": at.step.tier, "root": root, "told_json": json.dumps(told), "fetch": True}
    warning = f"There are no diagnostics of {at.step.tier} on {at.host}."
    return Call("diagnostics", arguments, optional=True, warning=warning)
