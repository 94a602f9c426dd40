# SPDX-License-Identifier: GPL-3.0-or-later
"""A Debian 12 host that runs a container under that release's own Docker 20.10."""

import pytest

from harness import user_project
from harness.app_site import Site

pytestmark = pytest.mark.long

HOSTS = {"engine1": 242}
BEFORE = """
set -e
install -D -m 0600 /home/operator/.ssh/authorized_keys /root/.ssh/authorized_keys
apt-get update && apt-get install --yes --no-install-recommends busybox-static docker.io
tar -C /usr -c bin/busybox | docker import - blog
docker run -d --init --restart unless-stopped --name blog -p 127.0.0.1:8090:80 blog busybox httpd -f -h /
docker exec blog busybox sh -c 'echo kept >/index.html'
"""
OPTIONS = {
    "bip": "172.17.0.1/16",
    "icc": True,
    "log-driver": "json-file",
    "no-new-privileges": False,
    "userland-proxy": True,
}


@pytest.fixture(scope="module", autouse=True)
def converged_lab():
    """It has a host of its own."""


def test_the_advice_brings_the_container_back_under_a_newer_engine():
    with user_project.project("old-engine", 1, names=HOSTS, resumable=True, system="debian12") as project:
        site = Site(project, HOSTS, project.addresses[0])
        site.on_host(BEFORE)
        code, shown = project.machine.init(hosts=f"root@{site.address}", **project.answers("go-httpbin:2.17.1"))
        assert code == 0, shown
        code, shown = project.machine.run("ansible-playbook", "site.yml", "-i", "inventories/prod")
        assert code != 0 and "PACKAGE_TOO_OLD" in shown and "apt-get remove docker.io" in shown, shown
        assert "permitrootlogin no" not in site.on_host("sshd -T")

        site.on_host("apt-get remove --yes docker.io")
        site.write(docker={"docker_daemon_options": OPTIONS})
        project.play("site.yml", "--check")
        assert site.on_host("ls /etc/apt/sources.list.d") == ""
        project.play("playbooks/host.yml")
        project.play("playbooks/docker.yml")
        assert site.on_host("docker version --format '{{.Server.Version}}'").startswith("26.")
        assert site.on_host("curl --silent --max-time 10 127.0.0.1:8090") == "kept\n"
