---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Remove the old server's login from the new one
  ansible.builtin.command:
    cmd: /usr/local/sbin/platform-move close
    stdin: "{{ {'finished': true} | to_json }}"
  changed_when: true

# It may be deleted already.
- name: Stop forwarding on the old server
  ansible.builtin.command:
    cmd: /usr/local/sbin/platform-move stop_forwarding
    stdin: "{}"
  vars:
    ansible_host: "{{ move_from.partition(':')[0] }}"
    ansible_port: "{{ move_from.partition(':')[2] or 22 }}"
  ignore_unreachable: true
  changed_when: true
