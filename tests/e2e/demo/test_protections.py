# SPDX-License-Identifier: GPL-3.0-or-later
"""What is on after `make demo`, without options."""

from __future__ import annotations

import re

import pytest

from harness import observed, support

pytestmark = pytest.mark.tidy

ENTRY_PORT = 9096


def test_a_script_tag_gets_403():
    code, _headers, body = support.fetch("/api/v1/tables?q=%3Cscript%3Ealert(1)%3C/script%3E")
    assert (code, b"web application firewall" in body) == (403, True)


def test_the_entry_page_shows_the_rate_of_requests():
    def shows_a_rate():
        for _ in range(10):
            support.fetch("/api/v1/tables")
        page = observed.read(f"https://{support.address(observed.ops())}:{ENTRY_PORT}/")
        return any(map(float, re.findall(r'data-name="Requests">\s*([0-9.]+)/s', page)))

    support.wait_for("a rate on the entry page", shows_a_rate, 90, 3)


@pytest.mark.parametrize("metric", ["mongodb_primary_known", "redis_master", "nginx_connections_active"])
def test_the_servers_are_measured(metric):
    support.wait_for(metric, lambda: any(observed.query(metric)), 60, 3)


def states():
    return {host: observed.container(host, "api")["State"] for host in support.group("api")}


@pytest.mark.long
def test_a_stopped_process_is_replaced_within_three_minutes():
    (host, other), before = support.group("api"), states()
    observed.stop_process(host, before[host]["Pid"])

    def is_replaced():
        return states()[host]["Pid"] != before[host]["Pid"] and support.all_healthy(host)

    print(f"Replaced after {support.wait_for('a new process', is_replaced, 180, 3):.0f} s")
    assert states()[other]["Pid"] == before[other]["Pid"]
