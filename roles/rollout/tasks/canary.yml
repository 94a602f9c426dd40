---
# The canary of a tier whose gate is a task file.
- name: Let Prometheus compare the canary, or else let the tier's gate watch it
  ansible.builtin.include_tasks: >-
    {{ 'call' if lookup('novacorrente.platform._rollout', 'is_measured') else 'hook' }}.yml
