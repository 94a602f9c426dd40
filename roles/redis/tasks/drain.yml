---
# Before a member is stopped: others become the masters of the cache and of the queue. Nothing is to be given back after it.
- name: Fail over the masters to other members
  novacorrente.platform.redis_failover:
    member: "{{ inventory_hostname }}"
    masters:
      - name: cache
        members: "{{ groups['redis'] | novacorrente.platform.members(hostvars, __redis_ports.cache) }}"
      - name: queue
        members: "{{ groups['redis'] | novacorrente.platform.members(hostvars, __redis_ports.queue) }}"
    sentinels: "{{ groups['redis'] | novacorrente.platform.members(hostvars, __redis_ports.sentinel) }}"
    password_file: "{{ redis_root }}/current/secrets/admin_password"
    ca_file: "{{ redis_root }}/live/tls/ca.crt"
    # An application's proxy needs two checks to notice, 2.2 s at most.
    notice: "{{ 2.7 if query('novacorrente.platform.app_accounts', 'redis') | selectattr('state', 'eq', 'present') | list else 0 }}"
    root: "{{ platform_root }}"
  register: redis_drain
