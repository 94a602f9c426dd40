# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sequence of a run, without any I/O. The engine gives the next call, and takes its answer.

A run has five phases: open, plan, roll, finish and close. `deploy` and `roll_back` go through all of them. A playbook
that has work of its own, such as setting up hosts, asks for one phase at a time, and the run's record is kept between
them. The tests drive the engine against a model.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import json
import typing as t

from .._base import hosts_off
from .._base.playbook_options import names_in
from .calls.answers import Answer, LockAnswer
from .calls.requests import Calls, Planned, Progress, Together, on, on_host
from .desired.reconciler import Reconciler
from .model import Entry, HostStep, Plan, Turn, Values, outside_turns
from .planning import maintenance, members, objections, release_tests, rollback, singletons
from .run import aftermath
from .run.state import DONE, PROBE, UNCLEAR, Run
from .steps import calls, hooks, results
from .steps.calls import Call
from .steps.steps import Step
from .turns import points, restarts, turns
from .turns.parallel import Turns
from .turns.release import Taker

# A part of a phase. It returns the rounds of turns that follow it.
Phase = t.Callable[[], Calls[t.Sequence[Turns]]]


def at_once(generators: t.Sequence[Calls[None]]) -> Calls[None]:
    if len(generators) == 1:
        yield from generators[0]
    else:
        yield Together(generators)


class Platform(t.Protocol):
    """What the engine reads of the inventory. It adds to the record of ``run``."""

    @property
    def run(self) -> Run: ...

    def context(self, host: str) -> calls.Context: ...

    def staging(self, tier: str, host: str) -> t.Sequence[Call]:
        """The call that stages a member, and those that check the release then."""

    def note(self, host: str, facts: Values) -> None:
        """Adds to the facts of a host."""

    def left_open(self, host: str) -> bool | None:
        """Whether a dead rollout has left temporary changes there. None if the host has to be asked."""

    def plan(self, *objections: str) -> Plan:
        """The ``objections`` refuse it, beside those that it finds itself."""

    def relatives(self) -> Values:
        """The keys `relatives`, `orders` and `sharing` of the record."""


