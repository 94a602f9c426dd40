# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: backups
short_description: What the platform backs up, and the decisions of a restore
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Reads the section C(backup) of the tier descriptors. Needs the defaults of the role C(novacorrente.platform.platform).
options:
  _terms:
    description:
      - The question. Without one, the answer has the tiers with a backup driver by name.
      - V(restore) tells whether O(tiers) can be restored, and which tiers must act afterwards.
      - V(options) gives the C(tiers) that the variables of a restore name, the C(arguments) for the backup program, and
        those for the C(time) alone.
      - V(logins) gives the logins that may write to O(tiers). They are secret.
      - V(recovery) tells by tier since when its data are back after a disaster, or null where they are missing.
        V(record) is that answer as it is stored.
      - V(checks) names the tiers that a recovery will restore, as C(serving) or C(lost).
      - V(users) names what has to wait for O(tiers), and for the tiers that are null in O(before).
      - V(closing), V(stopping), V(unmarking) and V(opening) give this host's command for a step in holding O(apps).
        V(in clusters) names those that it stops in a cluster. V(stop order) lists O(apps) with callers first.
    type: list
    elements: str
  apps:
    description: The applications that are held.
    type: list
    elements: str
    default: []
  tiers:
    description: The tiers that are to be restored. For V(recovery), none means all.
    type: list
    elements: str
    default: []
  only:
    description: For V(restore), the parts that are to be restored, as in C(restore_only).
    type: str
    default: ""
  running:
    description: For V(recovery), the names of the tiers that have a release, by host.
    type: dict
    default: {}
  before:
    description: For V(recovery) and V(users), the answer of an earlier attempt, with what it has brought back since.
    type: dict
    default: {}
"""

EXAMPLES = r"""
- name: Show the tiers that have a scheduled backup
  ansible.builtin.debug:
    msg: "{{ lookup('novacorrente.platform.backups') | dict2items | selectattr('value.scheduled') | map(attribute='key') }}"

- name: Check a restore
  ansible.builtin.assert:
    that: lookup('novacorrente.platform.backups', 'restore', tiers=['mongodb'], only='platform.users').problems == []
"""

RETURN = r"""
_list:
  description:
    - One dictionary.
    - Without a question, each tier has C(driver), C(schedule), C(warning_minutes), C(critical_minutes), C(hosts), C(scheduled) (whether backups are made) and
      C(follows) (the tier from which its data are rebuilt, or an empty text).
    - The volumes of all applications count as the tier C(volumes). It also has C(applications), with the hosts of each.
      Its keys are data names, and C(members) has the application of each. C(callers) are the applications that
      keep data in a stateful one.
    - For V(restore) it has C(problems), a list of messages, and C(after), the tiers whose task file C(restored.yml) must run.
      Its C(notes) say what is left to do on a host that is off.
  type: list
  elements: dict
"""

import time
import typing as t

from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup import holds as hold
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup import stores
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup.inventory import Stores


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(self, terms: list[t.Any], variables: dict[str, t.Any] | None = None, **kwargs: t.Any) -> list[t.Any]:
        known = variables or {}
        self.set_options(direct=kwargs)
        inventory = Stores(known, self._templar)
        if terms == ["options"]:
            options = inventory.options
            return [{"tiers": options.tiers, "time": options.time_arguments, "arguments": options.arguments}]
        catalog, tiers, only = inventory.catalog, self.get_option("tiers"), self.get_option("only")

        host, apps = known.get("inventory_hostname", ""), self.get_option("apps")
        match terms:
            case ["closing" | "opening" as step]:
                root = t.cast(t.Any, self._templar).template(known["platform_root"])
                return [(hold.closing if step == "closing" else hold.opening)(catalog, host, root, apps)]
            case ["stopping"]:
                return [hold.stopping(catalog, host, apps)]
            case ["stop order"]:
                return [hold.stop_order(catalog, apps)]
            case ["in clusters"]:
                return [hold.in_clusters(catalog, host, apps)]
            case ["unmarking"]:
                return [hold.unmarking(apps)]
            case ["users"]:
                return [inventory.users(hold.not_whole(tiers, self.get_option("before")), only)]

        found = inventory.backups
        running, before = self.get_option("running"), self.get_option("before")
        match terms:
            case []:
                return [found]
            case ["restore"]:
                return [inventory.plan(tiers, only)]
            case ["logins"]:
                return [inventory.logins(tiers)]
            case ["recovery" | "record" as form]:
                notes = stores.recovery(found, running, before, tiers, time.time())
                return [notes if form == "recovery" else stores.record_of(notes, before, tiers, time.time())]
            case ["checks"]:
                return [stores.recovery_checks(found, running, before, tiers)]
        accepted = "restore, logins, recovery, record, checks, users, closing, stop order, stopping, in clusters, "
        accepted += "unmarking, opening, options, or none"
        raise AnsibleError(f"The lookup backups has no question {terms!r}. Accepted are {accepted}.")
