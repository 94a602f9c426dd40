# SPDX-License-Identifier: GPL-3.0-or-later
"""The first record of a platform, from files of format version 5."""

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._desired import reconcile
from ansible_collections.novacorrente.platform.plugins.module_utils._desired.model import Desired, Host, Member
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.desired.adoption import adopted


def member(sets, current="", runs=True):
    """Each of the ``sets`` is SET:RELEASE. `<SET` follows if it has caught up, and `!` if it is withdrawn."""
    kept, proven = [], []
    for word in sets.split():
        pair, _sign, before = word.rstrip("!").partition("<")
        kept.append(dict(zip(("set", "release"), pair.split(":"), strict=True)))
        kept[-1].update({"caught_up_from": before} if before else {})
        proven += [] if word.endswith("!") else kept[-1:]
    current = current or proven[0]["release"]
    images = {release: [f"web:{release}"] for release in (current, *(each["release"] for each in kept))}
    return {"current": current, "running": [current] * runs, "proven": proven, "kept": kept, "release_images": images}


BOTH = member("2:y 1:x")
# The members a and b. The sets with their hosts, the set that should run, and the command that status then advises.
PLATFORMS = {
    "alike": (BOTH, BOTH, "2ab 1ab", "2", ""),
    "b has caught up": (BOTH, member("3:y<1 1:x"), "2ab 1ab", "2", ""),
    "b has missed a set": (member("3:z 2:y 1:x"), member("3:z<1 1:x"), "3ab 2a 1ab", "3", ""),
    "a set was recorded on a only": (BOTH, member("1:x", "y"), "2ab 1ab", "2", ""),
    "a withdrawn set": (member("2:y! 1:x"), member("2:y! 1:x"), "2ab! 1ab", "1", ""),
    "b is stopped and has missed a rollout": (BOTH, member("1:x", runs=False), "2a 1ab", "2", "deploy"),
    "b has missed a rollback": (member("2:y! 1:x"), member("2:y 1:x", runs=False), "2ab! 1ab", "1", "deploy"),
    "an interrupted rollback": (member("2:y 1:x", "x"), BOTH, "2ab 1ab", "2", "rollback web"),
    "a rollback was recorded on a only": (member("2:y! 1:x"), member("2:y 1:x", "x"), "2ab! 1ab", "1", ""),
    "an interrupted deployment": (member("2:y 1:x", "z"), BOTH, "2ab 1ab", "2", "deploy"),
    "a limited deployment": (BOTH, member("1:x"), "2ab 1ab", "2", "deploy"),
    "a limited rollback": (member("2:y! 1:x"), BOTH, "2ab! 1ab", "1", "deploy"),
}


def observed(told):
    members = {host: Member(one["current"], one["running"], bool(one["running"])) for host, one in told.items()}
    return {host: Host({"web": one}) for host, one in members.items()}


@pytest.mark.parametrize(("first", "second", "sets", "current", "advice"), PLATFORMS.values(), ids=PLATFORMS)
def test_the_entry_that_is_made_from_the_members(first, second, sets, current, advice):
    told = {"a": first, "b": second}
    app = adopted(told, is_app=True)
    assert [each.name + "".join(sorted(each.releases)) + "!" * each.withdrawn for each in app.sets] == sets.split()
    # As it is written, later than any start.
    app.changed = 100
    fenced = [host for host, one in told.items() if reconcile.why_fenced(app, host, one["current"], 0)]
    assert (app.set, fenced) == (current, [host for host, one in told.items() if not one["running"]])
    actions = reconcile.reconcile(Desired(apps={"web": app}), observed(told))
    assert ", ".join(map(" ".join, reconcile.advice(actions))) == advice
