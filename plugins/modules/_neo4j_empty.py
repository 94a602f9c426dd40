#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Deletes a small graph without a restart of its server. `changed` says whether it was small enough."""

from __future__ import annotations

DOCUMENTATION = "{module: _neo4j_empty, short_description: Private, description: It may change.}"

from ansible_collections.novacorrente.platform.plugins.module_utils._base.masking import MaskingModule
from ansible_collections.novacorrente.platform.plugins.module_utils._neo4j.configure import reporting
from ansible_collections.novacorrente.platform.plugins.module_utils._neo4j.emptying import empty


def main() -> None:
    module = MaskingModule(
        argument_spec={
            "member": {"type": "str", "required": True},
            "ca_certificate": {"type": "str", "required": True},
            "password": {"type": "str", "required": True, "no_log": True},
        }
    )
    reporting(module, lambda: {"changed": empty(**module.params)})


if __name__ == "__main__":
    main()
