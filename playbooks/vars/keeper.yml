---
# SPDX-License-Identifier: GPL-3.0-or-later
# The hosts that keep the platform's lock, each with its directory. They do not depend on --limit.
__lock_names: "{{ lookup('novacorrente.platform._hosts', 'lock hosts') }}"
__lock_hosts: >-
  {{ dict(__lock_names
          | zip(__lock_names | map('extract', hostvars) | map(attribute='platform_root', default='/srv/platform'))) }}
# The first of them that is on.
lock_keeper: "{{ (__lock_names | reject('in', lookup('novacorrente.platform._hosts', 'off'))) | first }}"
