# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Loads plugins in the main process of a run, so that its workers inherit them.

Ansible forks a worker for each task and host. Each would otherwise compile all filters of a collection and parse the documentation of its plugins again.

Private to this collection.
"""

from __future__ import annotations

import functools
import gc
import multiprocessing
import os

from ansible.plugins import loader

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import module_cache
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.options import role_options
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import COLLECTION, ROLES

OWN_LOOKUPS = ("app", "app_accounts", "backups", "catalog", "fast_path", "rollout", "state")
BUILTIN_LOOKUPS = ("env", "file", "first_found", "items", "template", "varnames", "vars")


@functools.cache
def preload() -> None:
    """A play's pattern of hosts is the only template that the main process evaluates, so the lookup `hosts` calls this."""
    if multiprocessing.parent_process() is not None:
        return
    # The last filter by name: the loader reads a collection's files until it finds the one asked for.
    for name in (f"{COLLECTION}.yaml_text", "ansible.builtin.urlsplit", "community.general.dict_kv"):
        loader.filter_loader.get(name)
    loader.test_loader.get("ansible.builtin.url")
    for name in (*(f"{COLLECTION}.{name}" for name in OWN_LOOKUPS), *(f"ansible.builtin.{name}" for name in BUILTIN_LOOKUPS)):
        loader.lookup_loader.get(name, class_only=True)
    for plugins, name in ((loader.connection_loader, "ssh"), (loader.connection_loader, "local"), (loader.become_loader, "sudo"), (loader.shell_loader, "sh")):
        plugins.get(name, class_only=True)
    module_cache.version()
    for role in os.listdir(ROLES):
        role_options(os.path.realpath(os.path.join(ROLES, role)))
    # The collector of a worker then leaves these objects alone, and their memory is not copied.
    gc.freeze()
