---
# SPDX-License-Identifier: GPL-3.0-or-later
# Pods are updated before the edge. If it had no client certificate then, or another one, they have admitted anyone so far.
- name: Restrict pods to the edge
  hosts: "{{ lookup('novacorrente.platform.hosts', 'clusters') if lookup('novacorrente.platform.rollout', 'unrestricted') else 'nobody' }}"
  gather_facts: false
  tasks:
    - name: Restrict the pods of each application
      block:
        - name: Restrict the pods
          ansible.builtin.include_role: {name: novacorrente.platform.app_kubernetes, tasks_from: restrict.yml, rolespec_validate: false}
          loop: "{{ lookup('novacorrente.platform.rollout', 'unrestricted') }}"
          loop_control: {loop_var: restrict_application}
          vars:
            tier: "{{ restrict_application }}"
      rescue:
        - name: Note what went wrong
          novacorrente.platform.rollout_run: {do: rescue, what: The restriction of pods to the edge}
