---
# SPDX-License-Identifier: GPL-3.0-or-later
# With copy_images_wanted, pushes those of registry_images that the registry lacks. It needs the CA from begin.yml.
- name: Provide the images of the copy
  hosts: "{{ lookup('novacorrente.platform._hosts', 'none') }},registry"
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Push the images that the registry lacks
      ansible.builtin.include_role:
        name: novacorrente.platform.registry
        tasks_from: push.yml
        rolespec_validate: false
      vars:
        __registry_in_use: "{{ (platform_apps or {}).values() | map(attribute='image', default='') | select | list }}"
      when: copy_images_wanted | bool
