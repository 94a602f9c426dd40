# SPDX-License-Identifier: GPL-3.0-or-later
"""The limits of a host with 1 processor and 2 GiB, on a host of the lab. `make test-vm` has such a machine with its own kernel, and takes much longer."""

from __future__ import annotations

import json

import pytest

from harness import lab_hosts, support, user_project
from harness.gitea_stores import NEW, OLD, Gitea

pytestmark = pytest.mark.long

HOST = f"{support.LAB}-little1"


@pytest.fixture(scope="module")
def converged_lab():
    """The lab's hosts are not needed."""


def record_memory(inventory):
    """A container shows the memory of its machine. The processors are left out, as in an inventory from before they were recorded."""
    host = inventory["all"]["hosts"]["node1"]
    host["platform_host_memory_mib"] = 1974
    host.pop("platform_host_cpus", None)


def test_gitea_with_postgresql_and_redis_runs_within_the_small_limits():
    with user_project.project("small-host", 1, names={"little1": 86}) as project:
        lab_hosts.docker("update", "--cpuset-cpus=0", HOST)
        project.init(project.addresses, f"gitea-stores:{OLD}", services=["postgresql", "redis"])
        project.edit("hosts.yml", record_memory)
        gitea = Gitea(project)
        assert "HOST_SIZE_CHANGED" in project.play().text
        gitea.sign_up("first")
        gitea.check(OLD)
        project.play("playbooks/backup.yml")
        print(lab_hosts.docker("exec", HOST, "docker", "stats", "--no-stream", "--format", "{{.Name}} {{.MemUsage}}"))
        assert project.play().changed() == {}

        gitea.choose(NEW)
        project.play("playbooks/images.yml")
        project.play()
        gitea.check(NEW)
        project.play("playbooks/restore_drill.yml")

        containers = json.loads(lab_hosts.docker("exec", HOST, "sh", "-c", support.INSPECT))
        assert max(each["HostConfig"]["NanoCpus"] for each in containers) == 10**9
        assert max(each["HostConfig"]["Memory"] for each in containers) == 384 * 2**20
        assert not [each["Name"] for each in containers if each["State"]["OOMKilled"] or each["RestartCount"]]
