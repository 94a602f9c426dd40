# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the password that may encrypt an inventory's new secrets."""

from __future__ import annotations

import dataclasses
import os
import typing as t

from ansible.errors import AnsibleError

from .._base import ansible_internals
from .._catalog.sources import ROLES

VARIABLE = "PLATFORM_VAULT_PASSWORD_FILE"
# What tools/vault-password prints if it finds no file, and the file that it reads if none is named.
FALLBACK, LAB_FILE = b"no-vault-password-configured", ".lab/vault-password"
MINIMUM_LENGTH = 20
ADVICE = (
    "Create one, and keep a copy in a safe place:\n"
    "  (umask 077; set -C; openssl rand -base64 32 > ~/.platform-vault-password)\n"
    f"  export {VARIABLE}=~/.platform-vault-password\n"
    "--vault-password-file and --ask-vault-pass work too."
)


def content_of(path: str) -> bytes | None:
    try:
        with open(path, "rb") as stream:
            return stream.read().strip()
    except OSError:
        return None


def refuse_lab_password(directory: str, password: bytes) -> None:
    """Raises AnsibleError if prod or staging would get the password of the lab in the same clone.

    The demo tells its user to name that password, and `make clean` deletes it.
    """
    name = os.path.basename(directory)
    if name in ("prod", "staging") and password == content_of(os.path.join(directory, "..", "..", LAB_FILE)):
        advice = "Run tools/install.sh, and then `. .cache/env`."
        raise AnsibleError(f"{VARIABLE} names the lab's password, which is not for {name}. {advice}")


@dataclasses.dataclass(frozen=True)
class Passwords:
    """Ansible has the ``known`` ones. ``named`` is the content of the ``file`` in PLATFORM_VAULT_PASSWORD_FILE."""

    known: t.Sequence[bytes] = dataclasses.field(repr=False)
    file: str = ""
    named: bytes | None = dataclasses.field(default=None, repr=False)
    of_lab: t.Sequence[bytes | None] = dataclasses.field(default=(), repr=False)

    @classmethod
    def of_run(cls, loader: t.Any) -> t.Self:
        known = [bytes(secret.bytes) for _label, secret in ansible_internals.vault_of(loader).secrets or ()]
        of_lab = [content_of(os.path.join(folder, LAB_FILE)) for folder in (os.getcwd(), os.path.dirname(ROLES))]
        file = os.environ.get(VARIABLE, "")
        return cls(known, file, content_of(file), of_lab)

    def is_own(self, password: bytes) -> bool:
        """Whether the user has chosen it."""
        return password != FALLBACK and (password == self.named or password not in self.of_lab)

    def for_new_vault(self) -> bytes:
        """Raises AnsibleError."""
        if self.file and not self.named:
            raise AnsibleError(f"{VARIABLE} is {self.file!r}. Accepted is a readable file with a password. {ADVICE}")
        own = {password for password in self.known if self.is_own(password)}
        if self.file and self.named != FALLBACK and self.named not in own:
            advice = f"Run it beside the project's ansible.cfg, or add --vault-password-file {self.file}."
            raise AnsibleError(f"Ansible has not read {VARIABLE}. {advice}")
        if not own:
            raise AnsibleError(f"The new vault needs a password, and {VARIABLE} is not set. {ADVICE}")
        if len(own) > 1:
            advice = f"Give only the one for the new vault, or name its file in {VARIABLE}."
            raise AnsibleError(f"The run has {len(own)} vault passwords. {advice}")
        password = own.pop()
        if len(password) < MINIMUM_LENGTH:
            raise AnsibleError(f"The vault password has fewer than {MINIMUM_LENGTH} characters. {ADVICE}")
        return password
