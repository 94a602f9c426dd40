---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Remove applications, their accounts and their firewall rules
  block:
    - name: Remove the members of this host
      ansible.builtin.include_role: {name: novacorrente.platform.app, tasks_from: remove.yml, rolespec_validate: false}
      vars: {app_left: "{{ handed.left[inventory_hostname] }}"}
      when: inventory_hostname in handed.left

    - name: Read the host's own facts again
      ansible.builtin.import_tasks: facts.yml

    - name: Remove their accounts, and the rights of old releases
      ansible.builtin.include_role: {name: "{{ provider.role }}", tasks_from: settle.yml, rolespec_validate: false}
      loop: "{{ handed.providers | selectattr('host', 'eq', inventory_hostname) }}"
      loop_control: {loop_var: provider, label: "{{ provider.name }}"}
      vars:
        tier: "{{ provider.name }}"
        __platform_removed_apps: "{{ handed.gone }}"
        __platform_releases_ended: true

    - name: Close their ports
      ansible.builtin.include_role: {name: novacorrente.platform.host, rolespec_validate: false}
  rescue:
    - name: Note what went wrong
      novacorrente.platform._rollout_run: {do: rescue, what: "The removal of applications on {{ inventory_hostname }}"}
