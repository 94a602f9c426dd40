# SPDX-License-Identifier: GPL-3.0-or-later
"""What ansible-core 2.21 does after a task with run_once, asked of any version."""

import pytest
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.vars.manager import VariableManager

import ansible_collections.novacorrente.platform.plugins.lookup._hosts  # noqa: F401


@pytest.mark.parametrize("setter", ["set_host_facts", "set_nonpersistent_facts"])
def test_one_hosts_facts_do_not_reach_another(setter):
    inventory = InventoryManager(DataLoader(), ["a,b"])
    manager, once = VariableManager(DataLoader(), inventory), {"role": "shared"}
    for host, facts in (("a", once), ("b", once), ("b", {"role": "own"})):
        getattr(manager, setter)(host, facts)
    variables = [manager.get_vars(host=inventory.get_host(name)) for name in "ab"]
    assert [{**each, **each["ansible_facts"]}["role"] for each in variables] == ["shared", "own"]
