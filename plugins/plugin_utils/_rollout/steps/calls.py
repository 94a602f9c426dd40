# SPDX-License-Identifier: GPL-3.0-or-later
"""Says what each kind of step calls on which host, and what it asks of a gate. Pure."""

from __future__ import annotations

import dataclasses
import shlex
import typing as t

from ....module_utils._gate.contract import BEFORE, EARLY_HEALTHY_TIME, FINAL, FORCED, PREFLIGHT
from ....module_utils._release.model import CHANGED, SLOTS, project_of
from ..._apps.tier import ROLE
from ..._backup import holds
from ..._base import hosts_off
from ..._monitoring.silences import alertmanagers_on
from ..calls import kinds
from ..calls.kinds import Command, LockNotes, Question
from ..calls.requests import CONTROLLER, Call
from ..model import BACK, DRY_RUN, MAINTENANCE, OLDER, RESTART, HostStep, Json, Rollout, Staged
from ..run.state import Run
from ..turns import outcome
from . import pages, steps
from .context import Application, Context, Settings, Unresolved, settings_of

__all__ = ["CONTROLLER", "Application", "Call", "Context", "Unresolved"]

# How long a member has to stay healthy after a restore. Its release has run before.
RESTARTED_SECONDS = 5
# The time in which clients notice that a member is back. An application's proxy tells that by itself.
NOTICE_SECONDS = 3


def of(at: HostStep, context: Context) -> t.Sequence[Call]:
    """Returns the calls of a step for which its tier has no hook."""
    step, run, settings = at.step, context.run, settings_of(context)
    match step:
        case steps.Lock():
            return [lock(run, "renewed")]
        case steps.Switch():
            return [switch(at, step, context)]
        case steps.Gate():
            return gate(at, step, context)
        case steps.Pages():
            return pages.calls_of(at, step, context)
        case steps.Drain():
            return drain(at, step, context)
        case steps.Undrain():
            return undrain(at, step, context)
        case steps.Retire():
            return [kinds.Retire(tier=step.tier, root=settings["platform_root"])]
        case steps.Stop():
            return [Command(holds.STOP.format(name=step.tier))]
        case steps.AfterRestore():
            return [app_command(at, step.name, context)]
        case steps.Migrate():
            return [app_command(at, step.key, context)]
        case steps.SmokeTest():
            return [app_command(at, "smoke_test", context)]
        case steps.Configure():
            return [context.job_timer(step.tier)]
        case steps.AfterMigration():
            return after_migration(step, run)
        case steps.Silence():
            return silences(at, step, context)
        case steps.Backups():
            return backups(step, context)
        case steps.CheckPeers():
            return [Command("true", host=peer, optional=True) for peer in step.peers]
        case steps.Diagnose():
            return [diagnose(at, settings["platform_root"])]
    return []


def release_of(at: HostStep, run: Run) -> Staged:
    """Returns the release that the member is to run."""
    staged = run.staged(at.step.tier or at.turn.tier, at.host)
    if at.turn.way == BACK and at.host in at.turn.members:
        return {**staged, "state": CHANGED, "release": at.turn.members[at.host].release}
    return staged


def old_slot(at: HostStep, run: Run) -> str:
    """Returns the slot of the release that goes. Empty during maintenance, when the whole host stops."""
    if at.turn.kind == MAINTENANCE:
        return ""
    if at.turn.kind == DRY_RUN:
        return release_of(at, run).get("slot", "")
    return other_slot(at.switched.get("slot") or SLOTS[0])


def other_slot(slot: str) -> str:
    return SLOTS[1 - SLOTS.index(slot)]


def lock(run: Run, state: str, **notes: t.Unpack[LockNotes]) -> kinds.UpdateLock:
    return lock_of(run.rollout, state, **notes)


def lock_of(variable: Json, state: str, **notes: t.Unpack[LockNotes]) -> kinds.UpdateLock:
    """Returns the call for the ``variable`` `rollout`. A playbook of the user's own may have set only `keeper`."""
    rollout = t.cast(Rollout, variable)
    hosts = rollout.get("lock_hosts") or {rollout["keeper"]: rollout["keeper_root"]}
    return kinds.UpdateLock(state=state, lock_hosts=hosts, run=rollout["run"], options=notes, host=rollout["keeper"])


def list_left_open(root: str) -> Call:
    """Prints something if a dead rollout has left temporary changes."""
    return Command(f"ls -A {shlex.quote(root)}/journal/open", reads=True)


def repair(root: str) -> Call:
    return kinds.Repair(root=root)


