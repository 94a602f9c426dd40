---
# SPDX-License-Identifier: GPL-3.0-or-later
# Removes what leftovers.yml has announced, once the rollout has succeeded: the edge has dropped the routes by then, and no rollback brings them back.
- name: Remove applications from clusters
  hosts: "{{ lookup('novacorrente.platform.hosts', 'clusters') if lookup('novacorrente.platform.rollout', 'succeeded') else 'nobody' }}"
  gather_facts: false
  tasks:
    - name: Record the data of the applications in clusters
      block:
        - name: Record which data each application has
          novacorrente.platform.kubernetes_release: {state: noted, cluster: "{{ item }}"}
          loop: "{{ platform_kubernetes | default({}) | list }}"
      rescue:
        - name: Note what went wrong
          novacorrente.platform.rollout_run: {do: rescue, what: The record of the applications in a cluster}

    - name: Remove the applications that a cluster no longer runs
      when: app_kubernetes_left | default([]) | length > 0
      block:
        - name: Remove their objects, and wait for their pods
          novacorrente.platform.kubernetes_release: {state: removed, tier: "{{ item.name }}", cluster: "{{ item.cluster }}"}
          loop: "{{ app_kubernetes_left | rejectattr('warning') }}"
          loop_control: {label: "{{ item.name }}"}

        - name: Name those that stay in a cluster that cannot be asked
          ansible.builtin.set_fact:
            rollout_notes: "{{ rollout_notes | default([]) + app_kubernetes_left | map(attribute='warning') | select }}"

        - name: Leave their accounts and firewall rules to the next play
          ansible.builtin.set_fact:
            app_left: "{{ app_left | default({'members': [], 'jobs': []}) | combine({'remote': app_kubernetes_left | map(attribute='name')}) }}"
            app_kubernetes_left: []
      rescue:
        - name: Note what went wrong
          novacorrente.platform.rollout_run: {do: rescue, what: The removal of applications from a cluster}

- name: Remove applications
  # All managed hosts, as each firewall may have a rule for them, and those that had nothing but these applications.
  hosts: >-
    {{ (remove_managed + remove_hosts) | join(',')
       if (remove_left or remove_rights) and lookup('novacorrente.platform.rollout', 'succeeded') else 'nobody' }}
  gather_facts: false
  become: true
  vars:
    # There are no hosts yet while a playbook is read.
    remove_left: "{{ groups['all'] | map('extract', hostvars | default({}), 'app_left') | select('defined') | list }}"
    remove_hosts: "{{ groups['all'] | zip(groups['all'] | map('extract', hostvars, 'app_left') | map('default', none)) | selectattr(1) | map('first') }}"
    # An application that goes on may have fewer services or data than its old release.
    remove_rights: "{{ lookup('novacorrente.platform.rollout', 'narrowed') }}"
    remove_managed: "{{ lookup('novacorrente.platform.hosts', 'names') }}"
    remove_catalog: "{{ lookup('novacorrente.platform.catalog') }}"
    remove_gone: "{{ (remove_left | map(attribute='members') + remove_left | map(attribute='remote', default=[])) | flatten | unique
      | reject('in', remove_catalog) | list }}"
  tasks:
    - name: Remove applications, their accounts and their firewall rules
      block:
        - name: Remove the members of this host
          ansible.builtin.include_role: {name: novacorrente.platform.app, tasks_from: remove.yml, rolespec_validate: false}
          when: app_left is defined

        - name: Read the host's own facts again
          ansible.builtin.setup:
            gather_subset: ["!all", "!min", local]
          become: false

        - name: Remove their accounts, and the rights of old releases
          ansible.builtin.include_role: {name: "{{ remove_provider.role }}", tasks_from: settle.yml, rolespec_validate: false}
          loop: "{{ remove_catalog.values() | selectattr('offers') | selectattr('hooks', 'contains', 'settle') | selectattr('hosts.0', 'eq', inventory_hostname)
            | list if remove_gone or remove_rights else [] }}"
          loop_control: {loop_var: remove_provider, label: "{{ remove_provider.name }}"}
          vars:
            tier: "{{ remove_provider.name }}"
            __platform_removed_apps: "{{ remove_gone }}"
            __platform_releases_ended: true

        - name: Close their ports
          ansible.builtin.include_role: {name: novacorrente.platform.host, rolespec_validate: false}
      rescue:
        - name: Note what went wrong
          novacorrente.platform.rollout_run: {do: rescue, what: "The removal of applications on {{ inventory_hostname }}"}

- name: Forget the clusters that have no application any more
  import_playbook: known_clusters.yml
  vars: {clusters_ended: true}
