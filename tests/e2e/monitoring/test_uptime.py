# SPDX-License-Identifier: GPL-3.0-or-later
"""An outage of a known length shows in the uptime figure."""

from __future__ import annotations

import concurrent.futures
import json
import time

import pytest

from harness import observed, support

pytestmark = pytest.mark.long

INTERVAL = 10


def down_seconds() -> float:
    # The ledger is 15 seconds behind.
    time.sleep(3 * INTERVAL)
    reports = support.ssh(observed.ops(), "systemctl start platform-watch-uptime.service && awk 1 /var/lib/platform-reports/uptime/*.json")
    return float(sum(json.loads(line)["applications"]["api"]["down_seconds"] for line in reports.splitlines()))


def test_an_outage_of_a_minute_is_counted_to_the_probes_interval():
    before = down_seconds()
    names = {host: observed.container(host, "api")["Id"] for host in support.group("api")}
    with concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(lambda host: support.ssh(host, f"docker pause {names[host]}; sleep 60; docker unpause {names[host]}", timeout=120), names))
    assert down_seconds() - before == pytest.approx(60, abs=INTERVAL)
    support.wait_for("the figure in Prometheus", lambda: max(observed.query('uptime_30d_down_seconds{app="api"}')) >= 60 - INTERVAL, 60, 5)
