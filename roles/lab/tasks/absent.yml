---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Remove the hosts and their network
  novacorrente.platform._lab_hosts:
    state: absent
    engine: "{{ lab_engine }}"
    name: "{{ lab_name }}"

- name: Remove the addresses from the inventory
  ansible.builtin.file:
    path: "{{ lab_inventory }}/generated.yml"
    state: absent
