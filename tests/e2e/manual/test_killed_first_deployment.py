# SPDX-License-Identifier: GPL-3.0-or-later
"""The first `corrente deploy` of a new host is killed and loses power among its packages. The next finishes it."""

import os
import signal
import subprocess
import sys

import pytest

from harness import lab_hosts, support, user_project

pytestmark = pytest.mark.long

HOST = "killed1"
# The lab's image has these, and a new server does not.
INSTALLED = "docker.io docker-registry nftables"
DEPLOY = (sys.executable, "-P", "-m", "corrente", "deploy")
COMMAND = {"PYTHONPATH": str(support.REPO / "cli")}


def on_host(command):
    return lab_hosts.docker("exec", f"{support.LAB}-{HOST}", "sh", "-c", command)


def listening():
    sockets = [line.split()[3] for line in on_host("ss --no-header --listening --tcp --numeric").splitlines()]
    return {each.rpartition(":")[2] for each in sockets if not each.startswith("127.")}


def kill_at(project, condition):
    """Deploys until a command succeeds on the host."""
    place = {"cwd": project.machine.project, "env": {**project.machine.variables(), **COMMAND}}
    quiet = {"stdin": subprocess.DEVNULL, "stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
    with subprocess.Popen(DEPLOY, start_new_session=True, **place, **quiet) as running:
        try:
            on_host(f"timeout 240 sh -c 'until {condition} 2>/dev/null; do sleep 0.1; done'")
            assert running.poll() is None
        finally:
            os.killpg(running.pid, signal.SIGKILL)


def test_the_next_deployment_finishes_it():
    with user_project.project("killed", 1, names={HOST: 243}) as project:
        (address,) = project.addresses
        on_host(f"DEBIAN_FRONTEND=noninteractive apt-get purge --yes {INSTALLED}")
        project.init([address], "go-httpbin:2.18.3", port=8080, app="web")
        kill_at(project, "grep -qs Unpacking /run/platform-packages/apt.log")
        # The installation goes on, and starts nothing while there is no firewall.
        on_host("flock --shared /run/platform-packages/wanted true")
        assert on_host(f"dpkg-query --show --showformat '${{db:Status-Status}} ' {INSTALLED}") == "installed " * 3
        assert listening() == {"22"}
        kill_at(project, "grep -qs Unpacking.promtool /run/platform-packages/apt.log")
        lab_hosts.cut_power([HOST])
        lab_hosts.docker("start", f"{support.LAB}-{HOST}")
        support.wait_for("SSH", lambda: "22" in listening(), 60)
        assert "Deployed." in project.run(*DEPLOY, **COMMAND).text
        assert project.ask(address, "/get")[0] == 200
        units = "docker prometheus platform-exporter platform-firewall restic-rest-server platform-backup-ledger.timer"
        states = on_host(f"systemctl is-active {units}; systemctl is-enabled {units}").split()
        assert states == ["active"] * 6 + ["enabled"] * 6
        assert on_host("dpkg --audit") == "" and "9100" not in listening()
        assert "Nothing to change" in project.run(*DEPLOY, **COMMAND).text
