---
# SPDX-License-Identifier: GPL-3.0-or-later
# Every host keeps the list, for status.yml, the backups, and the services that keep accounts in their releases.
- name: Record the data that no application has any more
  hosts: "{{ lookup('novacorrente.platform.rollout', 'former') | join(',') or 'nobody' }}"
  gather_facts: false
  become: true
  # The plan decides what a host that does not answer means.
  ignore_unreachable: true
  tasks:
    - name: Make the directory of the list
      ansible.builtin.file: {path: /var/lib/platform-applications, state: directory, mode: "0755"}

    - name: Write the list
      ansible.builtin.copy:
        content: "{{ lookup('novacorrente.platform.rollout', 'former')[inventory_hostname] | to_json }}"
        dest: /var/lib/platform-applications/former.json
        mode: "0644"

- name: Record the clusters before they get an application
  import_playbook: known_clusters.yml
  vars: {clusters_ended: false}
