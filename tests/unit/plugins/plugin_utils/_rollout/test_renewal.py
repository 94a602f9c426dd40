# SPDX-License-Identifier: GPL-3.0-or-later
"""A renewal of certificates applies no settings that a deployment of all tiers has not applied."""

import pytest
import simulation

from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout import engine


def run_with(settings, step, tiers=slice(None)):
    """Runs a step of the engine from a checkout with these settings, after a deployment of the settings `old`."""
    world = simulation.World(simulation.catalog_of("one host"), [])
    platform, attempt = simulation.Platform(world.catalog, "new"), simulation.Attempt(world, 0)
    own = engine.Engine(platform, dict(list(platform.tiers.items())[tiers]), platform.hosts, platform.hosts[0])
    attempt.drive(own.open())
    world.on_checkout = lambda _host, _dry, deployed: {"checkout": {"settings": settings}}
    attempt.drive(step(own, {"settings": "old"}))
    return platform.run.problems(), list(filter(None, (call.arguments.get("checkout") for call in attempt.made)))


def test_undeployed_settings_are_refused():
    assert run_with("old", engine.Engine.admit_renewal) == ([], [])
    (problem,), recorded = run_with("new", engine.Engine.admit_renewal)
    assert "Run `corrente deploy`" in problem and not recorded


@pytest.mark.parametrize(("tiers", "recorded"), [(slice(None), "new"), (slice(1), "old")], ids=["all", "one"])
def test_only_a_deployment_of_all_tiers_records_its_settings(tiers, recorded):
    assert run_with("new", engine.Engine.admit, tiers) == ([], [{"settings": recorded}])