@dataclasses.dataclass
class Engine:
    """It connects to ``hosts``, and ``keeper`` has the lock, maybe with further ``lock_hosts``."""

    platform: Platform
    tiers: t.Mapping[str, Entry]
    hosts: t.Sequence[str]
    keeper: str
    probes: bool = True
    in_parallel: bool = True
    lock_hosts: t.Sequence[str] = ()
    # All hosts of the platform that a dead rollout may have touched. By default ``hosts``.
    everybody: t.Sequence[str] = ()
    # Whether the users and settings of clusters whose members stay are compared with the inventory too.
    compares_all: bool = False
    # Whether the driver can hand turns with task files to Ansible.
    hands_over: bool = False
    probe_start: Values | None = None
    # For the report: the end of each host's journal, and what the probe has measured.
    journals: dict[str, str] = dataclasses.field(default_factory=dict)
    report: Values = dataclasses.field(default_factory=dict)
    warnings: list[str] = dataclasses.field(default_factory=list)

    @property
    def run(self) -> Run:
        return self.platform.run

    @property
    def reconciler(self) -> Reconciler:
        return Reconciler(self.run, self.everybody or self.hosts, self.platform.context, self.warnings)

    # Whole runs

    def deploy(self) -> Calls[None]:
        """Brings the members to what the inventory describes."""
        yield from self.whole(self.stage(), deploys=True)

    def roll_back(self, to: str = "") -> Calls[None]:
        """Brings them to a kept release set, by default the last known good one that differs from what runs."""
        yield from self.whole(self.recall(to))

    def compare(self) -> Calls[Plan]:
        """The plan of a deployment, in a dry run."""
        yield from self.stage()
        yield from self.plan()
        return self.run.plan

    def whole(self, read: Calls[None], deploys: bool = False) -> Calls[None]:
        """``read`` finds out which release each member is to run."""
        if not (yield from self.open(deploys)):
            return
        if self.run.succeeded():
            has_work = any(tier not in self.run.record.unchanged.tiers for tier in self.tiers)
            probing = [self.start_probe()] if self.probes and has_work else []
            yield Together([self.read_and_plan(read), *probing])
            yield Together([self.roll(), self.recall_tests()])
            if deploys:
                yield from self.resume()
            yield from self.finish()
        yield from self.close()

    def read_and_plan(self, read: Calls[None]) -> Calls[None]:
        yield from read
        # A member that could not be staged would only be reported again, as one that did not answer.
        if not self.run.record.problems:
            yield from self.plan()

    def abort(self) -> Calls[None]:
        """After an interruption. Calls that are still under way end first, since the repair waits for them."""
        if "run" not in self.run.record.rollout:
            return
        # Without the lock, what is drained belongs to another rollout.
        if LockAnswer((yield calls.lock(self.run, "renewed"))).held:
            yield Together([self.repair(host, is_open=True) for host in self.hosts])
            summary = aftermath.for_lock_host(self.run).get("summary", {})
            yield from self.unlock(summary={**summary, "outcome": "interrupted"})

    # The phases

    def open(self, deploys: bool = False) -> Calls[bool]:
        """Takes the lock, and undoes what a dead rollout has left. Returns whether it has the lock."""
        taken = {"state": "taken", "lock_hosts": self.lock_roots()}
        lock = LockAnswer((yield Call("rollout_lock", taken, host=self.keeper)))
        if not lock.held:
            self.problem(results.without_lock(self.keeper, lock.values))
            return False
        self.note_lock(lock)
        generators = [self.admit(lock.deployed)] if deploys else []
        for host in self.everybody or self.hosts:
            # What validation saw is old if a rollout has died since.
            generators.append(self.repair(host, lock.taken_over or self.platform.left_open(host)))
        yield Together(generators)
        if self.run.succeeded():
            yield from self.reconciler.load(lock.values.get("desired", {}))
            self.run.record.deploys_all = deploys and self.tiers.keys() == self.run.catalog.keys()
            # What validation saw of a host that has missed a run is old too.
            unchanged = self.run.record.unchanged
            unchanged.tiers = [tier for tier in unchanged.tiers if tier not in self.run.out_of_line()]
        return True

    def plan(self) -> Calls[None]:
        """Plans from what staging has reported, and tries what can be tried without a change."""
        yield from self.proceed([self.decide, self.turns_of(turns.dry_runs)])

    def roll(self) -> Calls[None]:
        """After a failure nothing more is begun, and what was changed is rolled back."""
        after_failure = map(self.turns_of, (turns.restaging, turns.restaged, turns.backward))
        rebuilding = [self.turns_of(self.rebuilds), self.reconciler.note_rebuilt]
        before = [self.require_probe, self.announce, self.move_singletons, *rebuilding]
        yield from self.proceed([*before, self.forward, *after_failure, self.turns_of(restarts.stops)])

    def resume(self) -> Calls[None]:
        """Ends the holds of the applications that a deployment has started."""
        if not self.run.dry and self.run.succeeded():
            asked = names_in(self.platform.context(self.keeper).variables.get("resume_apps"))
            yield from self.reconciler.open_site(resumed=restarts.to_resume(self.run, asked))

    def maintain(self) -> Calls[None]:
        """In place of `roll`: takes one host at a time through its maintenance."""
        yield from self.proceed([self.require_probe, self.turns_of(maintenance.host_turns)])

    def finish(self) -> Calls[None]:
        """Records the releases that passed, which a rollback leads to."""
        if (yield from self.reconciler.commit()):
            yield Together([self.record_as_good(host) for host in self.hosts])

    def close(self) -> Calls[None]:
        """Checks the hosts, and releases the lock. That stays if a restore goes on without its connection."""
        outlived = bool(self.run.record.result.get("goes_on"))
        self.report_migrations()
        yield Together([self.check_and_unlock(outlived), self.stop_probe()])

    # Opening

    def note_lock(self, lock: LockAnswer) -> None:
        keeper = lock.values.get("keeper", self.keeper)
        kept = {"keeper": keeper, "keeper_root": self.root_of(keeper), "lock_hosts": self.lock_roots()}
        named = {"run": lock.run, "started": lock.values["since"], "taken_over": lock.taken_over}
        self.run.record.rollout = {**named, **kept}

    def lock_roots(self) -> dict[str, str]:
        return {host: self.root_of(host) for host in self.lock_hosts or [self.keeper]}

    def admit(self, deployed: Values) -> Calls[None]:
        """The checkout is recorded before any change, since a killed run may leave some of it deployed."""
        answer = yield Call("checkout", {"deployed": deployed})
        if self.run.dry:
            self.warnings += filter(None, [answer.get("refusal")])
            return
        self.run.record.admitted.update(answer)
        if "checkout" in answer:
            answer = yield calls.lock(self.run, "renewed", checkout=answer["checkout"])
        if answer.get("refusal") or answer.get("failed") or answer.get("refused"):
            self.problem(answer.get("refusal") or answer["msg"])

    def repair(self, host: str, is_open: bool | None) -> Calls[None]:
        """A host that does not answer is left to the plan."""
        if is_open is None:
            listed = Answer((yield on(host, calls.list_left_open(self.root_of(host)))))
            is_open = bool(listed.output.strip())
            if listed.lost:
                self.warnings.append(f"{host} cannot be reached.")
        if is_open:
            answer = Answer((yield on(host, calls.repair(self.root_of(host)))))
            if answer.is_error:
                self.problem(f"{host}: what a dead rollout left open could not be undone. {answer.message}")

    # Planning

    def stage(self) -> Calls[None]:
        tiers = [tier for tier in self.tiers if tier not in self.run.record.unchanged.tiers]
        yield Together([self.read_members(host, tiers, self.staging) for host in self.hosts])

    def stage_first(self, tiers: t.Sequence[str]) -> Calls[None]:
        """In the first deployment. Nothing is served yet, so a host pulls the images of two tiers at a time."""
        # A recovery holds the applications until their data are back.
        tiers = [tier for tier in tiers if tier not in self.run.record.unchanged.tiers]
        generators = []
        for host in self.hosts:
            waiting = iter(tiers)
            generators += [self.read_members(host, waiting, self.staging) for _lane in range(2)]
        yield Together(generators)
        self.run.record.staged = list(tiers)

    def staging(self, tier: str, host: str) -> t.Sequence[Call]:
        made = self.platform.staging(tier, host)
        # A dry run has not pulled the image that the further calls check.
        return [dataclasses.replace(made[0], dry=True)] if self.run.dry else made

    def recall(self, to: str) -> Calls[None]:
        def reading(tier: str, host: str) -> t.Sequence[Call]:
            return [Call("release", {"state": "reported", "tier": tier, "root": self.root_of(host)})]

        yield Together([self.read_members(host, list(self.tiers), reading) for host in self.hosts])
        reported = members.without_hosts(members.collected(self.tiers, self.run.facts), self.run.off)
        chosen, named = rollback.choose(reported, self.run.desired, to=to)
        self.run.record.rollout.update(named)
        for host in self.hosts:
            self.platform.note(host, rollback.member_facts(self.tiers, reported, self.run.desired, chosen, host))

    def read_members(
        self,
        host: str,
        tiers: t.Iterable[str],
        calls_of: t.Callable[[str, str], t.Sequence[Call]],
    ) -> Calls[None]:
        """A member without an answer has no state, so the plan refuses."""
        for tier in tiers:
            if host not in self.tiers[tier]["hosts"]:
                continue
            answer = Answer((yield from on_host(host, results.first_unless_failed(calls_of, tier, host))))
            if answer.lost:
                return
            if answer.failed:
                self.problem(f"{tier} on {host}: {answer.message}")
            else:
                self.platform.note(host, {f"{self.tiers[tier]['prefix']}_release": answer.values})

    def decide(self) -> Calls[t.Sequence[Turns]]:
        """Ansible has asked the questions that need task files."""

        def ask(host: str, asked: t.Iterable[Step]) -> Calls[None]:
            for step in asked:
                if not step.hook:
                    yield from self.perform(outside_turns(step, host))

        record = self.run.record
        if not record.is_loaded:
            yield from self.reconciler.load({}, dry=True)
        elif not self.run.back_to and set(self.hosts) - record.observed.keys():
            # A host whose container engine was down may have been set up since.
            yield from self.reconciler.load(record.written.as_dict())
        questions = turns.questions(self.tiers, self.platform.context(self.keeper).reported)
        yield Together([ask(host, asked) for host, asked in questions.items()])
        plan = record.rollout["plan"] = self.platform.plan()
        context = self.platform.context(self.keeper)
        resumed, overwrites = names_in(context.variables.get("resume_apps")), context.flag("deploy_overwrite")
        if refused := objections.against(self.run, context.origin, resumed, overwrites):
            plan = record.rollout["plan"] = self.platform.plan(*refused)
        plan = record.rollout["plan"] = singletons.with_moves(plan, self.run, self.tiers)
        if plan["changes"]:
            record.apply("", self.platform.relatives())
        record.watcher = turns.prober(self.run, self.hosts) if self.probes else ""
        yield Planned(plan)
        return []

    # Rolling

    def start_probe(self) -> Calls[None]:
        self.probe_start = yield Call("probe_program", {"do": "start"})

    def require_probe(self) -> Calls[t.Sequence[Turns]]:
        """No running member is changed unless the probe watches. It may have started before the hosts' set-up."""
        record = self.run.record
        if not record.watcher or record.prober or self.run.stopped():
            return []
        if self.probe_start is None:
            yield from self.start_probe()
        started = Answer(self.probe_start or {})
        if started.failed:
            advice = "Fix that, or do without the probe by rollout_probe: false."
            self.problem(f"The probe did not start, so nothing was rolled: {started.message}\n{advice}")
            record.outcomes[PROBE, record.watcher] = UNCLEAR
        else:
            record.prober = record.watcher
            yield Call("probe_program", {"do": "baseline"})
        return []

    def announce(self) -> Calls[t.Sequence[Turns]]:
        """Writes the record of what should run, before the first change."""
        run = self.run
        if run.dry or "run" not in run.record.rollout:
            return []
        if not run.apart:
            run.record.checked = [tier for tier in self.tiers if tier not in run.record.unchanged.alone]
        if not run.stopped():
            intention = aftermath.intention(run)
            notes = {"intention": intention} if intention else {}
            yield from self.reconciler.announce(points.attempting(run), **notes)
        return []

    def move_singletons(self) -> Calls[t.Sequence[Turns]]:
        if "run" not in self.run.record.rollout:
            return []
        return (yield from singletons.move(self.reconciler, self.tiers))

    def rebuilds(self, run: Run) -> list[Turn]:
        """Only a deployment rebuilds what a host has missed, and only Ansible can run the hook."""
        is_due = self.hands_over and not (run.stopped() or run.dry or run.apart or run.back_to)
        return restarts.rebuilds(run, restarts.needed_by_plan(run)) if is_due else []

    def forward(self) -> Calls[t.Sequence[Turns]]:
        """New certificates are no reason to bring users and indexes to what the inventory asks for."""
        yield from ()
        return turns.forward(self.run, not self.run.apart, self.in_parallel, self.compares_all)

    def turns_of(self, find: t.Callable[[Run], t.Sequence[Turn]]) -> Phase:
        """A stage whose turns come one after another."""

        def stage() -> Calls[t.Sequence[Turns]]:
            yield from ()
            return [[turn] for turn in find(self.run)]

        return stage

    def proceed(self, stages: t.Sequence[Phase]) -> Calls[None]:
        """Ends early at turns that need task files. Once Ansible has taken those, the same phase goes on from there."""
        place = self.run.record.place
        place.handed = []
        while place.rounds or place.stages < len(stages):
            if not place.rounds:
                place.rounds = list((yield from stages[place.stages]()))
                place.stages += 1
            elif not all(turns.is_due(self.run, turn) for turn in place.rounds[0]):
                del place.rounds[0]
            elif self.hands_over and place.hand_over():
                return
            else:
                yield from self.take_round(place.rounds.pop(0))
        place.stages = 0

    def take_round(self, together: Turns) -> Calls[None]:
        by_tier: dict[str, list[Turn]] = {}
        for turn in together:
            by_tier.setdefault(turn.tier, []).append(turn)
        yield from at_once([self.take_in_order(own) for own in by_tier.values()])

    def take_in_order(self, own: t.Sequence[Turn]) -> Calls[None]:
        """Only turns that have ended can stop the later ones. `Run.stopped` takes one that is under way for lost."""
        for turn in own:
            if turn is own[0] or set(self.run.record.outcomes.values()) <= {DONE}:
                yield from at_once([self.take(turn, host) for host in turn.hosts])

    def take(self, turn: Turn, host: str) -> Calls[None]:
        tasks = Taker(turn, host).take()
        # pylint: disable-next=stop-iteration-return
        at = next(tasks)
        while True:
            result = yield from self.perform(at)
            try:
                at = tasks.send(result)
            except StopIteration:
                return

    def perform(self, at: HostStep) -> Calls[Values]:
        if at.step.hook:
            raise ValueError(f"Only Ansible can run the hook {at.step.hook} of {at.step.tier}.")
        yield Progress(at)
        result = yield from on_host(at.host, hooks.perform(at, self.platform.context(at.host)))
        now = yield Progress(at, result)
        self.run.record.apply(at.host, results.events(at, result, self.run.record, now["time"]))
        if "facts" in result:
            self.platform.note(at.host, result["facts"])
        return result

    def recall_tests(self) -> Calls[None]:
        """Beside a rollback, which must not wait for the backup host."""
        hosts = hosts_off.acting(self.groups.get("backup", ()))
        if not hosts or not self.run.back_to:
            return
        for due in release_tests.to_recall(self.tiers, members.collected(self.tiers, self.run.facts)):
            request = json.dumps({"do": "recall", **due})
            result = yield Call("app_copy", {"do": "recall", "request": request}, host=hosts[0])
            if result.get("answer", {}).get("unsafe"):
                self.warnings.append(f"{due['app']}: {release_tests.recalled(result['answer'])['note']}")

    # Ending

    def record_as_good(self, host: str) -> Calls[None]:
        for tier in self.run.passed(host):
            answer = Answer((yield on(host, calls.record_as_good(self.run, tier, self.root_of(host)))))
            if not self.run.catalog[tier]["remote"]:
                self.run.record.kept[tier, host] = answer.values.get("release_images")
            if answer.is_error:
                self.problem(results.not_recorded(tier, host, answer.values))

    def report_migrations(self) -> None:
        """A rollback of the release leaves what a migration has done to the data."""
        for app in dict.fromkeys(self.run.record.migrated):
            if not self.run.has_passed(app) and self.run.ends() - {DONE}:
                changed = f"The migration of {app} may have changed the data."
                command = self.reconciler.command(["rollback", app, "--with-data"])
                returns = f" `{command}` returns them to before it." if app in self.run.record.pointed else ""
                self.problem(changed + returns)

    def check_and_unlock(self, outlived: bool) -> Calls[None]:
        if not outlived:
            yield from self.reconciler.conclude()
        records = aftermath.for_lock_host(self.run)
        yield Together([self.clean(host) for host in aftermath.hosts_to_clean(self.run, self.groups)])
        yield from self.unlock("left" if outlived else "released", **records)

    def clean(self, host: str) -> Calls[None]:
        """A failure says nothing against the release, so only a run that was asked to clean fails by it."""
        context = self.platform.context(host)
        answer = Answer((yield aftermath.cleaning(context, host)))
        is_asked = bool(context.variables.get("rollout_cleans"))
        if answer.failed:
            report = self.run.record.problems if is_asked else self.warnings
            report.append(f"Unused images stay on {host}: {answer.message}")
        elif is_asked:
            yield Call("say", {"lines": [f"Images removed from {host}: {len(answer.values['removed'])}."]})

    def unlock(self, state: str = "released", **records: t.Any) -> Calls[None]:
        """If the lock host is lost, people have to be notified above all. The next run takes the lock over."""
        answer = LockAnswer((yield calls.lock(self.run, state, **records)))
        if answer.lost:
            self.warnings.append(f"{self.run.record.rollout['keeper']} cannot be reached, so the lock is not released.")
        elif answer.failed:
            self.problem(f"The lock is not released: {answer.message}")

    def stop_probe(self) -> Calls[None]:
        def read_journal(host: str) -> Calls[None]:
            self.journals[host] = Answer((yield on(host, calls.read_journal(self.root_of(host))))).output

        if not self.run.record.prober:
            return
        away = {*self.run.silent(), *self.run.record.silent}
        witnesses = [host for host in self.run.witnesses() if host in (self.everybody or self.hosts)]
        yield Together([read_journal(host) for host in witnesses if host not in away])
        self.report = yield Call("probe_program", {"do": "stop"})
        if self.report.get("failed"):
            self.problem(f"What users noticed is not known: {self.report['msg']}")

    @property
    def groups(self) -> Values:
        return dict(self.platform.context(self.keeper).variables.get("groups", {}))

    def problem(self, text: str) -> None:
        self.run.record.problems.append(text)

    def root_of(self, host: str) -> str:
        return str(self.platform.context(host).variables["platform_root"])
