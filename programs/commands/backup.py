# SPDX-License-Identifier: GPL-3.0-or-later
"""platform-backup: the backups of the platform, on the backup host.

    platform-backup run mongodb [redis ...]      bring the set up to date and keep a snapshot of it
    platform-backup base                         dump MongoDB anew where that is due; the next backup takes it into the set
    platform-backup ledger                       write this minute's number into every store
    platform-backup status                       what there is, and what can be restored
    platform-backup points                       the recovery points, for `corrente backups`
    platform-backup point --request JSON         make the recovery point of a rollout, or return to one
    platform-backup reach [TIER ...] --to TIME   check that a recovery would find a backup for that time
    platform-backup prune                        remove old snapshots of this host's repositories, read a part of the rest, and spread the escrow
    platform-backup make-room                    thin out this host's repositories if their disk is nearly full
    platform-backup drill [--to TIME]            restore all beside the platform, compare, start the applications; then see that damage is noticed
    platform-backup beside [TIER ...] [--to TIME] [--hours N]    restore into servers on this host that stay for some hours, to copy from them by hand
    platform-backup try-upgrade --version N      upgrade a restored copy of PostgreSQL to that major version, and remove it
    platform-backup end                          remove these servers now
    platform-backup password TIER                print the password of that repository, for restic
    platform-backup check TIER ... [--to TIME] [--only NAME] < logins.json    refuse what that restore would refuse
    platform-backup check TIER ... [--to TIME] --recovery                     the same for stores that are rebuilt first
    platform-backup restore TIER ... [--to TIME] [--only NAME] --into-place < logins.json

TIME is UTC, as 2026-12-17T14:30:00Z; what was written before that second is there. Ends with 1, and a word for the cause, where anything is wrong.
The timers add --scheduled, with which a standby does nothing while an earlier backup host answers.
A restore answers in JSON, or in sentences if PLATFORM_BACKUP_OUTPUT is `text`.
"""

from __future__ import annotations

import argparse
import contextlib
import datetime
import json
import os
import sys
import typing as t

from ...plugins.module_utils._base.times import iso
from ..backup import checks, escrow, outcome, point_making, point_return, postgresql_upgrade
from ..backup.beside import beside, end, tidy
from ..backup.drill import drill
from ..backup.further_copies import further_copies, spans_of
from ..backup.jobs import SYSTEMS, back_up, backed_up, enter, is_on_duty, renew, state_of, system_of, tell
from ..backup.points import check, load
from ..backup.replacement import into_place
from ..backup.restore import everywhere
from ..backup.retention import make_room, prune
from ..backup_base import peers, standby
from ..backup_base.settings import FILE, Failure, Json, Settings
from ..backup_base.space import mark_if_full
from ..copies.drill import start_applications, with_running_images

COMMANDS = ["run", "base", "ledger", "status", "reach", "prune", "make-room", "drill", "beside", "end", "restore"]
COMMANDS += ["try-upgrade", "points", "point", "check", "password"]


def moment(text: str) -> float:
    try:
        found = datetime.datetime.fromisoformat(text.replace("Z", "+00:00"))
    except ValueError:
        raise argparse.ArgumentTypeError(f"{text!r} is no time; accepted: 2026-12-17T14:30:00Z") from None
    return found.replace(tzinfo=found.tzinfo or datetime.UTC).timestamp()


def status(settings: Settings, tiers: t.Sequence[str]) -> Json:
    found: Json = {}
    for tier in tiers:
        state = state_of(settings, tier)
        copies, silent = everywhere(settings, tier)
        # Each repository has its own copy of most.
        snapshots = {(one.begin, one.end): one for _repository, one in copies}.values()
        state.update(snapshots=len(snapshots), silent=[str(problem) for problem in silent])
        state["reach"] = [iso(min(one.begin for one in snapshots)), iso(max(one.end for one in snapshots))] if snapshots else []
        found[tier] = state
    return found


def points(settings: Settings, tier: str) -> Json:
    try:
        copies, silent = everywhere(settings, tier)
    except Failure as error:
        copies, silent = [], [error]
    replays, state = system_of(settings, tier).REPLAYS, state_of(settings, tier)
    return {
        "spans": spans_of(copies, replays),
        "replays": replays,
        "copies": further_copies(settings, tier, copies, replays),
        "verified": state.get("drill_success"),
        "problems": [str(problem) for problem in [state.get("problem"), *silent] if problem],
    }


def point(settings: Settings, request: Json) -> t.Mapping[str, t.Any]:
    match request["do"]:
        case "make":
            return point_making.make(settings, request["point"], request["seconds"])
        case "check":
            check(settings, request["point"])
            return {}
        case "try":
            return point_return.try_return(settings, request["point"], request["aside"], json.load(sys.stdin))
        case "return":
            logins = json.load(sys.stdin)
            return point_return.return_to(settings, request["point"], request["aside"], request["resumes"], logins)
    return {"points": load(settings)}


def join_other_hosts(settings: Settings, given: argparse.Namespace) -> None:
    """A person's backup, recovery point or restore does not wait for the takeover."""
    at_once = not given.scheduled and given.command in ("run", "point", "check", "restore")
    # A full disk must not stop the commands that free it, or that only read.
    with contextlib.suppress(OSError):
        standby.poll(settings, at_once)
        tell(settings)


