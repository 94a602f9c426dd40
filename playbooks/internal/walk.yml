---
# Walks the turns `rollout_walks` of all tiers (plugins/plugin_utils/_rollout/turns.py). Without turns the play has no hosts.
- name: "Take the turns: {{ rollout_walks | default('') }}"
  hosts: "{{ lookup('novacorrente.platform.rollout', 'hosts', of=rollout_walks | default('forward')) }}"
  gather_facts: false
  become: true
  # A turn notices a lost host itself. The play would go on without anything being reported or undone.
  ignore_unreachable: true
  tasks:
    - name: Take the turns
      ansible.builtin.include_role: {name: novacorrente.platform.rollout, tasks_from: turn.yml, rolespec_validate: false}
      loop: "{{ lookup('novacorrente.platform.rollout', 'turns', of=rollout_walks) }}"
      loop_control: {loop_var: rollout_planned, label: "{{ rollout_planned.title }}"}
