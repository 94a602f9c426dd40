---
- name: Stop the old release
  novacorrente.platform.release: {state: retired, tier: "{{ rollout_tier }}", root: "{{ platform_root }}"}
  register: rollout_retired

- name: Stop if the host was lost
  ansible.builtin.import_tasks: lost.yml
