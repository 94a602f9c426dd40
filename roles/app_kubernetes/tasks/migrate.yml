---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Run the command of the phase as a Job
  novacorrente.platform._kubernetes_release:
    state: "{{ {'plan': 'before_rollback', 'expand': 'before_deploy', 'migrate': 'after_deploy'}[migrate_phase] }}"
    tier: "{{ tier }}"
    release: "{{ platform_release.release }}"
