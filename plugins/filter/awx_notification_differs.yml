# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: awx_notification_differs
  short_description: Tell whether a notification has to be written to AWX
  version_added: 0.3.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - Compares a notification template with those that AWX has. A secret that AWX hides counts as the same.
  positional: stored
  options:
    _input:
      description: One of the C(notifications) of P(novacorrente.platform.awx_objects#filter).
      type: dict
      required: true
    stored:
      description: The notification templates as the API of AWX lists them.
      type: list
      elements: dict
      required: true

EXAMPLES: |
  - name: Show whether a notification differs
    ansible.builtin.debug:
      msg: "{{ wanted | novacorrente.platform.awx_notification_differs(answer.json.results) }}"

RETURN:
  _value:
    description: Whether it is missing or different.
    type: bool
