---
# SPDX-License-Identifier: GPL-3.0-or-later
__healing_tiers: "{{ __platform_catalog | novacorrente.platform._healing_tiers(host=inventory_hostname, hostvars=hostvars, excluded=healing_excluded) }}"
__healing_lock_hosts: "{{ lookup('novacorrente.platform._hosts', 'lock hosts') }}"
# Only with several lock hosts does a run go on without a host, which then misses it.
__healing_fences: "{{ __healing_lock_hosts | length > 1 }}"
__healing_near: "{{ __healing_tiers.values() | map(attribute='hosts') | flatten }}"
__healing_hosts: >-
  {{ ([inventory_hostname] + __healing_lock_hosts + (__platform_hosts if __healing_fences else __healing_near))
     | unique }}
