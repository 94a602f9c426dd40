---
- name: Do the host's maintenance
  ansible.builtin.include_role: {name: novacorrente.platform.host, tasks_from: maintain.yml}

- name: Report the result to the engine
  novacorrente.platform._rollout_step: {do: finish}
