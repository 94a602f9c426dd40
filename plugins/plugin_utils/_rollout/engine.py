# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a sequence of phases, and has those that lock, stage, plan and roll. sequences/deployment.py lists them.

The engine does no I/O. It gives the next call, and takes its answer. Work that only Ansible can do is handed over:
the run's record then says where the sequence stands, and the next process goes on from there.
"""

from __future__ import annotations

import dataclasses
import json
import types
import typing as t

from .._apps.tier import ROLE
from .._base import hosts_off
from .._base.playbook_options import names_in
from .._host.fingerprints import Unchanged
from .calls import kinds
from .calls.answers import Answer, LockAnswer
from .calls.requests import Calls, Planned, Progress, Together, ask, on, on_host
from .desired import intent
from .desired.reconciler import Reconciler
from .lock.checkout import undeployed
from .model import PROBE, Entry, HostStep, Json, Plan, Turn, outside_turns
from .planning import maintenance, members, objections, release_tests, rollback, singletons
from .run import aftermath
from .run.place import Tasks, Work
from .run.state import DONE, UNCLEAR, Run
from .run.survey import Survey
from .steps import calls, hooks, results
from .steps.calls import Call
from .steps.context import Context, Settings, settings_of
from .steps.steps import Step
from .turns import by_ansible, points, release, restarts, turns
from .turns.parallel import Turns
from .turns.release import Taker

# A phase makes calls, or only decides. It returns the work that has to be done before the next one begins.
Phase = t.Callable[[], Calls[t.Sequence[Work] | None] | t.Sequence[Work]]
# How many releases may wait on a host while it checks that of the edge.
STAGED_AHEAD = 8


def at_once(generators: t.Sequence[Calls[None]]) -> Calls[None]:
    if len(generators) == 1:
        yield from generators[0]
    else:
        yield Together(generators)


class Platform(t.Protocol):
    """Provides what the engine reads of the inventory. It adds to the record of ``run``."""

    @property
    def run(self) -> Run: ...

    def context(self, host: str) -> Context: ...

    def staging(self, tier: str, host: str) -> t.Sequence[Call]:
        """Returns the call that stages a member, and those that check the release then."""

    def note(self, host: str, facts: Json) -> None:
        """Adds to the facts of a host."""

    def left_open(self, host: str) -> bool | None:
        """Tells whether a dead rollout has left temporary changes there. None if the host has to be asked."""

    def refused_options(self) -> list[str]:
        """Says what is wrong with the options that the run was given."""

    def survey(self) -> Survey: ...

    def unchanged(self) -> Unchanged:
        """Compares the fingerprints of the inventory with those on the hosts."""

    def plan(self, *objections: str) -> Plan:
        """Makes the plan. The ``objections`` refuse it, beside those that it finds itself."""

    def relatives(self) -> Json:
        """Returns the keys `relatives`, `orders` and `sharing` of the record."""


@dataclasses.dataclass
class Engine:
    """Updates the ``tiers`` on their ``hosts``. ``keeper`` has the lock, maybe with further ``lock_hosts``."""

    platform: Platform
    tiers: t.Mapping[str, Entry]
    hosts: t.Sequence[str]
    keeper: str
    probes: bool = True
    in_parallel: bool = True
    lock_hosts: t.Sequence[str] = ()
    # All hosts of the platform that the run may use. By default ``hosts``.
    everybody: t.Sequence[str] = ()
    # Whether the users and settings of clusters whose members stay are compared with the inventory too.
    compares_all: bool = False
    # The hosts that have left Ansible's play after a failure. Nothing is staged there, so the plan refuses.
    gone: t.Container[str] = ()
    # Whether roles stage all members, so that Ansible shows the differences.
    shows_differences: bool = False
    # For the report: the end of each host's journal, what visitors got from each edge, and what the probe has measured.
    journals: dict[str, str] = dataclasses.field(default_factory=dict)
    visitors: list[Json] = dataclasses.field(default_factory=list)
    report: Json = dataclasses.field(default_factory=dict)
    warnings: list[str] = dataclasses.field(default_factory=list)

    def __post_init__(self) -> None:
        self.everybody = self.everybody or self.hosts

    @property
    def run(self) -> Run:
        return self.platform.run

    @property
    def reconciler(self) -> Reconciler:
        return Reconciler(self.run, self.everybody, self.platform.context, self.warnings)

    # The sequence

    def proceed(self, phases: t.Sequence[Phase]) -> Calls[None]:
        """Goes through the phases from where the run stands. It returns early when it has handed work to Ansible."""
        record = self.run.record
        place = record.place
        place.handed = []
        while not record.findings and (place.waiting or place.phases < len(phases)):
            if not place.waiting:
                place.phases += 1
                begun = phases[place.phases - 1]()
                work = (yield from begun) if isinstance(begun, types.GeneratorType) else begun
                place.waiting = list(t.cast(t.Sequence[Work] | None, work) or ())
            elif isinstance(due := place.waiting[0], list) and not all(turns.is_due(self.run, turn) for turn in due):
                del place.waiting[0]
            elif place.hand_over():
                return
            elif isinstance(due, list):
                del place.waiting[0]
                yield from self.take_together(due)
        place.phases, place.waiting = 0, []

    def end(self, *problems: str) -> None:
        """Leaves out the remaining phases of a run that has failed."""
        self.run.record.problems += problems
        self.run.record.ending = self.run.ending({})

    def end_if_failed(self) -> Calls[None]:
        """Releases the lock of a run that has failed before it has changed a member. Nobody is notified."""
        if not self.run.succeeded():
            if self.run.has_lock:
                yield from self.unlock(**aftermath.for_lock_host(self.run))
            self.end()

    def abort(self) -> Calls[None]:
        """Undoes the temporary changes after an interruption, and releases the lock."""
        if not self.run.has_lock:
            return
        # Without the lock, what is drained belongs to another rollout.
        if (yield from ask(calls.lock(self.run, "renewed"))).held:
            yield Together([self.repair(host, is_open=True) for host in self.hosts])
            summary = aftermath.for_lock_host(self.run).get("summary", {})
            yield from self.unlock(summary={**summary, "outcome": "interrupted"})

    # The phases

    def check_options(self) -> list[Work]:
        if refused := self.platform.refused_options():
            self.end(*refused)
        return []

    def open(self, deploys: bool = False) -> Calls[None]:
        """Takes the lock, and undoes what a dead rollout has left. The run ends if either fails."""
        lock = yield from ask(kinds.TakeLock(lock_hosts=self.lock_roots(), host=self.keeper))
        if not lock.held:
            self.end(results.without_lock(self.keeper, lock.values))
            return
        self.note_lock(lock)
        generators = [self.admit(lock.deployed)] if deploys else []
        generators += [self.admit_renewal(lock.deployed)] if self.run.apart else []
        for host in self.everybody:
            # What validation saw is old if a rollout has died since.
            generators.append(self.repair(host, lock.taken_over or self.platform.left_open(host)))
        yield Together(generators)
        if self.run.succeeded():
            yield from self.reconciler.load(lock.desired)
            self.run.record.deploys_all = deploys and self.tiers.keys() == self.run.catalog.keys()
        yield from self.end_if_failed()

    def planning(self) -> list[Phase]:
        """Lists the phases that lead from staged releases to a plan."""
        return [self.test_releases, self.ask_hooks, *self.deciding()]

    def deciding(self) -> list[Phase]:
        """Plans, and tries what can be tried without a change."""
        return [self.decide, self.turns_of(turns.dry_runs)]

    def rolling(self) -> list[Phase]:
        """Lists the phases that update the members. After a failure they begin nothing more, and roll back."""
        after_failure = map(self.turns_of, (turns.restaging, turns.restaged, turns.backward))
        rebuilding = [self.turns_of(self.rebuilds), self.reconciler.note_rebuilt]
        before: list[Phase] = [self.require_probe, self.announce, self.move_singletons, *rebuilding]
        return [*before, self.forward, *after_failure, self.turns_of(restarts.stops)]

    def resume(self) -> Calls[None]:
        """Ends the holds of the applications that a deployment has started."""
        if not self.run.dry and self.run.succeeded():
            asked = names_in(self.settings.get("resume_apps"))
            yield from self.reconciler.open_site(resumed=restarts.to_resume(self.run, asked))

    def maintaining(self) -> list[Phase]:
        """Takes one host at a time through its maintenance, in place of `rolling`."""
        return [self.require_probe, self.turns_of(maintenance.host_turns)]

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
        keeper = lock.keeper or self.keeper
        kept = {"keeper": keeper, "keeper_root": self.root_of(keeper), "lock_hosts": self.lock_roots()}
        named = {"run": lock.run, "started": lock.since, "taken_over": lock.taken_over}
        self.run.record.rollout, self.run.record.has_lock = {**named, **kept}, True

    def lock_roots(self) -> dict[str, str]:
        return {host: self.root_of(host) for host in self.lock_hosts or [self.keeper]}

    def admit(self, deployed: Json) -> Calls[None]:
        """Checks the checkout, and records it before any change, since a killed run may leave some of it deployed."""
        admitted = yield from ask(kinds.AdmitCheckout(deployed=deployed))
        if self.run.dry:
            self.warnings += filter(None, [admitted.refusal])
            return
        self.run.record.admitted.update(admitted.values)
        answer: Answer = admitted
        if admitted.checkout is not None:
            checkout = dict(admitted.checkout)
            if self.tiers.keys() != self.run.catalog.keys():
                checkout["settings"] = deployed.get("settings", "")
            answer = yield from ask(calls.lock(self.run, "renewed", checkout=checkout))
        if admitted.refusal or answer.failed or answer.refused:
            self.problem(admitted.refusal or answer.message)

    def admit_renewal(self, deployed: Json) -> Calls[None]:
        """Refuses a checkout from which the services would get old or undeployed settings. Images do not count."""
        settings = {key: value for key, value in deployed.items() if key not in ("outdated", "update")}
        admitted = yield from ask(kinds.AdmitCheckout(deployed=settings))
        if refusal := admitted.refusal or undeployed(deployed, admitted.checkout):
            self.problem(refusal)

    def repair(self, host: str, is_open: bool | None) -> Calls[None]:
        """Undoes what a dead rollout has left. A host that does not answer is left to the plan."""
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

    def stage(self) -> Calls[list[Work]]:
        """Stages the tiers that have changed. Ansible stages those whose role has tasks of its own."""
        record, survey = self.run.record, self.platform.survey()
        due = [tier for tier in self.tiers if tier not in record.unchanged.tiers]
        by_role = [tier for tier in due if self.needs_role(tier, survey)]
        # Staging forgets what a member would roll back to, and another rollout may need that by now.
        if due and record.place.has_handed and self.run.has_lock and not self.run.dry:
            lock = yield from ask(calls.lock(self.run, "renewed"))
            if not lock.held and not lock.lost:
                self.end(lock.message)
                return []
        reading = []
        for host in [host for host in self.hosts if host not in self.gone]:
            own = [tier for tier in due if tier not in by_role]
            # A host stages one release at a time, and checks the edge's in containers. Others are rendered meanwhile.
            edges = [tier for tier in own if self.tiers[tier]["kind"] == "edge" and not survey.is_first]
            waiting = iter([tier for tier in own if tier not in edges])
            reading += [self.read_members(host, edges, self.staging)] if edges else []
            reading += [self.read_members(host, waiting, self.staging) for _lane in range(STAGED_AHEAD if edges else 2)]
        # The probe starts meanwhile, if all that it will ask for is served already.
        if due and not by_role and all(map(survey.has_member, due)):
            reading.append(self.start_probe_early())
        yield Together(reading)
        handed: dict[str, list[Json]] = {}
        for tier in by_role:
            for host in self.run.present(tier):
                handed.setdefault(host, []).append(release.step(Step, self.tiers[tier]).as_dict())
        return [Tasks("stage", list(handed), f"Staging {', '.join(by_role)}", {"steps": handed})] if handed else []

    def needs_role(self, tier: str, survey: Survey) -> bool:
        """Tells whether a tier is staged by its role. A service's release depends on what its hosts have."""
        entry = self.tiers[tier]
        is_known = bool(entry["calls"]) and survey.members.keys() >= set(self.run.present(tier))
        return self.shows_differences or not (entry["role"] == ROLE or is_known)

    def staging(self, tier: str, host: str) -> t.Sequence[Call]:
        made = self.platform.staging(tier, host)
        # A dry run has not pulled the image that the further calls check.
        return [dataclasses.replace(made[0], dry=True)] if self.run.dry else made

    def reading(self, tier: str, host: str) -> Call:
        """Asks what a member runs and has run."""
        if self.run.catalog[tier]["remote"]:
            return kinds.ClusterRelease(state="reported", tier=tier, host=host)
        return kinds.ReportRelease(tier=tier, root=self.root_of(host), host=host)

    def read_releases(self) -> Calls[None]:
        def reading(tier: str, host: str) -> list[Call]:
            return [self.reading(tier, host)]

        yield Together([self.read_members(host, list(self.tiers), reading) for host in self.hosts])

    def recall(self) -> Calls[None]:
        """Chooses the release that each member is rolled back to."""
        yield Together([self.read_releases(), self.start_probe_early()])
        reported = self.platform.context(self.keeper).reported
        asked = self.flag("rollback_failed_only"), str(self.settings.get("rollback_to") or "")
        chosen, named = rollback.choose(reported, self.run.desired, *asked)
        self.run.record.rollout.update(named)
        for host in self.hosts:
            self.platform.note(host, rollback.member_facts(self.tiers, reported, self.run.desired, chosen, host))

    def recall_restarts(self) -> Calls[None]:
        """Takes each member of a host that has maintenance due for one that restarts."""
        yield from self.read_releases()
        for host in self.hosts:
            self.platform.note(host, maintenance.restart_facts(self.run, host))

    def read_members(
        self,
        host: str,
        tiers: t.Iterable[str],
        calls_of: t.Callable[[str, str], t.Sequence[Call]],
    ) -> Calls[None]:
        """Notes what each member answers. One without an answer has no state, so the plan refuses."""
        for tier in tiers:
            if host not in self.tiers[tier]["hosts"]:
                continue
            answer = Answer((yield from on_host(host, results.first_unless_failed(calls_of, tier, host))))
            if answer.lost:
                return
            if answer.failed:
                self.problem(f"{tier} on {host}: {answer.message}")
            self.platform.note(host, {f"{self.tiers[tier]['prefix']}_release": answer.values})

    def test_releases(self) -> list[Work]:
        """Tests the releases that require it on a copy of the data, or reads the result."""
        if not any(entry["update"]["tested"] for entry in self.tiers.values()):
            return []
        due = release_tests.due(self.tiers, self.platform.context(self.keeper).reported)
        return [Tasks("release_tests", self.everybody, "Testing the release", {"due": due})] if due else []

    def ask_hooks(self) -> list[Work]:
        """Hands over the plan's questions that have task files: the gate of a cluster, and who leads."""
        own = by_ansible.questions(self.tiers, self.platform.context(self.keeper).reported)
        return [Tasks("ask_hooks", list(own), "Checking the clusters that will change", {"steps": own})] if own else []

    def decide(self) -> Calls[None]:
        """Asks the gates, and makes the plan."""

        def ask_on(host: str, asked: t.Iterable[Step]) -> Calls[None]:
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
        yield Together([ask_on(host, asked) for host, asked in questions.items()])
        plan = record.rollout["plan"] = self.platform.plan()
        context = self.platform.context(self.keeper)
        resumed, overwrites = names_in(self.settings.get("resume_apps")), context.flag("deploy_overwrite")
        if refused := objections.against(self.run, context.origin, resumed, overwrites):
            plan = record.rollout["plan"] = self.platform.plan(*refused)
        intent.mark_members_behind(plan, self.run)
        plan = record.rollout["plan"] = singletons.with_moves(plan, self.run, self.tiers)
        if plan["changes"]:
            record.apply("", self.platform.relatives())
        record.watcher = turns.prober(self.run, self.hosts) if self.probes else ""
        yield Planned(plan)

    # Rolling

    def start_probe_early(self) -> Calls[None]:
        """Starts it before the plan shows whether it is needed. Only on the controller can it be discarded then."""
        if self.settings.get("probe_host", "localhost") == "localhost":
            yield from self.start_probe()

    def start_probe(self) -> Calls[None]:
        """Starts it unless it runs. Nothing reads its measurements until `require_probe` has named a prober."""
        record = self.run.record
        if self.probes and not self.run.dry and not record.prober and record.probe_failure is None:
            started = yield from ask(kinds.Probe(do="start"))
            record.probe_failure = started.message if started.failed else ""

    def require_probe(self) -> Calls[None]:
        """Lets no running member change unless the probe watches."""
        record = self.run.record
        if not record.watcher or record.prober or self.run.stopped():
            return
        yield from self.start_probe()
        if record.probe_failure:
            advice = "Fix that, or do without the probe by rollout_probe: false."
            self.problem(f"The probe did not start, so nothing was rolled: {record.probe_failure}\n{advice}")
            record.outcomes[PROBE, record.watcher] = UNCLEAR
        else:
            record.prober = record.watcher
            yield kinds.Probe(do="baseline")

    def announce(self) -> Calls[None]:
        """Writes the record of what should run, before the first change."""
        run = self.run
        if run.dry or not run.has_lock:
            return
        if not run.apart:
            run.record.checked = [tier for tier in self.tiers if tier not in run.record.unchanged.alone]
        if not run.stopped():
            intention = aftermath.intention(run)
            notes = {"intention": intention} if intention else {}
            yield from self.reconciler.announce(points.attempting(run), **notes)

    def move_singletons(self) -> Calls[t.Sequence[Turns]]:
        if not self.run.has_lock:
            return []
        return (yield from singletons.move(self.reconciler, self.tiers))

    def rebuilds(self, run: Run) -> list[Turn]:
        """Returns the turns that rebuild what a host has missed. Only a deployment does that."""
        is_due = not (run.stopped() or run.dry or run.apart or run.back_to)
        return restarts.rebuilds(run, restarts.needed_by_plan(run)) if is_due else []

    def forward(self) -> list[Turns]:
        """Returns the turns of the plan. New certificates are no reason to bring users and indexes up to date."""
        return turns.forward(self.run, not self.run.apart, self.in_parallel, self.compares_all)

    def turns_of(self, find: t.Callable[[Run], t.Sequence[Turn]]) -> Phase:
        """Makes a phase whose turns come one after another."""
        return lambda: [[turn] for turn in find(self.run)]

    def take_together(self, together: Turns) -> Calls[None]:
        by_tier: dict[str, list[Turn]] = {}
        for turn in together:
            by_tier.setdefault(turn.tier, []).append(turn)
        yield from at_once([self.take_in_order(own) for own in by_tier.values()])

    def take_in_order(self, own: t.Sequence[Turn]) -> Calls[None]:
        """Takes turns until one has failed. `Run.stopped` would take a turn that is under way for lost."""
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

    def perform(self, at: HostStep) -> Calls[Json]:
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
        """Warns if the test of a release has found its rollback unsafe. The rollback does not wait for that."""
        hosts = hosts_off.acting(self.groups.get("backup", ()))
        if not hosts or not self.run.back_to:
            return
        for due in release_tests.to_recall(self.tiers, members.collected(self.tiers, self.run.facts)):
            request = json.dumps({"do": "recall", **due})
            test = (yield from ask(kinds.RecallTest(request=request, host=hosts[0]))).answer
            if test.get("unsafe"):
                self.warnings.append(f"{due['app']}: {release_tests.recalled(test)['note']}")

    # Ending

    def record_as_good(self, host: str) -> Calls[None]:
        for tier in self.run.passed(host):
            answer = Answer((yield on(host, calls.record_as_good(self.run, tier, self.root_of(host)))))
            if not self.run.catalog[tier]["remote"]:
                self.run.record.kept[tier, host] = answer.values.get("release_images")
            if answer.is_error:
                self.problem(results.not_recorded(tier, host, answer.values))

    def report_migrations(self) -> None:
        """Says what the migrations of a failed run have done to the data, and what it costs to undo that."""
        record = self.run.record
        for app, stores in record.locked_out.items():
            cause = f"The migration of {app} could not log in to {', '.join(stores)}, so it has changed nothing there."
            self.problem(f"{cause} Correct its user, password or database name, and deploy again.")
        for app in dict.fromkeys(record.migrated):
            if not self.run.has_passed(app) and self.run.ends() - {DONE}:
                sentences = [f"The migration of {app} may have changed the data."]
                if app in record.pointed:
                    command = self.reconciler.command(["rollback", app, "--with-data"])
                    sentences.append(f"If the old release fails on them, `{command}` returns them to before it.")
                    sentences.append(points.cost_of_return(record.sharing[app]["apps"]))
                self.problem(" ".join(sentences))

    def check_and_unlock(self, outlived: bool) -> Calls[None]:
        if not outlived:
            yield from self.reconciler.conclude()
        records = aftermath.for_lock_host(self.run)
        yield Together([self.clean(host) for host in aftermath.hosts_to_clean(self.run, self.groups)])
        yield from self.unlock("left" if outlived else "released", **records)

    def clean(self, host: str) -> Calls[None]:
        """Removes unused images. Only a run that was asked to clean fails if that does."""
        context = self.platform.context(host)
        answer = yield from ask(aftermath.cleaning(context, host))
        is_asked = bool(settings_of(context).get("rollout_cleans"))
        if answer.failed:
            report = self.run.record.problems if is_asked else self.warnings
            report.append(f"Unused images stay on {host}: {answer.message}")
        elif is_asked:
            yield kinds.Say(lines=[f"Images removed from {host}: {len(answer.removed)}."])

    def unlock(self, state: str = "released", **records: t.Unpack[kinds.LockNotes]) -> Calls[None]:
        """Releases the lock. If its host is lost, the run still notifies people, and the next one takes over."""
        answer = yield from ask(calls.lock(self.run, state, **records))
        if answer.lost:
            self.warnings.append(f"{self.run.record.rollout['keeper']} cannot be reached, so the lock is not released.")
        elif answer.failed:
            self.problem(f"The lock is not released: {answer.message}")

    def stop_probe(self) -> Calls[None]:
        def read_journal(host: str) -> Calls[None]:
            self.journals[host] = Answer((yield on(host, calls.read_journal(self.root_of(host))))).output

        def count_visitors(host: str) -> Calls[None]:
            since = kinds.PagesArguments(since=self.run.rollout["started"])
            answer = yield from ask(kinds.Pages(state="counted", root=self.root_of(host), details=since, host=host))
            self.visitors += filter(None, [answer.result.get("observed")])

        if not self.run.record.prober:
            return
        away = {*self.run.silent(), *self.run.record.silent}
        witnesses = [host for host in self.run.witnesses() if host in self.everybody and host not in away]
        edges = [host for host in self.run.edges() if host in witnesses]
        yield Together([*map(read_journal, witnesses), *map(count_visitors, edges)])
        answer = yield from ask(kinds.Probe(do="stop"))
        if answer.failed:
            self.problem(f"What users noticed is not known: {answer.message}")
        else:
            self.report = answer.values

    @property
    def settings(self) -> Settings:
        return settings_of(self.platform.context(self.keeper))

    @property
    def groups(self) -> t.Mapping[str, list[str]]:
        return self.settings.get("groups", {})

    @property
    def only(self) -> str:
        """Returns the one tier that the run is about, if there is one."""
        return str(self.settings.get("rollout_only") or "")

    def flag(self, name: str) -> bool:
        return self.platform.context(self.keeper).flag(name)

    def problem(self, text: str) -> None:
        self.run.record.problems.append(text)

    def root_of(self, host: str) -> str:
        return settings_of(self.platform.context(host))["platform_root"]
