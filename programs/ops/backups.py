# SPDX-License-Identifier: GPL-3.0-or-later
"""The recovery points, on the backup host."""

from __future__ import annotations

import json
import subprocess
import typing as t

from ..ops_base.session import Refusal


def recovery_points() -> t.Any:
    try:
        command = ["/usr/local/sbin/platform-backup", "points"]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
    except FileNotFoundError:
        raise Refusal("The backups are not set up on this host. Run `corrente deploy`.") from None
    if done.returncode:
        raise Refusal(done.stderr.strip())
    return json.loads(done.stdout or "{}")
