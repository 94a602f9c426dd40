---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Write the lock file
  novacorrente.platform.image_lock:
    inventory: "{{ inventory_dir }}"
    sources: "{{ registry_sources }}"
    registry: "{{ platform_registry if groups['registry'] | default([]) else '' }}"
    push_to: "{{ registry_push_to }}"
    architecture: "{{ registry_architecture }}"
    update: "{{ images_update | default([]) }}"
    application: "{{ deploy_app | default('', true) }}"
  register: __registry_lock
  run_once: true

- name: Show the images
  ansible.builtin.debug:
    msg: "{{ __registry_lock.images.items() | map('join', ': ') }}"
  run_once: true