def record_as_good(run: Run, tier: str, root: str) -> kinds.RecordAsGood | kinds.ClusterRelease:
    name = run.good_set(tier)
    if run.catalog[tier]["remote"]:
        return kinds.ClusterRelease(state="proven", tier=tier, set=name)
    return kinds.RecordAsGood(tier=tier, root=root, set=name)


def read_journal(root: str) -> Call:
    """Prints the end of the journal. A large journal is rotated, also during a rollout."""
    folder = f"{shlex.quote(root)}/journal"
    return Command(f"cd {folder} && cat journal.jsonl.1 journal.jsonl 2>/dev/null | tail -n 1000")


def switch(at: HostStep, step: steps.Switch, context: Context) -> Call:
    run, settings = context.run, settings_of(context)
    restarts = step.restarts or step.tier == settings["platform_restart"]
    return kinds.Switch(
        state=step.state,
        tier=step.tier,
        root=settings["platform_root"],
        release=release_of(at, run)["release"],
        wait_timeout=settings["rollout_start_deadline"],
        set=run.good_set(step.tier) if at.turn.way == OLDER else None,
        generation=run.desired.generation if step.tier in run.desired.apps and not at.turn.goes_back else None,
        restarted_since=run.rollout["started"] if restarts else None,
    )


# Gates


def question(at: HostStep, context: Context) -> Question:
    """Returns the options that all gates share. Empty for a step that asks none."""
    step, run, settings = at.step, context.run, settings_of(context)
    if not isinstance(step, steps.Asking) or not step.phase:
        return {}
    if step.phase == PREFLIGHT:
        # Members that still start, as after a power cut, have a minute to become healthy.
        deadlines = Question(healthy_deadline=60, progress_deadline=60, hard_deadline=60)
        return {"phase": PREFLIGHT, "required": False, "expect_version": step.version, "successes": 1, **deadlines}
    planned = run.plan["tiers"].get(step.tier)
    found: Question = {
        "phase": step.phase,
        "policy": settings["rollout_policy"],
        "forced_because": settings["rollout_forced_because"],
        "baseline": planned["baseline"] if planned else [],
        "interval": settings["rollout_gate_interval"],
        "healthy_deadline": settings["rollout_gate_deadline"],
    }
    if step.phase != FINAL:
        found["target"] = at.host
    is_alone = len(run.catalog[step.tier]["hosts"]) == 1
    if step.phase == BEFORE and is_alone and step.tier in settings["rollout_accept_outages"]:
        found["policy"] = FORCED
        found["forced_because"] = found["forced_because"] or "rollout_accept_outages names the tier"
    if step.once:
        found["successes"] = 1
    if step.since == "switch" and "begun" in at.switched:
        found["not_before"] = at.switched["begun"]
    if step.since == "reboot" and (rebooted := at.earlier.get(steps.Work.name, {}).get("rebooted")):
        found["not_before"] = rebooted
    shorter = by_evidence(step, run, settings) if settings.get("platform_canary_requests") else {}
    return {**found, **timing(step, settings), **shorter}


def timing(step: steps.Asking, settings: Settings) -> Question:
    # After a reload nothing has started that could crash later.
    if step.awaits == "answer" or (step.awaits == "health" and step.reloads):
        return {"min_healthy_time": 0}
    # Visitors wait for a member that was held. The run's last check reports one that crashes afterwards.
    if step.awaits == "restart" and step.once:
        return {"min_healthy_time": 0, "successes": 3, "interval": min(float(settings["rollout_gate_interval"]), 0.25)}
    if step.awaits == "restart":
        return {"min_healthy_time": RESTARTED_SECONDS}
    if step.awaits == "health" or step.lasting or isinstance(step, steps.LocalCanary) and not step.hook:
        return {"min_healthy_time": float(settings["rollout_gate_healthy_time"])}
    if steps.is_canary(step):
        seconds = settings["platform_canary_seconds"]
        deadline = max(int(settings["platform_canary_patience"]), int(seconds) + 1)
        return {"min_healthy_time": seconds, "healthy_deadline": deadline, "required": True}
    return {}


