# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes one step of a tier outside a rollout, and answers its calls as a test says."""

from cluster_simulation import ClusterPlatform, catalog_of

from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.model import outside_turns
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps import hooks


def context_of(tier, staged=None, **role_values):
    """That of the first member. ``staged`` has the tier's hosts, with what staging has said of each."""
    catalog = catalog_of(tier)
    if staged:
        catalog = {**catalog, tier: {**catalog[tier], "hosts": list(staged)}}
    platform = ClusterPlatform(tier, catalog, "new")
    for host, told in (staged or {}).items():
        platform.note(host, {f"{tier}_release": told})
    context = platform.context(catalog[tier]["hosts"][0])
    context.role_values.update(role_values)
    return context


def take(step, context, answer=lambda _call: {}):
    """Returns the calls and the step's result."""
    generator, made = hooks.perform(outside_turns(step, context.host), context), []
    try:
        made.append(next(generator))
        while True:
            made.append(generator.send(answer(made[-1])))
    except StopIteration as ended:
        return made, ended.value


def in_order(*answers):
    """For `take`. Further calls succeed."""
    left = iter(answers)
    return lambda _call: next(left, {})
