#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: converged
short_description: Record what a successful run has left on a host
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Records a fingerprint of the inputs and one of the live state for each part of the host. A part is the system, or the member of a tier.
  - M(novacorrente.platform.preflight) compares the live state with this record. C(site.yml) skips the parts where both fingerprints are the same.
  - The record is a cache. Without it a run checks everything file by file.
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: full
    description: Nothing is recorded in check mode.
  idempotent:
    support: full
    description: The record is no change of the platform.
options:
  keep:
    description: Parts that the run has not touched. Their recorded state stays.
    type: list
    elements: str
    default: []
  inputs:
    description: The fingerprint of the inputs of each part. Without it, it only returns RV(unchanged).
    type: dict
  root:
    description: Directory in which all tiers are stored.
    type: path
    default: /srv/platform
"""

EXAMPLES = r"""
- name: Record what this run has converged
  novacorrente.platform.converged:
    inputs: {redis: 0123456789abcdef}
"""

RETURN = r"""
recorded:
  description: The parts that were in order, and so were recorded.
  returned: with O(inputs)
  type: list
  elements: str
  sample: [redis]
unchanged:
  description: The parts whose live state is the recorded one, each with the fingerprint of its C(inputs).
  returned: without O(inputs)
  type: dict
trees:
  description: By name, a fingerprint of each tree of files that is as the module C(files) has written it.
  returned: without O(inputs)
  type: dict
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._host.converged import Converged


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "inputs": {"type": "dict"},
            "keep": {"type": "list", "elements": "str", "default": []},
            "root": {"type": "path", "default": "/srv/platform"},
        },
        supports_check_mode=True,
    )
    try:
        converged = Converged(module, module.params["root"])
        if module.params["inputs"] is None:
            module.exit_json(changed=False, unchanged=converged.unchanged(), trees=converged.trees)
        recorded = [] if module.check_mode else converged.record(module.params["inputs"], module.params["keep"])
    except OSError as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=False, recorded=recorded)


if __name__ == "__main__":
    main()
