# SPDX-License-Identifier: GPL-3.0-or-later
"""Loads plugins in the main process of a run, so that its workers inherit them.

Ansible forks a worker for each task and host. Each would otherwise compile all filters of a collection and parse the documentation of its plugins again.
"""

from __future__ import annotations

import contextlib
import functools
import gc
import importlib
import multiprocessing
import os
import typing as t

from ansible import context
from ansible.plugins import loader

from .._base import module_cache
from .._base.options import role_options
from .._catalog.sources import COLLECTION, ROLES, own_sources, role_variables, shared_defaults
from .action import DEFAULTS

COLLECT_AFTER = 100000
OWN_LOOKUPS = ("_app", "app_accounts", "_backups", "_catalog", "_rollout", "hosts", "state", "_state")
BUILTIN_LOOKUPS = ("config", "env", "file", "first_found", "items", "template", "varnames", "vars")


@functools.cache
def preload(files: t.Any) -> None:
    """A play's pattern of hosts is the only template that the main process evaluates, so the lookup `hosts` calls this."""
    # `corrente` has no workers.
    if multiprocessing.parent_process() is not None or not context.CLIARGS:
        return
    # A run makes many objects and few cycles, and each collection in a worker copies the pages that it visits.
    gc.set_threshold(COLLECT_AFTER)
    for name in (f"{COLLECTION}._yaml_text", "ansible.builtin.urlsplit"):
        loader.filter_loader.get(name)
    loader.test_loader.get("ansible.builtin.url")
    for name in (
        *(f"{COLLECTION}.{name}" for name in OWN_LOOKUPS),
        *(f"ansible.builtin.{name}" for name in BUILTIN_LOOKUPS),
    ):
        loader.lookup_loader.get(name, class_only=True)
    for plugins, name in (
        (loader.connection_loader, "ssh"),
        (loader.connection_loader, "local"),
        (loader.become_loader, "sudo"),
        (loader.shell_loader, "sh"),
    ):
        plugins.get(name, class_only=True)
    for name in ("_rollout_lock", "_state"):
        loader.action_loader.get(f"{COLLECTION}.{name}", class_only=True)
    module_cache.version()
    own_sources()
    shared_defaults()
    for role in DEFAULTS:
        role_variables(files, os.path.join(ROLES, role))
    for role in os.listdir(ROLES):
        role_options(os.path.realpath(os.path.join(ROLES, role)))
    # The collector of a worker then leaves these objects alone, and their memory is not copied.
    gc.freeze()


@functools.cache
def preload_cluster_client() -> None:
    """Validation reports it if the client is missing."""
    if multiprocessing.parent_process() is None:
        with contextlib.suppress(ImportError):
            importlib.import_module("ansible_collections.kubernetes.core.plugins.module_utils.k8s.client")
