---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Take the turns
  # A turn notices a lost host itself. The play would go on without anything being reported or undone.
  ignore_unreachable: true
  block:
    - name: Take each turn
      ansible.builtin.include_role:
        {name: novacorrente.platform.rollout, tasks_from: turn.yml, rolespec_validate: false}
      loop: "{{ handed.turns }}"
      loop_control: {loop_var: rollout_planned, label: "{{ rollout_planned.title }}"}
