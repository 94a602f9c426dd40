---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Finish the rollout in the clusters
  become: false
  block:
    - name: Restrict the pods to the edge
      ansible.builtin.include_role:
        {name: novacorrente.platform.app_kubernetes, tasks_from: restrict.yml, rolespec_validate: false}
      loop: "{{ handed.unrestricted }}"
      loop_control: {loop_var: restrict_application}
      vars: {tier: "{{ restrict_application }}"}

    - name: Record which data each application has
      novacorrente.platform._kubernetes_release: {state: noted, cluster: "{{ item }}"}
      loop: "{{ platform_kubernetes | default({}) | list }}"

    - name: Remove the applications that are left over, and wait for their pods
      novacorrente.platform._kubernetes_release: {state: removed, tier: "{{ item.name }}", cluster: "{{ item.cluster }}"}
      loop: "{{ app_kubernetes_left | rejectattr('warning') }}"
      loop_control: {label: "{{ item.name }}"}

    - name: Name those that stay in a cluster that cannot be asked, and leave the accounts to the hosts
      ansible.builtin.set_fact:
        rollout_notes: "{{ rollout_notes + app_kubernetes_left | map(attribute='warning') | select }}"
        __app_kubernetes_removed: "{{ app_kubernetes_left | map(attribute='name') }}"
        app_kubernetes_left: []
  rescue:
    - name: Note what went wrong
      novacorrente.platform._rollout_run: {do: rescue, what: The end of the rollout in a cluster}
