# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds where the vault password of an environment is stored, and chooses the place for a new one.

A script in the project names the file, so a clone finds it too. The file is outside the project, so that no commit and
no image can have it. Ansible tries the password of each script that ansible.cfg names.
"""

from __future__ import annotations

import os
import re
import secrets
import typing as t

from .files import SOPS_FILE, VAULT_FILE, VAULT_ID
from .password import VARIABLE, content_of

SCRIPT, CONFIG = "tools/vault-password", ".config/novacorrente"


class Place(t.NamedTuple):
    """Holds a project's script, and the folder below ~/.config/novacorrente whose password it prints."""

    script: str
    folder: str

    @property
    def file(self) -> str:
        return os.environ.get(VARIABLE) or os.path.expanduser(f"~/{CONFIG}/{self.folder}/vault-password")

    @property
    def identity(self) -> str:
        """Returns the script's entry in the setting vault_identity_list."""
        return f"{self.script.removeprefix(SCRIPT).removeprefix('-') or VAULT_ID}@{self.script}"


def named_by(root: str, script: str) -> Place | None:
    """Returns the place that a script names. None if it is missing, or if `init` has not written it."""
    text = (content_of(os.path.join(root, script)) or b"").decode(errors="replace")
    found = re.search(rf"/{re.escape(CONFIG)}/(\S+)/vault-password", text)
    return Place(script, found[1]) if found else None


def existing(root: str, environment: str) -> Place | None:
    """Returns the place of an environment's password. One without a script of its own uses the first script."""
    return named_by(root, f"{SCRIPT}-{environment}") or named_by(root, SCRIPT)


def for_init(root: str, name: str, environment: str, has_vault: bool = True) -> Place:
    """Returns the place of an environment's password. A new vault gets one that no other vault has.

    Without ``has_vault``, the environment's secrets are in SOPS.
    """
    known = existing(root, environment)
    if any(os.path.lexists(os.path.join(root, "inventories", environment, file)) for file in (VAULT_FILE, SOPS_FILE)):
        return known or Place(SCRIPT, name)
    # An interrupted run has chosen it.
    if known and known.folder.endswith(f"/{environment}"):
        return known
    folder = f"{name}-{secrets.token_hex(4)}/{environment}"
    if not os.path.lexists(os.path.join(root, SCRIPT)):
        return Place(SCRIPT, folder)
    if os.environ.get(VARIABLE) or not has_vault:
        return known or Place(SCRIPT, folder)
    return Place(f"{SCRIPT}-{environment}", folder)
