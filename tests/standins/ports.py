# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Local ports on which nothing listens, for servers that tests start."""

from __future__ import annotations

import contextlib
import itertools
import os
import random
import socket

# The number of this process among those of `pytest -n`. Tests with fixed ports put it into their loopback address.
WORKER = int(os.environ.get("PYTEST_XDIST_WORKER", "gw0").removeprefix("gw"))
# Each of four workers has a range of its own, below the ports that the kernel gives to clients.
RANGE = range(10000 + WORKER % 4 * 4000, 14000 + WORKER % 4 * 4000)
# The random start keeps two runs on one machine apart.
CANDIDATES = itertools.islice(itertools.cycle(RANGE), random.randrange(len(RANGE)), None)


def free_ports(count: int, address: str = "127.0.0.1") -> list[int]:
    """All different. A port is given out again only after all others of the range."""
    found: list[int] = []
    for port in itertools.islice(CANDIDATES, len(RANGE)):
        with contextlib.suppress(OSError), socket.socket() as probe:
            probe.bind((address, port))
            found.append(port)
        if len(found) == count:
            return found
    raise OSError(f"{address} has fewer than {count} free ports from {RANGE.start} to {RANGE.stop - 1}")
