---
- name: Configure the cluster, its users and its databases
  novacorrente.platform.postgresql_settings:
    cluster: "{{ __postgresql_cluster }}"
    config: "{{ __postgresql_config.shared }}"
    users: "{{ __postgresql_users + __postgresql_backup_users + __postgresql_ended_users + postgresql_accounts
      + query('novacorrente.platform.app_accounts', 'postgresql') }}"
    tracked: "{{ postgresql_accounts | map(attribute='name') | list }}"
    sync_timeout: "{{ postgresql_sync_timeout }}"
    complete: true
  no_log: "{{ platform_secure_logging }}"
