# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lookup: what a run of site.yml can leave out."""

from __future__ import annotations

DOCUMENTATION = r"""
name: fast_path
short_description: What a run of site.yml can leave out
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Compares the fingerprints of this run's inputs with what the inspection of the hosts has found. It needs the results of C(playbooks/validate.yml).
  - Nothing is left out, and nothing is recorded, with C(--limit) or where C(platform_fast_path) is false.
"""

EXAMPLES = r"""
- name: Show the tiers that need no staging
  ansible.builtin.debug:
    msg: "{{ lookup('novacorrente.platform.fast_path').tiers }}"
"""

RETURN = r"""
_list:
  description:
    - One dictionary. C(systems) has the hosts whose system is unchanged, and C(tiers) the unchanged tiers.
    - C(staged) has by host the variables that staging those tiers would set, and C(record) the fingerprints that a host has to record after the run.
  type: list
  elements: dict
"""

import typing as t

from ansible.plugins.lookup import LookupBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.inventory.inputs import Inputs


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(self, terms: list[t.Any], variables: dict[str, t.Any] | None = None, **kwargs: t.Any) -> list[t.Any]:
        return [vars(Inputs(variables or {}, self._templar).unchanged())]
