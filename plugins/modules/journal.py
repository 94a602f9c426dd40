#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: journal
short_description: Read what rollouts did on a host, and undo what a dead one left open
version_added: 0.1.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Each host keeps a journal of what rollouts did on it, and for each temporary change, such as a drained server, how it is undone.
extends_documentation_fragment:
  - novacorrente.platform.attributes
  - novacorrente.platform.root
attributes:
  check_mode:
    support: full
    description: Says what would be undone.
  idempotent:
    support: full
    description: What was undone is not undone again.
options:
  state:
    description:
      - V(read) returns events and changes nothing.
      - V(repaired) undoes all temporary changes that still hold, the newest first. Only for who holds the lock of the platform
        (M(novacorrente.platform.rollout_lock)), as those of a living rollout are undone too.
    type: str
    choices: [read, repaired]
    default: read
  names:
    description: For V(repaired) only these temporary changes, instead of all.
    type: list
    elements: str
  since:
    description: Time of the first event that is returned, in seconds since 1970.
    type: float
    default: 0
seealso:
  - module: novacorrente.platform.rollout_lock
"""

EXAMPLES = r"""
- name: Read what this rollout did
  novacorrente.platform.journal:
    since: "{{ rollout.started }}"
  register: told

- name: Undo what a dead rollout left open
  novacorrente.platform.journal:
    state: repaired
"""

RETURN = r"""
events:
  description: The events, oldest first.
  returned: when O(state=read)
  type: list
  elements: dict
  sample: [{event: begun, name: haproxy.api.app1-a, time: 1797487200.25, why: a rollout}]
open:
  description: Temporary changes that still hold, oldest first.
  returned: always
  type: list
  elements: dict
  sample: [{name: haproxy.api.app1-a, since: 1797487200.25, why: a rollout}]
repaired:
  description: Temporary changes that were, or in check mode would be, undone.
  returned: when O(state=repaired)
  type: list
  elements: dict
  sample: []
"""

import typing as t

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal, summary
from ansible_collections.novacorrente.platform.plugins.module_utils._host.undo import repair


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["read", "repaired"], "default": "read"},
            "names": {"type": "list", "elements": "str"},
            "since": {"type": "float", "default": 0},
            "root": {"type": "path", "default": "/srv/platform"},
        },
        supports_check_mode=True,
    )
    journal = Journal(module.params["root"])
    if module.params["state"] == "read":
        module.exit_json(changed=False, events=journal.events(module.params["since"]), open=summary(journal.open()))
    names = module.params["names"]
    undone: list[dict[str, t.Any]] = [record for record in journal.open() if names is None or record["name"] in names]
    problems: list[str] = []
    if not module.check_mode:
        journal.claim()
        undone, problems = repair(journal, names)
    result: dict[str, t.Any] = {"changed": bool(undone), "repaired": summary(undone), "open": summary(journal.open())}
    if problems:
        module.fail_json(
            msg=f"Not everything could be undone: {'; '.join(problems)}. Undo it by hand and remove its file from {journal.pending}.",
            **result,
        )
    module.exit_json(**result)


if __name__ == "__main__":
    main()
