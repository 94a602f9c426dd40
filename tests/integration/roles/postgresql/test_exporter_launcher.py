# SPDX-License-Identifier: GPL-3.0-or-later
"""programs/on_demand, with a server that answers with its process ID."""

import os
import pathlib
import signal
import socket
import subprocess
import sys
import time

import pytest
from ports import free_ports

LAUNCHER = pathlib.Path(__file__).resolve().parents[4] / "programs/on_demand/main.py"
SERVER = """
import os, socket
assert os.environ["LISTEN_PID"] == str(os.getpid())
listener = socket.socket(fileno=3)
while True:
    with listener.accept()[0] as client:
        os.write(client.fileno(), b"%d" % os.getpid())
"""


@pytest.fixture
def port():
    return free_ports(1)[0]


@pytest.fixture
def launcher(port):
    command = [sys.executable, LAUNCHER, f"127.0.0.1:{port}", sys.executable, "-c", SERVER]
    with subprocess.Popen(command, start_new_session=True) as process:
        yield process
        if process.poll() is None:
            os.killpg(process.pid, signal.SIGKILL)


def ask(port):
    for _attempt in range(100):
        try:
            with socket.create_connection(("127.0.0.1", port), 60) as client:
                return int(client.recv(20))
        except ConnectionRefusedError:
            time.sleep(0.2)
    pytest.fail("the launcher does not listen")


def freeze(pid):
    """Until it has stopped, a server that waits in accept() can still take one client."""
    os.kill(pid, signal.SIGSTOP)
    for _attempt in range(100):
        if "State:\tT" in pathlib.Path(f"/proc/{pid}/status").read_text():
            return
        time.sleep(0.1)
    pytest.fail("the server does not stop")


def test_a_hung_server_is_replaced_and_its_waiting_client_is_answered(launcher, port):
    first = ask(port)
    assert ask(port) == first
    freeze(first)
    assert ask(port) != first
    assert not pathlib.Path(f"/proc/{first}").exists()


def test_the_launcher_fails_with_its_server(launcher, port):
    os.kill(ask(port), signal.SIGKILL)
    assert launcher.wait(60) == 1
