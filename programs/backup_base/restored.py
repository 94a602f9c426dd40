# SPDX-License-Identifier: GPL-3.0-or-later
"""The names of what playbooks/restore_beside.yml leaves on the backup host."""

from __future__ import annotations

# The network of its servers, the directory of its files, and the timer that ends them.
STAYING = "restored-beside"


def container_of(name: str) -> str:
    """Of a store, as containers.Scratch names it, or of a stateful service."""
    return f"novacorrente.backup.{STAYING}.{name}"
