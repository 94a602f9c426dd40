# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The turns of a rollout in their order. A turn is a list of steps for one host, or for several that take the same steps at the same time.

All hosts of a turn must have equal steps: Ansible merges the includes of hosts, and would mix up the order of lists that differ.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._gate.contract import FINAL
from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import CHANGED, CURRENT, NEW, RELOAD
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout import parallel
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.members import SILENT, Values
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.state import DONE, FAILED, UNCLEAR, WHOLE, Run
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps import (
    BACK,
    FORWARD,
    LOCAL,
    LOCK,
    OLDER,
    PEERS,
    REVERT,
    Step,
    backups,
    hook,
    member_steps,
    release_step,
    replaces_slot,
    step,
)

Turn = parallel.Turn

# The kinds of turns. They differ in what a failure means (outcome.py).
CHORE, DRY_RUN, START, MEMBER, CLUSTER, MIGRATION, MAINTENANCE = "chore", "rehearsal", "start", "member", "cluster", "migration", "maintenance"


def turn(kind: str, tier: str, hosts: t.Sequence[str], steps: t.Sequence[Step], **more: t.Any) -> Turn:
    """``subject`` names its outcome, and ``always`` has the steps that follow however it ends."""
    silences = [{**each, "state": "expired"} for each in steps if each["do"] == "silence"]
    found = {"kind": kind, "tier": tier, "subject": tier, "hosts": list(hosts), "steps": list(steps), "always": silences, "way": FORWARD, **more}
    return {**found, "title": f"{found['subject']}: {kind} on {', '.join(hosts)}"}


def chore(tier: str, host: str, steps: t.Sequence[Step], **more: t.Any) -> list[Turn]:
    return [turn(CHORE, tier, [host], steps, **more)] if steps else []


def member_turn(run: Run, tier: str, staged: t.Mapping[str, Values], steps: list[Step], way: str, seen: t.Sequence[str]) -> Turn:
    """The members in `staged` go to their releases. `seen` are the members that this run has given theirs before."""
    entry, planned, first = run.catalog[tier], run.plan["tiers"][tier], next(iter(staged.values()))
    about = {
        "members": {
            host: {"release": told["release"], "current": told.get("current") or "", "stays": planned["members"][host]["stays"]}
            for host, told in staged.items()
        },
        "prefix": entry["prefix"],
        "peers": entry["hosts"],
        "seen": list(seen),
        "unrelated": [rule["code"] for rule in entry["gate"]["findings"] if rule["unrelated"]],
        "undrain": hook(entry, "undrain", hurried=True, unchecked=True, old_only=any(each.get("hook") == "local_canary" for each in steps)),
        "unavailable": [tier] if planned["unavailable"] and first["state"] != RELOAD else [],
    }
    found = turn(MEMBER, tier, list(staged), steps, **about, way=way, replaces=replaces_slot(first, way))
    afterwards = {**about, "seen": [*seen, *staged], "undrain": hook(entry, "undrain", hurried=True, unchecked=True)}
    revert = turn(MEMBER, tier, list(staged), member_steps(entry, first, REVERT), **afterwards, way=REVERT, replaces=False)
    return found if way == BACK else {**found, "revert": revert}


def canary_of(planned: Values, host: str) -> str:
    if host != planned["canary"]:
        return ""
    return PEERS if planned["compared"] else LOCAL


def member_turns(run: Run, tier: str, staged: t.Mapping[str, Values], way: str, together: bool) -> list[Turn]:
    """One turn a member, or one for all that go together."""
    entry, planned = run.catalog[tier], run.plan["tiers"][tier]
    rounds: list[tuple[list[Step], dict[str, Values]]] = []
    for host, told in staged.items():
        steps = member_steps(entry, told, way, together, canary_of(planned, host))
        if together and rounds and rounds[-1][0] == steps:
            rounds[-1][1][host] = told
        else:
            rounds.append((steps, {host: told}))
    seen, found = list(planned["new"]), []
    for steps, members in rounds:
        found.append(member_turn(run, tier, members, steps, way, [] if way == BACK else seen))
        seen += members
    return found


def is_other_release(staged: Values) -> bool:
    return staged.get("state") in (NEW, CHANGED) and staged.get("release") != staged.get("current")


def last_good(staged: Values) -> str:
    return str(staged["proven"][0]["release"]) if staged.get("proven") else ""


