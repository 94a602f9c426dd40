---
- name: Stage the release
  novacorrente.platform._rollout_step: {do: stage}
  register: __app_staged

# Applications share this role, and the name after `register` cannot be a variable.
- name: Hand the result to the rollout
  ansible.builtin.set_fact:
    "{{ __app_tier.prefix }}_release": "{{ __app_staged }}"
