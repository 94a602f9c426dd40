---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Run the hook client_migrated of the tiers that the application uses
  ansible.builtin.include_role:
    name: "{{ __app_used_role }}"
    tasks_from: client_migrated.yml
    rolespec_validate: false
  loop: >-
    {{ __platform_catalog.values() | selectattr('name', 'in', __platform_catalog[tier].uses)
       | selectattr('hooks', 'contains', 'client_migrated') | map(attribute='role') }}
  loop_control: {loop_var: __app_used_role}