def change_turns(run: Run, tier: str) -> list[Turn]:
    """Expand the data, start the members that do not run, and update the others."""
    entry, planned = run.catalog[tier], run.plan["tiers"][tier]
    new, roll = ({host: run.staged(tier, host) for host in planned[key]} for key in ("new", "roll"))
    way = OLDER if run.rollout.get("back_to") else FORWARD
    found = []
    for host in [host for host, staged in {**new, **roll}.items() if is_other_release(staged)][:1]:
        found += chore(tier, host, hook(entry, "migrate", migrate="expand", vital=True))
    if new:
        # They start together, as a new cluster needs it. Nothing runs there that could be taken down.
        found.append({**member_turn(run, tier, new, [LOCK, release_step("switch", entry, state="active")], way, []), "kind": START})
    if roll:
        found += chore(tier, planned["roll"][0], backups("held", [entry]) + hook(entry, "settle_new"))
        found += member_turns(run, tier, roll, way, planned["together"])
        found += chore(tier, planned["roll"][-1], backups("resumed", [entry]))
    return found


def cluster_turns(run: Run, tier: str, configures: bool) -> list[Turn]:
    """One member configures the cluster. After a change it asks the final gate, and then migrates the data."""
    entry, planned = run.catalog[tier], run.plan["tiers"][tier]
    answering = run.answering(tier)
    if not answering:
        return []
    staged = [run.staged(tier, host) for host in answering]
    # A killed run may have left members with a release that no final gate has checked.
    changed = not run.dry and bool(planned["new"] or planned["roll"] or any(each.get("current") and last_good(each) != each["current"] for each in staged))
    # A dry run cannot ask a cluster that does not run yet.
    steps = hook(entry, "settle", vital=True) if configures and not (run.dry and staged[0]["state"] == NEW) else []
    about = {"subject": tier + WHOLE, "peers": entry["hosts"], "proves": changed}
    if not changed:
        return [turn(CLUSTER, tier, answering[:1], steps, **about)] if steps else []
    # Members outside --limit may still run the old release.
    migrates = [] if run.is_limited(tier) else hook(entry, "migrate", migrate="migrate", vital=True)
    # Members that have each started beside a running one have just passed their own gates, and form no cluster.
    once = bool(planned["starts_first"] and set(planned["roll"]) == set(answering) and not entry["remote"])
    final = turn(CLUSTER, tier, answering[:1], [LOCK, *steps, *hook(entry, "gate", phase=FINAL, once=once)], **about)
    return [final, turn(MIGRATION, tier, answering[:1], migrates, **about)] if migrates else [final]


def forward(run: Run, configures: bool = True, in_parallel: bool = True) -> list[Turn]:
    """All turns of the plan. A dry run only shows what it would configure."""
    if run.stopped() and not (run.apart or run.dry):
        return []
    own = {tier: ([] if run.dry else change_turns(run, tier)) + cluster_turns(run, tier, configures) for tier in run.plan["tiers"]}
    groups = parallel.independent(run.catalog[tier] for tier in own) if in_parallel and not run.apart else [[tier] for tier in own]
    return [each for group in groups for each in parallel.interleaved(own[tier] for tier in group)]


def restaging(run: Run) -> list[Turn]:
    """A new application that fails does not hold up the edge's other changes. The edge is staged again without the new routes."""
    found = []
    for tier in run.held_up():
        steps = [LOCK, *hook(run.catalog[tier], "without_routes", unrouted=run.new_applications)]
        found.append(turn(CHORE, tier, run.plan["tiers"][tier]["roll"], steps, way=BACK))
    return found


def restaged(run: Run) -> list[Turn]:
    """The turns of the members that still differ after `restaging`."""
    found = []
    for tier in run.restaged:
        planned = run.plan["tiers"][tier]
        roll = {host: run.staged(tier, host) for host in planned["roll"] if run.staged(tier, host)["state"] != CURRENT}
        if roll:
            found += member_turns(run, tier, roll, FORWARD, planned["together"]) + cluster_turns(run, tier, configures=False)
    return found


def to_roll_back(run: Run, tier: str) -> dict[str, Values]:
    """The members that this run, or a killed one before it, has brought to the new release, the newest first. Each has the release to return to."""
    found: dict[str, Values] = {}
    for host in reversed(dict.fromkeys([*run.plan["tiers"][tier]["roll"], *run.catalog[tier]["hosts"]])):
        staged = run.staged(tier, host)
        outcome = run.outcomes.get((tier, host), DONE if staged.get("state") == CURRENT or staged.get("unfinished") else "")
        before = last_good(staged) or staged.get("current")
        if outcome == DONE and before and before != staged["release"]:
            found[host] = {**staged, "state": CHANGED, "release": before}
    return found


