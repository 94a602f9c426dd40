# SPDX-License-Identifier: GPL-3.0-or-later
"""Explains why a vault cannot be opened, with the file in which its password is expected."""

from __future__ import annotations

import os
import pathlib
import re

from corrente.errors import Unreadable

VARIABLE = "PLATFORM_VAULT_PASSWORD_FILE"
# The line of tools/vault-password that names the file.
DEFAULT = re.compile(rf'^file="\$\{{{VARIABLE}:-(.*)\}}"$', re.MULTILINE)


def file_of(source: str) -> str:
    """Returns the file that Ansible's `vault_password_file` leads to. Empty if a script of the user's own decides."""
    if not os.access(source, os.X_OK):
        return source
    named = DEFAULT.search(pathlib.Path(source).read_text(encoding="utf-8", errors="replace"))
    if not named:
        return ""
    default = os.path.expandvars(named[1]).replace('$(dirname "$0")', os.path.dirname(source))
    return os.environ.get(VARIABLE) or os.path.normpath(default)


def failure(vault: str, source: str) -> Unreadable:
    """Returns the error for a ``vault`` that the password from ``source`` does not open."""
    file = file_of(source)
    if not file:
        advice = f"Check what {source} prints." if source else "Name its file as vault_password_file in ansible.cfg."
        return Unreadable(f"The password of {vault} is missing or wrong.", advice)
    advice = "Copy the password from your password manager into that file"
    advice += "." if file == source else f", or name another file in {VARIABLE}."
    if os.access(file, os.R_OK):
        return Unreadable(f"The password of {vault} is wrong. It was read from {file}.", advice)
    return Unreadable(f"The password of {vault} is missing. It is expected in {file}.", advice)
