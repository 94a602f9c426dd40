---
- name: Move the primary role and the clients to other members
  novacorrente.platform.postgresql_drain:
    cluster: "{{ __postgresql_cluster }}"
    member: "{{ inventory_hostname }}"
    pause_timeout: "{{ postgresql_pause_timeout }}"
    drain_timeout: "{{ postgresql_drain_timeout }}"
    force: "{{ rollout_policy | default('') == 'forced' }}"
  register: postgresql_drain
  no_log: "{{ platform_secure_logging }}"
