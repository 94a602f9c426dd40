# SPDX-License-Identifier: GPL-3.0-or-later
"""The whole role host and audit.yml on a Debian container without a network: real sshd, sudo, nftables, Lynis and ssh-audit, and a script for systemctl.

HOST_IMAGE names a Debian 13 image with the packages that the role installs, with those of host_hardening, and with systemd, lynis and ssh-audit.
"""

from __future__ import annotations

import os
import subprocess
import uuid

import edge_servers
import pytest
from edge_servers import docker, wait_for
from plays import BARE, start_playbook, write_files

IMAGE = os.environ.get("HOST_IMAGE", "")
pytestmark = [pytest.mark.servers, pytest.mark.skipif(not IMAGE, reason="needs Docker, and an image in HOST_IMAGE")]

PREPARE = """
set -e
id operator || useradd --create-home --gid operator operator
echo 'operator ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/operator
chmod 0440 /etc/sudoers.d/operator
cat >/usr/local/sbin/systemctl <<'END'
#!/bin/sh
case "$*" in
"show --value"*platform-firewall.service*) printf 'active\\nenabled\\n' ;;
"start --no-block platform-integrity.service") /usr/local/lib/platform/integrity ;;
show*platform-firewall.service*) printf 'Id=platform-firewall.service\\nLoadState=loaded\\nActiveState=active\\nUnitFileState=enabled\\n' ;;
*" ssh.service") kill -HUP "$(cat /run/sshd.pid)" ;;
daemon-reload | "enable --now platform-integrity.timer" | try-restart*) ;;
*) exec /usr/bin/systemctl "$@" ;;
esac
END
chmod +x /usr/local/sbin/systemctl
ln -sf /bin/echo /usr/bin/docker
mkdir -p /run/sshd
ssh-keygen -A
/usr/sbin/sshd
for name in ana bruno carla spare; do ssh-keygen -q -t ed25519 -N '' -f /root/$name; done
"""


class Host:
    def __init__(self, home, container):
        self.home, self.container = home, container

    def shell(self, command):
        done = subprocess.run(["docker", "exec", self.container, "sh", "-c", command], capture_output=True, text=True, timeout=300, check=False)
        return done.returncode, done.stdout.strip()

    def ssh(self, name, command, key=""):
        return self.shell(f"ssh -n -o BatchMode=yes -o StrictHostKeyChecking=no -o IdentitiesOnly=yes -i /root/{key or name} {name}@127.0.0.1 '{command}'")

    def people(self, **roles):
        return [{"name": name, "role": role, "keys": [self.shell(f"cat /root/{name}.pub")[1] + "\n"]} for name, role in roles.items()]

    def play(self, playbook, **variables):
        reached = {"ansible_connection": "community.docker.docker", "ansible_docker_host": self.container, "ansible_user": "operator"}
        given = {**reached, **BARE, "platform_address": "127.0.0.1", "platform_security_profile": "strict", "host_apt_cache_hours": 100000, **variables}
        given["host_ssh_only_users"] = ["operator"]
        rule = {"tier": "platform", "ports": [8000], "from": ["any"]}
        write_files(self.home, {"hosts.json": {"platform": {"hosts": {"one": {"host_firewall_extra_rules": [rule], **given}}}}})
        # Lynis takes minutes on a busy machine.
        with start_playbook(self.home, f"playbooks/{playbook}.yml") as process:
            try:
                shown, _nothing = process.communicate(timeout=1500)
            finally:
                process.kill()
        return process.returncode, shown


@pytest.fixture(scope="module")
def host(tmp_path_factory):
    options = [option for option in edge_servers.OPTIONS if not option.startswith("--network")]
    name = f"--name={edge_servers.PREFIX}-{uuid.uuid4().hex[:8]}"
    made = docker("run", "--detach", "--pull=never", name, *options, "--network=none", "--cap-add=NET_ADMIN", IMAGE, "sleep", "3600").split()[-1]
    try:
        docker("exec", made, "sh", "-c", PREPARE)
        running = Host(tmp_path_factory.mktemp("host"), made)
        code, shown = running.play("host", platform_people=running.people(ana="admin", bruno="deployer", carla="viewer"))
        assert code == 0, shown
        yield running
    finally:
        docker("rm", "--force", "--volumes", made)


