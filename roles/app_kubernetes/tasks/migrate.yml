---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Run before_deploy as a Job
  novacorrente.platform.kubernetes_release: {state: before_deploy, tier: "{{ tier }}"}
