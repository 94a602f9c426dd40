---
# SPDX-License-Identifier: GPL-3.0-or-later
# The begin of a turn, its switch, or its end.
- name: "{{ rollout_do.title }}"
  novacorrente.platform.rollout_step: {do: "{{ rollout_do.do }}"}
  delegate_to: "{{ rollout.keeper if rollout_do.do == 'lock' else omit }}"
  register: rollout_switched
