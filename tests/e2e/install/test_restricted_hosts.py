# SPDX-License-Identifier: GPL-3.0-or-later
"""A host that has none of the distribution's clients and backup programs, and that only SSH reaches."""

from __future__ import annotations

import pathlib
import socket

import pytest

from harness import lab_hosts, support, user_project

pytestmark = pytest.mark.long


@pytest.fixture(scope="module", autouse=True)
def converged_lab() -> None:
    """The lab's own hosts are left alone."""


PACKAGES = ("python3-pymongo", "python3-redis", "restic", "restic-rest-server", "rclone")


def on_host(*words: str) -> str:
    return lab_hosts.docker("exec", f"{support.LAB}-{next(iter(user_project.HOSTS))}", *words)


def installed() -> set[str]:
    rows = on_host("dpkg-query", "--show", "--showformat=${Package} ${db:Status-Status}\n").splitlines()
    return {name for name in PACKAGES if f"{name} installed" in rows}


def test_gates_backup_and_drill_need_neither_the_distributions_packages_nor_more_than_ssh() -> None:
    with user_project.project("install-restricted", 1) as project:
        machine, (address,) = project.machine, project.addresses
        on_host("dpkg", "--purge", *installed())
        project.init([address], "go-httpbin:2.17.1", services=["mongodb", "redis"], more=["restic"])
        project.edit("group_vars/all/main.yml", lambda settings: settings.update(host_pinned_clients=True))
        (controller,) = project.settings["platform_operations_networks"]
        chain = "add table inet e2e; add chain inet e2e closed { type filter hook prerouting priority -300; }"
        on_host("nft", f"{chain}; add rule inet e2e closed ip saddr {controller} tcp dport != 22 tcp flags & (syn | ack) == syn drop")

        # As a workflow does it. The host is its own bastion.
        job = {
            "BASTION": f"operator@{address}",
            "SSH_KEY": pathlib.Path(machine.environment["ANSIBLE_PRIVATE_KEY_FILE"]).read_text(),
        }
        project.run("tools/ci", "deploy", "prod", **job)
        for playbook in ("backup", "restore_drill", "status"):
            assert project.run("tools/ci", "run", "prod", PLAYBOOK=playbook, **job).recap()
        assert installed() == set()
        with pytest.raises(TimeoutError):
            socket.create_connection((address, 443), 3)
        on_host("nft", "delete table inet e2e")
        assert project.ask(address, "/env")[0] == 200
        assert project.play().changed() == {}
