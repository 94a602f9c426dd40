---
# SPDX-License-Identifier: GPL-3.0-or-later
# Reads what `rollout_tier` runs and ran, into the fact that staging would set.
- name: Read the releases in the cluster
  novacorrente.platform.kubernetes_release: {state: reported, tier: "{{ rollout_tier }}"}
  register: __app_kubernetes_recalled
  # The application then counts as a member that did not answer, and the run goes on to release the lock.
  ignore_errors: true

- name: Hand them to the rollout
  ansible.builtin.set_fact:
    "{{ __platform_catalog[rollout_tier].prefix }}_release": "{{ __app_kubernetes_recalled }}"  # noqa var-naming[no-jinja]
