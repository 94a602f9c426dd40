---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: "{{ rollout_do.title }}"
  novacorrente.platform.rollout_step: {do: silence}
