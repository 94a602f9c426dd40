---
# Both slots, since after a rollback it is the other one that is empty. HAProxy's checks keep requests from the one that does not run.
- name: Undrain the member
  novacorrente.platform.haproxy_server:
    state: ready
    servers: "{{ [__app_server] | product(['a', 'b']) | map('join') }}"
    wait_up: false
    root: "{{ platform_root }}"
  delegate_to: "{{ item }}"
  loop: "{{ __app_edges }}"
  ignore_unreachable: true
