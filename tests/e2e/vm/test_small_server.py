# SPDX-License-Identifier: GPL-3.0-or-later
"""Gitea with PostgreSQL and Redis on a virtual machine with 1 processor and 2 GiB, in a project from `init`.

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
import time

import pytest
import yaml
from plays import write_files
from projects import Machine

from harness import support, user_project
from harness.gitea_stores import NEW, OLD, Gitea
from harness.virtual_machine import ADDRESS, BOOT_SECONDS, VirtualMachine

pytestmark = pytest.mark.long

HOME = pathlib.Path(os.environ.get("LAB_STATE", "/var/lib/novacorrente-lab")) / "vm"
# The user that init makes.
USER = "deploy"
# An emulated processor is some twenty times slower. Nothing but time limits differs from what init writes.
EMULATION = {
    "ansible_timeout": 120,
    "platform_health_check_factor": 20,
    "edge_check_interval_ms": 10000,
    "rollout_gate_deadline": 1200,
    "rollout_start_deadline": 1800,
    "rollout_gate_interval": 10,
    "postgresql_leader_ttl": 120,
    "redis_down_after_ms": 60000,
    "redis_failover_timeout_ms": 120000,
    "probe_patience": 120,
}
RUN_SECONDS = 4 * 3600


class Server:
    def __init__(self, vm, project):
        self.vm, self.project, self.gitea = vm, project, Gitea(project)

    def shell(self, command):
        done = self.vm.ssh(USER, command)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def play(self, name, playbook="site.yml", *words):
        """The output is in tests/output while it runs, which may be an hour."""
        log = support.OUTPUT / f"vm-{name}.log"
        log.parent.mkdir(exist_ok=True)
        command = ["ansible-playbook", playbook, "-i", "inventories/prod", *words]
        began = time.monotonic()
        code, _shown = self.project.machine.run("sh", "-c", 'exec "$@" >"$0" 2>&1', log, *command, timeout=RUN_SECONDS)
        run = support.Run(code, log.read_text(), time.monotonic() - began)
        print(f"{name}: {run.seconds:.0f} s")
        assert code == 0, f"{log}: {run.text[-4000:]}"
        return run

    def boot_id(self):
        return self.vm.ssh(USER, "cat /proc/sys/kernel/random/boot_id").stdout


@pytest.fixture(scope="module")
def converged_lab():
    """The lab's hosts are not needed."""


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
        shutil.rmtree(machine.home / "collections", ignore_errors=True)
        machine.install("archive")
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
    answers = project.answers(f"gitea-stores:{OLD}", services=["postgresql", "redis"])
    code, shown = project.machine.init(hosts=f"root@{ADDRESS}", services="postgresql,redis", **answers)
    assert code == 0, shown
    host = yaml.safe_load((project.inventory() / "hosts.yml").read_text())["all"]["hosts"]["node1"]
    assert host["platform_host_cpus"] == 1 and 1900 < host["platform_host_memory_mib"] <= 2048


@stage
def test_the_application_is_deployed(server):
    if server.vm.emulated():
        write_files(server.project.inventory(), {"group_vars/all/emulation.yml": EMULATION})
    server.play("first")
    server.gitea.check(OLD)
    server.gitea.sign_up("first")
    server.gitea.check(OLD)


@stage
def test_a_second_run_changes_nothing(server):
    assert server.play("second", "site.yml", "-e", "platform_fast_path=false").changed() == {}


@stage
def test_the_application_is_upgraded(server):
    server.gitea.choose(NEW)
    server.play("images", "playbooks/images.yml")
    server.play("upgrade")
    server.gitea.check(NEW)


@stage
def test_the_backups_pass_a_drill(server):
    server.play("backup", "playbooks/backup.yml")
    server.play("drill", "playbooks/restore_drill.yml")
    server.gitea.check(NEW)


@stage
def test_nothing_ran_out_of_memory_or_open_files(server):
    assert not re.search(r"oom-kill|Out of memory", server.shell("sudo journalctl --dmesg --quiet"))
    limits = server.shell("sudo docker exec $(sudo docker ps -q -f name=redis-queue) cat /proc/1/limits")
    assert re.search(r"Max open files +1048576 +1048576", limits), limits
    print(server.shell("free -m; sudo docker stats --no-stream --format '{{.Name}} {{.MemUsage}}'; grep '^anon ' /sys/fs/cgroup/system.slice/*/memory.stat"))


@stage
def test_it_serves_after_a_reboot(server):
    before, began = server.boot_id(), time.monotonic()
    server.vm.ssh(USER, "sudo systemctl reboot")
    while server.boot_id() in ("", before):
        assert time.monotonic() - began < BOOT_SECONDS
        time.sleep(15)
    server.gitea.check(NEW)


@stage
def test_it_serves_after_a_power_cut(server):
    server.gitea.sign_up(f"last{int(time.time())}")
    # Redis flushes its log once a second.
    time.sleep(5)
    server.vm.cut_power()
    server.vm.start()
    server.gitea.check(NEW)


@stage
def test_the_audit_passes(server):
    report = support.OUTPUT / "vm-audit.md"
    server.play("audit", "playbooks/audit.yml", "-e", json.dumps({"host_audit_report": str(report)}))
    print(report.read_text())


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
