---
# Both slots, since after a rollback it is the other one that is empty. HAProxy's checks keep requests from the one that does not run.
- name: Undrain the member
  novacorrente.platform.haproxy_server:
    state: ready
    servers: "{{ [__app_server] | product(__app_undrained) | map('join') }}"
    wait_up: false
    root: "{{ platform_root }}"
  delegate_to: "{{ item }}"
  loop: "{{ __app_edges }}"
  ignore_unreachable: true

- name: Take the calls of other applications again
  ansible.builtin.command:
    argv: [docker, exec, "{{ __app_proxies[item] }}", /.platform/busybox, sh, /etc/platform/drain.sh, undo]
  loop: "{{ __app_undrained }}"
  when: __app_drains_itself
  register: __app_drain
  changed_when: __app_drain.rc == 0
  failed_when: false
