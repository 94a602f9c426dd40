# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of the make targets that run a platform: python -m harness STEP."""

from __future__ import annotations

import subprocess
import sys

from harness import demo, demo_tour, known_state, lab_hosts, support


def start_demo() -> None:
    known_state.select()
    with support.using(demo.DEMO.inventory):
        demo_tour.run()


STEPS = {
    "demo": start_demo,
    "nine": lambda: known_state.make_current(support.LAB_INVENTORY, lab_hosts.NINE),
    "show": demo_tour.show,
}

if __name__ == "__main__":
    if len(sys.argv) != 2 or sys.argv[1] not in STEPS:
        sys.exit(f"The step is {' '.join(sys.argv[1:]) or 'missing'}. Accepted is one of {', '.join(STEPS)}.")
    try:
        STEPS[sys.argv[1]]()
    except subprocess.CalledProcessError as error:
        sys.exit(error.returncode)
