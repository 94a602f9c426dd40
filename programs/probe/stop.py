# SPDX-License-Identifier: GPL-3.0-or-later
"""Ends the probe that client.py has started.

run.py stop DIRECTORY
"""

from __future__ import annotations

import fcntl
import os
import signal
import sys
import time


def end(home: str) -> None:
    """Ask the probe to end, and wait until all that it saw is written."""
    try:
        mine = open(os.path.join(home, "pid"), encoding="utf-8")  # noqa: SIM115 - closed by the end of this process
    except OSError:
        return
    for attempt in range(2000):
        try:
            fcntl.flock(mine, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except OSError:
            if attempt == 0:
                os.kill(int(mine.read()), signal.SIGTERM)
            time.sleep(0.02)
        else:
            return
    sys.exit("The probe did not end within 40 s.")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    end(sys.argv[1])
