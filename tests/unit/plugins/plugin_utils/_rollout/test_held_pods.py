# SPDX-License-Identifier: GPL-3.0-or-later
"""The calls by which a restore holds applications on Kubernetes."""

import types

import pytest
from applications import surveyed

from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls.requests import Together
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.desired.reconciler import Reconciler
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.record import Record
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.state import Run
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences.data_work import DataWork

APPS = {
    "shop": {"image": "r/shop:1", "kubernetes": "prod", "port": 8000, "uses": ["mongodb"]},
    "front": {"image": "r/front:1", "hosts": "app", "port": 8000, "routes": ["/"], "uses": ["shop", "mongodb"]},
    "pod": {"image": "r/pod:1", "kubernetes": "prod", "uses": ["mongodb"], "order": 5},
}
GROUPS = {"app": ["a"], "mongodb": ["d"], "ops": ["o"], "edge": ["a"]}


def calls_of(generator):
    for asked in with_answers(generator):
        if isinstance(asked, Together):
            yield from (call for each in asked.generators for call in calls_of(each))
        else:
            yield asked


def with_answers(generator):
    answer = None
    while True:
        try:
            yield generator.send(answer)
        except StopIteration:
            return
        answer = {}


@pytest.mark.parametrize(("off", "acting"), [([], "o"), (["o"], "a")])
def test_pods_are_marked_and_stopped_after_their_callers(off, acting):
    catalog, problems = surveyed(GROUPS, platform_apps=APPS, platform_kubernetes={"prod": {"addresses": ["192.0.2.1"]}})
    run, present = Run(catalog, {}, Record(), off=off), [host for host in "ado" if host not in off]
    context = types.SimpleNamespace(variables={"platform_root": "/srv"})
    reconciler = Reconciler(run, present, lambda _host: context, [])
    engine = types.SimpleNamespace(run=run, everybody=present, reconciler=reconciler)
    calls = list(calls_of(DataWork(engine, types.SimpleNamespace(catalog=catalog), "d").hold(list(APPS), ["front"])))
    marks, stops = calls[: len(present)], calls[len(present) :]
    assert problems == [] and [call.host for call in marks if call.arguments["closes"]] == present
    assert [call.arguments["backends"] for call in marks] == [["app_front"]] * len(present)
    stopped = [(call.arguments.get("tier", "front"), call.host) for call in stops]
    assert stopped == [("pod", acting), ("front", "a"), ("shop", acting)]
