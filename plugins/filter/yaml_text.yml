# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: yaml_text
  short_description: Write a text as one value of a YAML file
  version_added: 0.3.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - Quotes and escapes the text where YAML would read it as something else.
  options:
    _input:
      description: The text.
      type: raw
      required: true
    quoted:
      description: Put simple words in quotes too.
      type: bool
      default: false

EXAMPLES: |
  - name: Show the result
    ansible.builtin.debug:
      msg: "name: {{ 'no' | novacorrente.platform.yaml_text }}"

RETURN:
  _value:
    description: A YAML scalar.
    type: str
