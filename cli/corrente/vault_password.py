# SPDX-License-Identifier: GPL-3.0-or-later
"""Explains why a vault cannot be opened, with the file in which its password is expected."""

from __future__ import annotations

import os
import pathlib
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets.password import VARIABLE
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets.password_places import SCRIPT
from corrente.errors import Unreadable

# The line of tools/vault-password that names the file.
DEFAULT = re.compile(rf'^file="\$\{{{VARIABLE}:-(.*)\}}"$', re.MULTILINE)


def source_of(root: pathlib.Path, environment: str, configured: t.Iterable[str | None]) -> str:
    """Returns the file or script, of those that ansible.cfg names, that should give the environment's password."""
    sources = [str(root / os.path.expanduser(each.rpartition("@")[2])) for each in configured if each]
    own = [str(root / script) for script in (f"{SCRIPT}-{environment}", SCRIPT)]
    return next((each for each in (*own, *sources) if each in sources), "")


def file_of(source: str) -> str:
    """Returns the file that a source of the password leads to. Empty if a script of the user's own decides."""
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
