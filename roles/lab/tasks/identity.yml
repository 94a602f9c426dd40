---
# SPDX-License-Identifier: GPL-3.0-or-later
# Key, password and secrets were made together. Where one is lost the others are worth nothing: all are made anew,
# and with a new id every host is.
- name: Remove what is left of another identity
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: "{{ __lab_identity + [__lab_private ~ '/known_hosts', __lab_private ~ '/secrets'] + __lab_authority }}"
  vars:
    __lab_authority: ["{{ lab_inventory }}/.platform/pki", "{{ lab_inventory }}/pki"]

- name: Make the directories
  ansible.builtin.file:
    path: "{{ item.path }}"
    state: directory
    mode: "{{ item.mode }}"
  loop:
    - {path: "{{ __lab_private }}", mode: "0700"}
    - {path: "{{ __lab_private }}/ssh", mode: "0700"}
    - {path: "{{ lab_inventory }}/group_vars/all", mode: "0755"}
  loop_control:
    label: "{{ item.path }}"

- name: Make the SSH key
  community.crypto.openssh_keypair:
    path: "{{ __lab_private }}/ssh/id_ed25519"
    type: ed25519
    comment: "{{ lab_name }}"
    mode: "0600"

- name: Make the vault's password
  ansible.builtin.copy:
    content: "{{ lookup('ansible.builtin.password', '/dev/null', length=64, chars=['ascii_letters', 'digits']) }}\n"
    dest: "{{ __lab_private }}/vault-password"
    mode: "0600"
  no_log: "{{ lab_secure_logging }}"

- name: Make the secrets
  ansible.builtin.include_tasks: secrets.yml

- name: Name the identity
  ansible.builtin.copy:
    content: "{{ lookup('ansible.builtin.password', '/dev/null', length=16, chars=['ascii_lowercase', 'digits']) }}\n"
    dest: "{{ __lab_private }}/id"
    mode: "0600"
