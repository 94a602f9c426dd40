# SPDX-License-Identifier: GPL-3.0-or-later
"""What a run has set is no part of the inventory, and so of no fingerprint."""

from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.host_views import registered_names


def test_results_and_the_private_variables_that_a_role_has_loaded():
    inventory = InventoryManager(DataLoader(), ["a,b"])
    manager = VariableManager(DataLoader(), inventory)
    manager.set_nonpersistent_facts("a", {"result": 1})
    manager.set_host_variable("b", "__docker_packages_distribution", [])
    manager.set_host_variable("b", "docker_engine", "auto")
    found = registered_names({"hostvars": HostVars(inventory, manager, DataLoader())})
    assert found == {"a": {"result"}, "b": {"__docker_packages_distribution"}}
