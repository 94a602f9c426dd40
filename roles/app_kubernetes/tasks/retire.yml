---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Remove old releases from the cluster
  novacorrente.platform._kubernetes_release: {state: retired, tier: "{{ tier }}"}
