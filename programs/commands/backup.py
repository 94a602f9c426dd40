# SPDX-License-Identifier: GPL-3.0-or-later
"""platform-backup: the backups of the platform, on the backup host.

    platform-backup run mongodb [redis ...]      bring the sets up to date and keep snapshots of them, at one moment
    platform-backup together                     the same for the stores of the common schedule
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
    platform-backup restore TIER ... [--to TIME | --point NAME] [--only NAME] --into-place < logins.json
    platform-backup follow                       the progress of a check that waits for its restore
    platform-backup cancel                       end that check, and remove what it has put beside the live data
    platform-backup after-restore TIER ... [--no-safety-copy]                 back up the restored data

TIME is UTC, as 2026-12-17T14:30:00Z; what was written before that second is there. Ends with 1, and a word for the cause, where anything is wrong.
The timers add --scheduled, with which a standby does nothing while an earlier backup host answers.
A restore answers in JSON, or in sentences if PLATFORM_BACKUP_OUTPUT is `text`. With PLATFORM_BACKUP_WAITS, a check
goes on in the background, and keeps its data ready for the restore.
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
from ..backup import (
    checks,
    escrow,
    listing,
    outages,
    outcome,
    point_making,
    postgresql_upgrade,
    restore_commands,
    together,
)
from ..backup.after_boot import await_stores
from ..backup.beside import beside, end, tidy
from ..backup.drill import drill
from ..backup.jobs import SYSTEMS, backed_up, enter, is_on_duty, renew, state_of, tell
from ..backup.points import check, load
from ..backup.restore import everywhere
from ..backup.retention import make_room, prune
from ..backup.staging import Request
from ..backup.waiting import Waiting
from ..backup_base import peers, standby
from ..backup_base.settings import FILE, Failure, Json, Settings
from ..backup_base.space import mark_if_full
from ..copies.drill import start_applications, with_running_images

COMMANDS = ["run", "base", "ledger", "status", "reach", "prune", "make-room", "drill", "beside", "end", "restore"]
COMMANDS += ["try-upgrade", "points", "point", "check", "password", "together", "follow", "cancel", "after-restore"]

# Variables, because a host that still has an older version would refuse an option.
WAITS, ATTEMPT = "PLATFORM_BACKUP_WAITS", "PLATFORM_BACKUP_ATTEMPT"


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


def point(settings: Settings, request: Json) -> t.Mapping[str, t.Any]:
    match request["do"]:
        case "make":
            return point_making.make(settings, request["point"], request["seconds"])
        case "check":
            check(settings, request["point"])
            return {}
        case "try":
            return restore_commands.try_return(settings, request["point"], json.load(sys.stdin), WAITS in os.environ)
        case "return":
            logins = json.load(sys.stdin)
            return restore_commands.return_to(settings, request["point"], request["aside"], request["resumes"], logins)
    return {"points": load(settings)}


def request_of(settings: Settings, tiers: t.Sequence[str], given: argparse.Namespace) -> Request:
    chosen = None
    if given.point:
        chosen = restore_commands.point_named(settings, given.point, tiers)
    elif given.together:
        chosen = restore_commands.common_point(settings, tiers, given.to)
    safety = not given.no_safety_copy
    return Request(tiers, given.to, given.only, safety, given.accept_damage, given.recovery, chosen)


def join_other_hosts(settings: Settings, given: argparse.Namespace) -> None:
    """A person's backup, recovery point or restore does not wait for the takeover."""
    at_once = not given.scheduled and given.command in ("run", "point", "check", "restore", "after-restore")
    # A full disk must not stop the commands that free it, or that only read.
    with contextlib.suppress(OSError):
        standby.poll(settings, at_once)
        tell(settings)


def main(arguments: t.Sequence[str]) -> int:
    parser = argparse.ArgumentParser(prog="platform-backup", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("command", choices=COMMANDS)
    parser.add_argument("tiers", nargs="*", metavar="TIER", help=f"{', '.join(SYSTEMS)}; all of the platform where none is named")
    parser.add_argument("--to", type=moment, metavar="TIME")
    parser.add_argument("--point", metavar="NAME", help="the undo that a restore has printed, or a point in JSON")
    parser.add_argument("--together", action="store_true", help="restore the last moment that all the stores share")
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
    if given.command == "together":
        tiers = [tier for tier in known if tier in settings.together]
    problems: list[str] = []
    answer: Json = {}
    if settings.backup_hosts:
        join_other_hosts(settings, given)
        if given.scheduled:
            on_duty = [tier for tier in tiers if is_on_duty(settings, tier)]
            if not (on_duty if given.command == "run" else standby.acts(settings)):
                return 0
            tiers = on_duty
    if given.scheduled and given.command in ("run", "together"):
        await_stores(settings, tiers)
    elif given.command in ("run", "points", "status"):
        outages.detect(settings)
    if given.command == "cancel" or (given.command in ("drill", "beside", "try-upgrade") and not given.scheduled):
        Waiting(settings).cancel()
    if given.command == "together":
        # Each store's own timer follows, and reports what is still wrong.
        answer = together.back_up_on_schedule(settings, tiers)
    elif given.command == "run":
        due = [tier for tier in tiers if not (given.scheduled and together.is_fresh(settings, tier))]
        answer = together.back_up_all(settings, due)
        problems = [f"{tier}: {state['problem']}" for tier, state in answer.items() if state["problem"]]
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
        answer = {tier: listing.store_of(settings, tier) for tier in tiers}
    elif given.command == "point":
        print(json.dumps(point(settings, given.request)))
    elif given.command == "reach":
        problems = checks.out_of_reach(settings, tiers, given.to)
        if given.together and not problems:
            restore_commands.common_point(settings, tiers, given.to)
    elif given.command == "check":
        asked = request_of(settings, tiers, given)
        if given.recovery:
            checks.check_recovery(settings, asked)
        elif WAITS in os.environ:
            attempt = os.environ.get(ATTEMPT, "")
            print(json.dumps(restore_commands.prepare(settings, asked, json.load(sys.stdin), attempt)))
        else:
            restore_commands.check(settings, asked, json.load(sys.stdin))
    elif given.command == "follow":
        print(json.dumps(Waiting(settings).follow()))
    elif given.command == "after-restore":
        print(json.dumps(restore_commands.follow_up(settings, tiers, not given.no_safety_copy)))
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
    elif given.command == "restore":
        if not given.into_place:
            raise Failure("UNSURE", "This replaces data of the platform: say --into-place. `platform-backup beside` restores beside it.")
        asked = request_of(settings, tiers, given)
        answer = restore_commands.restore(settings, asked, json.load(sys.stdin), os.environ.get(ATTEMPT, ""))
    peers.publish(settings)
    if given.command == "restore" and os.environ.get("PLATFORM_BACKUP_OUTPUT") == "text":
        print("\n".join(outcome.sentences(answer, given.only, os.environ.get("PLATFORM_BACKUP_COMMAND", ""))))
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
