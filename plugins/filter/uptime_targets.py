# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: uptime_targets
short_description: The requests that measure uptime
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Finds a request through the edge for each application that has routes.
options:
  _input:
    description: The tiers, as P(novacorrente.platform.catalog#lookup) gives them.
    type: dict
    required: true
  domain:
    description: Host name of routes that name none.
    type: str
    required: true
  objective:
    description: Uptime objective in percent.
    type: float
    required: true
  objectives:
    description: Other objectives by application.
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Show the result
  ansible.builtin.debug:
    msg: >-
      {{ lookup('novacorrente.platform.catalog')
         | novacorrente.platform.uptime_targets(domain='example.org', objective=99.9, objectives={}) }}
"""

RETURN = r"""
_value:
  description: By application, C(host), C(path), C(objective), and C(below), the first status that is a failure.
  type: dict
"""

import typing as t

from ansible.errors import AnsibleFilterError

from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring.uptime import targets


def uptime_targets(catalog: t.Any, *, domain: str, objective: float, objectives: t.Any) -> dict[str, t.Any]:
    found = targets(catalog, domain, objective, objectives)
    if unknown := sorted(set(objectives) - set(found)):
        raise AnsibleFilterError(f"prometheus_uptime_objectives names {', '.join(unknown)}. Accepted are applications with routes: {', '.join(found)}.")
    return found


class FilterModule:
    """See DOCUMENTATION."""

    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {"uptime_targets": uptime_targets}
