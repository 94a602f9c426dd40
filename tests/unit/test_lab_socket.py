# SPDX-License-Identifier: GPL-3.0-or-later
"""When the lab's set-up takes the socket of the machine's Docker engine for an ordinary user."""

from __future__ import annotations

import os
import socket
import subprocess

import pytest
from plays import REPOSITORY

# Root may write to every socket, so the test for that is replaced too.
SCRIPT = """
. "$1/tools/lab-env.sh"
machine_socket=docker.sock
as_root() { echo "root runs $*"; }
docker() { :; }
[() { case "$*" in '! -w '*) ! $WRITABLE ;; '-w '*) $WRITABLE ;; *) builtin [ "$@" ;; esac; }
borrow_socket
"""


@pytest.mark.parametrize(
    ("variables", "is_taken"),
    [
        ({}, True),
        ({"DOCKER_HOST": "unix://docker.sock"}, True),
        ({"WRITABLE": "true"}, False),
        ({"LAB_ENGINE": "own"}, False),
        ({"DOCKER_HOST": "unix://another.sock"}, False),
    ],
)
def test_the_socket_is_taken_only_if_needed_and_never_silently(tmp_path, monkeypatch, variables, is_taken):
    monkeypatch.chdir(tmp_path)
    with socket.socket(socket.AF_UNIX) as engine:
        engine.bind("docker.sock")
    environment = {"PATH": os.environ["PATH"], "WRITABLE": "false", **variables}
    shown = subprocess.check_output(["bash", "-euc", SCRIPT, "-", REPOSITORY], env=environment, text=True)
    assert (f"root runs chown {os.getuid()} docker.sock" in shown) == is_taken
    assert ("until the next reboot" in shown) == is_taken
