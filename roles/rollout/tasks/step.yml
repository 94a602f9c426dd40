---
# SPDX-License-Identifier: GPL-3.0-or-later
# The begin of a turn, or its switch. Hooks can read the result.
- name: "{{ rollout_do.title }}"
  novacorrente.platform._rollout_step: {do: call}
  register: rollout_switched
