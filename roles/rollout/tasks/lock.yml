---
# For playbooks that work outside of turns.
- name: Renew the platform's lock
  novacorrente.platform.rollout_step: {do: renew}
  delegate_to: "{{ rollout.keeper }}"
