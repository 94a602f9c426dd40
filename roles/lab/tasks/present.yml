---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Make the lab's identity
  ansible.builtin.include_tasks: identity.yml
  when: not __lab_identity_complete

- name: Add the secrets that are missing
  ansible.builtin.include_tasks: secrets.yml
  when: lab_secrets is not subset(lookup('ansible.builtin.file', __lab_private ~ '/secrets', errors='ignore') | default('', true) | split)

# To whom the lab's secrets are encrypted that the backup host keeps.
- name: Make the key of the escrow
  ansible.builtin.command:
    argv: [age-keygen, "--output={{ __lab_escrow }}"]
    creates: "{{ __lab_escrow }}"

- name: Create and start the hosts
  novacorrente.platform._lab_hosts:
    engine: "{{ lab_engine }}"
    name: "{{ lab_name }}"
    hosts: "{{ lab_hosts }}"
    add_only: "{{ lab_add_only }}"
    image: "{{ lab_image }}"
    subnet: "{{ lab_subnet }}"
    bridge: "{{ lab_bridge }}"
    checkout: "{{ lab_root }}"
    identity: "{{ lookup('ansible.builtin.file', __lab_private ~ '/id') }}"
    authorized_key: "{{ lookup('ansible.builtin.file', __lab_private ~ '/ssh/id_ed25519.pub') }}"
    boot_timeout: "{{ lab_boot_timeout }}"
  register: __lab_result

- name: Say which hosts would be removed, made and started
  ansible.builtin.debug:
    msg:
      remove: "{{ __lab_result.removed }}"
      make: "{{ __lab_result.created }}"
      start: "{{ __lab_result.started }}"
  changed_when: true
  when: ansible_check_mode and __lab_result is changed

- name: Forget the stores of hosts that are gone
  ansible.builtin.file:
    path: "{{ lab_inventory }}/.platform/stores-{{ lab_inventory | basename }}.txt"
    state: absent
  when: __lab_result.created | length > 0 and not lab_add_only

- name: Write the addresses and host keys
  ansible.builtin.copy:
    content: "{{ item.content }}"
    dest: "{{ item.path }}"
    mode: "0644"
  loop:
    - path: "{{ __lab_known_hosts }}"
      content: "{{ lookup('ansible.builtin.template', 'known_hosts.j2') }}"
    - path: "{{ lab_inventory }}/generated.yml"
      content: "{{ lookup('ansible.builtin.template', 'generated.yml.j2') }}"
  loop_control:
    label: "{{ item.path }}"
  when: not ansible_check_mode and lab_hosts | length > 0

- name: Name the hosts that were started
  ansible.builtin.add_host:
    name: "{{ item }}"
    groups: [lab_started]
    ansible_host: "{{ __lab_prefix }}.{{ lab_hosts[item] }}"
    ansible_user: "{{ lab_user }}"
    ansible_ssh_private_key_file: "{{ __lab_private }}/ssh/id_ed25519"
    ansible_ssh_common_args: "-o UserKnownHostsFile={{ __lab_known_hosts }} -o IdentitiesOnly=yes"
  loop: "{{ __lab_result.created + __lab_result.started }}"
  changed_when: false
