# SPDX-License-Identifier: GPL-3.0-or-later
"""Which releases the record fences, and what is left to do on the hosts."""

import dataclasses

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._desired import reconcile
from ansible_collections.novacorrente.platform.plugins.module_utils._desired.model import (
    App,
    Desired,
    Host,
    Member,
    Operation,
    ReleaseSet,
)
from ansible_collections.novacorrente.platform.plugins.module_utils._desired.reconcile import (
    MISSED_RESTORE,
    MISSED_ROLLOUT,
    MOVED,
)

ONE, TWO, THREE = (ReleaseSet(name, dict.fromkeys("ab", name)) for name in ("one", "two", "three"))
WEB = App(["a", "b"], set="two", sets=[TWO, ONE], changed=200)


@pytest.mark.parametrize(
    ("changes", "host", "release", "started", "cause"),
    [
        pytest.param({}, "a", "two", 0, "", id="it should run"),
        pytest.param({}, "a", "", 0, "", id="it has no release"),
        pytest.param({}, "a", "one", 100, MISSED_ROLLOUT, id="a deployment was missed"),
        pytest.param({}, "a", "one", 0, MISSED_ROLLOUT, id="an earlier version has started it"),
        pytest.param({}, "a", "one", 200, "", id="a run has started it since"),
        pytest.param({"set": "one"}, "a", "two", 100, MISSED_ROLLOUT, id="its release was withdrawn"),
        pytest.param({"set": "one"}, "a", "one", 100, "", id="the missed deployment was undone"),
        pytest.param({"coming": [THREE]}, "a", "three", 100, "", id="a rollout has announced it"),
        pytest.param({"epoch": 150}, "a", "two", 100, MISSED_RESTORE, id="a restore was missed"),
        pytest.param({"epoch": 150}, "a", "two", 150, "", id="it was started after the restore"),
        pytest.param({"left": ["c"]}, "c", "two", 100, MOVED, id="it was moved"),
        pytest.param({"left": ["a"], "coming": [THREE]}, "a", "three", 100, "", id="it is moving back"),
        pytest.param({}, "c", "one", 100, "", id="the host was renamed"),
    ],
)
def test_why_a_release_is_fenced(changes, host, release, started, cause):
    assert reconcile.why_fenced(dataclasses.replace(WEB, **changes), host, release, started) == cause
    assert not reconcile.why_fenced(None, host, release, started)


def host(release="two", runs=True, marks=None, **more):
    member = Member(**{"current": release, "running": [release] * runs, "is_up": runs, **more})
    return Host({"web": member}, marks=marks or {})


def restore(phase):
    return {"operations": [Operation("restore", ["restore"], "r", "r", 0, ["redis"], [], ["web"], [], [], phase)]}


HELD = host(runs=False, marks={"web": True})
LIMITED = {"sets": [ReleaseSet("two", {"a": "two", "b": "one"}, pending=["b"])]}
# The changes of the application and of the record, the second host, and the kind and command of each action.
LEFT = {
    "healthy": ({}, {}, host(), []),
    "stopped": ({}, {}, host(runs=False), ["start deploy"]),
    "unhealthy": ({}, {}, host(is_up=False), ["start deploy"]),
    "no member": ({}, {}, Host(), ["start deploy"]),
    "behind and stopped": ({}, {}, host("one", runs=False), ["start deploy"]),
    "behind and running": ({}, {}, host("one"), ["fence deploy"]),
    "moved and running": ({"hosts": ["a"], "left": ["b"]}, {}, host(), ["fence deploy"]),
    "moved and stopped": ({"hosts": ["a"], "left": ["b"]}, {}, host(runs=False), []),
    "a killed switch": ({}, {}, host(switching=True), ["unify deploy"]),
    "a killed deployment": ({"coming": [THREE]}, {}, host("three"), ["unify deploy"]),
    "a killed rollback": ({"coming": [ONE], "returning_to": "one"}, {}, host("one"), ["unify rollback"]),
    "a limited run": (LIMITED, {}, host("one"), ["unify deploy"]),
    "a stale graph": ({}, {"stale": {"neo4j": ["b", "c"]}}, host(), ["rebuild deploy"]),
    "half replaced data": ({}, restore("replacing"), host(runs=False), ["finish restore"]),
    "a restore that still holds": ({}, restore("starting"), HELD, ["finish restore"]),
    "one that died before its hold": ({}, restore("closing"), host(), []),
    "a hold that has ended elsewhere": ({}, {}, host(marks={"web": True}), ["open deploy"]),
    "the hold of a recovery": ({}, {}, host(runs=False, marks={"web": False}), ["resume playbook"]),
}


@pytest.mark.parametrize(("app", "record", "second", "expected"), LEFT.values(), ids=LEFT)
def test_what_is_left_to_do(app, record, second, expected):
    desired = Desired(200, {"web": dataclasses.replace(WEB, **app)}, **record)
    actions = reconcile.reconcile(Desired.of(desired.as_dict()), {"a": host(), "b": second})
    assert [f"{each.kind} {each.command[0]}" for each in actions] == expected
