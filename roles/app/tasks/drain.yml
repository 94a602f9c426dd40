---
- name: Drain the member
  novacorrente.platform.haproxy_server:
    state: drained
    servers: "{{ [__app_server] | product(__app_drained) | map('join') }}"
    instead: "{{ [__app_server] | product(['a', 'b'] | difference(__app_drained)) | map('join') }}"
    timeout: "{{ __app_settings.drain_seconds }}"
    why: a rollout of {{ inventory_hostname }}
    root: "{{ platform_root }}"
  delegate_to: "{{ item }}"
  loop: "{{ __app_edges }}"
  # An edge host that cannot be reached finds out by its own checks.
  ignore_unreachable: true

- name: Drain the calls of other applications and TCP connections
  ansible.builtin.command:
    argv: [docker, exec, "{{ __app_proxies[item] }}", /.platform/busybox, sh, /etc/platform/drain.sh, "{{ __app_settings.drain_seconds }}"]
  loop: "{{ __app_drained }}"
  when: __app_drains_itself
  register: __app_drain
  changed_when: __app_drain.rc == 0
  # A slot that does not run has nothing to drain.
  failed_when: false
