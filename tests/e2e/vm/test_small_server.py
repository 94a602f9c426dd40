# SPDX-License-Identifier: GPL-3.0-or-later
"""Gitea with PostgreSQL and Redis on a virtual machine with 1 processor and 2 GiB, in a project from `init`.

Each test needs those before it. With E2E_KEEP=1 the machine and the project stay, and the next session skips the tests that have passed.
"""

from __future__ import annotations

import contextlib
import functools
import http.client
import http.cookies
import json
import os
import pathlib
import re
import shlex
import shutil
import socket
import ssl
import time
import urllib.parse

import app_images
import pytest
import support
import user_project
import yaml
from plays import write_files
from projects import Machine
from virtual_machine import ADDRESS, BOOT_SECONDS, VirtualMachine

pytestmark = pytest.mark.long

HOME = pathlib.Path(os.environ.get("LAB_STATE", "/var/lib/novacorrente-lab")) / "vm"
USER = "operator"
OLD, NEW = "1.25.4", "1.25.5"
IMAGES = {
    f"gitea-stores:{OLD}": {"PACKAGE": f"{OLD}-hc050d84_0", "SHA256": "dadb3e1ce18e642862ec26506ea008a87588ded05932cd6aa085d442c6994d57"},
    f"gitea-stores:{NEW}": {"PACKAGE": f"{NEW}-h6950dcc_0", "SHA256": "cc3c56f4561c7ca362adb860708c3b686ff3ecaa31d70242cd59a77dd6c820ec"},
}
# An emulated processor is some twenty times slower. Nothing but time limits and the probe's rate differs from what init writes.
EMULATION = {
    "ansible_timeout": 120,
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
        self.vm, self.project = vm, project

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

    def ask(self, path, form=None, cookie=""):
        """Status, body and the cookies that were set. Status 0 stands for no answer."""
        trust = ssl.create_default_context(cafile=self.project.ca_file())
        headers = {"Cookie": cookie} if cookie else {}
        if form:
            headers["Content-Type"] = "application/x-www-form-urlencoded"
        with contextlib.closing(http.client.HTTPConnection(user_project.DOMAIN)) as connection:
            try:
                connection.sock = trust.wrap_socket(socket.create_connection((ADDRESS, 443), 120), server_hostname=user_project.DOMAIN)
                connection.request("POST" if form else "GET", path, urllib.parse.urlencode(form) if form else None, headers)
                answer = connection.getresponse()
                body = answer.read().decode(errors="replace")
            except (OSError, http.client.HTTPException) as error:
                return 0, repr(error), ""
        jar = http.cookies.SimpleCookie()
        for line in answer.headers.get_all("Set-Cookie", ()):
            jar.load(line)
        return answer.status, body, "; ".join(f"{name}={each.value}" for name, each in jar.items())

    def sign_up(self, name):
        """The account is a row in PostgreSQL, and its session a key in Redis."""
        form = {"user_name": name, "email": f"{name}@example.org", "password": "a-long-Password-1", "retype": "a-long-Password-1"}
        status, body, cookie = self.ask("/user/sign_up", form)
        assert status == 303, body[-2000:]
        write_files(HOME / "sessions", {name: cookie})

    def check(self, version):
        """It serves that version, and everybody who has signed up is still logged in."""
        began = time.monotonic()
        while (health := self.ask("/api/healthz"))[0] != 200:
            assert time.monotonic() - began < 2 * BOOT_SECONDS, health
            time.sleep(10)
        print(f"served after {time.monotonic() - began:.0f} s")
        assert {"database:ping", "cache:ping"} <= json.loads(health[1])["checks"].keys()
        assert version in self.ask("/api/v1/version")[1]
        for session in (HOME / "sessions").glob("*"):
            status, body, _cookie = self.ask("/user/settings", cookie=session.read_text())
            assert status == 200 and f"{session.name}@example.org" in self.ask("/user/settings/account", cookie=session.read_text())[1], body[-2000:]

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
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(app_images, "IMAGES", IMAGES)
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
    vm, project = server.vm, server.project
    made = vm.ssh(
        "root",
        f"id {USER} || useradd -m -g {USER} -s /bin/bash {USER}; cp -r .ssh ~{USER}/ && chown -R {USER}: ~{USER}/.ssh && "
        f"echo '{USER} ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/{USER} && chmod 440 /etc/sudoers.d/{USER}",
    )
    assert made.returncode == 0, made.stderr
    write_files(project.machine.home, {"lab/.known_hosts": (vm.folder / "known").read_text()})
    shutil.rmtree(project.machine.project)
    project.init([ADDRESS], f"gitea-stores:{OLD}", services=["postgresql", "redis"])
    cpus, memory = map(int, server.shell("nproc; free -m | awk '/^Mem:/ { print $2 }'").split())
    assert cpus == 1 and 1900 < memory <= 2048

    def record_size(inventory):
        host = inventory["all"]["hosts"]["node1"]
        assert (host.setdefault("platform_host_cpus", cpus), host.setdefault("platform_host_memory_mib", memory)) == (cpus, memory)

    def without_lab_settings(settings):
        for name in user_project.LAB_SETTINGS:
            settings.pop(name, None)

    project.edit("hosts.yml", record_size)
    project.edit("group_vars/all/lab.yml", without_lab_settings)


@stage
def test_the_application_is_deployed(server):
    if server.vm.emulated():
        write_files(server.project.inventory(), {"group_vars/all/emulation.yml": EMULATION})
    server.play("first")
    server.check(OLD)
    server.sign_up("first")
    server.check(OLD)


@stage
def test_a_second_run_changes_nothing(server):
    assert server.play("second", "site.yml", "-e", "platform_fast_path=false").changed() == {}


@stage
def test_the_application_is_upgraded(server):
    main = server.project.inventory() / "group_vars/all/main.yml"
    old, new = (str(app_images.layout(f"gitea-stores:{version}")) for version in (OLD, NEW))
    main.write_text(main.read_text().replace(old, new))
    assert new in yaml.safe_load(main.read_text())["registry_sources"]["web"]
    server.play("images", "playbooks/images.yml")
    server.play("upgrade")
    server.check(NEW)


@stage
def test_the_backups_pass_a_drill(server):
    server.play("backup", "playbooks/backup.yml")
    server.play("drill", "playbooks/restore_drill.yml")
    server.check(NEW)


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
    server.check(NEW)


@stage
def test_it_serves_after_a_power_cut(server):
    server.sign_up(f"last{int(time.time())}")
    # Redis flushes its log once a second.
    time.sleep(5)
    server.vm.cut_power()
    server.vm.start()
    server.check(NEW)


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
    server.shell("echo '*.* stop' | sudo tee /etc/platform-trial.conf && sudo chmod 644 /etc/platform-trial.conf")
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
