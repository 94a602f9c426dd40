#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what rollouts did on a host, or undoes the temporary changes that a dead one has left."""

from __future__ import annotations

DOCUMENTATION = "{module: _journal, short_description: Private, description: It may change.}"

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
