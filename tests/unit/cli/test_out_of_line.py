# SPDX-License-Identifier: GPL-3.0-or-later
"""What `status` says if the hosts differ from the record of what should run."""

import types
from unittest import mock

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._desired.model import (
    App,
    Desired,
    Operation,
    ReleaseSet,
)
from corrente import conditions

TIERS = {name: types.SimpleNamespace(name=name, hosts=["a", "b"]) for name in ("web", "blog")}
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
    compared = {"desired": desired, "observed": observed, "in_line": not operations}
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
def test_the_differences_and_the_command_that_helps(monkeypatch, first, second, only, said):
    monkeypatch.setattr(conditions, "layout_of", lambda _project: types.SimpleNamespace(tiers=TIERS))
    project = mock.Mock(command=lambda words: f"`corrente -e prod {words}`")
    assert conditions.evaluate(project, {"a": first, "b": second}, [TIERS[only]] if only else None)[0] == said


@pytest.mark.parametrize(("only", "is_said"), [("", True), ("web", True), ("blog", False)])
def test_a_release_that_is_worse_is_named_with_its_rollback(only, is_said):
    project, worse = mock.Mock(command=lambda words: f"`corrente {words}`"), {**answer(2), "worse": {"web": "It errs."}}
    faults = conditions.evaluate(project, {"a": worse, "b": worse, "c": answer(2)}, [TIERS[only]] if only else None)[0]
    assert faults == ["a, b: It errs. `corrente rollback web` rolls it back."] * is_said
