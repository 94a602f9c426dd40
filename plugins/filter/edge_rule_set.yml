# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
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

EXAMPLES: |
  - name: Show the files
    ansible.builtin.debug:
      msg: "{{ edge_waf_rule_set | novacorrente.platform.edge_rule_set('crs') | list }}"

RETURN:
  _value:
    description: Contents by path.
    type: dict
