# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: audit_report
  short_description: The report of an audit
  version_added: 0.3.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - For the role C(host). Compares what the hosts have seen with their firewalls, exceptions and minimum index.
  positional: title
  options:
    _input:
      description: By host, what the audit knows of it.
      type: dict
      required: true
    title:
      description: The heading.
      type: str
      required: true

EXAMPLES: |
  - name: Show the result
    ansible.builtin.debug:
      msg: "{{ (audited | novacorrente.platform.audit_report('Audit')).failures }}"

RETURN:
  _value:
    description: Has C(text), which is Markdown, and C(failures), one line for each.
    type: dict
