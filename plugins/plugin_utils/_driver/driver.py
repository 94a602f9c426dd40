# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the engine's calls. The engine and all templates run in the main thread, and other threads only wait."""

from __future__ import annotations

import concurrent.futures
import contextlib
import functools
import json
import os
import textwrap
import threading
import time
import typing as t

from ...module_utils._host import moves
from .._awx import revisions
from .._base import failed_commands, run_result
from .._base.values import plain
from .._migration import project
from .._monitoring import notifications, silences
from .._rollout.calls import kinds
from .._rollout.calls.answers import LockAnswer
from .._rollout.calls.requests import Calls, Planned, Progress
from .._rollout.calls.scheduler import Branch, Due, advance
from .._rollout.model import Values
from .._rollout.steps import steps
from .._rollout.steps.calls import CONTROLLER, Call
from .._validation.report import refusal_of
from .._validation.run import Validation
from . import authority, inspection, lock, recipes, records, sequences, services, transfer
from .display import Display
from .escrow import Escrow
from .probe import Probe
from .reports import save_diagnostics
from .session import Answer
from .site import Site

Returned = t.TypeVar("Returned")
# Makes a call. It can run in any thread.
Work = t.Callable[[], Answer]

# Seconds between two lines about a call that takes long.
SILENCE = 15
AUDIT = "logger --tag platform-audit --priority authpriv.notice --size 8192"
# An interrupted run does not wait for these calls.
LEFT_RUNNING = (
    kinds.Command,
    kinds.Gate,
    kinds.AskGate,
    kinds.ReleaseCall,
    kinds.AppCommand,
    kinds.Pages,
    kinds.PushImages,
)
# These steps leave nothing behind.
TEMPORARY = (steps.Begin, steps.Silence, steps.Backups)


def with_cause(call: Call, answer: Answer) -> Answer:
    """Gives a message to a command that has failed with nothing on its standard error."""
    if not answer.get("failed") or str(answer.get("msg", "")).strip():
        return answer
    subject = f"The command `{textwrap.shorten(call.command, 60, placeholder=' ...')}`"
    return {**answer, "msg": failed_commands.explained(subject, answer, call.host)}


def done(answer: Values) -> Work:
    """Makes the work of a call that was answered in the main thread."""
    return lambda: dict(answer)


def awaiting(asked: t.Sequence[concurrent.futures.Future[Answer]]) -> Work:
    """Makes the work of a call whose requests are on their way. Their answers do not matter."""

    def wait() -> Answer:
        for future in asked:
            future.result()
        return {}

    return wait


