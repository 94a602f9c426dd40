---
- name: Walk the planned turns
  ansible.builtin.include_tasks: walk.yml
  loop: "{{ lookup('novacorrente.platform.rollout', 'turns', of=rollout_walks) }}"
  loop_control: {loop_var: rollout_planned, label: "{{ rollout_planned.title }}"}