def main(arguments: t.Sequence[str]) -> int:
    parser = argparse.ArgumentParser(prog="platform-backup", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("command", choices=COMMANDS)
    parser.add_argument("tiers", nargs="*", metavar="TIER", help=f"{', '.join(SYSTEMS)}; all of the platform where none is named")
    parser.add_argument("--to", type=moment, metavar="TIME")
    parser.add_argument("--hours", type=float, default=8, help="how long the servers of `beside` stay, the time of the restore included; 8 by default")
    parser.add_argument(
        "--only", default="", help="collections (database.collection) or databases with commas between, a bucket, a pattern of keys, or app/volume"
    )
    parser.add_argument("--into-place", action="store_true", help="replace the platform's data")
    parser.add_argument("--no-safety-copy", action="store_true", help="do not back up first what is replaced")
    parser.add_argument("--accept-damage", action="store_true", help="restore even if the check of the restored data finds damage")
    parser.add_argument("--recovery", action="store_true", help="leave alone what the recovery has brought back (recovery.json)")
    parser.add_argument("--scheduled", action="store_true", help="leave the job to an earlier backup host that answers")
    parser.add_argument("--sure", action="store_true", help="remove all old snapshots at once, not over several nights")
    parser.add_argument("--repair", action="store_true", help="first take out of all snapshots what their repository has lost (docs/runbooks.md)")
    parser.add_argument("--version", type=int, metavar="N", help="the major version for `try-upgrade`")
    parser.add_argument("--request", type=json.loads, default={"do": "list"}, metavar="JSON", help="for `point`")
    parser.add_argument("--settings", default=FILE, metavar="FILE", help="another description of the platform, such as one with another repository")
    given = parser.parse_args(arguments)
    settings = Settings.load(given.settings)
    known = backed_up(settings)
    unknown = sorted(set(given.tiers) - set(known))
    if unknown:
        raise Failure("UNKNOWN", f"{', '.join(unknown)}: this platform backs up {', '.join(known)}.")
    if given.command == "password":
        if len(given.tiers) != 1:
            raise Failure("UNKNOWN", f"Name one tier. This platform backs up {', '.join(known)}.")
        print(settings.secret(given.tiers[0]))
        return 0
    # In their own order: the graph is restored to MongoDB's moment.
    tiers = [tier for tier in known if tier in given.tiers] or known
    problems: list[str] = []
    answer: Json = {}
    if settings.backup_hosts:
        join_other_hosts(settings, given)
        if given.scheduled:
            on_duty = [tier for tier in tiers if is_on_duty(settings, tier)]
            if not (on_duty if given.command == "run" else standby.acts(settings)):
                return 0
            tiers = on_duty
    if given.command == "run":
        for tier in tiers:
            answer[tier] = back_up(settings, tier, defers=True)
            problems += [f"{tier}: {answer[tier]['problem']}"] if answer[tier]["problem"] else []
        # A repository that is down would cost a second timeout.
        problems = problems or escrow.spread(settings, only_changes=True)
    elif given.command == "base":
        answer = renew(settings)
        problems = [answer["problem"]] if answer["problem"] else []
    elif given.command == "ledger":
        problems = [f"{tier}: {why}" for tier, why in enter(settings).items()]
    elif given.command == "status":
        answer = status(settings, tiers)
    elif given.command == "points":
        answer = {tier: points(settings, tier) for tier in tiers}
    elif given.command == "point":
        print(json.dumps(point(settings, given.request)))
    elif given.command == "reach":
        problems = checks.out_of_reach(settings, tiers, given.to)
    elif given.command == "check":
        asked = checks.Request(tiers, given.to, given.only, not given.no_safety_copy, given.accept_damage)
        if given.recovery:
            checks.check_recovery(settings, asked)
        else:
            checks.check_restore(settings, asked, json.load(sys.stdin))
    elif given.command == "prune":
        tidy(settings)
        for tier in tiers:
            try:
                answer[tier] = prune(settings, tier, given.sure, given.repair)
            except Failure as exc:
                problems.append(f"{tier}: {exc}")
        problems += escrow.spread(settings)
    elif given.command == "make-room":
        answer, problems = make_room(settings, tiers)
        mark_if_full(settings)
    elif given.command == "drill":
        answer = drill(with_running_images(settings), tiers, given.to, start_applications)
        problems = answer["wrong"]
    elif given.command == "beside":
        answer = beside(settings, tiers, given.to, given.hours)
    elif given.command == "try-upgrade":
        answer = postgresql_upgrade.dry_run(settings, given.version)
    elif given.command == "end":
        end(settings)
    else:
        if not given.into_place:
            raise Failure("UNSURE", "This replaces data of the platform: say --into-place. `platform-backup beside` restores beside it.")
        options = not given.no_safety_copy, given.recovery, given.accept_damage
        attempt = os.environ.get("PLATFORM_BACKUP_ATTEMPT", "")
        answer = into_place(settings, tiers, given.to, json.load(sys.stdin), given.only, *options, attempt)
    peers.publish(settings)
    # A variable, because a host that still has an older version would refuse an option.
    if given.command == "restore" and os.environ.get("PLATFORM_BACKUP_OUTPUT") == "text":
        print("\n".join(outcome.sentences(answer, given.only)))
    elif answer:
        print(json.dumps(answer, indent=1))
    for problem in problems:
        print(problem, file=sys.stderr)
    return int(bool(problems))


if __name__ == "__main__":
    try:
        sys.exit(main(sys.argv[1:]))
    except Failure as failure:
        sys.exit(str(failure))
