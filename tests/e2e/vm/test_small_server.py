# SPDX-License-Identifier: GPL-3.0-or-later
"""The installed `corrente` and a virtual machine with 1 processor and 2 GiB.

First pypiserver runs there with a volume. Then Gitea joins it, with PostgreSQL and Redis.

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
import time

import pytest
import urllib3
import yaml
from plays import write_files
from projects import Machine

from harness import app_images, gitea_stores, support, user_project, visitors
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
    "postgresql_leader_ttl": 120,
    "redis_down_after_ms": 60000,
    "redis_failover_timeout_ms": 120000,
    "probe_patience": 120,
    "probe_rates": {"web": 0.5, "gitea": 0.2, "redis": 0.2},
    "platform_scrape_seconds": 60,
    "healing_after_seconds": 1200,
    "backup_schedules": {"postgresql": "daily", "redis": "daily", "volumes": "daily"},
    # With random addresses, QEMU 7 translates the libraries again for each process.
    "host_sysctl": {"kernel.randomize_va_space": 0},
}
# These would starve a release under emulation. The reboot starts them again.
PERIODIC_UNITS = "'prometheus*' platform-exporter platform-watch-healer platform-backup-ledger.timer"
RUN_SECONDS = 2 * 3600
OLD, NEW = "2.3.2", "2.4.1"
SERVICES = ("postgresql", "redis")
GITEA = {
    "image": "{{ platform_images.gitea }}",
    "hosts": "app",
    "port": 8080,
    "routes": ["/api", "/user"],
    "assets": False,
    "read_only": False,
    "uses": list(SERVICES),
    "env": {"DATABASE_URL": "${postgresql.url}", "REDIS_URL": "${redis.url}"},
}
WEB = "$(sudo docker ps -q -f label=novacorrente.app=web -f label=com.docker.compose.service=app)"
PACKAGE, CONTENT = "sample-1.0.tar.gz", "The content of a package."


class Server:
    def __init__(self, vm, project):
        self.vm, self.project, self.command = vm, project, Installed(project, {"prod": "wheel"})
        self.site, self.gitea = Site(project, (), ADDRESS), gitea_stores.Gitea(project)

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

    def check_second_run(self, name):
        run = self.corrente(name, "playbook", "site", "-e", "platform_fast_path=false")
        assert run.recap() and run.changed() == {}

    def reboot(self):
        before = self.boot_id()
        assert before
        self.vm.ssh(USER, "sudo systemctl reboot")
        support.wait_for("the next boot", lambda: self.boot_id() not in ("", before), BOOT_SECONDS, 15)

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
    server.commit(OLD)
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
    server.commit(OLD)
    server.corrente("first", "deploy")
    server.upload()
    server.check_packages(OLD)


@stage
def test_cgroup_v2_and_apparmor_confine_the_application(server):
    (found,) = json.loads(server.shell(f"sudo docker inspect {WEB}"))
    limit = server.shell(f"cat /sys/fs/cgroup/system.slice/docker-{found['Id']}.scope/memory.max")
    assert int(limit) == found["HostConfig"]["Memory"]
    assert server.shell(f"sudo cat /proc/{found['State']['Pid']}/attr/current") == "docker-default (enforce)\n"


@stage
def test_a_release_fails_no_request(server):
    if server.vm.emulated():
        server.shell(f"sudo systemctl stop {PERIODIC_UNITS}")
    server.commit(NEW)
    with visitors.traffic(lambda _number: server.site.visit(f"/packages/{PACKAGE}"), 0.5) as downloads:
        shown = server.corrente("release", "deploy").text
    downloads.assert_none_failed("a release")
    assert "Running site.yml" not in shown, shown
    server.check_packages(NEW)


@stage
def test_the_volume_is_backed_up(server):
    server.corrente("backup", "backups", "--now")
    server.corrente("restore", "playbook", "restore_beside", "-e", "restore_tier=volumes")
    restored = f"/srv/platform/backup/restored-beside/volumes/web/packages/node1/{PACKAGE}"
    assert server.shell(f"sudo cat {restored}") == CONTENT
    server.shell("sudo platform-backup end")


@stage
def test_it_serves_after_a_reboot(server):
    server.reboot()
    server.check_packages(NEW)


@stage
def test_it_serves_after_a_power_cut(server):
    server.vm.cut_power()
    server.vm.start()
    server.check_packages(NEW)


@stage
def test_a_second_run_changes_nothing(server):
    server.check_second_run("second")


@stage
def test_the_backups_pass_a_drill(server):
    server.corrente("drill", "playbook", "restore_drill")
    server.check_packages(NEW)


@stage
def test_nothing_ran_out_of_memory_or_open_files(server):
    server.check_resources(WEB)


@stage
def test_the_audit_passes(server):
    report = support.OUTPUT / "vm-audit.md"
    exception = {"check": "lynis KRNL-6000 kernel.randomize_va_space", "reason": "It is off under emulation."}
    settings = {"host_audit_report": str(report), "host_audit_exceptions": [exception] if server.vm.emulated() else []}
    server.corrente("audit", "playbook", "audit", "-e", json.dumps(settings))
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


@stage
def test_the_databases_are_added_with_gitea(server):
    def add_services(main):
        image = app_images.layout(f"gitea-stores:{gitea_stores.NEW}")
        main["registry_sources"].update(user_project.sources(*SERVICES), gitea=f"oci:{image}:image")
        main["platform_accept_risks"] = ["EDGE_TOO_FEW_HOSTS", "POSTGRESQL_TOO_FEW_MEMBERS", "REDIS_TOO_FEW_NODES"]
        main["platform_postgresql"] = True
        main["rollout_accept_outages"] = ["edge", *SERVICES]

    groups = {name: {"hosts": {"node1": {}}} for name in SERVICES}
    server.project.edit("hosts.yml", lambda hosts: hosts["all"]["children"].update(groups))
    server.project.edit("group_vars/all/main.yml", add_services)
    server.project.edit("group_vars/all/apps.yml", lambda apps: apps["platform_apps"].update(gitea=GITEA))
    server.corrente("databases", "deploy")
    server.gitea.check(gitea_stores.NEW)
    server.gitea.sign_up("first")
    server.gitea.check(gitea_stores.NEW)
    server.check_packages(NEW)


@stage
def test_the_databases_pass_a_second_run_and_a_drill(server):
    server.check_second_run("databases-second")
    server.corrente("databases-backup", "backups", "--now")
    server.corrente("databases-drill", "playbook", "restore_drill")
    server.gitea.check(gitea_stores.NEW)
    server.check_resources("$(sudo docker ps -q -f name=redis-queue)")


@stage
def test_the_databases_serve_after_a_reboot(server):
    server.reboot()
    server.gitea.check(gitea_stores.NEW)


@stage
def test_the_databases_lose_nothing_in_a_power_cut(server):
    server.gitea.sign_up(f"last{int(time.time())}")
    # Redis flushes its log once a second.
    time.sleep(5)
    server.vm.cut_power()
    server.vm.start()
    server.gitea.check(gitea_stores.NEW)
