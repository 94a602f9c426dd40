# SPDX-License-Identifier: GPL-3.0-or-later
"""Typed calls give the drivers plain arguments, and the types agree with what they describe."""

import dataclasses
import pathlib
import re
import typing as t

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils import _rollout
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import spec, tier
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls import answers, kinds
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls.requests import Call, ask, on

# The files that may name the alias Values, because they decode JSON or read Ansible's variables.
DECODING = "calls/answers calls/requests model planning/members planning/plan run/place steps/steps"
READING = "inventory/(deployed|inputs|roles|staging|variables|watched_routes) run/state steps/context"


def test_the_type_of_an_application_has_the_keys_that_are_read_and_derived():
    app, problems = spec.parse("web", {"image": "r/web:1", "hosts": "app", "port": 80})
    sized = tier.at_size(app, next(iter(tier.MEMORY_MIB)))
    assert not problems and spec.KEYS.keys() <= app.keys()
    assert t.get_type_hints(spec.Application).keys() == sized.keys()


def test_only_code_that_decodes_names_the_alias_of_any():
    root, allowed = pathlib.Path(_rollout.__file__).parent, f"{DECODING} {READING}".replace(" ", "|")
    naming = [path for path in root.rglob("*.py") if re.search(r"\bValues\b", path.read_text())]
    assert [path for path in naming if not re.fullmatch(allowed, str(path.relative_to(root).with_suffix("")))] == []


@pytest.mark.parametrize(
    ("call", "module", "arguments"),
    [
        (kinds.Command("true"), "", {}),
        (kinds.Say(lines=["a"]), "say", {"lines": ["a"]}),
        (kinds.Say(lines=[], plain=True), "say", {"lines": [], "plain": True}),
        (kinds.Repair(root="/", names=[]), "_journal", {"state": "repaired", "root": "/", "names": []}),
        (kinds.TakeLock(lock_hosts={"a": "/"}), "_rollout_lock", {"state": "taken", "lock_hosts": {"a": "/"}}),
        (
            kinds.StageRelease(tier="web", root="/", options={"images": []}, restarted_since=0),
            "release",
            {"state": "staged", "tier": "web", "root": "/", "images": [], "restarted_since": 0},
        ),
    ],
)
def test_a_call_sends_its_fields_unless_they_have_their_default(call, module, arguments):
    placed = on("a", call)
    assert isinstance(placed, Call) and (placed.module, placed.arguments, placed.host) == (module, arguments, "a")
    with pytest.raises(dataclasses.FrozenInstanceError):
        placed.host = "b"


def test_an_answer_is_decoded_by_the_kind_of_its_call():
    asking = ask(kinds.TakeLock(lock_hosts={}))
    next(asking)
    with pytest.raises(StopIteration) as ended:
        asking.send({"run": "r", "since": 0, "taken_over": {"run": "dead"}, "msg": "hello", "unknown": 1})
    answer = ended.value.value
    assert isinstance(answer, answers.LockAnswer) and answer.held and answer.taken_over is True
    assert (answer.run, answer.message, answer.deployed, answer.failed) == ("r", "hello", {}, False)
