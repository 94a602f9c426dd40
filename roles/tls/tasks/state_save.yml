---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Encrypt the CA for the hosts
  novacorrente.platform.state:
    step: seal
    hosts: "{{ platform_state_hosts }}"
    platform: "{{ platform_name }}"
    passphrase: "{{ platform_ca_passphrase | default('') }}"
    inventory: "{{ inventory_dir }}"
    pki: "{{ platform_pki_dir }}"
    verified_backup: "{{ platform_verified_backup }}"
  register: __tls_seal
  run_once: true
  # Arguments hold a secret. The next task shows the error.
  no_log: "{{ platform_secure_logging }}"
  failed_when: false

- name: End with an error where that failed
  ansible.builtin.fail:
    msg: "{{ __tls_seal.msg }}"
  run_once: true
  when: __tls_seal.msg is defined

- name: Save the CA on the hosts
  novacorrente.platform.state:
    step: store
    host: "{{ item }}"
    root: "{{ hostvars[item].platform_root | default('/srv/platform') }}"
  loop: "{{ __tls_seal.due }}"
  delegate_to: "{{ item }}"
  become: true
  run_once: true

- name: Check that most hosts have it
  novacorrente.platform.state:
    step: confirm
    hosts: "{{ platform_state_hosts }}"
    platform: "{{ platform_name }}"
    passphrase: "{{ platform_ca_passphrase | default('') }}"
    inventory: "{{ inventory_dir }}"
    pki: "{{ platform_pki_dir }}"
    verified_backup: "{{ platform_verified_backup }}"
  register: __tls_confirm
  run_once: true
  # Arguments hold a secret. The next task shows the error.
  no_log: "{{ platform_secure_logging }}"
  failed_when: false
  when: __tls_seal.due | length > 0

- name: End with an error where that failed
  ansible.builtin.fail:
    msg: "{{ __tls_confirm.msg }}"
  run_once: true
  when: __tls_confirm.msg is defined