def by_evidence(step: steps.Asking, run: Run, settings: Settings) -> Question:
    """Shortens a gate that has its own measure of a member. Other gates keep the whole time."""
    entry, planned = run.catalog[step.tier], run.plan["tiers"].get(step.tier)
    if entry["remote"] or not (entry["role"] == ROLE or steps.Gate.name in entry["calls"]):
        return {}
    # New members have only the final gate, whose polls have to span a crash.
    if step.awaits == "restart" or (step.phase == FINAL and (not planned or planned["new"])):
        return {}
    found = Question(interval=settings["__platform_quick_interval"])
    if step.reloads or not (step.awaits == "health" or step.lasting):
        return found
    if step.brief:
        found["min_healthy_time"] = 0 if entry["role"] == ROLE and entry["ports"] else NOTICE_SECONDS
    elif entry["role"] != ROLE:
        found["min_healthy_time"] = EARLY_HEALTHY_TIME
    return found


def asking_gate(at: HostStep, step: steps.Gate, context: Context) -> kinds.AskGate:
    settings, entry = settings_of(context), context.run.catalog[step.tier]
    addresses = context.application(step.tier).addresses
    # A host that did not answer is left as it is, if the policy allows that.
    absent = {at.host, *context.run.silent(), *context.run.left_behind(step.tier)}
    if at.turn.kind == RESTART:
        absent.update(set(addresses) - set(at.turn.hosts))
    return kinds.AskGate(
        tier=step.tier,
        root=settings["platform_root"],
        options=question(at, context),
        member={"name": at.host, "address": addresses[at.host]} if entry["ports"] else None,
        peers={host: address for host, address in addresses.items() if host not in absent},
        slots=entry["update"]["slots"],
        enough_requests=settings["platform_canary_requests"],
        canary=isinstance(step, steps.Canary) and not isinstance(step, steps.MeasuredCanary),
    )


def gate(at: HostStep, step: steps.Gate, context: Context) -> list[Call]:
    asked, settings = asking_gate(at, step, context), settings_of(context)
    if not steps.is_beside(step):
        return [asked]
    # The diagnostics come before the rollback and take some seconds, so a failed canary is drained at once.
    drains = drain_at_edges(at, context, [other_slot(old_slot(at, context.run))], 1, f"a failed canary on {at.host}")
    drains = [dataclasses.replace(call, optional=True, after_failure=True) for call in drains]
    return [dataclasses.replace(asked, beside_seconds=settings["platform_canary_seconds"]), *drains]


# Drains


def drain(at: HostStep, step: steps.Drain, context: Context) -> list[Call]:
    """Drains the old slot if the new release has started beside it, and otherwise the whole member."""
    is_beside = release_of(at, context.run).get("starts_first") and not step.whole
    old = old_slot(at, context.run) if is_beside else ""
    slots = [step.slot or old] if step.slot or old else SLOTS
    seconds = context.application(step.tier).drain_seconds
    in_member = [] if step.dry else in_proxies(at, context, slots, str(seconds))
    return drain_at_edges(at, context, slots, seconds, f"a rollout of {at.host}") + in_member


def undrain(at: HostStep, step: steps.Undrain, context: Context) -> list[Call]:
    """Undrains both slots, since after a rollback it is the other one that is empty. A failed canary stays drained."""
    slots = [step.slot or old_slot(at, context.run)] if step.old_only else SLOTS
    root = settings_of(context)["platform_root"]
    call = kinds.Undrain(root=root, servers=servers(at, context.run, slots), wait_up=False)
    return at_edges(at, context.run, call) + in_proxies(at, context, slots, "undo")


def servers(at: HostStep, run: Run, slots: t.Iterable[str]) -> list[str]:
    """Returns the slots' names in the edge's HAProxy."""
    backend = run.catalog[at.step.tier]["backend"]
    return [f"{backend['name']}/{at.host}-{slot}" for slot in slots] if backend else []


def drain_at_edges(at: HostStep, context: Context, slots: t.Sequence[str], seconds: int, why: str) -> list[Call]:
    run, root = context.run, settings_of(context)["platform_root"]
    instead = servers(at, run, [slot for slot in SLOTS if slot not in slots])
    call = kinds.Drain(root=root, servers=servers(at, run, slots), instead=instead, timeout=seconds, why=why)
    return at_edges(at, run, call)


def at_edges(at: HostStep, run: Run, call: kinds.Drain | kinds.Undrain) -> list[Call]:
    """Returns the call for each edge host. One that cannot be reached finds out by its own checks."""
    return [dataclasses.replace(call, host=host, dry=at.step.dry) for host in run.edges() if call.servers]


