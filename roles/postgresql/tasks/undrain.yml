---
- name: Accept clients again
  novacorrente.platform.postgresql_drain:
    cluster: "{{ __postgresql_cluster }}"
    member: "{{ inventory_hostname }}"
    state: ready
  no_log: "{{ platform_secure_logging }}"
