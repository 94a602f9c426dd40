# SPDX-License-Identifier: GPL-3.0-or-later
"""A paused application always runs again. The control groups are the kernel's."""

import os
import signal
import subprocess
import sys

import control_groups
import pytest
from postgresql_servers import wait_for
from program_names import COLLECTIONS

from ansible_collections.novacorrente.platform.programs.volumes.agent import freezer

pytestmark = [pytest.mark.servers, pytest.mark.skipif(os.geteuid() != 0, reason="control groups need root")]
AGENT = f"""
import pathlib, sys, time, {freezer.__name__} as freezer
with freezer.paused([pathlib.Path(sys.argv[1])], 100, pathlib.Path(sys.argv[2])):
    time.sleep(100)
"""


@pytest.fixture(params=control_groups.KINDS, ids=str)
def control(request):
    with control_groups.running(["sleep", "100"], request.param) as (_process, file):
        yield file


def test_a_pause_ends_at_its_limit(control, tmp_path):
    with pytest.raises(TimeoutError), freezer.paused([control], 2, tmp_path):
        assert freezer.is_paused(control)
        wait_for("it runs", lambda: not freezer.is_paused(control), 20)


@pytest.mark.parametrize("kill", [os.kill, os.killpg])
def test_a_killed_agent_leaves_nothing_paused(control, tmp_path, kill):
    command = [sys.executable, "-c", AGENT, control, tmp_path]
    with subprocess.Popen(command, env={"PYTHONPATH": COLLECTIONS}, start_new_session=True) as agent:
        wait_for("the pause", lambda: freezer.is_paused(control), 60)
        kill(agent.pid, signal.SIGKILL)
    if kill is os.killpg:
        freezer.resume(tmp_path)
    wait_for("it runs", lambda: not freezer.is_paused(control), 20)


@pytest.mark.parametrize(
    ("memberships", "file"),
    [
        ("0::/system.slice/docker-abc.scope\n", "system.slice/docker-abc.scope/cgroup.freeze"),
        ("5:freezer:/docker/abc\n0::/docker/abc\n", "freezer/docker/abc/freezer.state"),
    ],
)
def test_only_the_group_of_the_container_is_taken(memberships, file):
    assert freezer.control_of(memberships, "abc") == control_groups.TOP / file
    with pytest.raises(freezer.Problem):
        freezer.control_of(memberships, "other")
