---
# SPDX-License-Identifier: GPL-3.0-or-later
# The part of the preflight that needs Docker and the firewall.
- name: Try signals and connections to the host in a container
  novacorrente.platform._container_test:
    address: "{{ __platform_ip }}"
    rules: "{{ __host_firewall.rules }}"
    # Docker forwards the ports of applications, so the host's own filters do not see their connections.
    tiers: "{{ __host_tiers | rejectattr('kind', 'eq', 'application') | map(attribute='name') | list }}"
    accepted: "{{ platform_accept_risks | default([], true) }}"
