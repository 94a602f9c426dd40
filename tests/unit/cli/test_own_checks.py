# SPDX-License-Identifier: GPL-3.0-or-later
"""Which lines `corrente logs` hides."""

import pytest

from ansible_collections.novacorrente.platform.programs.ops import logs
from ansible_collections.novacorrente.platform.programs.ops.own_checks import is_passed_check

COMBINED = '198.19.2.200 - - [01/Jan/2027:03:13:57 +0000] "GET /up HTTP/1.1" {} "-" "{}"'
OWN = "192.0.2.7"
CHECK = COMBINED.format("200 512", "novacorrente-check")


@pytest.mark.parametrize(
    ("line", "health", "hidden"),
    [
        (CHECK, "", True),
        (COMBINED.format("503 200", "novacorrente-check"), "/up", False),
        (COMBINED.format("200 2", "Mozilla/5.0"), "/up", False),
        ('{"time":"03:14:17.500","status":200,"agent":"novacorrente-gate"}', "", True),
        ('03:14:17,200 {"status":502,"agent":"novacorrente-probe"}', "", False),
        ('INFO: 198.19.2.2:40404 - "GET /up HTTP/1.1" 200 OK', "/up", True),
        ('INFO: 198.19.2.2:40404 - "GET /upload HTTP/1.1" 200 OK', "/up", False),
        ('INFO: 198.19.2.2:40404 - "GET / HTTP/1.1" 200 OK', "/", False),
        ("Exception in GET /up for novacorrente-check", "/up", False),
        ("03:20:09,353 INFO: no action. I am (node1), the leader with the lock", "", True),
        ("2027-01-01 03:20:09,353 INFO: no action. I am (b), a secondary, and following a leader (a)", "", True),
        (COMBINED.format("500 1", "x INFO: no action. I am (a), the leader with the lock"), "", False),
        (COMBINED.format("503 1", "curl/8").replace("198.19.2.200", "2804:14c:380::1"), "/up", False),
        (COMBINED.format("503 1", "novacorrente-check").replace("198.19.2.200", "fd00:14c:380::1"), "/up", False),
        (COMBINED.format("200 1", "curl/8"), "/up", False),
        (COMBINED.format("200 1", "like novacorrente-probe"), "", False),
        (COMBINED.format("200 1", "Blackbox Exporter/0.26.0"), "/up", True),
        (COMBINED.format("200 1", "x").replace('"-"', '"novacorrente-check"'), "", False),
        (CHECK.replace("/up", "/admin"), "/up", False),
        (CHECK.replace("GET", "POST"), "/up", False),
        (CHECK.replace("198.19.2.200", "203.0.113.9"), "/up", False),
        (CHECK.replace("198.19.2.200", OWN), "/up", True),
        (f'{CHECK} "10.0.0.7"', "/up", True),
        (f'{CHECK} "203.0.113.9, 10.0.0.7"', "/up", False),
        ('INFO: 2804:14c:380::1:40404 - "GET /up HTTP/1.1" 200 OK', "/up", False),
        ('INFO: [2804:14c:380::1]:40404 - "GET /up HTTP/1.1" 200 OK', "/up", False),
        ('\x1b[32mINFO\x1b[0m: "\x1b[1mGET /up HTTP/1.1\x1b[0m" \x1b[32m200 OK\x1b[0m', "/up", True),
        ('"GET /a?novacorrente-check HTTP/1.1" 200', "/up", False),
        ('"GET /a HTTP/1.1" 500 1 "GET /up 200" "-"', "/up", False),
        ("ERROR after 300 ms in GET /up 200", "/up", False),
        ("GET /up 200 in 5ms", "/up", True),
        ("bytes=200 method=GET path=/up status=503 user_agent=novacorrente-check", "/up", False),
        ("level=info method=GET path=/up status=200 user_agent=novacorrente-check", "/up", True),
        ('{"level":"error","status":200,"agent":"novacorrente-gate"}', "", False),
        ('{"bytes":200,"status":500,"agent":"novacorrente-gate"}', "", False),
        ('{"path":"/novacorrente-gate","status":200,"agent":"curl/8"}', "", False),
        ('{"request":{"uri":"/up","headers":{"User-Agent":["novacorrente-check"]}},"status":200}', "/up", True),
        ('{"path":"/","status":200,"upstream_status":"200","agent":"novacorrente-probe"}', "", True),
        ('{"path":"/","status":200,"upstream_status":"502, 200","agent":"novacorrente-probe"}', "", False),
    ],
)
def test_only_checks_that_passed_are_hidden(line, health, hidden):
    assert is_passed_check(line, health, [OWN]) == hidden


@pytest.mark.parametrize(
    ("tail", "checks", "shown"),
    [("0", False, []), ("2", False, [*"bc"]), ("9", False, [*"abc"]), ("all", False, [*"abc"]), ("1", True, [CHECK])],
)
def test_the_tail_counts_the_lines_that_are_shown(tail, checks, shown):
    stored = [(0, "app", text) for text in ["a", "b", *[CHECK] * 6000, "c", CHECK]]

    def container(*words):
        return stored[-int(words[-1].removeprefix("--tail=")) :] if words[-1].startswith("--tail") else stored

    reader = logs.Reader(0, tail, follow=False, checks=checks)
    reader.container = container
    reader.started("id", "app", "")
    assert [line[2] for line in reader.earlier("id", "app")] == shown
