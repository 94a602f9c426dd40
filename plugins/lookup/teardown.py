# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: teardown
short_description: Which members a playbook takes down
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Answers for the playbooks C(stop.yml), C(rebuild.yml) and C(remove_host.yml), from the tiers' descriptors. Does not contact a host.
options:
  _terms:
    description: One of V(stop), V(rebuild) and V(removal). V(rebuild) needs the variables of the role C(platform).
    required: true
  tiers:
    description: The tiers that were asked for, as a list or separated by commas. For V(removal), those that have a release on the current host.
    type: raw
    default: []
"""

EXAMPLES = r"""
- name: Show in which order all tiers would be stopped
  ansible.builtin.debug:
    msg: "{{ lookup('novacorrente.platform.teardown', 'stop', tiers='all').tiers }}"
"""

RETURN = r"""
_raw:
  description:
    - One dictionary. C(problems) has a sentence for each reason to refuse.
    - For V(stop) and V(rebuild), C(tiers) has the tiers in their order.
    - For V(removal), C(first) has the tiers to stop at once, C(forget) those whose hook of that name runs, and C(units) the services to disable.
  type: list
  elements: dict
"""

import typing as t

from ansible.errors import AnsibleLookupError
from ansible.plugins.loader import lookup_loader
from ansible.plugins.lookup import LookupBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory, catalog_of, sources_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import unplaced
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.typed import words
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences import teardown


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(self, terms: list[t.Any], variables: dict[str, t.Any] | None = None, **kwargs: t.Any) -> list[t.Any]:
        given = variables or {}
        self.set_options(direct=kwargs)
        catalog, tiers = catalog_of(given, self._templar), words(plain(self.get_option("tiers")))
        match terms:
            case ["stop"]:
                return [teardown.stop(catalog, tiers)]
            case ["rebuild"]:
                (backups,) = lookup_loader.get("novacorrente.platform.backups", loader=self._loader, templar=self._templar).run([], given)
                return [teardown.rebuild(catalog, backups, tiers)]
            case ["removal"]:
                known = unplaced(sources_of(Inventory(given, self._templar)))
                return [teardown.removal(known, catalog, given["groups"], given["inventory_hostname"], tiers)]
        raise AnsibleLookupError(f"teardown: the terms are {terms!r}; accepted is one of stop, rebuild, removal.")
