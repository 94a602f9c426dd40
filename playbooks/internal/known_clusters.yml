---
# SPDX-License-Identifier: GPL-3.0-or-later
# In: clusters_ended, whether the clusters have no applications any more but those of the inventory.
- name: Record the clusters that have applications
  hosts: "{{ clusters_by_host | join(',') or 'nobody' }}"
  gather_facts: false
  become: true
  # Every host keeps the list, and one is enough.
  ignore_unreachable: true
  vars:
    clusters_by_host: >-
      {{ lookup('novacorrente.platform.rollout', 'cluster_lists', has_ended=clusters_ended | default(false)) }}
  tasks:
    - name: Record the clusters
      block:
        - name: Make the directory of the list
          ansible.builtin.file: {path: /var/lib/platform-applications, state: directory, mode: "0755"}

        - name: Write the list
          ansible.builtin.copy:
            content: "{{ clusters_by_host[inventory_hostname] | to_json }}"
            dest: /var/lib/platform-applications/clusters.json
            mode: "0644"
      rescue:
        - name: Note what went wrong
          novacorrente.platform.rollout_run: {do: rescue, what: "The list of clusters on {{ inventory_hostname }}"}
