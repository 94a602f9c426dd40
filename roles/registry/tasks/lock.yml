---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Write the lock file
  novacorrente.platform._image_lock:
    inventory: "{{ inventory_dir }}"
    sources: "{{ registry_sources }}"
    registry: "{{ platform_registry if groups['registry'] | default([]) else '' }}"
    push_to: "{{ registry_push_to }}"
    architecture: "{{ registry_architecture }}"
    update: "{{ images_update | default([]) }}"
    application: "{{ deploy_app | default('', true) }}"
    build_on: "{{ registry_build_on }}"
    build_memory: "{{ registry_build_memory }}"
  register: __registry_lock
  failed_when:
    - __registry_lock is failed
    - __registry_lock.needs_docker is not defined or not __registry_may_wait | default(false)
  run_once: true

- name: Show the images
  ansible.builtin.debug:
    msg: "{{ __registry_lock.images.items() | map('join', ': ') }}"
  when: __registry_lock.images is defined
  run_once: true
