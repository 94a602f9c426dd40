# SPDX-License-Identifier: GPL-3.0-or-later
"""The real modules accept the arguments that the hooks make from the real roles' files."""

import functools
import importlib
import os

import pytest
from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.template import Templar
from hook_calls import take
from templates import LOADER, SECRETS, inventory

from ansible_collections.novacorrente.platform.plugins.module_utils._gate import module as gate
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import ROLES, role_variables
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.inventory.inputs import Inputs
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.record import Record
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.state import Run, selected
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps import hooks, steps

PASSWORDS = (
    "backup_postgresql_password",
    "minio_root_user",
    "minio_root_password",
    "minio_api_secret_key",
    "minio_pipeline_secret_key",
    "mongodb_admin_password",
    "mongodb_api_password",
    "mongodb_applier_password",
    "neo4j_password",
    "neo4j_api_password",
    "neo4j_applier_password",
    "postgresql_admin_password",
    "postgresql_member_password",
    "platform_app_secret",
)
# The steps in which each hook calls a module.
STEPS = {
    "gate": [functools.partial(steps.Gate, phase=phase) for phase in ("preflight", "before", "after", "final")],
    "drain": [steps.Drain],
    "undrain": [steps.Undrain, functools.partial(steps.Undrain, hurried=True)],
    "settle": [steps.Configure],
    "settle_new": [steps.ConfigureNew],
}
ANSWER = {"verdict": "pass", "stdout": "the virtual address", "time": 1.5}


class Specified(Exception):
    """Ends a module when it has named its options."""


def validator_of(name):
    def specify(_module, argument_spec, supports_check_mode=False, **rules):
        raise Specified(ArgumentSpecValidator(argument_spec, **rules))

    module = importlib.import_module(f"ansible_collections.novacorrente.platform.plugins.modules.{name}")
    with pytest.MonkeyPatch.context() as patch, pytest.raises(Specified) as specified:
        patch.setattr(AnsibleModule, "__init__", specify)
        module.main()
    return specified.value.args[0]


def context_of(tier, **changes):
    """That of the tier's first member in the example inventory, with PostgreSQL added. All members are new."""
    groups, hostvars = inventory()
    groups = {**groups, "postgresql": groups["mongodb"]}
    shared = {**SECRETS, **dict.fromkeys(PASSWORDS, "a-long-password"), "groups": groups, **changes}
    shared.update(platform_ca_certificate="certificate")
    hostvars = {host: {**own, **shared} for host, own in hostvars.items()}
    variables = {}
    for role in ("platform", "rollout"):
        variables.update(role_variables(LOADER, os.path.join(ROLES, role)))
    variables.update(hostvars[groups[tier][0]], hostvars=hostvars)
    context = Inputs(variables, Templar(LOADER, variables), LOADER)
    facts = {host: {f"{tier}_release": {"state": "new"}, "edge_passes": ["/"]} for host in hostvars}
    plan = {"tiers": {tier: {"new": [], "baseline": [], "compared": groups[tier][1:], "members": {}}}}
    context.run = Run(selected(context.catalog), facts, Record({"run": "run-0001", "plan": plan}))
    return context


def accepted(step, context):
    """The options of each call of a module, as the module has them."""
    made, result = take(step, context, lambda _call: ANSWER)
    assert not result.get("failed"), result
    found = []
    for call in made:
        if call.module not in ("", "clock"):
            checked = validator_of(call.module).validate(plain(call.arguments))
            assert not checked.error_messages, call.module
            found.append(checked.validated_parameters)
        if call.module.endswith("_gate"):
            gate.question_of(found[-1])
            gate.timing_of(found[-1])
    return found


@pytest.mark.parametrize("tier", hooks.HOOKS)
def test_the_modules_accept_the_calls_of_each_hook(tier):
    context = context_of(tier)
    for name in hooks.HOOKS[tier].keys() & STEPS.keys():
        for step in STEPS[name]:
            assert accepted(step(tier=tier), context), name


def test_the_edge_behind_a_load_balancer():
    context = context_of("edge", edge_load_balancer_networks=["192.0.2.0/24"])
    (drain,) = accepted(steps.Drain(tier="edge"), context)
    assert drain["state"] == "drained" and drain["health_url"] not in drain["other_health_urls"]
    (final,) = accepted(steps.Gate(tier="edge", phase="final"), context)
    assert not final["through"]


@pytest.mark.parametrize("tier", ["redis", "postgresql"])
@pytest.mark.parametrize(("phase", "hands_over"), [("before", True), ("after", False)])
def test_only_the_gate_before_a_turn_expects_a_hand_over(tier, phase, hands_over):
    (options,) = accepted(steps.Gate(tier=tier, phase=phase), context_of(tier))
    assert options["hand_over"] is hands_over


def test_prometheus_accepts_the_question_about_a_canary():
    metrics = {"api": [{"name": "errors", "query": "rate(errors_total[1m])", "success_when": "value < 1"}]}
    context = context_of("api", platform_prometheus_url="https://192.0.2.1:9090", platform_canary_metrics=metrics)
    (options,) = accepted(steps.MeasuredCanary(tier="api", phase="after"), context)
    assert options["up"] == 'up{job="api"}' and options["metrics"]
