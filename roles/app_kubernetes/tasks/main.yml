---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Compare the application with its cluster
  novacorrente.platform._kubernetes_release:
    tier: "{{ tier }}"
    restarted: "{{ __app_kubernetes_restarted }}"
  register: __app_kubernetes_staged

# Applications share this role, and the name after `register` cannot be a variable.
- name: Hand the result to the rollout
  ansible.builtin.set_fact:
    "{{ __platform_catalog[tier].prefix }}_release": "{{ __app_kubernetes_staged }}"  # noqa var-naming[no-jinja]
