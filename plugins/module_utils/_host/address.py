# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Members that were started for an address which their host no longer has. Private to this collection."""

from __future__ import annotations

import functools
import pathlib
import re
import typing as t

from .._base.files import text_of
from .._base.parallel import together
from .._release.engine import Engine
from .._release.on_disk import Releases

RECORD, FIREWALL = "/etc/platform-address", "/etc/nftables.d/platform.nft"
# Before format version 4 only the rules for the ports of metrics have the address.
OWN_RULE = re.compile(r"\b(?:8404|9110)\b[^}\n]*\} ct original ip daddr (\S+)")


def recorded() -> str:
    """The platform_address with which the host was last configured."""
    return text_of(RECORD).strip() or "".join(OWN_RULE.findall(text_of(FIREWALL))[:1])


def lost(before: str, wanted: str, present: t.Container[str]) -> str:
    """The former address, if the host has the wanted one in its place. Its members then serve nobody."""
    return before if wanted in present and before not in present else ""


def clear_members(root: str) -> list[str]:
    """Removes their containers, so that a rollout starts them without a gate. Returns the tiers. The data stay."""

    def clear(releases: Releases) -> None:
        Engine(releases, False).remove_all()
        # These releases have the former address, so a rollback to them would fail.
        releases.set_known_good([])
        releases.switch.end()

    tiers = sorted(link.parent.name for link in pathlib.Path(root).glob("*/current"))
    together({tier: functools.partial(clear, Releases(root, tier)) for tier in tiers})
    return tiers
