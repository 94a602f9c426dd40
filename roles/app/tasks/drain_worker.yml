---
# SPDX-License-Identifier: GPL-3.0-or-later
# Precedes the maintenance of a host, for a worker with drain_first.
- name: Check which members are healthy
  ansible.builtin.command:
    argv:
      - docker
      - ps
      - --quiet
      - --filter=label=novacorrente.tier={{ tier }}
      - --filter=label=com.docker.compose.service=app
      - --filter=health=healthy
      - --filter=health=none
  delegate_to: "{{ item }}"
  loop: "{{ __app_tier.hosts }}"
  register: __app_asked
  changed_when: false
  failed_when: false
  check_mode: false
  ignore_unreachable: true

- name: Refuse to stop the last healthy member
  ansible.builtin.assert:
    that: >-
      __app_tier.hosts | length == 1 or __app_healthy != [inventory_hostname]
      or rollout_policy | default('strict') == 'forced'
    fail_msg: >-
      Without it no member of {{ tier }} is healthy.
      Bring back {{ __app_tier.hosts | difference(__app_healthy) | join(', ') }} first,
      or announce the outage and run with -e rollout_policy=forced and rollout_forced_because.
    quiet: true
  vars:
    __app_healthy: >-
      {{ __app_asked.results | selectattr('stdout', 'defined') | selectattr('stdout') | map(attribute='item') | list }}

- name: Stop the member once its job is done
  novacorrente.platform.release: {state: stopped, tier: "{{ tier }}", root: "{{ platform_root }}"}
