---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Keep the platform on the old server
  vars:
    ansible_host: "{{ move_from.partition(':')[0] }}"
    ansible_port: "{{ move_from.partition(':')[2] or 22 }}"
  block:
    - name: Install the program there
      ansible.builtin.import_tasks: main.yml

    - name: Cancel the move
      ansible.builtin.command:
        cmd: /usr/local/sbin/platform-move cancel
        stdin: "{}"
      changed_when: true

- name: Remove the old server's login from the new one
  ansible.builtin.command:
    cmd: /usr/local/sbin/platform-move close
    stdin: "{{ {'finished': false} | to_json }}"
    removes: /usr/local/sbin/platform-move
  ignore_unreachable: true
  changed_when: true
