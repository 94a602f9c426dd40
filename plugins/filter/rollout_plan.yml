# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: rollout_plan
  short_description: Say who is changed when in a rollout, why, and what speaks against it
  version_added: 0.3.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - Members that only reload go first, then those that are broken, as both cost nothing. Then come members without a vote, those that follow, and last those
      that lead or hold the virtual address, the zones one after another. Of Neo4j Enterprise those that lead fewer databases go first, and last the one that
      leads C(system). Who holds the virtual address is last with a reload, too.
    - Refuses what is known to go wrong. The gate of each member is asked again before it goes.
  positional: gates, zones, leaders, policy, dry, apart
  options:
    _input:
      description:
        - The result of M(novacorrente.platform.release) with C(state=staged) by tier and host, tiers in the order of the rollout.
        - A host that did not answer has none.
      type: dict
      required: true
    gates:
      description:
        - Result of the gate in phase V(preflight) by tier.
        - Needed for tiers of which a running member has to stop.
      type: dict
      required: true
    zones:
      description: Zone by host. Hosts without one count as one zone.
      type: dict
      default: {}
    leaders:
      description: Hosts by tier that lead for reasons that no gate tells, such as the edge host with the virtual address.
      type: dict
      default: {}
    policy:
      description:
        - V(strict) refuses where a gate finds a fault that the rollout does not fix, or a host did not answer. Empty means the same.
        - V(no_worse) leaves such faults as they are, as long as the cluster can lose the members that have to stop.
        - V(forced) leaves that to the caller too. What a gate could not see is refused by all, and so is a version of MongoDB that cannot start on the data.
      type: str
      choices: ['', strict, no_worse, forced]
      default: strict
    dry:
      description: Whether this is a dry run. The text names what only a rollout can ask then.
      type: bool
      default: false
    apart:
      description: Whether a tier that is refused is left as it is and the others go on, as for a renewal of certificates. Otherwise nothing is changed then.
      type: bool
      default: false
  seealso:
    - plugin: novacorrente.platform.rollout_members
      plugin_type: filter

EXAMPLES: |
  - name: Show the plan
    ansible.builtin.debug:
      msg: "{{ (members | novacorrente.platform.rollout_plan(gates, zones, {'edge': ['edge1']})).text.splitlines() }}"

RETURN:
  _value:
    description: The plan.
    type: dict
    contains:
      changes:
        description: Number of members that something is done to.
        type: int
      refused:
        description: Why nothing may be changed, each a sentence with what would help. Empty where the rollout may begin.
        type: list
        elements: str
      left:
        description: With O(apart) the same about tiers that are left as they are. They are not in C(tiers).
        type: list
        elements: str
      tiers:
        description:
          - By tier C(new), the hosts that start together; C(roll), those that are changed, in this order; C(together), whether these are restarted at once;
            C(at_once), whether members of this tier need the same release; C(canary), the host that is watched before the others follow, or nothing;
            C(compared), the hosts that it is compared with, or none for the old release beside it;
            C(batch), in a run's own plan, how many members change together after the first;
            C(behind), in a run's own plan, the members that lack the release which should run, if there are any;
            C(catches_up), with that, whether the inventory still describes this release;
            C(elections), how many are expected; C(outage), what clients notice;
            C(unavailable), whether the tier does not answer during its turns; C(starts_first), whether a new release starts beside the old one;
            C(baseline), the keys of what the gate found, which policy V(no_worse) tolerates later.
          - C(members) has by host its C(state) (V(silent) where it did not answer), whether it is a C(leader), C(why) something is done to it,
            and in C(stays) why it cannot roll back to its last known good release, or nothing.
            C(changes) has the parts of C(why), as M(novacorrente.platform.release) returns them.
        type: dict
      text:
        description: The same for a person.
        type: str
        sample: "mongodb: data2, data3, then data1 (primary), 1 election, about 1 s without writes"
      table:
        description: The same as the lines of an aligned table.
        type: list
        elements: str
        version_added: 0.3.0
      notes:
        description: The lines of C(table) below its rows.
        type: list
        elements: str
