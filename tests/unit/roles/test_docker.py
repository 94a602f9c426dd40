# SPDX-License-Identifier: GPL-3.0-or-later
"""Containers end as they should when the machine goes down."""

from __future__ import annotations

import json
import pathlib
import runpy
import signal
import subprocess
import sys
import threading
import time
import types
import typing as t

import pytest
from templates import render

SCRIPT = pathlib.Path(__file__).resolve().parents[3] / "programs/commands/docker_halt.py"


@pytest.fixture(scope="module")
def script() -> t.Any:
    return types.SimpleNamespace(**runpy.run_path(str(SCRIPT)))


def container(root: pathlib.Path, handler: str, **config: t.Any) -> subprocess.Popen[str]:
    """A process that stands for a container, and what the engine wrote down about it."""
    code = f"import signal, sys, time; signal.signal(signal.SIGQUIT, {handler}); print('ready', flush=True); time.sleep(60)"
    process = subprocess.Popen([sys.executable, "-c", code], stdout=subprocess.PIPE, text=True)
    assert process.stdout and process.stdout.readline() == "ready\n"
    # The engine reaps what has ended.
    threading.Thread(target=process.wait, daemon=True).start()
    cgroup = pathlib.Path(f"/proc/{process.pid}/cgroup").read_text().strip()
    write(root, str(process.pid), {"ID": cgroup, "State": {"Pid": process.pid}, "Config": config})
    return process


def write(root: pathlib.Path, name: str, content: dict[str, t.Any]) -> None:
    folder = root / "containers" / name
    folder.mkdir(parents=True)
    (folder / "config.v2.json").write_text(json.dumps(content))


def test_each_container_gets_its_signal_and_its_time(script: t.Any, tmp_path: pathlib.Path) -> None:
    ends = container(tmp_path, "lambda *_: sys.exit(7)", StopSignal="SIGQUIT", StopTimeout=30)
    stays = container(tmp_path, "signal.SIG_IGN", StopSignal="3", StopTimeout=1)
    other = subprocess.Popen(["sleep", "60"])
    write(tmp_path, "ended", {"ID": "x", "State": {"Pid": 0}, "Config": {}})
    write(tmp_path, "number-of-another", {"ID": "of a container that ended in a crash", "State": {"Pid": other.pid}, "Config": {}})
    begin = time.monotonic()
    try:
        script.halt(tmp_path, 20)
        assert 1 <= time.monotonic() - begin < 10
        assert (ends.wait(5), stays.poll(), other.poll()) == (7, None, None)
    finally:
        stays.kill()
        other.kill()


def test_signals_are_named_as_images_name_them(script: t.Any) -> None:
    assert [script.number(name) for name in ("SIGQUIT", "USR1", "15")] == [signal.SIGQUIT, signal.SIGUSR1, signal.SIGTERM]


def test_a_login_at_docker_hub_has_the_name_that_the_client_looks_for() -> None:
    logins = {name: {"username": "team", "password": "secret"} for name in ("docker.io", "registry.example.org")}
    given = {"platform_registry": "", "platform_registry_password": "", "docker_registry_logins": logins}
    assert set(json.loads(render("docker", "root/.docker/config.json", "files", **given))["auths"]) == {"https://index.docker.io/v1/", "registry.example.org"}


def test_a_credential_helper_replaces_the_login_of_its_registry() -> None:
    ecr = "123456789012.dkr.ecr.eu-west-1.amazonaws.com"
    logins = {name: {"username": "a", "password": "b"} for name in (ecr, "registry.example.org")}
    given = {"platform_registry": "", "platform_registry_password": "", "docker_registry_logins": logins, "docker_credential_helpers": {ecr: "ecr-login"}}
    config = json.loads(render("docker", "root/.docker/config.json", "files", **given))
    assert config == {"auths": {"registry.example.org": {"auth": "YTpi"}}, "credHelpers": {ecr: "ecr-login"}}


@pytest.mark.parametrize(("guest", "limits"), [("kvm", ["LimitNOFILE=1048576"]), ("docker", [])])
def test_containers_inherit_their_open_files_from_containerd(guest: str, limits: list[str]) -> None:
    """A host that is a container cannot raise its own limit."""
    unit = render("docker", "etc/systemd/system/containerd.service.d/60-platform.conf", "files", ansible_facts={"virtualization_tech_guest": [guest]})
    assert [line for line in unit.splitlines() if line.startswith("Limit")] == limits


@pytest.mark.parametrize(("driver", "options"), [("json-file", ["max-file", "max-size"]), ("journald", [])])
def test_a_log_driver_gets_only_options_that_it_knows(driver, options):
    daemon = render("docker", "etc/docker/daemon.json", "files", docker_daemon_options={"log-driver": driver})
    assert list(json.loads(daemon)["log-opts"]) == options
