# SPDX-License-Identifier: GPL-3.0-or-later
"""When the wait for containers ends, and what it says."""

from __future__ import annotations

import json

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._release.starts import Starting, failure, parse


@pytest.mark.parametrize(
    ("now", "restarts_before", "late", "cause"),
    [
        ({}, 0, None, None),
        ({"health": "starting", "check_code": 1}, 0, None, None),
        ({"status": "created"}, 0, None, None),
        ({"status": "restarting", "restarts": 1, "exit_code": 1, "health": "unhealthy"}, 0, None, None),
        ({"restarts": 9, "health": "starting"}, 9, None, None),
        ({"restarts": 2, "health": "healthy"}, 0, 5, None),
        ({"status": "restarting", "restarts": 2, "exit_code": 3}, 2, None, "keeps crashing with exit code 3"),
        ({"restarts": 2, "health": "starting"}, 0, None, "keeps crashing"),
        ({"status": "exited"}, 0, None, "has ended with exit code 0"),
        ({"status": "restarting", "restarts": 1, "out_of_memory": True}, 0, None, "was killed for lack of memory"),
        ({"health": "unhealthy", "check_code": 1, "check_output": "Traceback\nrefused\n"}, 0, None, "is unhealthy: its health check ends with 1: refused"),
        (
            {"health": "starting", "check_code": 127, "check_output": "no curl"},
            0,
            None,
            "is unhealthy: its health check ends with 127: no curl",
        ),
        ({"health": "starting"}, 0, 5, "is not healthy after 5 s"),
        ({"health": "starting", "check_code": 7}, 0, 5, "is not healthy after 5 s: its health check ends with 7"),
    ],
)
def test_the_wait_ends_when_it_is_of_no_use(now, restarts_before, late, cause):
    found = failure([Starting("proxy"), Starting("app", **now)], [Starting("app", restarts=restarts_before)], late)
    assert found == (cause and ("app", cause))


def test_a_crash_is_named_before_the_container_that_waits_for_it():
    assert failure([Starting("nginx", health="starting"), Starting("haproxy", "exited")], [], 5).container == "haproxy"


def test_the_answer_of_the_engine_is_read():
    state = {"Status": "running", "ExitCode": 0, "OOMKilled": False, "Health": {"Status": "starting", "Log": [{"ExitCode": 1, "Output": "no"}]}}
    lines = f"{json.dumps(['/a', 1, state])}\n\n{json.dumps(['/b', 0, {'Status': 'created'}])}\n"
    assert parse(lines) == [Starting("a", "running", 1, 0, False, "starting", 1, "no"), Starting("b", "created")]
