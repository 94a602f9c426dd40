---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Push the images that the registry lacks
  # Arguments hold a secret, and a controller may be set to print arguments (display_args_to_stdout).
  no_log: "{{ platform_secure_logging }}"
  novacorrente.platform._registry_images:
    registry: "{{ platform_registry }}"
    username: "{{ platform_registry_username }}"
    password: "{{ platform_registry_password }}"
    ca_certificate: "{{ platform_ca_certificate | default(omit, true) }}"
    images: "{{ registry_images }}"
    in_use: "{{ __registry_in_use | default([]) }}"
    source_authfile: "{{ registry_source_authfile | default(omit, true) }}"
    skopeo: "{{ registry_skopeo }}"
  delegate_to: localhost
  environment: "{{ __platform_tunnel_environment }}"
  run_once: true
  become: false
  vars:
    ansible_become: false
    ansible_pipelining: true
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  when: registry_images | length > 0
