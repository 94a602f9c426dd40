# SPDX-License-Identifier: GPL-3.0-or-later
"""Random histories of operations keep the promises, and find the faults that are put back."""

import histories
import pytest
from histories import Step
from history_runs import Fault
from simulated_playbooks import Stores

from ansible_collections.novacorrente.platform.plugins.module_utils._base import docker
from ansible_collections.novacorrente.platform.plugins.module_utils._desired import holds
from ansible_collections.novacorrente.platform.plugins.module_utils._desired.singletons import TAKEOVER_SECONDS
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup import stores
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.desired import intent
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences import with_data
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences.data_work import DataWork
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences.recovery import Recovery
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences.set_up import SetUp
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.turns import points, restarts
from ansible_collections.novacorrente.platform.programs.watch.fence import Fence

SEEDS = range(320)
OFF, ON, MIGRATION = Step("off", "c"), Step("on"), Step("release", "migrates")
KNOWN = {
    "a host catches up, then a rollback with data and its undo": [
        *(OFF, MIGRATION, Step("write"), ON, Step("deploy"), Step("data"), Step("write"), Step("undo")),
    ],
    "failing backups, the release, and its rollback": [Step("unsaved", "failing"), MIGRATION, Step("data")],
    "a slow point, and its rollback": [Step("unsaved", "slow"), Step("write"), Step("data"), Step("undo")],
    "a migration without a point, and its rollback": [Step("unsaved", "skipped"), Step("write"), Step("data")],
    "a stale teammate": [Step("rollback"), Step("teammate")],
    "a failed migration and a corrected one": [Step("release", "half"), MIGRATION, Step("data")],
    "two releases after one that was given up": [
        *(Step("release", "errs", seed=673), Step("release", "migrates", seed=38094)),
        *(Step("release", "migrates", seed=36415), Step("data")),
    ],
    "a restore after a killed switch": [Step("release", fault=Fault("kill", "active", 0, True)), Step("restore")],
    "a rollback with data is killed while it opens": [
        *(Step("data", fault=Fault("kill", "desired_state", 10, True)), Step("write"), Step("data")),
    ],
    "a host is lost during a rollback with data": [Step("data", fault=Fault("lose", "desired_state", 5, False)), ON],
    "a rollback after a killed one with data": [Step("data", fault=Fault("kill", "novacorrente.tier", 1, True)), Step("rollback")],
    "a member moves off a host that is off": [OFF, Step("place", "web ab"), ON],
    "a bad release while a host is off": [OFF, Step("release", "crashes"), ON],
}


@pytest.mark.parametrize("part", range(8))
def test_random_histories(part):
    assert list(histories.failures(SEEDS[part::8])) == []


@pytest.mark.parametrize("steps", KNOWN.values(), ids=KNOWN)
def test_known_histories(steps):
    with histories.laboratory() as new_world:
        for platform in ("three hosts", "three hosts with a graph"):
            assert not histories.failure_of(new_world, platform, steps)


def test_a_member_whose_release_was_kept_serves_when_its_host_returns():
    with histories.laboratory() as new_world:
        world = new_world("three hosts")
        for step in KNOWN["a bad release while a host is off"]:
            world.take(step)
        assert world.faults() == []


@pytest.mark.parametrize("part", range(2))
def test_random_histories_of_a_singleton(part):
    assert list(histories.failures(range(part, 120, 2), histories.SINGLETON)) == []


LOSS, DEPLOY = Step("off", "a"), Step("deploy")
# Each with the hosts on which the singleton then runs, and the seconds that the runs have waited for one to stop.
MOVES = {
    "a release": ([Step("release")], ["a"], 0),
    "a growth": ([Step("place", "beat abc")], ["a"], 0),
    "its host leaves the group": ([Step("place", "beat bc")], ["b"], 0),
    "a standby is off": ([Step("off", "b"), Step("release")], ["a"], 0),
    "its host is off": ([LOSS], [], 0),
    "its host returns": ([LOSS, ON], ["a"], 0),
    "a deployment moves it": ([LOSS, DEPLOY], ["b"], TAKEOVER_SECONDS),
    "it stays where it was moved": ([LOSS, DEPLOY, ON, DEPLOY], ["b"], TAKEOVER_SECONDS),
    "its one host is replaced": ([Step("place", "beat a"), LOSS, Step("place", "beat c"), ON], ["c"], TAKEOVER_SECONDS),
}


@pytest.mark.parametrize(("steps", "hosts", "seconds"), MOVES.values(), ids=MOVES)
def test_where_a_singleton_runs(steps, hosts, seconds):
    with histories.laboratory() as new_world:
        world = new_world(histories.SINGLETON)
        for step in steps:
            world.take(step)
        assert (world.ticking(), world.waited) == (hosts, seconds)
        assert world.status() == ([] if hosts else [("deploy",)])


