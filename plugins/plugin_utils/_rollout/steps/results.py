# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes a step's result from the answers to its calls, and says what the run's record keeps of it. Pure."""

from __future__ import annotations

import typing as t

from ....module_utils._gate.contract import FAIL
from ..calls import kinds
from ..calls.answers import Answer, SilenceAnswer
from ..calls.requests import CONTROLLER, Asks, Call, ask
from ..model import HostStep, Json, Result
from ..run.record import Record
from ..tiers import logins
from ..turns import outcome
from . import pages, steps
from .calls import Unresolved, picked


def perform(at: HostStep, calls: t.Iterable[Call]) -> Asks[Result]:
    """Makes each call, also after one has failed. The result has the lines for people in `said`."""
    answers: list[Result] = []
    failed: list[Result] = []
    silent, said, ids = [], [], {}
    for call in calls:
        if call.after_failure and not any(each.get("verdict") == FAIL for each in failed):
            continue
        answer = yield from ask(call)
        # A gate on the controller that gives no answer has not passed.
        is_for_another_host = call.host not in ("", CONTROLLER)
        if isinstance(at.step, steps.Lock) and at.step.vital and answer.lost:
            failed.append(unconfirmed(call, answer))
        elif answer.lost and (is_for_another_host or call.optional or at.step.unchecked):
            silent.append(call.host or at.host)
            said.append(call.warning or f"{silent[-1]} cannot be reached. The rollout goes on without it.")
        elif answer.failed and call.optional:
            said += filter(None, [call.warning])
        elif answer.failed or answer.refused:
            failed.append({**answer.result, "failed": True})
        else:
            answers.append(answer.result)
            said += answer.output.splitlines()
        if isinstance(call, kinds.Silence) and isinstance(answer, SilenceAnswer) and answer.id:
            ids[call.url] = answer.id

    if isinstance(at.step, steps.CheckPeers):
        return {"failed": bool(silent), "silent": silent, "msg": f"{', '.join(silent)} cannot be reached."}
    found = Result(silent=silent, said=said, ids=ids, changed=any(each.get("changed") for each in answers))
    if failed:
        return {**failed[0], **found, "failed": True, "msg": outcome.Failure({"results": failed}).cause}
    if isinstance(at.step, steps.Pages):
        found["notes"] = pages.lines_of(at, answers, "evidence")
        found["said"] += pages.lines_of(at, answers, "remark")
    if steps.is_beside(at.step) and answers:
        canary = f"{at.step.tier} on {at.host}, canary of {round(answers[0]['elapsed'])} s"
        found["notes"] = [f"{canary}: {answers[0]['observed']['evidence']}"]
    return {**answers[0], **found} if answers else found


def first_unless_failed(calls_of: t.Callable[[str, str], t.Sequence[Call]], tier: str, host: str) -> Asks[Result]:
    """Makes a member's calls up to one that fails. Returns that answer, or else the first one."""
    answers = []
    try:
        for call in calls_of(tier, host):
            answers.append((yield from ask(call)))
            if answers[-1].failed:
                return answers[-1].result
    except Unresolved as error:
        return {"failed": True, "msg": str(error)}
    return answers[0].result


def unconfirmed(call: Call, answer: Answer) -> Result:
    """Returns the failure of a check of the lock that a migration depends on."""
    cause = answer.message
    if answer.lost:
        cause = f"The lock on {call.host} cannot be checked, so no migration was started. Deploy again when it answers."
    return {"failed": True, "msg": cause}


def events(at: HostStep, result: Json, record: Record, now: float) -> dict[str, object]:
    """Returns what the run's record keeps of a result, for Record.apply."""
    step, turn = at.step, at.turn
    found = {name: result[name] for name in ("silent", "notes", "facts") if result.get(name)}
    match step:
        # The check of the lock after a recovery point is in the middle of its turn.
        case steps.Begin() if steps.RecoveryPoint.name not in at.earlier:
            found["begins"] = [turn.subject, now]
        case steps.End():
            begun = record.begun.get((turn.subject, at.host), now)
            found.update(ends=turn.subject, problems=step.problems, times=outcome.timed(turn, begun, now))
            found["outcomes"] = [(turn.subject, step.outcome)] if step.outcome else []
        case steps.RecoveryPoint() if result.get("has_point"):
            found["pointed"] = record.sharing[step.tier]["apps"]
        case steps.RecoveryPoint() if result.get("lacks_point"):
            found["unpointed"] = [step.tier]
        case steps.Migrate() if step.migrate != "plan":
            found.update(after_migration(step, result, record))
        case steps.Report():
            found["problems"] = step.problems
        case steps.Gate() if "verdict" in result or "msg" in result:
            found["gates"] = {step.tier: picked(result, "verdict", "reasons", "margin", "observed", "msg")}
        case steps.Diagnose() if "log" in result:
            found["logs"] = {step.tier: result["log"]}
    return found


def after_migration(step: steps.Migrate, result: Json, record: Record) -> dict[str, object]:
    """Notes that a migration has reached the data, unless its failure shows that it has not."""
    if result.get("failed") and result.get("started") is False:
        return {}
    stores = record.sharing[step.tier]["data"] if step.tier in record.sharing else ()
    if result.get("failed") and (refusing := logins.refused_by_all(stores, str(result.get("msg", "")))):
        return {"locked_out": {step.tier: refusing}}
    return {"migrated": [step.tier]}


def without_lock(keeper: str, answer: Json) -> str:
    """Returns why a run cannot begin, from the failed answer of the module rollout_lock."""
    if not answer.get("lost"):
        return str(answer["msg"])
    return (
        f"{keeper} keeps the platform's lock and cannot be reached. Nothing was changed. Bring it back. If it "
        "is lost and nobody else can be at work, choose another lock host by -e rollout_keeper=<host>, in all "
        "runs until it is back."
    )


def not_recorded(tier: str, host: str, answer: Json) -> str:
    return f"{tier} on {host} was not recorded as last known good: {answer['msg']}"
