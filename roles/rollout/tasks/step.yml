---
# SPDX-License-Identifier: GPL-3.0-or-later
# The begin of a turn, or its switch. Each has one call at most.
- name: "{{ rollout_do.title }}"
  novacorrente.platform.rollout_step: {do: call}
  delegate_to: "{{ rollout.keeper if rollout_do.do == 'Lock' else omit }}"
  register: rollout_switched
