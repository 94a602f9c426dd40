# SPDX-License-Identifier: GPL-3.0-or-later
"""The session of the direct driver, with this machine's Python in place of a host's."""

import concurrent.futures
import sys
import time

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver import session

# In place of ssh: it prints a banner, and runs the session without sudo.
SSH = f"""#!/bin/sh
echo "$*" >> "$(dirname "$0")/logins"
printf 'Welcome'
exec {sys.executable} -c '{session.STARTER}'
"""


@pytest.fixture
def opened(tmp_path):
    (tmp_path / "ssh").write_text(SSH)
    (tmp_path / "ssh").chmod(0o755)
    made = session.Session.by_ssh([str(tmp_path / "ssh"), "--", "one"], "python3", cwd=tmp_path)
    yield made
    made.close()


def test_one_login_serves_calls_at_the_same_time(opened, tmp_path):
    with concurrent.futures.ThreadPoolExecutor() as threads:
        waits = threads.submit(opened.command, "timeout 60 sh -c 'until [ -e given ]; do sleep 0.05; done'; cat given")
        assert opened.command("cat > new && mv new given", "a secret \n" * 100_000)["failed"] is False
        assert waits.result()["stdout"] == "a secret \n" * 100_000
    (login,) = (tmp_path / "logins").read_text().splitlines()
    assert "secret" not in login


def test_each_module_has_a_process_of_its_own(opened, tmp_path):
    for number in range(2):
        Journal(str(tmp_path)).begin(f"left{number}", "unknown", "a test")
    dry = opened.module("_journal", {"state": "repaired", "root": str(tmp_path)}, dry=True)
    assert [each["name"] for each in dry["repaired"]] == ["left0", "left1"]
    # The second one would wait for ever if the first one kept its claim.
    for _time in range(2):
        assert "cannot undo" in opened.module("_journal", {"state": "repaired", "root": str(tmp_path)})["msg"]
    assert "Unsupported parameters" in opened.module("_journal", {"other": 1})["msg"]


def test_an_answer_has_no_secret_of_its_call(opened):
    answer = opened.module("_app_copy", {"do": "hunter2-secret", "request": "hunter2-secret", "hunter2-secret": 1})
    assert "Unsupported parameters" in answer["msg"] and "hunter2" not in str(answer), answer


def test_a_process_that_dies_fails_only_its_call(opened):
    died = opened.command("kill -9 $PPID")
    assert died["failed"] and "without an answer" in died["msg"] and "lost" not in died
    assert opened.command("echo on")["stdout"] == "on\n"


def test_a_lost_connection_lets_the_work_end_and_is_opened_again(opened, tmp_path):
    lost = opened.command("kill -9 $(ps -o ppid= -p $PPID); sleep 0.5; touch finished")
    assert lost["lost"] and opened.command("true")["failed"] is False
    deadline = time.monotonic() + 30
    while not (tmp_path / "finished").exists() and time.monotonic() < deadline:
        time.sleep(0.1)
    assert (tmp_path / "finished").exists() and len((tmp_path / "logins").read_text().splitlines()) == 2
