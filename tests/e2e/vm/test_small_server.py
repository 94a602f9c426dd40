# SPDX-License-Identifier: GPL-3.0-or-later
"""The installed `corrente` and a virtual machine with 1 processor and 2 GiB.

pypiserver runs there with a volume. Only what needs a kernel of its own is tested, since emulation is slow.

Each test needs those before it. With E2E_KEEP=1 the machine and the project stay, and the next session skips the tests that have passed.
"""

from __future__ import annotations

import functools
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess

import pytest
import urllib3
import yaml
from plays import write_files
from projects import Machine

from harness import app_images, support, user_project
from harness.app_site import Site
from harness.installed import Installed
from harness.virtual_machine import ADDRESS, BOOT_SECONDS, VirtualMachine

pytestmark = pytest.mark.long

HOME = pathlib.Path(os.environ.get("LAB_STATE", "/var/lib/novacorrente-lab")) / "vm"
# The user that init makes.
USER = "deploy"
# An emulated processor is some twenty times slower. It gets longer time limits and less periodic work.
EMULATION = {
    "ansible_timeout": 120,
    "platform_health_check_factor": 20,
    "edge_check_interval_ms": 10000,
    "rollout_gate_deadline": 1200,
    "rollout_start_deadline": 1800,
    "rollout_gate_interval": 10,
    "probe_patience": 120,
    "probe_rates": {"web": 0.5},
    "platform_scrape_seconds": 60,
    "healing_after_seconds": 1200,
    "backup_schedules": {"volumes": "daily"},
    # With random addresses, QEMU 7 translates the libraries again for each process.
    "host_sysctl": {"kernel.randomize_va_space": 0},
}
RUN_SECONDS = 2 * 3600
VERSION = "2.3.2"
WEB = "$(sudo docker ps -q -f label=novacorrente.app=web -f label=com.docker.compose.service=app)"
PACKAGE, CONTENT = "sample-1.0.tar.gz", "The content of a package."


class Server:
    def __init__(self, vm, project):
        self.vm, self.project, self.command = vm, project, Installed(project, {"prod": "wheel"})
        self.site = Site(project, (), ADDRESS)

    def shell(self, command):
        done = self.vm.ssh(USER, command)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def corrente(self, name, *words):
        """The output is in tests/output while the command runs, which may be an hour."""
        log = support.OUTPUT / f"vm-{name}.log"
        log.parent.mkdir(exist_ok=True)
        options = {"cwd": self.command.directory, "env": self.command.variables, "stdin": subprocess.DEVNULL}
        with log.open("w") as out:
            done = subprocess.run(self.command.words(*words), stdout=out, stderr=out, timeout=RUN_SECONDS, **options)
        assert done.returncode == 0, f"{log}: {log.read_text()[-4000:]}"
        return support.Run(0, log.read_text(), 0)

    def commit(self, version):
        base = app_images.build(f"pypiserver:{version}")
        write_files(self.command.directory, {"Dockerfile": f"FROM {base}\nEXPOSE 8080\n"})
        self.project.machine.commit(self.command.directory)

    def upload(self):
        body, kind = urllib3.encode_multipart_formdata({":action": "file_upload", "content": (PACKAGE, CONTENT)})
        assert self.site.visit("/", method="POST", body=body, headers={"Content-Type": kind}) == (200, "")

    def check_packages(self, version):
        support.wait_for("pypiserver", lambda: self.site.visit("/")[0] == 200, BOOT_SECONDS, 5)
        assert self.site.visit("/")[1].strip() == f"pypiserver {version}"
        assert self.site.visit(f"/packages/{PACKAGE}") == (200, CONTENT)

    def check_resources(self, container):
        assert not re.search(r"oom-kill|Out of memory", self.shell("sudo journalctl --quiet _TRANSPORT=kernel"))
        limits = self.shell(f"sudo docker exec {container} cat /proc/1/limits")
        assert re.search(r"Max open files +1048576 +1048576", limits), limits
        print(self.shell("free -m; sudo docker stats --no-stream --format '{{.Name}} {{.MemUsage}}'"))
        print(self.shell("grep '^anon ' /sys/fs/cgroup/system.slice/*/memory.stat"))


@pytest.fixture(scope="module")
def server():
    vm = VirtualMachine(HOME / "machine")
    if not (support.KEEP and vm.disk.exists()):
        vm.remove()
        shutil.rmtree(HOME, ignore_errors=True)
        vm.create()
    machine = Machine(HOME / "home", environment={"ANSIBLE_PRIVATE_KEY_FILE": str(vm.key)})
    try:
        vm.start()
        yield Server(vm, user_project.Project(machine, [ADDRESS], "vm"))
    finally:
        if not support.KEEP:
            vm.remove()
            shutil.rmtree(HOME)


