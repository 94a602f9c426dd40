# SPDX-License-Identifier: GPL-3.0-or-later
"""Random histories of operations keep the promises, and find the faults that are put back."""

import histories
import pytest
from histories import Step
from history_runs import Fault

from ansible_collections.novacorrente.platform.plugins.module_utils._desired import holds
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout import intent, restarts, with_data
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.data_work import DataWork

SEEDS = range(320)
OFF, ON, MIGRATION = Step("off", "c"), Step("on"), Step("release", "migrates")
KNOWN = {
    "a host catches up, then a rollback with data and its undo": [
        *(OFF, MIGRATION, Step("write"), ON, Step("deploy"), Step("data"), Step("write"), Step("undo")),
    ],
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


def a_catch_up_is_a_release(patch):
    real = intent.is_catching_up
    patch.setattr(intent, "is_catching_up", lambda run, tier: real(run, tier) and not run.plan["tiers"][tier]["new"])


def the_graph_is_rebuilt_after_the_gates(patch):
    def flow(self):
        rebuilding = [self.engine.turns_of(self.rebuilds), self.reconciler.note_rebuilt]
        yield from self.engine.proceed([self.first_stage, self.start, *rebuilding, self.open])

    patch.setattr(DataWork, "flow", flow)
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
        [Step("release", fault=Fault("kill", "proven", 1, False)), Step("deploy"), Step("rollback")],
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
