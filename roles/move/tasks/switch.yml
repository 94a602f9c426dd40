---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Let the old server do the rest
  vars:
    ansible_host: "{{ move_from.partition(':')[0] }}"
    ansible_port: "{{ move_from.partition(':')[2] or 22 }}"
  block:
    - name: Announce the copy
      ansible.builtin.debug: {msg: Copying the data. The old server keeps serving.}

    - name: Copy the data
      ansible.builtin.command:
        cmd: /usr/local/sbin/platform-move perform
        stdin: "{{ {'job': 'copy'} | to_json }}"
      changed_when: true

    - name: Announce the switch
      ansible.builtin.debug: {msg: Switching. The servers finish this even if you interrupt it.}

    - name: Hold requests, copy the last changes and switch
      ansible.builtin.command:
        cmd: /usr/local/sbin/platform-move perform
        stdin: "{{ {'job': 'switch'} | to_json }}"
      register: __move_switched
      changed_when: true

    - name: Say how long requests were held
      ansible.builtin.debug:
        msg: >-
          The new server serves. Requests were held for {{ __move_seconds.values() | sum | round(1) }} s
          ({{ __move_seconds.items() | map('join', ' ') | join(', ') }}).
      vars:
        __move_seconds: "{{ __move_switched.stdout | from_json }}"
