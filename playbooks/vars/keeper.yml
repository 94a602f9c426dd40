---
# SPDX-License-Identifier: GPL-3.0-or-later
# Which host keeps the platform's lock, and below which directory, for whoever takes it: the same for everybody, whatever the run is limited to.
lock_keeper: "{{ rollout_keeper | default(groups['ops'] | default(lookup('novacorrente.platform.hosts', 'names'), true) | first) }}"
lock_root: "{{ hostvars[lock_keeper].platform_root | default('/srv/platform') }}"
