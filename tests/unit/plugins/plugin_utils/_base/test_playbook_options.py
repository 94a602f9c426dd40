# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is refused of the options that a playbook was given.

tests/integration/roles/test_options.py has the playbooks that ask.
"""

from __future__ import annotations

import typing as t

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import playbook_options

ACCEPTED = {"tier": ["redis", "worker"], "rollout_policy": ["strict", "forced"], "maintenance_reboot": ["if_needed", "true", "false"]}
GROUPS = {"all": ["data1", "app1", "app2"], "redis": ["data1"], "worker": ["app1", "app2"]}


def problems(given, needed=(), left_out=()):
    matches = playbook_options.matcher(GROUPS)
    return playbook_options.problems(given, ACCEPTED, ["gate_target"], ["rollout_keeper"], needed, left_out, matches)


@pytest.mark.parametrize(
    "given",
    [
        {},
        {"tier": "redis", "rollout_policy": "", "maintenance_reboot": "", "gate_target": ""},
        {"maintenance_reboot": False},
        {"maintenance_reboot": "True"},
        {"rollout_policy": "forced", "rollout_forced_because": "announced"},
        {"rollout_keeper": "app1"},
        {"gate_target": ["app1", "redis"]},
        {"gate_target": None},
        {"gate_target": "worker[0:1]:!app2,data*&all ~app.+"},
    ],
)
def test_what_can_work(given: dict[str, t.Any]) -> None:
    assert problems(given) == []


@pytest.mark.parametrize(
    ("given", "said"),
    [
        ({"tier": ""}, "tier is empty; it has to be one of redis, worker."),
        ({"rollout_policy": "Strict"}, "rollout_policy is Strict; it has to be one of strict, forced."),
        ({"maintenance_reboot": "yes"}, "maintenance_reboot is yes; it has to be one of if_needed, true, false."),
        ({"gate_target": "worker[0:1]:!ap2"}, "gate_target is worker[0:1]:!ap2; the inventory has no host or group ap2."),
        ({"gate_target": ["app1", "ap2"]}, "gate_target is app1,ap2; the inventory has no host or group ap2."),
        (
            {"rollout_policy": "forced", "rollout_forced_because": " "},
            "rollout_policy is forced, and rollout_forced_because is empty; it has to say why, for the journal.",
        ),
        ({"rollout_keeper": ""}, "rollout_keeper is empty; leave it out, or give it a value."),
    ],
)
def test_what_cannot_work(given: dict[str, t.Any], said: str) -> None:
    assert problems(given) == [said]


def test_what_a_playbook_needs() -> None:
    assert problems({"rollout_policy": ""}, needed=["rollout_policy", "gate_target"], left_out=["app2", "data1"]) == [
        "rollout_policy is empty; it has to be one of strict, forced.",
        "gate_target is empty; it has to name a host.",
        "--limit leaves out app2, data1; this playbook needs all hosts.",
    ]
