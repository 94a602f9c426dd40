---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Ask the hosts
  novacorrente.platform._preflight: {from_inventory: true, drift: "{{ rollout_only is not defined }}"}
  register: validate_asked