def in_proxies(at: HostStep, context: Context, slots: t.Iterable[str], argument: str) -> list[Call]:
    """Drains other applications and TCP connections in the member's own proxy, if that slot runs."""
    tier, found = at.step.tier, list[Call]()
    for slot in slots if context.run.catalog[tier]["clients"] or context.application(tier).has_tcp_ports else ():
        proxy = f"{project_of(tier, slot)}-proxy-1"
        running = shlex.join(["docker", "ps", "--quiet", f"--filter=name=^{proxy}$"])
        script = shlex.join(["docker", "exec", proxy, "/.platform/busybox", "sh", "/etc/platform/drain.sh", argument])
        found.append(Command(f'test -z "$({running})" || {script} >/dev/null', optional=True))
    return found


# Around a release


def app_command(at: HostStep, key: str, context: Context) -> Call:
    tier, root = at.step.tier, settings_of(context)["platform_root"]
    release, timeout = release_of(at, context.run)["release"], context.application(tier).before_deploy_seconds
    return kinds.AppCommand(tier=tier, root=root, key=key, release=release, timeout=timeout)


def after_migration(step: steps.AfterMigration, run: Run) -> list[Call]:
    """Notifies a service's members. One that is down must not stop the release of an application."""
    service, found = run.catalog[step.service], list[Call]()
    notice = service["offers"] and service["offers"]["after_migration"]
    for host in run.present(step.service):
        if notice:
            warning = f"{step.service} on {host} was not told of the migration. {notice['advice']}"
            found.append(Command(f"{notice['command']} >/dev/null", host=host, optional=True, warning=warning))
    return found


def silences(at: HostStep, step: steps.Silence, context: Context) -> list[Call]:
    """Makes or ends a silence in each Alertmanager. The driver adds the login. A dead run's silence ends by itself."""
    if step.state != "made":
        made = at.earlier.get(step.name, {}).get("ids", {})
        return [kinds.Silence(state=step.state, url=url, id=made[url]) for url in made]
    settings = settings_of(context)
    rollout = context.run.rollout or settings.get("rollout", {})
    longest_turn = int(float(settings["rollout_start_deadline"]) + float(settings["rollout_gate_deadline"])) + 300
    return [
        kinds.Silence(
            state=step.state,
            url=url,
            labels={"member": at.host, "tier": step.tier} if step.tier else {"member": at.host},
            seconds=step.seconds or longest_turn,
            comment=f"{step.tier} on {at.host} is changed by rollout {rollout.get('run', '')}",
            created_by=settings["platform_name"],
            optional=True,
        )
        for url in alertmanagers_on(settings, context.run.off)
    ]


def backups(step: steps.Backups, context: Context) -> list[Call]:
    """Holds or resumes backups. A tier whose last backup is older than a quarter of an hour is not held.

    The mark on the backup host is a file whose time is ten minutes ahead, so a run that dies holds nothing longer.
    """
    run, hosts = context.run, hosts_off.acting(settings_of(context)["groups"].get("backup", ()))
    if not hosts or hosts[0] in run.record.silent:
        return []
    root = run.facts[hosts[0]].get("platform_root", "/srv/platform")
    directory = run.facts[hosts[0]].get("backup_directory", f"{root}/backup")
    lines = [f"cd {shlex.quote(directory)}/sets 2>/dev/null || exit 0"]
    if step.state != "held":
        lines += [f"rm -f {tier}.rollout" for tier in step.of]
        return [Command("\n".join(lines), host=hosts[0], optional=True)]
    # First the marks, so that no other backup begins while one is awaited.
    for tier in step.of:
        lines.append(f"""test -z "$(find {tier}.json -mmin -15)" || touch --date='+600 seconds' {tier}.rollout""")
    seconds = 0 if step.hurried or run.back_to else settings_of(context)["__rollout_backup_seconds"]
    for tier in step.of:
        runs = f"A backup of {tier} still runs. The rollout has waited for it, and goes on."
        dumps = f"A new base of {tier} is being dumped. It is not waited for, and starts again if its member restarts."
        lines.append(f"flock --wait={seconds} {tier}.lock true || echo '{runs}'")
        lines.append(f"test ! -e {tier}-base.lock || flock --nonblock {tier}-base.lock true || echo '{dumps}'")
    return [Command("\n".join(lines), host=hosts[0], optional=True)]


def diagnose(at: HostStep, root: str) -> Call:
    cause = at.earlier.get(outcome.CAUSE, {})
    told = picked(cause, "msg", "reasons", "observed", "history")
    warning = f"There are no diagnostics of {at.step.tier} on {at.host}."
    return kinds.Diagnose(tier=at.step.tier, root=root, told=told, optional=True, warning=warning)


def picked(result: Json, *names: str) -> Json:
    return {name: result[name] for name in names if name in result}
