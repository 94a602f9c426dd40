---
# With `rollout_old_slot` the member's other slot takes over. Otherwise both are emptied, and the other hosts take over.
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
  vars:
    __app_drained: "{{ [rollout_old_slot] if rollout_old_slot is defined and platform_release.starts_first else ['a', 'b'] }}"
  # An edge host that cannot be reached finds out by its own checks.
  ignore_unreachable: true
