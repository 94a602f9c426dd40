# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps urllib from asking macOS for its proxies. Private to this collection."""

from __future__ import annotations

import os
import sys
import urllib.request


def use_only_environment() -> None:
    """That look-up crashes a forked process, such as Ansible's worker. urllib skips it if any *_proxy is set."""
    if sys.platform == "darwin" and not urllib.request.getproxies_environment():
        os.environ["no_proxy"] = "localhost"
