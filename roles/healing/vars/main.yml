---
# SPDX-License-Identifier: GPL-3.0-or-later
__healing_tiers: "{{ __platform_catalog | novacorrente.platform.healing_tiers(host=inventory_hostname, hostvars=hostvars, excluded=healing_excluded) }}"
# As in playbooks/vars/keeper.yml.
__healing_lock_host: "{{ rollout_keeper | default(groups['ops'] | default(__platform_hosts, true) | first) }}"
__healing_hosts: "{{ ([inventory_hostname, __healing_lock_host] + __healing_tiers.values() | map(attribute='hosts') | flatten) | unique }}"
