---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Stage the release of the entry in vars/main.yml
  ansible.builtin.include_role: {name: novacorrente.platform.app, rolespec_validate: false}
  vars: {tier: api}
