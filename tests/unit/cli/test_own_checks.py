# SPDX-License-Identifier: GPL-3.0-or-later
"""Which lines `corrente logs` hides."""

import pytest

from ansible_collections.novacorrente.platform.programs.ops import logs
from ansible_collections.novacorrente.platform.programs.ops.own_checks import is_passed_check

COMBINED = '198.19.2.200 - - [01/Jan/2027:03:13:57 +0000] "GET /up HTTP/1.1" {} "-" "{}"'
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
    ],
)
def test_only_checks_that_passed_are_hidden(line, health, hidden):
    assert is_passed_check(line, health) == hidden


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
