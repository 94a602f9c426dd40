# SPDX-License-Identifier: GPL-3.0-or-later
"""The order of the presets' steps in a host's maintenance."""

from owner_system import prod

from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning import maintenance


def test_the_worker_finishes_its_job_before_any_gate_is_asked(tmp_path):
    catalog = prod(tmp_path).catalog()
    steps = maintenance.host_steps([catalog["scheduler"], catalog["worker"]])
    found = [(step.step, step.tier, step.hook) for step in steps if step.tier or step.step == "work"]
    assert found == [
        ("drain", "worker", "drain_worker"),
        ("gate before", "scheduler", ""),
        ("gate before", "worker", ""),
        ("work", "", ""),
        ("undrain", "worker", "undrain_worker"),
        ("gate after", "scheduler", ""),
        ("gate after", "worker", ""),
    ]
