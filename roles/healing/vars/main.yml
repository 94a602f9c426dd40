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

# The trees of files that read the applications. If only those have changed, the engine writes the trees that are due.
__healing_due_trees: >-
  {{ ['healer'] if 'healing' in __platform_catalog and groups['prometheus'] | default([]) else [] }}
__healing_app_trees:
  healer:
    name: healer
    modes: {etc/platform-watch/healer/tls.pem: "0600"}
    absent: "{{ [] if __healing_fences else ['/etc/systemd/system/docker.service.d/62-platform-missed.conf'] }}"
    reactions:
      - paths: [^/etc/]
        command: [/bin/sh, -c, "systemctl enable $0 && systemctl restart $0", platform-watch-healer.service]
        holds: [/bin/sh, -c, "systemctl is-enabled --quiet $0 && systemctl is-active --quiet $0",
                platform-watch-healer.service]
