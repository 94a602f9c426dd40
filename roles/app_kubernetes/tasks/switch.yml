---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Apply the release in the cluster
  novacorrente.platform._kubernetes_release:
    state: "{{ rollout_do.state }}"
    tier: "{{ tier }}"
    release: "{{ platform_release.release }}"
    recorded: "{{ rollout_do.recorded | default(false) }}"
    restarted: "{{ __app_kubernetes_restarted }}"
  register: rollout_switched  # noqa var-naming[no-role-prefix]
