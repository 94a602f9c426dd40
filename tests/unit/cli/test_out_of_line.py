# SPDX-License-Identifier: GPL-3.0-or-later
"""What `status` says if the hosts differ from the record of what should run."""

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._desired.model import (
    App,
    Desired,
    Operation,
    ReleaseSet,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._health import verdict

PLACED = {name: ["a", "b"] for name in ("web", "blog")}
WORDS = ["restore", "redis", "--only", "a *"]
RESTORE = Operation("restore", WORDS, "r", "r", 0, ["redis"], [], ["web"], [], [], "replacing")
BEHIND = ["web on b has missed a rollout, and still runs.", "To fix that, run `corrente -e prod deploy`."]
UNFINISHED = [
    "The restore of redis has not ended, and the data may be half replaced. It holds web.",
    "To fix that, run `corrente -e prod restore redis --only 'a *'`.",
]


def answer(generation, *operations):
    """That of a host which runs the release of its own copy of the record."""
    release = f"v{generation}"
    app = App(["a", "b"], set=release, sets=[ReleaseSet(release, dict.fromkeys("ab", release))], changed=generation)
    observed = {"members": {"web": {"current": release, "running": [release], "is_up": True}}}
    desired = Desired(generation, {"web": app}, list(operations)).as_dict()
    compared = {"desired": desired, "observed": observed}
    return {"holder": None, "conditions": [], "switching": [], "compared": compared}


@pytest.mark.parametrize(
    ("first", "second", "only", "said"),
    [
        pytest.param(answer(2), answer(2), "", [], id="in line"),
        pytest.param(answer(2), answer(1), "", BEHIND, id="a host has an older copy"),
        pytest.param(answer(2), answer(1), "web", BEHIND, id="of that application"),
        pytest.param(answer(2), answer(1), "blog", [], id="of another one"),
        pytest.param(answer(2), {**answer(1), "compared": {}}, "", [], id="an engine does not answer"),
        pytest.param(answer(2, RESTORE), answer(1), "", UNFINISHED, id="a restore"),
        pytest.param(answer(2, RESTORE), answer(1), "blog", UNFINISHED, id="a restore concerns all"),
    ],
)
def test_the_differences_and_the_command_that_helps(first, second, only, said):
    seen = verdict.Observed(reports={"a": first, "b": second}, placed=PLACED)
    assert verdict.evaluate(seen, lambda words: f"`corrente -e prod {words}`", only).problems == said


@pytest.mark.parametrize(("only", "is_said"), [("", True), ("web", True), ("blog", False)])
def test_a_release_that_is_worse_is_named_with_its_rollback(only, is_said):
    worse = {**answer(2), "worse": {"web": "It errs."}}
    seen = verdict.Observed(reports={"a": worse, "b": worse}, placed=PLACED)
    faults = verdict.evaluate(seen, lambda words: f"`corrente {words}`", only).problems
    assert faults == ["a, b: It errs. `corrente rollback web` rolls it back."] * is_said


def test_a_rollout_that_is_under_way_explains_the_differences():
    seen = verdict.Observed(reports={"a": answer(2), "b": answer(1)}, placed=PLACED, runs=[{"user": "ana"}])
    found = verdict.evaluate(seen, str)
    assert (found.ok, found.notes) == (True, ["A rollout by ana is under way."])


@pytest.mark.parametrize(("second", "is_undeployed"), [(answer(2), True), (answer(1), False)])
def test_an_inventory_that_moves_an_application_only_waits_for_its_deployment(second, is_undeployed):
    found = verdict.evaluate(verdict.Observed(reports={"a": answer(2), "b": second}, placed={"web": ["a"]}), str)
    assert (found.ok, found.is_undeployed) == (False, is_undeployed)