def test_the_firewall_limits_new_connections(host):
    assert "limit rate over 100/second burst 400 packets" in host.shell("nft list chain inet platform public")[1]


def test_each_role_may_do_what_it_says(host):
    assert host.ssh("ana", "sudo -n id -u") == (0, "0")
    assert host.ssh("bruno", "sudo -n docker logs --tail 5 edge-nginx-1") == (0, "logs --tail 5 edge-nginx-1")
    assert [host.ssh("bruno", f"sudo -n {command}")[0] for command in ("id", "docker inspect edge-nginx-1", "docker logs --help")] == [1, 1, 1]
    assert set(host.ssh("carla", "id -Gn")[1].split()) == {"carla", "systemd-journal", "platform-people"}
    assert [host.ssh("carla", command)[0] for command in ("sudo -n docker ps", "touch /etc/ssh/people/carla", "touch /srv/file")] == [1, 1, 1]
    assert 40000 <= int(host.ssh("carla", "id -u")[1]) < 50000


def test_a_key_that_a_person_adds_does_not_count(host):
    assert host.ssh("carla", f"mkdir -p .ssh && echo {host.shell('cat /root/spare.pub')[1]} >.ssh/authorized_keys")[0] == 0
    assert host.ssh("carla", "true", "spare")[0] == 255
    assert ".ssh/authorized_keys" in host.shell("sshd -T -C user=operator | grep ^authorizedkeysfile")[1]
    assert "sftp" in host.shell("sshd -T -C user=operator | grep ^subsystem")[1], "what follows the Match block still applies to all"


@pytest.mark.rare
def test_an_account_that_exists_is_not_taken_over(host):
    code, shown = host.play("host", platform_people=[{"name": "daemon", "role": "admin", "keys": []}])
    assert (code, "this host has such an account or group already" in shown) == (2, True), shown
    assert host.ssh("ana", "true")[0] == 0


def test_removed_people_are_logged_out_and_can_come_back(host):
    host.ssh("ana", "nohup sleep 3000 >/dev/null 2>&1 &")
    assert host.shell("pgrep -u ana sleep")[0] == 0
    code, shown = host.play("host")
    assert code == 0, shown
    assert [host.ssh(name, "true")[0] for name in ("ana", "bruno", "carla")] == [255] * 3
    wait_for("her processes end", lambda: host.shell("pgrep --runstates R,S -u ana")[0] == 1, 20)
    assert host.shell("ls /etc/ssh/people; grep NOPASSWD /etc/sudoers.d/61-platform-people")[1] == ""
    code, shown = host.play("host", platform_people=host.people(ana="viewer"))
    assert (code, host.ssh("ana", "true")[0], host.ssh("ana", "sudo -n true")[0]) == (0, 0, 1), shown


def test_the_integrity_check_lists_a_changed_file_once(host):
    host.shell("echo changed >/usr/local/bin/example")
    runs = [host.shell("/usr/local/lib/platform/integrity") for _run in range(2)]
    assert [(code, "/usr/local/bin/example" in shown) for code, shown in runs] == [(0, True), (0, False)], runs


@pytest.mark.rare
def test_the_audit_writes_a_report_and_fails_on_what_has_no_exception(host):
    code, shown = host.play("audit", host_audit_minimum_index=100, host_audit_exceptions=[{"check": "lynis *-*", "reason": "It is a container."}])
    report = (host.home / ".platform/reports/audit.md").read_text()
    print(report)
    assert code == 2, shown
    failures = report.partition("## Failures")[2].partition("## ")[0]
    assert [line.split(" | ")[0] for line in failures.splitlines() if " one " in line] == ["| lynis index"]
    assert "| ssh-audit ecdsa-sha2-nistp256 | one | Clients that know" in report
