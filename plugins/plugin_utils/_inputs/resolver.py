# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The IPv4 address of a DNS name, asked once a run on the controller.

Private to this collection.
"""

from __future__ import annotations

import contextlib
import functools
import os
import re
import socket

from ansible_collections.novacorrente.platform.plugins.plugin_utils._inventory import run_directory

NAME = re.compile(r"(?=.{1,253}$)(?:[A-Za-z0-9_-]{1,63}\.)*[A-Za-z][A-Za-z0-9_-]{0,62}\.?")


def ask_dns(name: str) -> str:
    """The name's address, or the name itself where it has none or several."""
    try:
        found = {str(row[4][0]) for row in socket.getaddrinfo(name, None, socket.AF_INET, socket.SOCK_STREAM)}
    except (OSError, UnicodeError):
        return name
    return found.pop() if len(found) == 1 else name


@functools.cache
def ipv4(address: str) -> str:
    """Anything but a DNS name is returned as it is. All tasks of a run get the first answer, which Ansible's temporary directory keeps as a link."""
    if not NAME.fullmatch(address):
        return address
    link = os.path.join(run_directory(), f"address-{address[:240]}")
    if not os.path.islink(link):
        with contextlib.suppress(FileExistsError):
            os.symlink(ask_dns(address), link)
    return os.readlink(link)
