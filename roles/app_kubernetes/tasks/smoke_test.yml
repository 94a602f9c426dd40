---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Run smoke_test as a Job
  novacorrente.platform._kubernetes_release:
    state: smoke_test
    tier: "{{ tier }}"
    release: "{{ platform_release.release }}"
