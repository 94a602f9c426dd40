# SPDX-License-Identifier: GPL-3.0-or-later
"""The hosts and the inventory of a Molecule scenario: python -m harness.scenario create|remove NAME.

molecule/NAME/platform.yml has `hosts` and `vip` as the last number of each address, `groups`, and `settings`.
Every host is in every group, but only the last one runs the registry.
"""

from __future__ import annotations

import argparse
import subprocess
import typing as t

import yaml

from harness import prod_copy, support

SCENARIOS = support.REPO / "molecule"
SETTINGS = {
    "platform_observability": False,
    "platform_accept_risks": [],
    # The checks connect to the databases from the controller.
    "platform_operations_networks": ["198.18.0.1/32"],
    # No client depends on these hosts, so a new member is watched only briefly.
    "platform_canary_seconds": 5,
    "platform_canary_requests": 0,
    "rollout_gate_healthy_time": 3,
    "rollout_gate_interval": 0.5,
}


def names() -> list[str]:
    return sorted(file.parent.name for file in SCENARIOS.glob("*/platform.yml"))


def load(name: str) -> tuple[prod_copy.ProdCopy, dict[str, t.Any]]:
    """The scenario's platform, and its settings."""
    described = yaml.safe_load((SCENARIOS / name / "platform.yml").read_text())
    hosts = list(described["hosts"])
    groups = {group: hosts[-1:] if group == "registry" else hosts for group in described["groups"]}
    inventory = support.REPO / ".lab" / f"molecule-{name}"
    own = {"platform_name": f"molecule-{name}", "platform_state_hosts": hosts, **described.get("settings", {})}
    return prod_copy.ProdCopy(inventory, described["hosts"], described["vip"], groups), {**SETTINGS, **own}


def verify(*files: str) -> None:
    """Run these checks below molecule/ against the platform that the helpers work on."""
    command = [str(support.BIN / "pytest"), "-q", f"--ansible-inventory={support.INVENTORY}", *files]
    done = subprocess.run(command, cwd=SCENARIOS, env=support.environment(), capture_output=True, text=True)
    assert done.returncode == 0, (done.stdout + done.stderr)[-4000:]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("step", choices=("create", "remove"))
    parser.add_argument("name", choices=names())
    arguments = parser.parse_args()
    platform, settings = load(arguments.name)
    if arguments.step == "create":
        platform.create(settings)
    else:
        platform.remove()


if __name__ == "__main__":
    main()
