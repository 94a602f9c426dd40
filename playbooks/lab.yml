---
# SPDX-License-Identifier: GPL-3.0-or-later
# Creates the lab: nine hosts as systemd containers on this machine. It needs no inventory, and `make lab` runs it.
#   ansible-playbook -i localhost, playbooks/lab.yml
# Options:
# - `lab_state`: `absent` removes the hosts and their data. Default: `present`.
- name: Make the lab
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  roles:
    - role: novacorrente.platform.lab

- name: Reach the hosts that were started
  hosts: lab_started
  gather_facts: false
  tasks:
    # A connection kept open to the host's predecessor would be dead.
    - name: Drop old connections
      ansible.builtin.meta: reset_connection

    - name: Wait for the connection
      ansible.builtin.wait_for_connection:
        timeout: 60
