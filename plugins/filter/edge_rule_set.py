# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: edge_rule_set
short_description: The files of a release archive of the OWASP Core Rule Set
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - For the role C(edge). Reads the archive on the controller, and fails where its checksum differs.
positional: directory
options:
  _input:
    description: Has C(src), the path of the archive, and C(sha256). May be empty.
    type: dict
    required: true
  directory:
    description: What the paths of the result begin with.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Show the files
  ansible.builtin.debug:
    msg: "{{ edge_waf_rule_set | novacorrente.platform.edge_rule_set('crs') | list }}"
"""

RETURN = r"""
_value:
  description: Contents by path.
  type: dict
"""

import typing as t

from ansible.errors import AnsibleFilterError

from ansible_collections.novacorrente.platform.plugins.plugin_utils._edge.rule_set import read_rule_set


def edge_rule_set(given: t.Mapping[str, t.Any], directory: str) -> dict[str, str]:
    try:
        files = read_rule_set(str(given.get("src")), str(given.get("sha256"))) if given else {}
    except ValueError as error:
        raise AnsibleFilterError(f"edge_waf_rule_set.src is {given.get('src')!r}, which {error}.") from None
    return {f"{directory}/{name}": content for name, content in files.items()}


class FilterModule:
    """See DOCUMENTATION."""

    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {"edge_rule_set": edge_rule_set}
