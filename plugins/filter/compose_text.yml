# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: compose_text
  short_description: Write a text as one value of a Compose file
  version_added: 0.3.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - Quotes and escapes the text, so that Compose reads it as written, dollar signs included.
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
      msg: "USER: {{ 'pa$$: word' | novacorrente.platform.compose_text }}"

RETURN:
  _value:
    description: A YAML scalar.
    type: str