def backward(run: Run) -> list[Turn]:
    """What follows the plan's turns where one of them did not end well: diagnostics, the rollback, and the end of held backups."""
    found: list[Turn] = []
    for tier in reversed(() if run.dry else list(run.plan["tiers"])):
        entry, planned = run.catalog[tier], run.plan["tiers"][tier]
        ends = {subject: outcome for (subject, _host), outcome in run.outcomes.items() if subject in (tier, tier + WHOLE)}
        if ends.get(tier + WHOLE) in (FAILED, UNCLEAR):
            # Any member may be the cause.
            found.append(turn(CHORE, tier, run.answering(tier), [step("diagnose", entry)], way=BACK))
        back = to_roll_back(run, tier) if run.rolls_back(tier) else {}
        stays = {host: planned["members"][host]["stays"] for host in back if planned["members"][host]["stays"]}
        going = {host: staged for host, staged in back.items() if host not in stays}
        found += [turn(CHORE, tier, [host], [], way=BACK, says=f"{tier} on {host} keeps its release: {why}") for host, why in stays.items()]
        if going:
            # The members serve a release that is known to be bad, so no backup is worth waiting for.
            found += chore(tier, next(iter(going)), backups("held", [entry], hurried=True), way=BACK)
            found += member_turns(run, tier, going, BACK, planned["at_once"])
        if going or (planned["roll"] and ends and tier + WHOLE not in ends):
            found += chore(tier, [*going, *planned["roll"]][0], backups("resumed", [entry]), way=BACK)
    return found


def dry_runs(run: Run) -> list[Turn]:
    """What members will have to do later, as far as it can be tried without a change."""
    found = []
    for tier, planned in ({} if run.plan.get("refused") else run.plan["tiers"]).items():
        entry = run.catalog[tier]
        for host in planned["roll"]:
            staged = run.staged(tier, host)
            # Members that start first are all drained by the same balancers, so one dry run shows it.
            drains = staged["state"] != RELOAD and not planned["together"] and (host == planned["roll"][-1] or not planned["starts_first"])
            # If such a drain fails, both releases still serve. So it is tried first only where a migration comes before it.
            if planned["starts_first"] and not run.dry and (run.rollout.get("back_to") or "migrate" not in entry["hooks"]):
                drains = False
            steps = hook(entry, "drain", dry=True, unchecked=True) if drains else []
            # A dry run has not staged the release that would have to be asked.
            if host == planned["roll"][0] and is_other_release(staged) and not run.dry:
                steps += hook(entry, "migrate", migrate="plan", unchecked=True)
            found += [turn(DRY_RUN, tier, [host], steps)] if steps else []
    return found


def prober(run: Run, everybody: t.Sequence[str]) -> str:
    """The host in whose name the probe starts during the dry runs: one that has none, if possible. Nobody can miss what does not run yet."""
    if run.dry or run.plan.get("refused") or not any(planned["roll"] for planned in run.plan["tiers"].values()):
        return ""
    busy = {host for each in dry_runs(run) for host in each["hosts"]}
    silent = {host for planned in run.plan["tiers"].values() for host, member in planned["members"].items() if member["state"] == SILENT}
    return min(everybody, key=lambda host: (host in silent, host in busy), default="")


def is_due(run: Run, planned: Values) -> bool:
    """Whether a planned turn is still taken when its time has come. A rollback goes on whatever happens to one of its members."""
    return planned["way"] == BACK or run.dry or not run.stopped(planned["tier"])


def timed(taken: Values, begin: float, end: float) -> list[dict[str, t.Any]]:
    """What the probe's report needs of a turn: when it was, its ``tiers``, and those of them that the plan announced as ``unavailable``."""
    tiers = [tier for tier in dict.fromkeys(each.get("tier", taken["tier"]) for each in taken["steps"]) if tier]
    return [] if taken["kind"] == DRY_RUN else [{"begin": begin, "end": end, "tiers": tiers, "unavailable": list(taken.get("unavailable", ()))}]


def hosts_of(turns: t.Sequence[Values], everybody: t.Iterable[str]) -> list[str]:
    """The hosts of a play that takes these turns. A play that loses its only host would end the run with the lock held, so another one stands by."""
    hosts = list(dict.fromkeys(host for each in turns for host in each["hosts"]))
    return hosts + [host for host in everybody if host not in hosts][:1] if len(hosts) == 1 else hosts
