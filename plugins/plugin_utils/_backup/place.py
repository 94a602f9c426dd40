# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the loss of one host would take data together with its only backup. Pure.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Entry

FIX = "Add an S3 bucket to backup_extra_repositories: see docs/guides/off-site-backups.md."


def is_remote(repository: str) -> bool:
    """restic takes a name without a backend for a directory."""
    backend, colon, _rest = repository.partition(":")
    return bool(colon) and backend.isalnum() and backend != "local"


def warning_of(catalog: t.Mapping[str, Entry], repositories: t.Iterable[str], with_volumes: t.Container[str]) -> str:
    """Empty if there is nothing to warn of. ``with_volumes`` has the applications whose volumes are backed up."""
    hosts = catalog["backup"]["hosts"] if "backup" in catalog else []
    if len(hosts) != 1 or any(is_remote(str(repository)) for repository in repositories):
        return ""
    names = []
    for name, entry in catalog.items():
        # A service with a driver only collects the data of applications.
        is_store = entry["backup"]["driver"] and entry["kind"] != "service"
        if hosts[0] in entry["hosts"] and (is_store or name in with_volumes):
            names.append(name)
    if not names:
        return ""
    return f"The only backup of {', '.join(names)} is on {hosts[0]}, the same host as the data."
