---
# For playbooks that work outside of turns.
- name: Renew the platform's lock
  novacorrente.platform._rollout_step: {do: renew}
  delegate_to: "{{ rollout.keeper }}"
