# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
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
"""

EXAMPLES = r"""
- name: Show the result
  ansible.builtin.debug:
    msg: "name: {{ 'no' | novacorrente.platform.yaml_text }}"
"""

RETURN = r"""
_value:
  description: A YAML scalar.
  type: str
"""

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.scalars import yaml_text


class FilterModule:
    """See DOCUMENTATION."""

    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {"yaml_text": yaml_text}
