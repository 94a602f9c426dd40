# SPDX-License-Identifier: GPL-3.0-or-later
"""The real keepalived with the role's files, in containers on a closed network. The check of nginx always passes."""

import json
import random
import shutil
import time
import uuid

import pytest
from edge_servers import RELEASE, docker, wait_for
from new_projects import new_project
from plays import write_files
from templates import inventory, render

from ansible_collections.novacorrente.platform.plugins.module_utils._host import edge_addresses
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.addresses import LOCAL_VIP

pytestmark = pytest.mark.servers

NODES = ["node1", "node2", "node3"]
START = ["/bin/bash", "/etc/platform/start.sh"]
CAPABILITIES = ("NET_ADMIN", "NET_RAW", "NET_BROADCAST", "SETUID", "SETGID")
# Longer than a backup waits for the master.
ELECTION_SECONDS = 7


class Members:
    def __init__(self, home):
        self.home, self.name, self.started = home, f"keepalived-test-{uuid.uuid4().hex[:8]}", []
        self.network = f"10.213.{random.randrange(256)}"
        self.vip = f"{self.network}.100"
        self.image = "novacorrente-lab/keepalived"

    def stage(self, count, **settings):
        hosts = ",".join(f"{self.network}.{11 + number}" for number in range(count))
        settings = {"edge_vrrp_password": "a password", "edge_uid": 0, **settings}
        path = new_project(self.home / uuid.uuid4().hex, settings, {"edge": NODES[:count]}, hosts=hosts)
        groups, hostvars = inventory(path)
        for host in NODES[:count]:
            given = {**hostvars[host], "of": (groups, hostvars)}
            files = {
                "scripts/answers.sh": "sleep 0.2\n",
                "secrets/vrrp-auth.conf": render("edge", "secrets/vrrp-auth.conf", **given),
            }
            for name in ("keepalived.conf", "member.env"):
                files[f"edge/current/config/keepalived/{name}"] = render("edge", f"config/keepalived/{name}", **given)
            for name in ("start.sh", "notify.sh"):
                files[f"edge/current/config/keepalived/{name}"] = (RELEASE / "config/keepalived" / name).read_text()
            for name in ("address", "peers", "script"):
                live = f"keepalived/{name}.conf"
                files[f"edge/staged-live/{live}"] = render("edge", live, "live", **given)
            write_files(self.home / host, files)
            (self.home / host / "edge/live/keepalived").mkdir(parents=True, exist_ok=True)

    def options(self, host):
        mounts = {
            "edge/current/config/keepalived": "/etc/platform",
            "scripts": "/platform",
            "secrets": "/run/secrets",
            "edge/live/keepalived": "/live",
            "edge/staged-live/keepalived": "/staged",
        }
        words = [f"--volume={self.home / host / source}:{target}:ro" for source, target in mounts.items()]
        words += ["--read-only", "--tmpfs=/run", "--tmpfs=/tmp", "--cap-drop=ALL"]
        words += [f"--cap-add={name}" for name in CAPABILITIES]
        return [*words, f"--network={self.name}", f"--ip={self.network}.{11 + NODES.index(host)}", self.image]

    def activate(self, host):
        edge = self.home / host / "edge"
        shutil.copytree(edge / "staged-live", edge / "live", dirs_exist_ok=True)
        if host in self.started:
            self.run(host, *START, "--config-test")
            self.run(host, "bash", "-c", "kill -HUP 1")
        else:
            self.started.append(host)
            docker("run", "--detach", f"--name={self.name}-{host}", *self.options(host), *START)

    def run(self, host, *words):
        return docker("exec", f"{self.name}-{host}", *words)

    def holders(self, address):
        found = []
        for host in self.started:
            rows = json.loads(self.run(host, "ip", "-json", "address", "show", "to", address))
            found += [host] * any(row.get("addr_info") for row in rows)
        return found

    def log(self, host):
        return docker("logs", f"{self.name}-{host}")


@pytest.fixture
def members(tmp_path):
    """One host that holds the local virtual address."""
    found = Members(tmp_path)
    docker("network", "create", "--internal", f"--subnet={found.network}.0/24", found.name)
    try:
        found.stage(1)
        # There are no live files yet, as at the upgrade from a release that has the address itself.
        docker("run", "--rm", *found.options("node1"), *START, "--config-test")
        found.activate("node1")
        wait_for("the local address", lambda: found.holders(LOCAL_VIP))
        yield found
    finally:
        for host in found.started:
            print(found.log(host))
            docker("rm", "--force", f"{found.name}-{host}")
        docker("network", "rm", found.name)


def test_one_host_gets_a_virtual_address_and_peers_by_a_reload(members):
    members.stage(3, platform_vip=members.vip)
    assert edge_addresses.report(str(members.home / "node1"), "", [])["virtual_address"] == LOCAL_VIP
    # The order of a rollout: the hook migrate, the new members, and the turn of the old one.
    for host in [*NODES, "node1"]:
        members.activate(host)
    time.sleep(ELECTION_SECONDS)
    assert (members.holders(members.vip), members.holders(LOCAL_VIP)) == (["node1"], [])
    assert members.log("node1").count("Entering MASTER") == 1
    assert edge_addresses.report(str(members.home / "node1"), "", [])["virtual_address"] == members.vip
    # The check that the reload has brought is in force.
    (members.home / "node1/scripts/answers.sh").write_text("exit 1\n")
    # The priorities give node2 a lead of only 12 ms over node3.
    wait_for("a failover", lambda: members.holders(members.vip) in (["node2"], ["node3"]))


def test_each_host_holds_the_local_address_until_they_share_one(members):
    members.stage(3)
    for host in reversed(NODES):
        members.activate(host)
    wait_for("the local addresses", lambda: len(members.holders(LOCAL_VIP)) == 3)
    time.sleep(ELECTION_SECONDS)
    assert len(members.holders(LOCAL_VIP)) == 3
    members.stage(3, platform_vip=members.vip)
    for host in NODES:
        members.activate(host)
    time.sleep(ELECTION_SECONDS)
    assert (members.holders(members.vip), members.holders(LOCAL_VIP)) == (["node1"], [])
