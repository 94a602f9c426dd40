#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tries signals and connections to the host in one container, and names the cause if they fail.

It pulls no image, and passes if the container cannot be started.
"""

from __future__ import annotations

DOCUMENTATION = "{module: _container_test, short_description: Private, description: It may change.}"

import typing as t

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._host import container_findings, container_test


def main() -> t.NoReturn:
    module = AnsibleModule(
        argument_spec={
            "address": {"type": "str", "default": ""},
            "rules": {"type": "list", "elements": "dict", "default": []},
            "tiers": {"type": "list", "elements": "str", "default": []},
            "accepted": {"type": "list", "elements": "str", "default": []},
        }
    )
    address = module.params["address"]
    ports = container_findings.ports_for_containers(module.params["rules"], module.params["tiers"])
    try:
        seen = container_test.attempt(address, ports)
    except container_test.NotTried as reason:
        module.exit_json(changed=False, findings=[], not_tried=str(reason))
    rules = container_test.input_rules() if any(seen.port_errors.values()) else ("", "")
    findings = container_findings.check_signal(seen) + container_findings.check_connections(seen, address, *rules)
    errors = [each for each in findings if each["code"] not in module.params["accepted"]]
    if errors:
        lines = [f"{each['code']}: {each['message']} {each['fix']}" for each in errors]
        module.fail_json(msg="\n".join(lines), findings=findings, not_tried="")
    module.exit_json(changed=False, findings=findings, not_tried="")


if __name__ == "__main__":
    main()
