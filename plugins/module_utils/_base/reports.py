# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The reports of rollouts, on the controller and on a host. Private to this collection."""

from __future__ import annotations

import contextlib
import os
import re
import shutil

KEPT = 100
RUN = re.compile(r"\d{8}T\d{6}-[0-9a-f]{4}")


def remove_old_runs(directory: str) -> None:
    """Only directories that are named like a run."""
    with contextlib.suppress(OSError):
        for name in sorted(filter(RUN.fullmatch, os.listdir(directory)))[:-KEPT]:
            shutil.rmtree(os.path.join(directory, name))