class Driver:
    """``invocation`` says who has started the run and how, for the audit trail."""

    def __init__(self, site: Site, display: Display, invocation: Values) -> None:
        self.site, self.display, self.invocation = site, display, invocation
        self.engine, self.probe, self.ended = site.engine(), Probe(site), threading.Event()
        # The calls that are under way, each with the branch that waits for it.
        self.waiting: dict[concurrent.futures.Future[Answer], tuple[Branch, Call]] = {}
        self.has_changed, self.doctor = False, "`corrente doctor`"

    def run(self, sequence: str) -> None:
        """Goes on with a sequence until it has ended, or has handed work to Ansible.

        Ctrl-C and other errors undo the temporary changes, and release the lock.
        """
        self.site.is_deployment = sequence == "deployment"
        try:
            self.drive(self.engine.proceed(sequences.phases_of(sequence, self.site, self.engine)))
        except BaseException:
            if sequence not in sequences.OUTLIVING:
                self.abort()
            self.probe.close()
            raise
        finally:
            self.ended.set()
        self.show_warnings()
        record = self.site.run.record
        if record.is_advised:
            run_result.note(is_advised=True, unconfirmed=record.unconfirmed)
        # A later play of the same run stops a probe that has watched a change.
        if not record.place.handed and (record.ending or not record.prober):
            self.probe.close()

    def show_warnings(self) -> None:
        for warning in dict.fromkeys(self.engine.warnings):
            self.display.warn(warning)
        self.engine.warnings.clear()

    def abort(self) -> None:
        is_taking = any(isinstance(call, kinds.TakeLock) for _branch, call in self.waiting.values())
        if self.site.run.dry or not (is_taking or self.site.run.has_lock):
            return
        # The terminal may be gone.
        with contextlib.suppress(OSError):
            self.display.interrupted()
        for future, (_branch, call) in self.waiting.items():
            if isinstance(call, kinds.TakeLock) and (taken := LockAnswer(future.result())).held:
                self.engine.note_lock(taken)
            elif isinstance(call, (kinds.Drain, kinds.Undrain)):
                # A drain that is on its way must not arrive after the repair.
                concurrent.futures.wait([future])
            elif not isinstance(call, LEFT_RUNNING):
                concurrent.futures.wait([future], SILENCE)
        self.waiting = {}
        self.drive(self.engine.abort())

    def drive(self, generator: Calls[Returned]) -> Returned:
        root = Branch(generator)
        self.begin(advance(root, None, self.tell))
        while self.waiting:
            done, _others = concurrent.futures.wait(self.waiting, SILENCE, concurrent.futures.FIRST_COMPLETED)
            if self.site.controller.is_orphaned():
                # The lock names a dead process, so another run may have it by now.
                os._exit(1)
            if not done:
                self.display.waits([call for _branch, call in self.waiting.values()])
            for future in done:
                answer = future.result()
                self.display.answered(answer)
                branch, _call = self.waiting.pop(future)
                self.begin(advance(branch, answer, self.tell))
        return t.cast(Returned, root.returned)

    def begin(self, due: Due) -> None:
        for branch, call in due:
            self.waiting[self.site.submit(self.prepare(call))] = branch, call

    def tell(self, news: Progress | Planned) -> float:
        run = self.site.run
        if isinstance(news, Planned):
            self.display.plan(news.plan)
            self.has_changed |= bool(news.plan["changes"])
            if news.plan["changes"] and not run.stopped() and not run.dry:
                self.notify("started", news.plan["text"])
            return time.time()
        self.display.progress(news)
        step, result = news.at.step, news.result
        if result and result.get("changed") and not step.dry and not isinstance(step, TEMPORARY):
            self.has_changed = True
        if result and result.get("changed") and isinstance(step, steps.Configure):
            self.site.has_configured = True
        if run.record.prober and isinstance(step, steps.Drain) and result is not None:
            # It loads while the old release stops.
            self.site.controller.program("report")
        return time.time()

    def prepare(self, call: Call) -> Work:
        """Returns the work of a call. What needs the inventory is done here, in the main thread."""
        site = self.site
        match call:
            case kinds.Clock():
                return functools.partial(self.read_clock, call.wait)
            case kinds.Say():
                return done({"shown" if call.plain else "said": plain(call.lines)})
            case kinds.AdmitCheckout():
                if objection := self.objection():
                    return done({"refusal": objection})
                return functools.partial(revisions.admission(site.context()), plain(call.deployed))
            case kinds.Probe():
                return self.for_probe(call.do, call.hosts_change)
            case kinds.Publish():
                self.show_warnings()
                return awaiting([] if site.checks else records.publish(site, self.engine.report, self.notify))
            case kinds.RecordConverged():
                self.display.answered(records.record_stores(site))
                return awaiting(records.record_converged(site))
            case kinds.PushImages():
                return transfer.pushing(site, self.display.show_status)
            case kinds.RenewRecipes():
                return recipes.renewal(site)
            case kinds.IssueCertificates() | kinds.RenewCertificates() | kinds.WriteTrees():
                return services.work_of(site, call)
            case kinds.Silence() if site.checks:
                return dict
            case kinds.Silence():
                return functools.partial(silences.ask, plain({**call.arguments, **silences.login_of(self.variables)}))
            case kinds.TakeLock():
                return self.for_taking_lock(call.host, plain(call.lock_hosts), call.dry or site.checks)
            case kinds.UpdateLock():
                arguments = plain(call.arguments)
                held = lock.on_hosts(site.controller, arguments.pop("lock_hosts"), site.checks)
                return functools.partial(held.call, arguments)
        if call.host or call.command:
            return self.for_host(call, plain(call.arguments))
        return done(self.on_controller(call))

    def on_controller(self, call: Call) -> Values:
        """Answers the calls that need the inventory, and that the engine makes one at a time."""
        site = self.site
        match call:
            case kinds.LoadAuthority():
                return authority.load(site, validates=call.validates, asks=call.asks)
            case kinds.SaveAuthority():
                return authority.save(site)
            case kinds.MigrateProject():
                return project.migrate(call.formats, site.context().raw, site.context().templar, site.run.dry)
            case kinds.CheckRecovery():
                return project.check_recovery(site.context().raw, site.context().templar)
            case kinds.Inspect():
                self.display.show_status("Checking the inventory and the hosts")
                return inspection.inspect(site, call.online)
            case kinds.ShowFindings():
                return self.show_findings(inspection.evaluate(site))
            case kinds.Notify():
                self.notify("succeeded", call.text)
                return {}
            case kinds.UpdateEscrow():
                return Escrow(site, self.engine.everybody).update(call.records)
        raise ValueError(f"No driver answers the call {call.module}.")

    def show_findings(self, validation: Validation) -> Values:
        """Leaves errors to the caller, which has them in `site.validated`."""
        if self.site.validated["error_count"]:
            return {"failed": True, "msg": refusal_of(self.site.validated)}
        self.display.findings(validation.findings, self.doctor)
        return {}

    def objection(self) -> str:
        """Refuses the new server of a move that has failed so early that it has left no record there."""
        inputs = self.site.context()
        members = inputs.inspected(inputs.host).get("applications", {}).get("tiers")
        if members == [] and (source := inputs.variables.get("move_from")):
            return f"Nothing was changed. {moves.objection_of({}, {'phase': moves.WAITING, 'source': source})}"
        return ""

    def read_clock(self, wait: float) -> Answer:
        """Returns the time after ``wait`` seconds, or when the run is interrupted."""
        self.ended.wait(wait)
        return {"time": time.time()}

    def for_host(self, call: Call, arguments: Values) -> Work:
        site = self.site
        if call.command and site.checks and not call.reads:
            return dict
        session = site.own_session() if call.host == CONTROLLER else site.session(call.host)
        if call.command:
            return lambda: with_cause(call, session.command(call.command, call.given))
        is_secret = call.secret and site.context().flag("platform_secure_logging", True)
        ask = functools.partial(session.module, call.module, arguments, call.dry or site.checks, is_secret)
        if isinstance(call, kinds.Diagnose):
            directory = site.of_run().variables["rollout_reports"]
            return lambda: dict(save_diagnostics(ask(), directory, call, call.host))
        return ask

    def for_probe(self, do: str, hosts_change: bool) -> Work:
        if do == "start":
            return self.probe.starter()
        if do == "baseline":
            return functools.partial(self.read_clock, self.probe.baseline(hosts_change))
        return self.probe.stopper(self.engine.visitors, **self.evidence())

    def evidence(self) -> Answer:
        """Returns the variables from which the probe's report draws the timeline."""
        return {"probe_events": self.display.events, "probe_journals": self.engine.journals}

    def for_taking_lock(self, keeper: str, roots: t.Mapping[str, str], dry: bool) -> Work:
        """A ``dry`` run goes on without the lock."""
        site, session = self.site, self.site.session(keeper)
        site.use_tunnel()
        held = lock.on_hosts(site.controller, roots, dry)
        asked = lock.request(site.controller, 0 if dry else site.value("lock_heartbeat", lock.HEARTBEAT))
        asked["arriving"] = site.context().flag("rollout_moves")
        has_audit_trail = "logstore" in site.inventory.catalog and not dry

        def take() -> Answer:
            answer = LockAnswer(lock.take(site.controller, held, asked, self.ended))
            if dry and (answer.refused or not answer.failed):
                warnings = [answer.message] if answer.refused or answer.taken_over else []
                return {"since": time.time(), "run": asked["run"], **answer.values, "warnings": warnings}
            if answer.held and has_audit_trail:
                session.command(AUDIT, json.dumps({"event": "playbook", "run": answer.run, **self.invocation}))
            return {**answer.values, "said": [answer.message] if answer.held and answer.taken_over else []}

        return take

    @property
    def variables(self) -> Values:
        return self.site.context().variables

    def notify(self, event: str, text: str) -> None:
        if failure := notifications.send(self.variables, self.site.run.record.rollout["run"], event, text):
            self.display.warn(failure)
