# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: option_problems
short_description: Say what is wrong with the options that a playbook was given
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Finds what cannot work before anything is done. An option that is empty counts as not given, but for those in O(clear) and O(needed), and C(tier).
  - Where C(rollout_policy) is V(forced), C(rollout_forced_because) has to say why.
positional: accepted, hosts, clear, groups, needed, left_out
options:
  _input:
    description: Values by name of the options that are defined.
    type: dict
    required: true
  accepted:
    description: By name of an option the values that it may have.
    type: dict
    required: true
  hosts:
    description: Names of the options that are patterns of hosts. Each part of a pattern has to match a host of the inventory.
    type: list
    elements: str
    required: true
  clear:
    description: Names of the options that must have a value where they are defined.
    type: list
    elements: str
    required: true
  groups:
    description: The magic variable C(groups).
    type: dict
    required: true
  needed:
    description: Names of those in O(accepted) and O(hosts) that must be given.
    type: list
    elements: str
    default: []
  left_out:
    description: Hosts that are missing in a run which is about all of them.
    type: list
    elements: str
    default: []
seealso:
  - plugin: ansible.builtin.inventory_hostnames
    plugin_type: lookup
"""

EXAMPLES = r"""
- name: Show what is wrong with a pattern of hosts
  ansible.builtin.debug:
    msg: "{{ {'gate_target': 'dta1'} | novacorrente.platform.option_problems({}, ['gate_target'], [], groups) }}"
"""

RETURN = r"""
_value:
  description: A sentence for each problem, with the option's name, its value and what is accepted.
  type: list
  elements: str
  sample: ["gate_target is dta1; the inventory has no host or group dta1."]
"""

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import playbook_options


def option_problems(
    given: t.Mapping[str, t.Any],
    accepted: t.Mapping[str, t.Sequence[str]],
    hosts: t.Sequence[str],
    clear: t.Sequence[str],
    groups: t.Mapping[str, t.Sequence[str]],
    needed: t.Sequence[str] = (),
    left_out: t.Sequence[str] = (),
) -> list[str]:
    return playbook_options.problems(given, accepted, hosts, clear, needed, left_out, playbook_options.matcher(groups))


class FilterModule:
    """See DOCUMENTATION."""

    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {"option_problems": option_problems}
