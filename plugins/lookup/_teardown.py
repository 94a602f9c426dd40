# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Answers which members stop.yml, remove.yml and remove_host.yml take down. It contacts no host."""

from __future__ import annotations

DOCUMENTATION = "{name: _teardown, short_description: Private, description: It may change.}"

import typing as t

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory, catalog_of, sources_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import unplaced
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.typed import words
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences import teardown


class LookupModule(LookupBase):
    def run(self, terms: list[t.Any], variables: dict[str, t.Any] | None = None, **kwargs: t.Any) -> list[t.Any]:
        given = variables or {}
        catalog, tiers = catalog_of(given, self._templar), words(plain(kwargs.get("tiers", [])))
        match terms:
            case ["stop"]:
                return [teardown.stop(catalog, tiers)]
            case ["removal"]:
                known = unplaced(sources_of(Inventory(given, self._templar)))
                return [teardown.removal(known, catalog, given["groups"], given["inventory_hostname"], tiers)]
        raise AnsibleLookupError(f"teardown: the terms are {terms!r}; accepted is one of stop, removal.")
