# SPDX-License-Identifier: GPL-3.0-or-later
"""How the switch of a maintenance page ends, by what the edge's hosts answer."""

import pytest
from simulation import Platform, catalog_of

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.module_cache import LOST
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls.scheduler import Branch, advance
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.engine import Engine
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences.page_switch import PageSwitch

SWITCHED = {"stdout": "switched\n"}


@pytest.mark.parametrize(
    ("on_b", "off", "lacking", "said", "last"),
    [
        (SWITCHED, [], [], "", "notify"),
        ({"stdout": ""}, [], ["b"], "", "_rollout_lock"),
        ({"failed": True, "msg": "Read-only file system"}, [], [], "not switched on b: Read-only", "_rollout_lock"),
        (LOST, [], [], "not switched on b", "_rollout_lock"),
        (None, ["b"], [], "b is off, so it was not switched", "notify"),
    ],
    ids=["both have it", "one needs a release", "one fails", "one is lost", "one is off"],
)
def test_the_lock_is_released_and_only_a_success_is_announced(on_b, off, lacking, said, last):
    platform = Platform(catalog_of("three hosts"), "new")
    run, answers, made = platform.run, {"a": SWITCHED, "b": on_b}, []
    run.off, run.record.rollout = off, {"run": "r1", "keeper": "a", "keeper_root": "/srv/platform"}
    engine = Engine(platform, {"edge": run.catalog["edge"]}, ["a", "b"], "a")
    switch = PageSwitch(engine, "web", True)
    due = list(advance(Branch(engine.proceed([switch.switch, switch.close])), None, None))
    while due:
        branch, call = due.pop(0)
        made.append(call.module)
        due += advance(branch, answers[call.host] if call.command else {}, None)
    told = " ".join([*run.record.findings, *engine.warnings])
    assert (run.record.result["lacking"], made[-1], made.count("_rollout_lock")) == (lacking, last, 1)
    assert said in told and bool(said) == bool(told)
