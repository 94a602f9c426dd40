# SPDX-License-Identifier: GPL-3.0-or-later
"""The failure of a container that crashes names its true cause."""

import dataclasses

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._gate import app, container, contract

LOG = "ModuleNotFoundError: No module named 'sentry'"
# As the engine shows it between two crashes.
RUNNING = container.Container("app", "web-a-app-1", "running", created=5, started=9, restarts=2, log=LOG)
DOWN = dataclasses.replace(RUNNING, status="restarting", restarting=True, exit_code=1)
QUESTION = contract.Question(contract.AFTER, "a", not_before=1)


def summary(now, before):
    proxy = app.Proxy("", {"app": app.Replica(False, app.Check(), app.Check())})
    seen, last = (app.Snapshot(container.Snapshot(10, (each,)), proxy) for each in (now, before))
    found = app.evaluate(seen, QUESTION, contract.Earlier(last, last), False, {})
    return contract.summary("web", QUESTION, contract.Outcome(found.verdict, found, 1, 1, ()))


@pytest.mark.parametrize(
    ("now", "before", "said"),
    [
        (RUNNING, RUNNING, "It crashes. "),
        (RUNNING, DOWN, "It crashes (code 1)."),
        (DOWN, RUNNING, "It crashes (code 1)."),
        (dataclasses.replace(DOWN, exit_code=0), RUNNING, "Its command ends without an error"),
    ],
)
def test_a_crash_has_only_a_code_that_was_seen_and_no_advice_about_the_port(now, before, said):
    text = summary(now, before)
    assert said in text and text.count(LOG) == 1 and "code 0" not in text and "0.0.0.0" not in text


def test_a_container_that_stays_up_keeps_the_advice_about_the_port():
    steady = dataclasses.replace(RUNNING, restarts=0)
    assert "0.0.0.0" in summary(steady, steady)
