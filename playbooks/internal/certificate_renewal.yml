---
# SPDX-License-Identifier: GPL-3.0-or-later
# After tls.yml, within a rollout: each host gets the successors of its certificates, and the timer that installs them.
- name: Let the hosts renew their certificates
  hosts: "{{ lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  become: true
  # The plan decides what a host that does not answer means.
  ignore_unreachable: true
  vars_files: [../../roles/rollout/vars/main.yml]
  tasks:
    - name: Let the host renew its certificates
      block:
        - name: Provide the renewal
          ansible.builtin.import_role: {name: novacorrente.platform.tls, tasks_from: renewal.yml, rolespec_validate: false}
      rescue:
        - name: Note what went wrong
          ansible.builtin.set_fact:
            rollout_problems: "{{ rollout_problems | default([]) + ['certificates on ' ~ inventory_hostname ~ ': ' ~ __rollout_cause] }}"
