---
# The new slot has passed its gate. HAProxy on each edge host sends nothing more to the old one as soon as it finds the new one healthy too.
# Without `rollout_old_slot` it is the host that goes: both are emptied, and the other hosts take over.
- name: Take load from the old slot
  novacorrente.platform.haproxy_server:
    state: drained
    servers: "{{ ['api/' ~ inventory_hostname ~ '-'] | product(__api_drained) | map('join') }}"
    instead: "{{ ['api/' ~ inventory_hostname ~ '-'] | product(__api_slots | difference(__api_drained)) | map('join') }}"
    timeout: 3
    # The API finishes its requests when it is stopped. WebSockets stay until then: it tells them to reconnect, and then ends them.
    sessions_timeout: 0.2
    why: a rollout of {{ inventory_hostname }}
    root: "{{ platform_root }}"
  delegate_to: "{{ item }}"
  loop: "{{ groups['edge'] | default([]) }}"
  vars:
    __api_drained: "{{ [rollout_old_slot] if rollout_old_slot is defined else __api_slots | list }}"
  # An edge host that cannot be reached finds out by its own checks: the old slot says that it is not ready, and only then stops.
  ignore_unreachable: true
