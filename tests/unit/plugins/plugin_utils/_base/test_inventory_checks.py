# SPDX-License-Identifier: GPL-3.0-or-later
"""Stray files in an inventory's directory, as Ansible's own inventory plugins read them."""

import pytest
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import inventory_checks
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.input_limits import Refused


@pytest.fixture
def check(tmp_path, monkeypatch):
    def run(name, text):
        """Returns the hosts, and the warnings about stray files."""
        write_files(tmp_path, {"hosts.yml": "app: {hosts: {node1: {}}}\n", name: text})
        (tmp_path / name).chmod(0o755 if text.startswith("#!") else 0o644)
        manager, warnings = InventoryManager(DataLoader(), [str(tmp_path)]), []
        monkeypatch.setattr(inventory_checks.Display(), "warning", warnings.append)
        inventory_checks.check_stray_hosts(inventory_checks.undeclared_files([str(tmp_path)]), manager)
        return sorted(manager.hosts), warnings

    return run


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("notes", "hush\n"),
        ("TODO", "hush\nThen renew the domain.\n"),
        ("old/notes.text", "hush\r\n"),
        ("notes.yml", "hush\n"),
        ("prod.env", "PASSWORD=hush\n"),
        ("servers.csv", "hush,192.0.2.9\n"),
        ("settings.ini", "[mail]\npassword=hush\n"),
    ],
)
def test_a_stray_file_is_refused_without_its_text(check, name, text):
    with pytest.raises(Refused, match=f"reads .*{name} as an inventory, and takes a host from its text. Move") as refused:
        check(name, text)
    assert "hush" not in str(refused.value)


@pytest.mark.parametrize(
    ("name", "text"),
    [("notes", "[todo]\nother\n"), ("hosts.old", "other ansible_host=192.0.2.9\n"), ("more.ini", "other\n")],
)
def test_a_file_that_may_be_an_inventory_gets_a_warning(check, name, text):
    hosts, (warning,) = check(name, text)
    assert hosts == ["node1", "other"] and f"{name} as an inventory" in warning


@pytest.mark.parametrize(
    ("name", "text", "hosts"),
    [
        ("hosts", "other\n", ["node1", "other"]),
        ("more.ini", "other\n[app]\nnode1\n", ["node1", "other"]),
        ("more", "---\nall:\n  hosts: {other: {}}\n", ["node1", "other"]),
        ("more.json", '{"all": {"hosts": {"other": {}}}}', ["node1", "other"]),
        ("hosts-backup.yml", "backup: {hosts: {other: {}}}", ["node1", "other"]),
        ("hosts-oldenburg.yml", "app: {hosts: {other: {}}}", ["node1", "other"]),
        ("cloud.sh", """#!/bin/sh\necho '{"all": ["other"], "_meta": {"hostvars": {}}}'\n""", ["node1", "other"]),
        ("notes.md", "other\n", ["node1"]),
        (".notes", "other\n", ["node1"]),
        ("notes", "# other\n", ["node1"]),
    ],
)
def test_inventories_and_files_without_hosts_pass_in_silence(check, name, text, hosts):
    assert check(name, text) == (hosts, [])


@pytest.mark.parametrize("name", ["hosts-old.yml", "hosts_old2.yaml", "hosts copy.yml", "hosts (1).yml"])
def test_a_copy_of_the_hosts_is_refused_also_if_it_only_has_an_old_address(check, name):
    with pytest.raises(Refused, match=r"seems to be a copy of hosts\.yml"):
        check(name, "app: {hosts: {node1: {ansible_host: 192.0.2.9}}}\n")