def test_the_histories_find_a_singleton_that_a_boot_starts_again(monkeypatch):
    monkeypatch.setattr(Fence, "hold_singletons", lambda _fence, _has_majority: None)
    with histories.laboratory() as new_world:
        assert "runs on ['a', 'b']" in histories.failure_of(new_world, histories.SINGLETON, [LOSS, DEPLOY, ON])


def test_a_singleton_does_not_start_while_its_former_host_cannot_stop_it(monkeypatch):
    def refuse(host, _names):
        if host.name == "a":
            raise docker.EngineError("docker restart failed")
        real(host, _names)

    with histories.laboratory() as new_world:
        world, real = new_world(histories.SINGLETON), histories.Host.docker_restart
        monkeypatch.setattr(histories.Host, "docker_restart", refuse)
        monkeypatch.setattr(histories.Host, "heal", lambda _host: None)
        world.placement["beat"] = "bc"
        problems = world.attempt(DEPLOY, "deploy").run.problems()
        assert world.ticking() == ["a"] and "beat was not started, because it may still run on a" in problems[0]


def a_catch_up_is_a_release(patch):
    real = intent.is_catching_up
    patch.setattr(intent, "is_catching_up", lambda run, tier: real(run, tier) and not run.plan["tiers"][tier]["new"])


def the_graph_is_rebuilt_after_the_gates(patch):
    def phases(self):
        rebuilding = [self.engine.turns_of(self.rebuilds), self.reconciler.note_rebuilt]
        return [self.replace, self.start, *rebuilding, self.open]

    patch.setattr(DataWork, "phases", phases)
    patch.setattr(restarts, "waits_for_rebuild", lambda _run, _name, _host: False)


def each_host_records_the_set_for_itself(patch):
    """The next run then knows a set only from the hosts that have recorded it."""

    def learn(desired, name, hosts, own):
        real(desired, name, hosts, own)
        for one in desired.apps[name].sets if name in desired.apps else ():
            for host in own:
                older = [each["release"] for each in own[host]["proven"] if each["set"] < one.name]
                runs_it = hosts[host].members[name].current == one.releases.get(host)
                if older and runs_it and not any(each["set"] == one.name for each in own[host]["kept"]):
                    one.releases[host] = older[0]

    real = intent.learn
    patch.setattr(intent, "learn", learn)


def the_undo_takes_the_newest_set_of_any_host(patch):
    def sets_now(reported, _desired):
        known = {app: [told for told in hosts.values() if told and told["proven"]] for app, hosts in reported.items()}
        return {app: max(told["proven"][0]["set"] for told in known[app]) for app in known if known[app]}

    patch.setattr(with_data, "sets_now", sets_now)


def the_marks_of_a_returned_host_stay(patch):
    real = holds.remove
    patch.setattr(holds, "remove", lambda root, name, only_recorded: not only_recorded and real(root, name, False))


# A seed that finds each fault, and the history by which it was first known.
PUT_BACK = {
    a_catch_up_is_a_release: (265, [OFF, MIGRATION, ON, Step("deploy"), Step("data")]),
    the_graph_is_rebuilt_after_the_gates: (1, [Step("data"), Step("write"), Step("undo")]),
    each_host_records_the_set_for_itself: (
        304,
        [Step("release", fault=Fault("kill", "proven", 2, False)), Step("deploy"), Step("rollback")],
    ),
    the_undo_takes_the_newest_set_of_any_host: (101, [OFF, Step("rollback"), ON, Step("data"), Step("undo")]),
    the_marks_of_a_returned_host_stay: (
        35,
        [Step("restore", fault=Fault("lose", "novacorrente.tier", 0, False)), Step("restore"), ON],
    ),
}


@pytest.mark.parametrize("put_back", PUT_BACK)
def test_the_histories_find_a_fault_that_is_put_back(monkeypatch, put_back):
    seed, steps = PUT_BACK[put_back]
    with histories.laboratory() as new_world:
        assert not histories.failure_of(new_world, "three hosts with a graph", steps)
        put_back(monkeypatch)
        assert histories.failure_of(new_world, "three hosts with a graph", steps)
        assert seed in SEEDS and histories.try_seed(new_world, seed)


def test_the_histories_find_a_migration_without_its_point(monkeypatch):
    monkeypatch.setattr(points, "has_failed", lambda _answer: False)
    with histories.laboratory() as new_world:
        assert "no recovery point" in histories.failure_of(new_world, "one host", [Step("unsaved", "failing")])


def killed_import(number, after):
    """The calls of the program are db_inspect, db_stage, db_save and db_exchange."""
    return Step("import", fault=Fault("kill", "platform-run", number, after))


