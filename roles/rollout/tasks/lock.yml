---
- name: Renew the platform's lock
  novacorrente.platform.rollout_lock: {state: renewed, root: "{{ rollout.keeper_root }}", run: "{{ rollout.run }}"}
  delegate_to: "{{ rollout.keeper }}"
  register: rollout_renewed
