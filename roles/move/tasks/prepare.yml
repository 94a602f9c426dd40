---
# SPDX-License-Identifier: GPL-3.0-or-later
# On the new server. Only the edge starts: nothing may run on data that are missing or half copied.
- name: Keep alerts, jobs and backups off
  ansible.builtin.command:
    cmd: /usr/local/sbin/platform-move silence
    stdin: "{}"
  changed_when: true

- name: Give the copied images to the registry
  ansible.builtin.file: {path: "{{ __move_registry }}", owner: docker-registry, group: docker-registry, recurse: true}
  when: "'registry' in group_names"

- name: Stage the releases
  ansible.builtin.include_role: {name: "{{ __platform_catalog[tier].role }}", rolespec_validate: false}
  loop: "{{ __move_described.uses | list }}"
  loop_control: {loop_var: tier}  # noqa loop-var-prefix -- the roles read it

- name: Start the edge
  novacorrente.platform.release: {state: active, tier: "{{ __move_described.edge }}", root: "{{ platform_root }}"}

- name: Give it the public certificates
  ansible.builtin.include_role: {name: novacorrente.platform.tls, tasks_from: renewal.yml, rolespec_validate: false}

- name: Install the timers of jobs
  ansible.builtin.include_role: {name: novacorrente.platform.app, tasks_from: settle.yml, rolespec_validate: false}
  loop: "{{ __move_members | selectattr('role', 'eq', 'novacorrente.platform.app') | selectattr('hooks', 'contains', 'settle') | map(attribute='name') }}"
  loop_control: {loop_var: tier}  # noqa loop-var-prefix

- name: Install the backups
  ansible.builtin.include_role: {name: "novacorrente.platform.{{ tier }}", rolespec_validate: false}
  loop: "{{ ['volume_backup', 'backup'] | select('in', __platform_catalog) }}"
  loop_control: {loop_var: tier}  # noqa loop-var-prefix
  vars: {backup_paused: true}

- name: Create the containers
  ansible.builtin.command:
    cmd: /usr/local/sbin/platform-move prepare
    stdin: "{}"
  changed_when: true