def stage(test):
    """Runs a test until it has passed once on this machine."""

    @functools.wraps(test)
    def once(server):
        if (HOME / "passed" / test.__name__).exists():
            pytest.skip("passed in an earlier session")
        test(server)
        write_files(HOME / "passed", {test.__name__: ""})

    return once


@stage
def test_init_writes_a_project(server):
    project = server.project
    shutil.rmtree(project.machine.project)
    server.commit(VERSION)
    write_files(HOME, {"answers.yml": {"init_sources": user_project.sources()}})
    where = (f"--hosts=root@{ADDRESS}", f"--domain={user_project.DOMAIN}")
    server.corrente("init", "init", *where, f"--answers={HOME}/answers.yml")
    host = yaml.safe_load((project.inventory() / "hosts.yml").read_text())["all"]["hosts"]["node1"]
    assert host["platform_host_cpus"] == 1 and 1900 < host["platform_host_memory_mib"] <= 2048


@stage
def test_the_application_is_deployed(server):
    if server.vm.emulated():
        write_files(server.project.inventory(), {"group_vars/all/emulation.yml": EMULATION})
    # The search for assets reads the whole image, which takes minutes under emulation.
    keys = {"assets": False, "health": "/health", "volumes": {"packages": "/packages"}}
    server.project.edit("group_vars/all/apps.yml", lambda apps: apps["platform_apps"]["web"].update(keys))
    server.commit(VERSION)
    server.corrente("first", "deploy")
    server.upload()
    server.check_packages(VERSION)


@stage
def test_cgroup_v2_and_apparmor_confine_the_application(server):
    (found,) = json.loads(server.shell(f"sudo docker inspect {WEB}"))
    limit = server.shell(f"cat /sys/fs/cgroup/system.slice/docker-{found['Id']}.scope/memory.max")
    assert int(limit) == found["HostConfig"]["Memory"]
    assert server.shell(f"sudo cat /proc/{found['State']['Pid']}/attr/current") == "docker-default (enforce)\n"


@stage
def test_it_serves_after_a_power_cut(server):
    server.shell("sync")
    server.vm.cut_power()
    server.vm.start()
    server.check_packages(VERSION)


@stage
def test_nothing_ran_out_of_memory_or_open_files(server):
    server.check_resources(WEB)


@stage
def test_rsyslogd_starts_under_a_profile_like_ubuntus(server):
    """The profile is a stand-in: like Ubuntu 24.04's, it attaches to the program and allows no configuration outside /etc/rsyslog.d."""
    rules = "include <abstractions/base>\n/usr/sbin/rsyslogd mr,\n/usr/lib/@{multiarch}/rsyslog/*.so mr,\n/etc/rsyslog.d/** r,\n/run/systemd/notify w,"
    profile = f"include <tunables/global>\nprofile rsyslogd /usr/sbin/rsyslogd {{\n{rules}\n}}\n"
    server.shell("test -e /usr/sbin/rsyslogd || sudo apt-get install -y --no-install-recommends rsyslog && sudo systemctl disable --now rsyslog syslog.socket")
    server.shell(f"echo {shlex.quote(profile)} | sudo apparmor_parser --replace --skip-cache")
    server.shell("echo '*.* /dev/null' | sudo tee /etc/platform-trial.conf && sudo chmod 644 /etc/platform-trial.conf")
    try:
        for unit in (support.REPO / "roles/logstore/templates").glob("*/etc/systemd/system/platform-[sl]*.service"):
            settings = re.findall(r"(?m)^(?:AppArmorProfile|NoNewPrivileges|CapabilityBoundingSet|Protect\w+|PrivateTmp)=.*", unit.read_text())
            before = [line for line in settings if not line.startswith("AppArmorProfile")]
            assert [reads_its_configuration(server, each) for each in (before, settings)] == [False, True], unit.name
    finally:
        server.shell(f"sudo rm /etc/platform-trial.conf; echo {shlex.quote(profile)} | sudo apparmor_parser --remove")


def reads_its_configuration(server, settings):
    options = " ".join(f"--property={line}" for line in ["User=nobody", *settings])
    return server.vm.ssh(USER, f"sudo systemd-run --wait {options} /usr/sbin/rsyslogd -N1 -f /etc/platform-trial.conf").returncode == 0
