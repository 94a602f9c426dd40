---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Read the hosts' copies of the CA
  novacorrente.platform.state:
    step: fetch
    host: "{{ item }}"
    root: "{{ hostvars[item].platform_root | default('/srv/platform') }}"
  loop: "{{ platform_state_hosts }}"
  delegate_to: "{{ item }}"
  become: true
  run_once: true

- name: Take the newest copy
  novacorrente.platform.state:
    step: load
    hosts: "{{ platform_state_hosts }}"
    platform: "{{ platform_name }}"
    passphrase: "{{ platform_ca_passphrase | default('') }}"
    inventory: "{{ inventory_dir }}"
    pki: "{{ platform_pki_dir }}"
    verified_backup: "{{ platform_verified_backup }}"
  register: __tls_load
  run_once: true
  # Arguments hold a secret. The next task shows the error.
  no_log: "{{ platform_secure_logging }}"
  failed_when: false

- name: End with an error where that failed
  ansible.builtin.fail:
    msg: "{{ __tls_load.msg }}"
  run_once: true
  when: __tls_load.msg is defined
