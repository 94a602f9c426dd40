---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Start the member that was stopped for the maintenance
  novacorrente.platform._journal: {state: repaired, names: ["{{ tier }}.stopped"], root: "{{ platform_root }}"}
