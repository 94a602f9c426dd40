---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Ask the old server
  vars: &old
    ansible_host: "{{ move_from.partition(':')[0] }}"
    ansible_port: "{{ move_from.partition(':')[2] or 22 }}"
  block:
    - name: Install the program there
      ansible.builtin.import_tasks: main.yml

    - name: Check that the platform can move
      ansible.builtin.command:
        cmd: /usr/local/sbin/platform-move describe
        stdin: "{{ {'platform': __move_described, 'host': __move_to.host} | to_json }}"
      register: __move_old
      changed_when: false

- name: Connect the servers
  when: not (__move_old.stdout | from_json).moved
  block:
    # The images are still in the old server's registry.
    - name: Check the inventory  # noqa var-naming[no-role-prefix] -- the role validate gives the result this name
      novacorrente.platform._validate: {online: false, fail: false}
      register: validate_checked

    - name: Ask the new server
      novacorrente.platform._preflight: {from_inventory: true, drift: false}
      register: __move_asked

    - name: Report what was found
      novacorrente.platform._validate:
        checked: "{{ validate_checked }}"
        preflight: "{{ {inventory_hostname: {'findings': __move_asked.findings}} }}"

    - name: Install the program on the new server
      ansible.builtin.import_tasks: main.yml

    - name: Let the old server log in to the new one
      ansible.builtin.command:
        cmd: /usr/local/sbin/platform-move receive
        stdin: "{{ __move_request | to_json }}"
      vars:
        __move_request:
          platform: "{{ __move_described }}"
          source: "{{ move_from }}"
          address: "{{ __platform_ip }}"
          old: "{{ __move_old.stdout | from_json }}"
      register: __move_new
      changed_when: true

    - name: Copy the CA, the certificates and the images
      ansible.builtin.command:
        cmd: /usr/local/sbin/platform-move begin
        stdin: "{{ __move_to | combine(__move_new.stdout | from_json, {'platform': __move_described}) | to_json }}"
      vars: *old
      changed_when: true
