---
# Before the first member restarts: it needs its new logins, and takes some parameters from etcd instead of its release.
- name: Prepare the cluster for the new release
  novacorrente.platform.postgresql_settings:
    cluster: "{{ __postgresql_cluster }}"
    config: "{{ __postgresql_config.shared }}"
    users: "{{ __postgresql_users }}"
    sync_timeout: "{{ postgresql_sync_timeout }}"
    # The rollout may be what brings the primary back.
    required: false
  no_log: "{{ platform_secure_logging }}"
