# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a host can run its images. Pure.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import ARCHITECTURES
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings

# The architectures of images, by the variable that names each.
Offered = dict[str, t.Sequence[str]]


def built_for(locked: t.Any, choices: t.Iterable[str]) -> Offered:
    """Of the images that playbooks/images.yml has built. ``locked`` is registry_locked, and a choice is a descriptor's `a|b`."""
    names = {name for choice in choices for name in choice.split("|")}
    found: Offered = {}
    for name, entry in locked.items() if isinstance(locked, dict) else ():
        if name in names and isinstance(entry, dict) and entry.get("architecture"):
            found[f"platform_images.{name}"] = [str(entry["architecture"])]
    return found


def check_architecture(findings: Findings, host: str, machine: str, images: Offered) -> None:
    """``machine`` is what `uname -m` says. Another finding reports one that is not supported."""
    wanted = ARCHITECTURES.get(machine)
    for variable, offered in images.items():
        if wanted and offered and wanted not in offered:
            findings.add(
                "IMAGE_ARCHITECTURE",
                f"{variable} is an image for {', '.join(offered)}, and the host is {wanted}.",
                host,
                variable=variable,
                value=", ".join(offered),
                accepted=f"an image for linux/{wanted}",
                fix=f"Build it with --platform linux/{wanted}. If playbooks/images.yml builds it, set registry_architecture: {wanted} and run that again.",
            )
