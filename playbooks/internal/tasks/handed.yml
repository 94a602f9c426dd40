---
# SPDX-License-Identifier: GPL-3.0-or-later
# All hosts pass each piece of work, which keeps them in step.
- name: Do each piece of work
  ansible.builtin.include_tasks: work.yml
  loop: "{{ lookup('novacorrente.platform._rollout', 'work') }}"
  loop_control: {loop_var: handed, label: "{{ handed.name }}"}

- name: Go on with the sequence
  ansible.builtin.import_tasks: advance.yml
