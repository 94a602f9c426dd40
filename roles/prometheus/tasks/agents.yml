---
# SPDX-License-Identifier: GPL-3.0-or-later
# On each host, where a switch of platform_observability is on.
- name: Write the program platform-watch
  novacorrente.platform.files:
    name: watch
    tree: watch
    program: watch
    reactions:
      # The services cannot write the bytecode, and would keep the memory that compiling takes.
      - paths: [^/usr/local/]
        command: [/usr/bin/python3, -I, -m, compileall, -qf, /usr/local/lib/platform/programs/platform_watch]
      - paths: [^/usr/local/]
        command: [systemctl, try-restart, platform-watch-*.service]

- name: Write the collector's service and keep it running
  novacorrente.platform.files: "{{ __prometheus_app_trees.collector }}"
  when: platform_service_metrics | bool

- name: Provide the healer
  ansible.builtin.include_role: {name: novacorrente.platform.healing}
  when: __prometheus_on.self_healing
  vars: {tier: healer}

- name: Provide the shipper of the logs
  ansible.builtin.include_role: {name: novacorrente.platform.logstore, tasks_from: agent.yml}
  when: __prometheus_on.central_logs
  vars: {tier: shipper}
