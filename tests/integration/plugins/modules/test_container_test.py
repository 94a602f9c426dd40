# SPDX-License-Identifier: GPL-3.0-or-later
"""The container's program runs for real, on loopback. Docker is a stand-in."""

import socket
import subprocess
import sys
import tarfile

import pytest
import yaml
from new_projects import new_project
from plays import REPOSITORY, write_files

from ansible_collections.novacorrente.platform.plugins.module_utils._base import docker
from ansible_collections.novacorrente.platform.plugins.module_utils._host import container_findings, container_test
from ansible_collections.novacorrente.platform.plugins.module_utils._host.container_findings import Seen
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.codes import CODES
from corrente.inventory import Inventory
from corrente.project import Project

NAME = container_test.NAME
# From Oracle Cloud's images of Ubuntu.
ORACLE = """-A INPUT -p tcp -m state --state NEW -m tcp --dport 22 -j ACCEPT
-A INPUT -j REJECT --reject-with icmp-host-prohibited
"""
DENY_SIGNALS = "import os\ndef kill(*_): raise OSError(13, 'Permission denied')\nos.kill = kill\n"
REJECT = "import socket\ndef fail(*_): raise OSError(113, 'No route to host')\nsocket.create_connection = fail\n"


class Engine:
    """``fault`` is Python that runs before the program. The command ``broken`` fails."""

    def __init__(self):
        self.objects, self.fault, self.broken, self.tried = set(), "", "", []

    def run(self, *words, **_options):
        if words[0] == self.broken:
            return docker.Answer(125, "", "no such thing")
        if words[1] == "rm":
            self.objects.discard(words[0])
            return docker.Answer(0, "", "")
        kind = {"import": "image", "run": "container"}.get(words[0], words[0])
        assert kind not in self.objects
        self.objects.add(kind)
        if kind == "image":
            with tarfile.open(words[1]) as archive:
                assert archive.getmember("lib").linkname == "usr/lib"
        if kind != "container":
            return docker.Answer(0, "", "")
        assert "--pull=never" in words and (f"--network={NAME}" in words) == ("network" in self.objects)
        program, address, *self.tried = words[words.index("-c") + 1 :]
        command = [sys.executable, "-IS", "-c", self.fault + program, address, *self.tried]
        return docker.Answer(0, subprocess.check_output(command, text=True), "")


@pytest.fixture
def engine(monkeypatch):
    made = Engine()
    monkeypatch.setattr(docker, "run", made.run)
    monkeypatch.setattr(docker, "engine_answer", lambda _resource: "{}" if "image" in made.objects else "")
    monkeypatch.setattr(container_test, "input_rules", lambda: (ORACLE, ORACLE))
    return made


def rule(*ports, **changes):
    return {"name": "my_db_1", "protocol": "tcp", "containers": True, "to": "", "ports": list(ports), **changes}


def arguments(*ports):
    return {"address": "127.0.0.1", "rules": [rule(*ports)], "tiers": ["my-db"]}


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as server:
        return server.getsockname()[1]


def test_a_healthy_host_passes_after_a_killed_run_and_keeps_nothing(engine, run_module):
    engine.objects = {"image", "network", "container"}
    with socket.create_server(("127.0.0.1", 0)) as service:
        port = free_port()
        answer = run_module("_container_test", **arguments(port, service.getsockname()[1]))
    assert (answer["rc"], answer["changed"], answer["findings"], answer["not_tried"]) == (0, False, [], "")
    assert engine.tried == [str(port)] and not engine.objects


@pytest.mark.parametrize(
    ("fault", "code", "said"),
    [(DENY_SIGNALS, "CONTAINER_SIGNAL_DENIED", "denied"), (REJECT, "CONTAINER_CANNOT_REACH_HOST", "-D INPUT")],
    ids=["signal", "connection"],
)
def test_a_failure_stops_the_run_unless_it_is_accepted(engine, run_module, fault, code, said):
    engine.fault, asked = fault, arguments(free_port())
    answer = run_module("_container_test", **asked)
    assert answer["failed"] and answer["msg"].startswith(code) and said in answer["msg"] and not engine.objects
    assert CODES[code].acceptable and run_module("_container_test", accepted=[code], **asked)["rc"] == 0


@pytest.mark.parametrize("broken", ["import", "network", "run"])
def test_a_test_that_cannot_run_stops_nothing(engine, run_module, broken):
    engine.broken = broken
    answer = run_module("_container_test", **arguments(free_port()))
    assert answer["rc"] == 0 and "no such thing" in answer["not_tried"] and not engine.objects


def test_only_ports_that_the_firewall_opens_to_containers_are_tried():
    rules = [rule(2, "1", "7-9"), rule(3, to="vip"), rule(4, protocol="udp"), rule(5, containers=False), rule(2)]
    assert container_findings.ports_for_containers([*rules, rule(6, name="web_2")], ["my-db"]) == [1, 2]


@pytest.mark.parametrize(
    ("label", "fix"),
    [("docker-default//&unconfined (enforce)", "moby/moby#54099"), ("docker-default (enforce)", "journalctl -k")],
)
def test_the_fix_for_signals_follows_the_label(label, fix):
    (found,) = container_findings.check_signal(Seen("Permission denied", label, {}))
    assert fix in found["fix"]


@pytest.mark.parametrize(
    ("loaded", "saved", "fix"),
    [
        (ORACLE, ORACLE, "-D INPUT -j REJECT --reject-with icmp-host-prohibited` on the host. Delete that line"),
        ("-P INPUT ACCEPT\n-A INPUT -j DROP\n", "", "-D INPUT -j DROP`"),
        ("-P INPUT DROP\n", "", "-P INPUT ACCEPT"),
        ("-P INPUT ACCEPT\n-A INPUT -s 192.0.2.9/32 -j DROP\n", ORACLE, "nft list ruleset"),
    ],
)
def test_the_fix_for_connections_follows_the_rules(loaded, saved, fix):
    seen = Seen("", "", {"6432": "No route to host", "6433": ""})
    (found,) = container_findings.check_connections(seen, "192.0.2.1", loaded, saved)
    assert fix in found["fix"] and found["value"] == "6432" and ("rules.v4" in found["fix"]) == (loaded == ORACLE)


def test_the_role_names_the_ports_of_data_services_and_not_those_of_applications(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    inventory = new_project(tmp_path, services="postgresql")
    (task,) = yaml.safe_load((REPOSITORY / "roles/host/tasks/containers.yml").read_text())
    write_files(inventory, {"group_vars/all/task.yml": {"given": task["novacorrente.platform._container_test"]}})
    given = Inventory(Project(tmp_path, "prod")).value("given", role="host")
    assert container_findings.ports_for_containers(given["rules"], given["tiers"]) == [6432, 6433, 8009]
    assert (given["address"], given["accepted"]) == ("192.0.2.1", [])