IMPORT, UNDO, BROKEN = Step("import"), Step("undo"), Step("import", "breaks")
# Each with the first word of the command that `status` then advises.
IMPORTS = {
    "and its undo": ([IMPORT, Step("write"), UNDO], None),
    "while a host is off, and its undo": ([OFF, IMPORT, Step("write"), UNDO, ON], "deploy"),
    "of a bad dump": ([Step("import", "bad dump")], None),
    "without room for the copy": ([Step("import", "full")], None),
    "whose exchange cannot begin": ([Step("import", "refused")], None),
    "is killed while it loads": ([killed_import(1, True)], None),
    "is killed while it saves": ([killed_import(2, True)], "deploy"),
    "is killed during the exchange": ([killed_import(3, True)], "db"),
    "loses its host in the exchange": ([Step("import", fault=Fault("lose", "platform-run", 3, True)), ON], "db"),
    "breaks, and a deployment follows": ([BROKEN, Step("deploy")], "db"),
    "breaks, and is repeated": ([BROKEN, Step("import", "bad dump"), Step("import", "refused"), IMPORT, UNDO], None),
    "breaks, and a restore follows": ([BROKEN, Step("restore")], None),
    "does not end a restore that has broken": ([Step("restore", "breaks"), IMPORT], "restore"),
}


@pytest.mark.parametrize(("steps", "advised"), IMPORTS.values(), ids=IMPORTS)
def test_an_import(steps, advised):
    with histories.laboratory() as new_world:
        world = new_world("three hosts with a job")
        for step in steps:
            world.take(step)
        assert next((words[0] for words in world.status()), None) == advised
        world.recover()


def test_the_histories_find_an_import_that_leaves_a_writer_running(monkeypatch):
    monkeypatch.setattr(Stores, "users", lambda *_given: [])
    with histories.laboratory() as new_world:
        assert "in neither state" in histories.failure_of(new_world, "three hosts with a job", [IMPORT])


def test_random_histories_with_a_first_deployment_a_growth_or_a_recovery():
    assert list(histories.failures(range(24), histories.LIVES)) == []


ONE, GRAPH = "one host", "three hosts with a graph"
FIRST, GROW, DISASTER, RECOVERY, WRITE = map(Step, ("first", "grow", "loss", "recovery", "write"))


def struck(name, kind, word, number=0, after=False):
    return Step(name, fault=Fault(kind, word, number, after))


# The data are back, and visitors write to them, when the recovery is killed.
ALMOST = [DISASTER, struck("recovery", "kill", "proven", 2), WRITE]
LIVES = {
    "a whole life": (ONE + histories.EMPTY, [FIRST, WRITE, GROW, MIGRATION, WRITE, DISASTER, RECOVERY, MIGRATION]),
    "a first set-up fails": (GRAPH + histories.EMPTY, [struck("first", "fail", "tasks hosts")]),
    "a new host is lost during its set-up": (ONE, [struck("grow", "lose", "tasks hosts", 1), WRITE]),
    "a deployment before the data are back": (ONE, [DISASTER, struck("recovery", "kill", "chown"), DEPLOY]),
    "the restore of a recovery breaks": (GRAPH, [DISASTER, Step("recovery", "breaks"), DEPLOY]),
    "a second loss during the recovery": (ONE, [*ALMOST, DISASTER]),
    "a repeated recovery gets no list of members": (ONE, [*ALMOST, struck("recovery", "drop", "ls -d", 1)]),
    "a repeated recovery cannot read its notes": (ONE, [*ALMOST, struck("recovery", "drop", "recovery.json", 1)]),
    "the removal of the notes gets no answer": (ONE, [DISASTER, struck("recovery", "drop", "grep -qs", after=True)]),
}


@pytest.mark.parametrize(("platform", "steps"), LIVES.values(), ids=LIVES)
def test_known_lives(platform, steps):
    with histories.laboratory() as new_world:
        assert not histories.failure_of(new_world, platform, steps)


def nothing(*_given):
    yield from ()


def forgetting(recovery):
    return lambda found, running, _before, *more: recovery(found, running, {}, *more)


@pytest.mark.parametrize(
    ("owner", "name", "faulty", "steps", "broken"),
    [
        (Recovery, "hold_by_marks", nothing, [DISASTER], "before its data are back"),
        (stores, "recovery", forgetting(stores.recovery), ALMOST, "replaced data that were back"),
        (SetUp, "changed", [], [GROW], "Docker engine does not answer"),
        (SetUp, "remove_leftovers", nothing, [GROW, Step("place", "web ab")], "was moved off this host"),
    ],
    ids=["no hold", "the notes are forgotten", "no set-up", "no removal"],
)
def test_the_lives_find_a_fault_in_the_sequences(monkeypatch, owner, name, faulty, steps, broken):
    with histories.laboratory() as new_world:
        new_world(ONE)
        monkeypatch.setattr(owner, name, faulty)
        assert broken in histories.failure_of(new_world, ONE, steps)
