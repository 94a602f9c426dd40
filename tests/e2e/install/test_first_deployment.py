# SPDX-License-Identifier: GPL-3.0-or-later
"""From an empty directory to an application on one host, and from there to three."""

from __future__ import annotations

import json
import shutil
import typing as t

import pymongo
import pytest
import yaml

from harness import user_project

pytestmark = pytest.mark.long


@pytest.fixture(scope="module", autouse=True)
def converged_lab() -> None:
    """The lab's own hosts are left alone."""


def test_a_collection_from_git_deploys_an_application_without_data_tiers() -> None:
    with user_project.project("install-git", 1, "git") as project:
        project.init(project.addresses, "go-httpbin:2.17.1")
        project.play()
        status, body = project.ask(project.addresses[0], "/env")
        assert status == 200 and "2.17.1" in body
        # As on another controller.
        authority = project.ca_file().read_text()
        shutil.rmtree(project.inventory() / ".platform")
        assert project.play().changed() == {}
        assert project.ca_file().read_text() == authority


def test_a_collection_from_an_archive_grows_to_three_hosts_and_keeps_the_data() -> None:
    with user_project.project("install-archive", 3) as project:
        first = project.addresses[0]
        project.init([first], "go-httpbin:2.17.1", services=["mongodb"])
        project.play()
        assert project.ask(first, "/env")[0] == 200
        assert project.play().changed() == {}
        password = yaml.safe_load(project.machine.succeed("ansible-vault", "view", "inventories/prod/group_vars/all/vault.yml"))["mongodb_admin_password"]

        def member(address: str) -> pymongo.MongoClient[t.Any]:
            return pymongo.MongoClient(address, username="admin", password=password, tlsCAFile=str(project.ca_file()), tls=True, directConnection=True)

        with member(first) as client:
            client.web.orders.insert_many([{"_id": number} for number in range(100)])
        assert "out of service" in project.play("playbooks/tier.yml", "-e", "tier=mongodb", "-e", "platform_restart=mongodb").text

        def grow(inventory: t.Any) -> None:
            for number, address in enumerate(project.addresses[1:], 2):
                inventory["all"]["hosts"][f"node{number}"] = {"ansible_host": address}
                for group in ("app", "mongodb"):
                    inventory["all"]["children"][group]["hosts"][f"node{number}"] = {}

        project.edit("hosts.yml", grow)
        project.play()
        for address in project.addresses:
            with member(address) as client:
                assert (len(client.admin.command("hello")["hosts"]), client.web.orders.count_documents({})) == (3, 100)
        report = project.machine.home / "status.json"
        project.play("playbooks/status.yml", "-e", f"status_file={report}")
        assert json.loads(report.read_text())["ok"] and project.ask(first, "/env")[0] == 200
