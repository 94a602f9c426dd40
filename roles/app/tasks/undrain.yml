---
# Both slots, since after a rollback it is the other one that is empty. HAProxy's checks keep requests from the one that does not run.
# A canary that has failed stays drained until it is removed (`old_only`).
- name: Undrain the member
  novacorrente.platform.haproxy_server:
    state: ready
    servers: "{{ [__app_server] | product([rollout_old_slot] if rollout_do.old_only | default(false) else ['a', 'b']) | map('join') }}"
    wait_up: false
    root: "{{ platform_root }}"
  delegate_to: "{{ item }}"
  loop: "{{ __app_edges }}"
  ignore_unreachable: true
